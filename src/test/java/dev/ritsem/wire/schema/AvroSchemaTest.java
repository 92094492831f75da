package dev.ritsem.wire.schema;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AvroSchemaTest {
  private static final String RIDE =
      """
      {"type":"record","name":"Ride","namespace":"taxi","fields":[{"name":"km","type":"int"}]}\
      """;

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          {"type":"string"} | "string"
          { "type" : "int", "logicalType" : "date" } | {"type":"int","logicalType":"date"}
          {"name":"taxi.A","type":"fixed","size":2} | {"type":"fixed","name":"A","namespace":"taxi","size":2}
          {"type":"fixed","namespace":"taxi","size":2,"name":"A"} | {"type":"fixed","name":"A","namespace":"taxi","size":2}
          {"type":"record","name":"A","fields":[{"name":"a","type":["null","A"],"default":null}],"x":1} | {"type":"record","name":"A","fields":[{"name":"a","type":["null","A"],"default":null}],"x":1}
          {"type":"record","name":"A","fields":[{"name":"a","type":"int","default":"old"}]} | {"type":"record","name":"A","fields":[{"name":"a","type":"int","default":"old"}]}
          """)
  void canonicalTextIsCompactAndStable(String text, String canonical) throws Exception {
    assertThat(avro(text).canonicalText()).isEqualTo(canonical);
    assertThat(avro(canonical).canonicalText()).isEqualTo(canonical);
  }

  /** Expected are the texts of Confluent's Java client. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          {"z":{"y":1,"b":[{"d":1,"a":2}]},"b":2,"type":"enum","name":"E","symbols":["B","A"],"aliases":["z","c"]} \
          | {"type":"enum","name":"E","symbols":["B","A"],"b":2,"z":{"b":[{"a":2,"d":1}],"y":1},"aliases":["c","z"]}
          {"type":"record","name":"R","fields":[{"name":"a","z":1,"c":2,"aliases":["q","b"],"default":{"d":1,"a":2},"type":{"type":"map","values":"int"}}]} \
          | {"type":"record","name":"R","fields":[{"name":"a","type":{"type":"map","values":"int"},"default":{"a":2,"d":1},"aliases":["b","q"],"c":2,"z":1}]}
          [{"type":"array","items":{"type":"int","z":1,"b":2}},{"type":"map","values":{"type":"int","z":1,"b":2}}] \
          | [{"type":"array","items":{"type":"int","b":2,"z":1}},{"type":"map","values":{"type":"int","b":2,"z":1}}]
          """)
  void normalizedTextIgnoresOrdersWithoutMeaning(String text, String normalized) throws Exception {
    assertThat(avro(text).normalizedText()).isEqualTo(normalized);
    assertThat(avro(normalized).normalizedText()).isEqualTo(normalized);
  }

  @Test
  void referencesStayReferencesUnlessTheyAreToBeResolved() throws Exception {
    List<ReferencedSchema> references =
        List.of(
            new ReferencedSchema(
                "taxi.Unit", "{\"type\":\"enum\",\"name\":\"taxi.Unit\",\"symbols\":[\"KM\"]}"),
            new ReferencedSchema(
                "taxi.Way",
                """
                {"type":"record","name":"taxi.Way","fields":[{"name":"unit","type":"taxi.Unit"},
                 {"name":"kind","type":{"type":"enum","name":"taxi.Kind","symbols":["ROAD"]}}]}\
                """));
    String text =
        """
        {"type":"record","name":"Ride","namespace":"taxi","fields":[{"name":"way","type":"Way"},\
        {"name":"kind","type":"Kind"}]}\
        """;
    ParsedSchema schema = SchemaType.AVRO.parse(text, references);

    assertThat(schema.canonicalText()).isEqualTo(text);
    assertThat(schema.text("")).isEqualTo(text);
    assertThat(avro(schema.text("resolved")).canonicalText())
        .isEqualTo(schema.text("resolved"))
        .contains("\"KM\"", "\"ROAD\"");
    assertThatThrownBy(() -> avro(text)).hasMessageContaining("Way");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          `` | null
          string | Unrecognized token 'string'
          {} | No type
          {"type":"strin"} | type strin is undefined, or is used before its definition
          {"type":"record","name":"R","fields":[{"name":"a","type":"int"},{"name":"a","type":"int"}]} | Duplicate field a
          ["null","null"] | Duplicate in union
          "int" "int" | Trailing token
          """)
  void refusesWhatIsNoSchema(String text, String reason) {
    assertThatThrownBy(() -> avro(text))
        .isInstanceOf(InvalidSchemaException.class)
        .hasMessageStartingWith("The schema is not valid Avro: ")
        .hasMessageContaining(reason);
  }

  @Test
  void aReferenceThatIsNotValidIsNamed() {
    assertThatThrownBy(
            () -> SchemaType.AVRO.parse("\"a.B\"", List.of(new ReferencedSchema("a.B", "{}"))))
        .isInstanceOf(InvalidSchemaException.class)
        .hasMessageStartingWith("The reference a.B is not valid Avro: ");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          {"name":"km","type":"int"},{"name":"to","type":"string","default":""} | ``
          {"name":"km","type":["null","long"]} | ``
          {"name":"km","type":"int"},{"name":"to","type":"string"} | to
          {"name":"km","type":"string"} | #/km: changed from int to string
          """)
  void namesWhatCannotBeRead(String fields, String problem) throws Exception {
    ParsedSchema reader =
        avro(
            "{\"type\":\"record\",\"name\":\"Ride\",\"namespace\":\"taxi\",\"fields\":[%s]}"
                .formatted(fields));
    List<String> problems = reader.problemsReading(avro(RIDE));
    if (problem.isEmpty()) {
      assertThat(problems).isEmpty();
    } else {
      assertThat(problems).singleElement().asString().contains(problem);
    }
  }

  @Test
  void aLongOrderOfAFieldDoesNotReachAvrosParser() throws Exception {
    String record =
        """
        {"type": "record", "name": "R", "fields": [{"name": "a", "type": "int", "order": "%s"}]}\
        """;

    assertThat(SchemaType.AVRO.parse(record.replace("%s", "descending"), List.of())).isNotNull();
    assertThatThrownBy(
            () -> SchemaType.AVRO.parse(record.replace("%s", "ß".repeat(1_000)), List.of()))
        .hasMessageEndingWith("the order of a field must be ascending, descending or ignore");
  }

  /** A tree has only the last value of a repeated name, but Avro's parser reads all. */
  @Test
  void aLongMemberNameIsRejectedAlsoInAValueThatALaterOneReplaces() {
    String schema = "{\"type\": \"int\", \"x\": {\"%s\": 0}, \"x\": 0}".formatted("a".repeat(256));

    assertThatThrownBy(() -> avro(schema)).hasMessageEndingWith("more than 255 characters");
  }

  private static ParsedSchema avro(String text) throws InvalidSchemaException {
    return SchemaType.AVRO.parse(text, List.of());
  }
}
