package dev.ritsem.wire.schema;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.testing.ManualAttempts;
import java.util.stream.IntStream;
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

  @Test
  void aLongMatchLeavesTheQuickThreads() {
    ManualAttempts attempts = new ManualAttempts();
    var slow =
        attempts
            .threads
            .of("eve")
            .attempt(() -> new JsonSchemaPatterns().matches("[ab]{1000}c", "a".repeat(2_000)));
    var ordinary =
        attempts
            .threads
            .of("ada")
            .attempt(() -> new JsonSchemaPatterns().matches("^[a-z]+$", "a".repeat(2_000)));

    attempts.runQuick();

    assertThat(ordinary).isCompletedWithValue(true);
    assertThat(slow).isNotDone();
    attempts.runAll();
    assertThat(slow).isCompletedWithValue(false);
  }

  @Test
  void manyShorterMatchesHaveCheckpoints() {
    ManualAttempts attempts = new ManualAttempts();
    var slow =
        attempts
            .threads
            .of("eve")
            .attempt(() -> {
              JsonSchemaPatterns patterns = new JsonSchemaPatterns();
              return IntStream.range(0, 200)
                  .anyMatch(i -> patterns.matches("[ab]{1000}c", "a".repeat(100)));
            });

    attempts.runQuick();

    assertThat(slow).isNotDone();
    attempts.runAll();
    assertThat(slow).isCompletedWithValue(false);
  }

  private static void useTwoInTurns(String ending) {
    JsonSchemaPatterns patterns = new JsonSchemaPatterns();
    for (int i = 0; i < 400; i++) {
      var _ = patterns.isKnown("[ab]{1000}|" + i % 2 + ending);
    }
  }
}
