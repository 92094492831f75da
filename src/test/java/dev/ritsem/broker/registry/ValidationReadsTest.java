package dev.ritsem.broker.registry;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.ritsem.broker.log.config.SchemaValidation.Subjects;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What brokers learn of the schemas of records. */
class ValidationReadsTest {
  private static final String RIDE_GUID = "43c22f81-d28e-4242-0db7-7723e30bc1e1";

  private static final String NAMED =
      "{\"type\":\"record\",\"name\":\"%s\",\"namespace\":\"com.acme\",\"fields\":[]}";

  private final RegistryInMemory registry = new RegistryInMemory();

  @BeforeEach
  void register() {
    registry.register(
        "rides-value",
        "{\"type\":\"record\",\"name\":\"Ride\",\"fields\":[{\"name\":\"km\",\"type\":\"int\"}]}");
    registry.register("rides-com.acme.Trip", "\"int\"");
    registry.register("com.acme.Price", "\"long\"");
    registry.register(":.test:rides-value", "\"bytes\"");
    registry.register("com.acme.Stop", NAMED.formatted("Stop"));
    registry.register("stops-value", NAMED.formatted("Halt"));
    registry.register("rides-com.acme.Ride", NAMED.formatted("Ride"));
  }

  private JsonNode ask(RegistryOperation operation, Map<String, String> values, Object schema)
      throws Exception {
    String response =
        registry.answer(operation, ValidationReads.call(operation, values, Stream.of(schema)));
    return new ObjectMapper().readTree(response.substring("200 ".length()));
  }

  private JsonNode problem(Subjects subjects, Object schema) throws Exception {
    return ask(
            ValidationReads.PROBLEMS,
            Map.of(
                ValidationReads.TOPIC,
                "rides",
                ValidationReads.PART,
                "value",
                ValidationReads.SUBJECTS,
                subjects.name()),
            schema)
        .required(schema.toString());
  }

  /** The beginning of what is wrong with a schema; nothing if records may have it. */
  @ParameterizedTest
  @CsvSource({
    "TOPIC, 1,",
    "TOPIC, 2, Schema 2 is not registered for this topic",
    "TOPIC, 3, Schema 3 is not registered for this topic",
    "TOPIC, 9, The schema registry has no schema 9",
    "TOPIC, -1, The schema registry has no schema -1",
    "TOPIC, 43c22f81-d28e-4242-0db7-7723e30bc1e1,",
    "TOPIC, 43c22f81-d28e-4242-0db7-7723e30bc1e2, The schema registry has no schema 43c",
    "TOPIC_RECORD, 2,",
    "TOPIC_RECORD, 3, Schema 3 is not registered for this topic",
    "TOPIC_RECORD, 6,",
    "RECORD, 3,",
    "RECORD, 4,",
    "RECORD, 5, Schema 5 is not registered for this topic: register it under subject 'com.acme.Halt' first",
    "RECORD, 6, Schema 6 is not registered for this topic"
  })
  void theSubjectsOfATopicDecide(Subjects subjects, String schema, String problem)
      throws Exception {
    String found = problem(subjects, schema).required(ValidationReads.PROBLEM).asText();
    if (problem == null) {
      assertThat(found).isEmpty();
    } else {
      assertThat(found).startsWith(problem);
    }
  }

  @Test
  void deletedSchemasAreForOldRecords() throws Exception {
    assertThat(problem(Subjects.TOPIC, 1).required(ValidationReads.GUID).asText())
        .isEqualTo(RIDE_GUID);
    registry.delete("/subjects/rides-value");

    assertThat(problem(Subjects.TOPIC, 1).required(ValidationReads.PROBLEM).asText())
        .startsWith("Schema 1 is not registered for this topic");
  }

  @Test
  void aSchemaComesWithThoseThatItUses() throws Exception {
    registry.post(
        "/subjects/trips-value/versions",
        "{\"schema\":\"{\\\"type\\\":\\\"array\\\",\\\"items\\\":\\\"Ride\\\"}\",\"references\":[{\"name\":\"Ride\",\"subject\":\"rides-value\",\"version\":1}]}");

    JsonNode content = ask(ValidationReads.CONTENT, Map.of(), 7);

    assertThat(content.required(ValidationReads.TYPE).asText()).isEqualTo("AVRO");
    assertThat(content.required(ValidationReads.TEXT).asText()).contains("array");
    assertThat(content.required(ValidationReads.GUID).asText()).isNotEmpty();
    assertThat(content.required(ValidationReads.REFERENCES).required("Ride").asText())
        .contains("km");
  }

  /** A version can be replaced between the check of a schema that uses it and its registration. */
  @Test
  void referencesThatHaveGrownAreNotSent() {
    registry.register("part", "\"float\"");
    registry.meanwhile(() -> {
      registry.delete("/subjects/part");
      registry.delete("/subjects/part?permanent=true");
      registry.register("part", "{\"type\":\"int\",\"a\":\"%s\"}".formatted("a".repeat(900_000)));
    });
    String references =
        Stream.of("a", "b", "c", "d", "e")
            .map("{\"name\":\"%s\",\"subject\":\"part\",\"version\":1}"::formatted)
            .collect(Collectors.joining(","));
    assertThat(
            registry.post(
                "/subjects/whole/versions",
                "{\"schema\":\"\\\"double\\\"\",\"references\":[%s]}".formatted(references)))
        .startsWith("200 {\"id\":9,");

    String response =
        registry.answer(
            ValidationReads.CONTENT,
            ValidationReads.call(ValidationReads.CONTENT, Map.of(), Stream.of(9)));

    assertThat(response.length()).isLessThan(1_000);
    assertThat(response).contains("4,000,000 characters");
  }
}
