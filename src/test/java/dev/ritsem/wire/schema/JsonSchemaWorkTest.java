package dev.ritsem.wire.schema;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Comparisons of few steps, each of which reads a long keyword again. */
class JsonSchemaWorkTest {
  @Test
  @Tag("pre-merge")
  void longListsOfTypesCount() throws Exception {
    assertGivesUp(
        "{\"type\":[%s]}".formatted(repeated("\"string\"", 50_000)), "{\"type\":\"string\"}");
  }

  @Test
  @Tag("pre-merge")
  void partsThatAllowEverythingCount() throws Exception {
    assertGivesUp(
        "{\"items\":{\"allOf\":[%s]}}".formatted(repeated("true", 50_000)), "{\"items\":{}}");
  }

  @Test
  void longConstantsCount() throws Exception {
    assertGivesUp(
        "{\"not\":{\"const\":\"%s\"}}".formatted("x".repeat(800_000)),
        "{\"not\":{\"const\":\"y\"}}");
  }

  private static String repeated(String text, int times) {
    return String.join(",", Collections.nCopies(times, text));
  }

  /** Compares the writer's schema with a thousand copies of the reader's. */
  private static void assertGivesUp(String before, String part) throws Exception {
    String now = "{\"allOf\":[%s]}".formatted(repeated(part, 1_000));

    assertThat(
            SchemaType.JSON
                .parse(now, List.of())
                .problemsReading(SchemaType.JSON.parse(before, List.of())))
        .first()
        .asString()
        .contains("too complex to compare");
  }
}
