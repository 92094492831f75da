package dev.ritsem.broker.supervision;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.testing.ManualClock;
import dev.ritsem.wire.calls.Restart;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RestartsTest {
  private final ManualClock clock = new ManualClock(0);
  private final Restarts restarts = new Restarts(clock);

  /** Each word is an actor that restarts the node, or the seconds that pass. */
  @ParameterizedTest
  @CsvSource({
    "a 59 a 59 a 59, true",
    "b a a a, true",
    "a a, false",
    "a b a, false",
    "a 60 a a, false",
    "a a 60 a, false",
    "a a a 60, false"
  })
  void aNodeCannotRecoverIfOneActorEndsThreeShortRuns(String history, boolean keepsFailing) {
    for (String word : history.split(" ", -1)) {
      if (Character.isDigit(word.charAt(0))) {
        clock.advanceMs(1_000 * Long.parseLong(word));
      } else {
        restarts.ofNode(word);
      }
    }

    assertThat(restarts.keepsFailing().isPresent()).isEqualTo(keepsFailing);
  }

  @ParameterizedTest
  @CsvSource({
    "controller, 10, 14, true",
    "controller, 9, 5, false",
    "controller, 10, 15, false",
    "scrubber, 10, 5, false"
  })
  void aNodeCannotRecoverIfItsControllerFailsTenTimesInARow(
      String actor, int failures, int pauseSeconds, boolean keepsFailing) {
    for (int i = 0; i < failures; i++) {
      restarts.ofActor(actor);
      restarts.ofActor("history");
      clock.advanceMs(1_000L * pauseSeconds);
    }

    assertThat(restarts.keepsFailing().isPresent()).isEqualTo(keepsFailing);
  }

  @Test
  void theHistoryIsBoundedInSizeAndAgeButTheCountsAreNot() {
    restarts.ofNode("replicas");
    for (int i = 0; i < 1_000; i++) {
      restarts.ofActor("scrubber");
    }
    clock.advanceMs(7);
    assertThat(restarts.recent()).hasSize(101).contains(new Restart("replicas", true, 7));

    clock.advanceMs(Restart.RECENT.toMillis());

    assertThat(restarts.recent()).isEmpty();
    assertThat(restarts.actorCount()).isEqualTo(1_000);
    assertThat(restarts.nodeCount()).isOne();
  }
}
