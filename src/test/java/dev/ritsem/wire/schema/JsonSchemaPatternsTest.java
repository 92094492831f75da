package dev.ritsem.wire.schema;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class JsonSchemaPatternsTest {
  /** What is not kept is compiled again, and that counts as work. */
  @Test
  void largePatternsWithManyGroupsAreNotKeptTogether() {
    assertThatCode(() -> useTwoInTurns("()".repeat(20))).doesNotThrowAnyException();
    assertThatThrownBy(() -> useTwoInTurns("()".repeat(390)))
        .isInstanceOf(SchemaLimitException.class);
  }

  @Test
  void onlyCapturingGroupsCount() {
    assertThatCode(() -> useTwoInTurns("(?:\\()".repeat(195))).doesNotThrowAnyException();
  }

  private static void useTwoInTurns(String ending) {
    JsonSchemaPatterns patterns = new JsonSchemaPatterns();
    for (int i = 0; i < 400; i++) {
      var unused = patterns.isKnown("[ab]{1000}|" + i % 2 + ending);
    }
  }
}
