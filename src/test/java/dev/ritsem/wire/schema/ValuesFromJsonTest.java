package dev.ritsem.wire.schema;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.ByteBuffer;
import java.util.List;
import org.apache.avro.Schema;
import org.apache.avro.generic.GenericDatumWriter;
import org.apache.avro.generic.GenericRecord;
import org.apache.avro.generic.GenericRecordBuilder;
import org.apache.avro.io.EncoderFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Values that people write by hand, as JSON. */
class ValuesFromJsonTest {
  private static final ObjectMapper JSON = new ObjectMapper();

  private static final String AVRO =
      """
      {"type":"record","name":"Ride","fields":[
        {"name":"id","type":"long"},
        {"name":"on","type":{"type":"int","logicalType":"date"}},
        {"name":"price","type":{"type":"bytes","logicalType":"decimal","precision":9,"scale":2}},
        {"name":"state","type":{"type":"enum","name":"State","symbols":["OPEN","DONE"]}},
        {"name":"note","type":["null","string"],"default":null},
        {"name":"stops","type":{"type":"array","items":{"type":"map","values":"double"}}},
        {"name":"next","type":["null","Ride"],"default":null}]}
      """;

  private static final String PROTOBUF =
      """
      syntax = "proto3";
      message Ride {
        int64 id = 1;
        repeated string stops = 2;
        State state = 3;
        map<string, int32> seats = 4;
        Ride next = 5;
        enum State { OPEN = 0; DONE = 1; }
      }
      """;

  private static final String SCHEMA =
      """
      {"type":"object","required":["id"],"properties":{
        "id":{"type":"integer","minimum":1},"state":{"enum":["OPEN","DONE"]}}}
      """;

  private static ParsedSchema parse(SchemaType type) throws InvalidSchemaException {
    return type.parse(
        switch (type) {
          case AVRO -> AVRO;
          case PROTOBUF -> PROTOBUF;
          case JSON -> SCHEMA;
        },
        List.of());
  }

  /** The bytes of a value, as JSON again. */
  private static JsonNode again(ParsedSchema schema, JsonNode value) throws IOException {
    ByteBuffer bytes = schema.readJson(value);
    assertThat(schema.problemOf(bytes)).isEmpty();
    StringWriter text = new StringWriter();
    try (JsonGenerator json = new JsonFactory().createGenerator(text)) {
      schema.writeJson(bytes, json);
    }
    assertThat(bytes.hasRemaining()).isFalse();
    return JSON.readTree(text.toString());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "AVRO|{\"id\":-7,\"on\":\"2026-11-20\",\"price\":12.50,\"state\":\"DONE\",\"note\":\"ä\","
            + "\"stops\":[{\"a\":0.5},{}],\"next\":null}",
        "PROTOBUF|{\"id\":-7,\"stops\":[\"a\",\"ä\"],\"state\":\"DONE\",\"seats\":{\"x\":3},"
            + "\"next\":{\"id\":1,\"state\":\"OPEN\",\"next\":null}}",
        "JSON|{\"id\":7,\"state\":\"OPEN\",\"more\":[1.50]}"
      })
  void aValueIsTheSameAfterTheWayThroughItsBytes(SchemaType type, String json) throws Exception {
    JsonNode value = JSON.readTree(json);
    assertThat(again(parse(type), value)).isEqualTo(value);
  }

  @ParameterizedTest
  @CsvSource({"AVRO", "PROTOBUF", "JSON"})
  void anExampleFitsItsSchema(SchemaType type) throws Exception {
    ParsedSchema schema = parse(type);
    JsonNode example = schema.example();
    assertThat(example.has("id")).isTrue();
    assertThat(again(schema, example).path("id")).isEqualTo(example.path("id"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "AVRO|{\"id\":1}|the value is missing the field on",
        "AVRO|{\"id\":1,\"on\":\"today\",\"price\":1,\"state\":\"OPEN\",\"stops\":[]}|the value.on must have the form",
        "AVRO|{\"id\":1,\"on\":1,\"price\":1,\"state\":\"OPEN\",\"stops\":[],\"x\":1}|the value has no field x",
        "PROTOBUF|{\"seats\":{\"x\":3000000000}}|Not an int32 value",
        "PROTOBUF|{\"id\":1.5}|Not an int64 value",
        "PROTOBUF|{\"stop\":[]}|Cannot find field: stop",
        "JSON|{\"id\":0}|id"
      })
  void aValueThatDoesNotFitIsRefusedWithItsPlace(SchemaType type, String json, String reason)
      throws Exception {
    ParsedSchema schema = parse(type);
    assertThatThrownBy(() -> schema.readJson(JSON.readTree(json)))
        .isInstanceOf(IOException.class)
        .hasMessageContaining(reason);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "{\"type\":\"bytes\",\"logicalType\":\"decimal\",\"precision\":200000000,\"scale\":200000000}|1|too many digits",
        "{\"type\":\"bytes\",\"logicalType\":\"decimal\",\"precision\":9}|1e999|too many digits",
        "{\"type\":\"fixed\",\"name\":\"F\",\"size\":2000000000}|1|8,000,000 bytes",
        "{\"type\":\"array\",\"items\":{\"type\":\"fixed\",\"name\":\"F\",\"size\":3000000,"
            + "\"logicalType\":\"decimal\",\"precision\":9}}|[1,2,3]|8,000,000 bytes"
      })
  void sizesInAnAvroSchemaAreNotTrusted(String text, String json, String reason) throws Exception {
    ParsedSchema schema = SchemaType.AVRO.parse(text, List.of());

    assertThatThrownBy(() -> schema.readJson(JSON.readTree(json))).hasMessageContaining(reason);
    assertThat(schema.example().toString()).hasSizeLessThan(2_000);
  }

  @Test
  void aRecordThatContainsItselfHasNoValue() throws Exception {
    ParsedSchema schema =
        SchemaType.AVRO.parse(
            """
            {"type":"record","name":"R","fields":[{"name":"r","type":"R","default":{}}]}\
            """,
            List.of());

    assertThatThrownBy(() -> schema.bytesOf("{}")).isInstanceOf(IOException.class);
    assertThatThrownBy(() -> schema.readJson(JSON.readTree("{}"))).isInstanceOf(IOException.class);
  }

  /** A schema writes bytes as characters, and the console as base64. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "'bytes','default':'ab\\u00ffd'",
        "{'type':'array','items':'bytes'},'default':['abcd']",
        "{'type':'map','values':{'type':'fixed','name':'F','size':4}},'default':{'k':'abcd'}",
        "{'type':'array','items':['bytes','null']},'default':['abcd']",
        "{'type':'record','name':'In','fields':[{'name':'b','type':'bytes'},"
            + "{'name':'s','type':'string','default':'abcd'}]},'default':{'b':'abcd'}"
      })
  void defaultsHaveTheBytesThatAvroGivesThem(String field) throws Exception {
    String text = recordWith(field);
    Schema avro = new Schema.Parser().parse(text);
    ByteArrayOutputStream expected = new ByteArrayOutputStream();
    new GenericDatumWriter<GenericRecord>(avro)
        .write(
            new GenericRecordBuilder(avro).build(),
            EncoderFactory.get().directBinaryEncoder(expected, null));
    ParsedSchema schema = SchemaType.AVRO.parse(text, List.of());

    assertThat(List.of(JSON.readTree("{}"), JSON.readTree(schema.example().toString())))
        .allSatisfy(value ->
            assertThat(schema.readJson(value)).isEqualTo(ByteBuffer.wrap(expected.toByteArray())));
  }

  @Test
  void aDefaultOfAnotherTypeIsReported() throws Exception {
    ParsedSchema schema =
        SchemaType.AVRO.parse(
            recordWith("{'type':'array','items':'int'},'default':['a']"), List.of());

    assertThat(schema.example().has("f")).isTrue();
    assertThatThrownBy(() -> schema.readJson(JSON.readTree("{}")))
        .hasMessageContaining("the value.f[0] must be int");
  }

  private static String recordWith(String field) {
    return "{'type':'record','name':'R','fields':[{'name':'f','type':%s}]}"
        .formatted(field)
        .replace('\'', '"');
  }

  @Test
  void aHugeFixedIsNotAllocated() throws Exception {
    ParsedSchema schema =
        SchemaType.AVRO.parse("{\"type\":\"fixed\",\"name\":\"F\",\"size\":2000000000}", List.of());

    assertThatThrownBy(() -> schema.bytesOf("\"a\"")).hasMessageContaining("2,000,000,000 bytes");
  }

  /** Each record has the next one twice, so the example would have 2^40 parts. */
  @Test
  void neitherAnExampleNorTheReaderOfJsonExpandsTheSchema() throws Exception {
    StringBuilder fields = new StringBuilder("\"int\"");
    for (int i = 0; i < 40; i++) {
      fields.insert(
          0,
          "{\"type\":\"record\",\"name\":\"R%d\",\"fields\":[{\"name\":\"a\",\"type\":"
              .formatted(i));
      fields.append(
          "},{\"name\":\"b\",\"type\":\"%s\"}]}".formatted(i == 0 ? "int" : "R" + (i - 1)));
    }
    ParsedSchema schema = SchemaType.AVRO.parse(fields.toString(), List.of());
    assertThat(schema.example().toString()).hasSizeBetween(1_000, 20_000);
    assertThatThrownBy(() -> schema.bytesOf("{}")).hasMessageContaining("missing the field a");
  }

  @ParameterizedTest
  @CsvSource({"AVRO", "PROTOBUF", "JSON"})
  void anExampleOfADeepSchemaCanBeWritten(SchemaType type) throws Exception {
    StringBuilder chain =
        new StringBuilder("syntax = \"proto3\"; message M0 { repeated M1 a = 1; }");
    for (int i = 1; i < 600; i++) {
      chain.append("message M" + i + " { repeated M" + (i + 1) + " a = 1; }");
    }
    String text =
        switch (type) {
          case AVRO ->
              "{\"type\":\"record\",\"name\":\"R\",\"fields\":[{\"name\":\"a\",\"type\":%s[\"R\",\"null\"]%s}]}"
                  .formatted("{\"type\":\"array\",\"items\":".repeat(60), "}".repeat(60));
          case PROTOBUF -> chain + "message M600 {}";
          case JSON -> "{\"properties\":{\"a\":".repeat(45) + "{}" + "}}".repeat(45);
        };

    assertThat(JSON.writeValueAsString(type.parse(text, List.of()).example()))
        .startsWith("{\"a\":");
  }
}
