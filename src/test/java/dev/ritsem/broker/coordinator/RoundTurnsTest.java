package dev.ritsem.broker.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.testing.ManualClock;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RoundTurnsTest {
  private final ManualClock clock = new ManualClock(0);
  private final RoundTurns<String> turns = new RoundTurns<>(clock);
  private int steps;

  @Test
  void allRoundsPauseWhenOneHasUsedUpTheTurn() {
    Stream.of("a", "b", "a").forEach(round -> turns.run(round, this::halfATurn));

    assertThat(steps).isEqualTo(2);
    assertThat(turns.needsNext()).isTrue();
    assertThat(turns.next()).containsExactly("b", "a");
    assertThat(turns.run("b", this::halfATurn)).isTrue();
    assertThat(steps).isEqualTo(4);
  }

  @Test
  void quickStepsNeedNoPause() {
    turns.run("a", () -> ++steps > 0);
    turns.run("a", () -> ++steps > 0);

    assertThat(steps).isEqualTo(200);
    assertThat(turns.needsNext()).isFalse();
  }

  private boolean halfATurn() {
    steps++;
    clock.advanceMs(EntityTurns.TURN.toMillis() / 2);
    return true;
  }
}
