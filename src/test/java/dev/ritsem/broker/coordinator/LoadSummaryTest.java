package dev.ritsem.broker.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.testing.ManualClock;
import org.junit.jupiter.api.Test;

class LoadSummaryTest {
  private final ManualClock clock = new ManualClock(0);
  private final LoadSummary summary = new LoadSummary("__consumer_offsets", "groups", clock);

  @Test
  void partitionsLoadedOneAfterAnotherAreLoggedInOneLine() {
    summary.started(0);
    summary.started(1);
    clock.advanceMs(20);
    summary.loaded(0, 2, 30);
    assertThat(summary.takeLine()).isNull();
    clock.advanceMs(5);
    summary.loaded(1, 1, 4);

    assertThat(summary.takeLine())
        .isEqualTo("Loaded 2 partitions of __consumer_offsets: 3 groups from 34 records in 25 ms");
    assertThat(summary.takeLine()).isNull();
  }

  @Test
  void partitionsThatAreLostMeanwhileDoNotCount() {
    summary.started(0);
    summary.started(1);
    summary.loaded(0, 1, 1);
    summary.stopped(1);

    assertThat(summary.takeLine()).startsWith("Loaded 1 partitions");
  }
}
