package dev.ritsem.wire.schema;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class RecordNamesTest {
  @Test
  void recordsHaveTheNamesThatSerialisersGiveTheirSubjects() {
    assertThat(
            RecordNames.of(
                SchemaType.AVRO,
                "{\"type\":\"record\",\"name\":\"Ride\",\"namespace\":\"com.acme\",\"fields\":[{\"name\":\"km\",\"type\":\"int\"}]}"))
        .containsExactly("com.acme.Ride");
    assertThat(
            RecordNames.of(
                SchemaType.JSON,
                "{\"title\":\"Ride\",\"properties\":{\"title\":{\"type\":\"x\"}}}"))
        .containsExactly("Ride");
    assertThat(
            RecordNames.of(
                SchemaType.PROTOBUF,
                "syntax = \"proto3\"; package com.acme; message Ride { message Stop {} } message Trip {}"))
        .containsExactlyInAnyOrder("com.acme.Ride", "com.acme.Ride.Stop", "com.acme.Trip");
  }

  @Test
  void someSchemasHaveNone() {
    assertThat(RecordNames.of(SchemaType.AVRO, "\"int\"")).isEmpty();
    assertThat(RecordNames.of(SchemaType.JSON, "true")).isEmpty();
    assertThat(RecordNames.of(SchemaType.PROTOBUF, "no schema")).isEmpty();
  }
}
