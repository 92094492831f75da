package dev.ritsem.wire.schema;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What a comparison allows must be true for values. */
@Tag("pre-merge")
class JsonSchemaSoundnessTest {
  private static final int PAIRS = 4_000;

  @Test
  void aSchemaWithoutProblemsAcceptsAllThatTheOtherAccepts() throws Exception {
    RandomJsonSchemas random = new RandomJsonSchemas(1);
    List<JsonNode> values = new ArrayList<>();
    for (int i = 0; i < 200; i++) {
      values.add(random.value(2));
    }
    int compatible = 0;
    for (int i = 0; i < PAIRS; i++) {
      JsonNode before = random.schema(2);
      JsonNode now = random.changed(before, 2);
      List<String> problems = parsed(now).problemsReading(parsed(before));
      if (problems.isEmpty()) {
        compatible++;
        for (JsonNode value : values) {
          if (accepts(before, value)) {
            assertThat(accepts(now, value))
                .as("%s, accepted by %s, and by %s", value, before, now)
                .isTrue();
          }
        }
      }
      assertThat(parsed(now).problemsReading(parsed(now))).as("%s", now).isEmpty();
    }
    assertThat(compatible).isBetween(PAIRS / 10, PAIRS * 9 / 10);
  }

  private static ParsedSchema parsed(JsonNode schema) throws InvalidSchemaException {
    return SchemaType.JSON.parse(schema.toString(), List.of());
  }

  private static boolean accepts(JsonNode schema, JsonNode value) {
    return new JsonSchemaValidator(new LinkedJsonSchema(schema, Map.of(), true))
        .problem(value)
        .isEmpty();
  }
}
