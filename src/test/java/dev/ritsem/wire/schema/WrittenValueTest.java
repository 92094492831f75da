package dev.ritsem.wire.schema;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import java.io.StringWriter;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Values that come as JSON, in the bytes of their schema. */
class WrittenValueTest {
  private static final String RIDE =
      """
      {"type": "record", "name": "Ride", "fields": [
        {"name": "km", "type": "int"}, {"name": "note", "type": ["null", "string"]}]}\
      """;

  @Test
  void avroValuesAreWrittenInBinaryForm() throws Exception {
    ParsedSchema schema = SchemaType.AVRO.parse(RIDE, List.of());

    assertThat(schema.bytesOf("{\"km\":5,\"note\":{\"string\":\"a\"}}"))
        .containsExactly(0x0a, 0x02, 0x02, 'a');
    assertThat(schema.bytesOf("{\"km\":5,\"note\":null}")).containsExactly(0x0a, 0x00);
    assertThatThrownBy(() -> schema.bytesOf("{\"km\":\"far\",\"note\":null}"))
        .hasMessageContaining("int");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          AVRO | ["null",{"type":"long","logicalType":"timestamp-millis"}] | {"long":1700000000000}
          AVRO | {"type":"map","values":["null",{"type":"fixed","name":"a.F","size":1}]} | {"n":null,"k":{"a.F":"ÿ"}}
          AVRO | [{"type":"array","items":"float"},"int"] | {"array":[0.1,-0.0,"NaN"]}
          AVRO | {"type":"record","name":"R","fields":[{"name":"d","type":{"type":"int","logicalType":"date"}}]} | {"d":7}
          AVRO | {"type":"bytes","logicalType":"decimal","precision":6,"scale":2} | "\\u0004Ò"
          PROTOBUF | syntax = "proto3"; message M { int64 from_id = 1; bool b = 2; } | {"fromId":"9007199254740993","b":false}
          PROTOBUF | syntax = "proto3"; import "google/protobuf/duration.proto"; message M { google.protobuf.Duration d = 1; } | {"d":"1.500s"}
          """)
  void standardJsonComesBackAsItWasWritten(SchemaType type, String text, String value)
      throws Exception {
    ParsedSchema schema = type.parse(text, List.of());
    StringWriter read = new StringWriter();

    try (JsonGenerator json = new JsonFactory().createGenerator(read)) {
      schema.writeStandardJson(ByteBuffer.wrap(schema.bytesOf(value)), json);
    }

    assertThat(read).hasToString(value);
  }

  @Test
  void jsonValuesAreChecked() throws Exception {
    ParsedSchema schema =
        SchemaType.JSON.parse("{\"type\":\"object\",\"required\":[\"km\"]}", List.of());

    assertThat(schema.bytesOf("{\"km\": 5}")).isEqualTo("{\"km\": 5}".getBytes(UTF_8));
    assertThatThrownBy(() -> schema.bytesOf("{}")).hasMessageContaining("km");
  }

  @Test
  void protobufValuesBeginWithThePlaceOfTheirMessage() throws Exception {
    ParsedSchema schema =
        SchemaType.PROTOBUF.parse("syntax = \"proto3\"; message Ride { int32 km = 1; }", List.of());

    assertThat(schema.bytesOf("{\"km\": 5}")).containsExactly(0x00, 0x08, 0x05);
  }
}
