package dev.ritsem.wire.schema;

import static org.assertj.core.api.Assertions.assertThat;

import com.squareup.wire.schema.internal.parser.MessageElement;
import com.squareup.wire.schema.internal.parser.TypeElement;
import dev.ritsem.broker.log.Allocations;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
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
  void protobufHasTheNamesThatItsParserFinds() throws Exception {
    String text =
        """
        // message InComment {
        syntax = "proto2"; /* package in.comment; */
        option (a) = "\\" message InString {"; option (b) = { message { package: 'message X {' } };
        message/**/First// }
        { optional message package = 1 [(c) = { message: 1 }];
          enum message { A = 0; } oneof o { int32 message = 2; }
          message Inner { message message {} }; map<string, Inner> m = 3; message Next {} }
        package com.acme;
        service S { rpc message (First) returns (First) {} }
        extend First { optional int32 e = 9; }
        message Last_2{}
        """;

    assertThat(RecordNames.of(SchemaType.PROTOBUF, text))
        .hasSize(5)
        .containsExactlyElementsOf(
            messages("com.acme", ProtobufSchema.element("", text, "it").getTypes()).toList());
  }

  private static Stream<String> messages(String outer, List<? extends TypeElement> types) {
    return types.stream()
        .filter(MessageElement.class::isInstance)
        .flatMap(type -> {
          String name = outer + "." + type.getName();
          return Stream.concat(Stream.of(name), messages(name, type.getNestedTypes()));
        });
  }

  /** Parsed, they take over 10 MB. */
  @Test
  void theLargestTextsTakeLittleMemory() throws Exception {
    assertThat(allocatedFor("message M {%s}".formatted("reserved 1;".repeat(90_000))))
        .isLessThan(3_000_000);
    assertThat(
            allocatedFor(
                IntStream.range(0, 9_900)
                    .mapToObj("message M%d{}"::formatted)
                    .collect(Collectors.joining("", "package " + "p".repeat(980) + ";", ""))))
        .isLessThan(3_000_000);
  }

  private static long allocatedFor(String text) throws Exception {
    assertThat(RecordNames.of(SchemaType.PROTOBUF, text)).isNotEmpty();
    return Allocations.bytesOf(() -> RecordNames.of(SchemaType.PROTOBUF, text));
  }

  @Test
  void someSchemasHaveNone() {
    assertThat(RecordNames.of(SchemaType.AVRO, "\"int\"")).isEmpty();
    assertThat(RecordNames.of(SchemaType.JSON, "true")).isEmpty();
    assertThat(RecordNames.of(SchemaType.PROTOBUF, "no schema")).isEmpty();
    assertThat(RecordNames.of(SchemaType.PROTOBUF, "} message M {}")).isEmpty();
    assertThat(RecordNames.of(SchemaType.PROTOBUF, "message %s {}".formatted("M".repeat(1_001))))
        .isEmpty();
  }
}
