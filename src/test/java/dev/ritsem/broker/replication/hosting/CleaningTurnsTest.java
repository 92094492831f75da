package dev.ritsem.broker.replication.hosting;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.testing.ManualClock;
import java.util.LinkedHashSet;
import java.util.List;
import org.junit.jupiter.api.Test;

class CleaningTurnsTest {
  private final ManualClock clock = new ManualClock(0);
  private final CleaningTurns turns = new CleaningTurns();

  private List<String> after(long ms, String... byUrgency) {
    clock.advanceMs(ms);
    return turns.order(new LinkedHashSet<>(List.of(byUrgency)), clock.nanoTime());
  }

  @Test
  void aTopicKeepsItsTurnForASecond() {
    assertThat(after(5_000, "b", "a")).containsExactly("b", "a");
    assertThat(after(600, "a", "b")).containsExactly("b", "a");
    assertThat(after(600, "b", "a")).containsExactly("a", "b");
    assertThat(after(600, "b", "a")).containsExactly("a", "b");
  }

  @Test
  void twoPrefixesWithEverNewUrgentTopicsDoNotStarveAThird() {
    assertThat(after(0, "a1", "b1", "c")).startsWith("a1");
    assertThat(after(1, "a2", "b1", "c")).startsWith("b1");
    assertThat(after(1, "a2", "b2", "c")).containsExactly("c", "a2", "b2");
  }

  @Test
  void topicsThatNoLongerWaitAreForgotten() {
    assertThat(after(0, "a", "b", "c")).hasSize(3);
    assertThat(after(0, "c")).containsExactly("c");
    assertThat(after(0)).isEmpty();
  }
}
