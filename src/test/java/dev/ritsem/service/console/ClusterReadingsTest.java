package dev.ritsem.service.console;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.BrokerId;
import dev.ritsem.client.internal.diagnostics.ClusterMonitor;
import dev.ritsem.client.internal.diagnostics.ClusterReader;
import dev.ritsem.client.internal.diagnostics.GroupLags;
import dev.ritsem.testing.ManualClock;
import org.junit.jupiter.api.Test;

class ClusterReadingsTest {
  private final ManualClock clock = new ManualClock(0);
  private final ClusterReader reader =
      new ClusterReader(new FaultyCluster(), new BrokerId(1), Runnable::run);
  private final ClusterReadings readings =
      new ClusterReadings(new ClusterMonitor(reader, clock), clock, Runnable::run);

  /** A reading that is still held is returned in place of an equal one. */
  @Test
  void groupsAreReleasedOnceTheyAreStale() {
    GroupLags first = groupsAfter(0);

    assertThat(groupsAfter(19_999)).isSameAs(first);
    assertThat(groupsAfter(20_000)).isEqualTo(first).isNotSameAs(first);
  }

  private GroupLags groupsAfter(long ms) {
    clock.advanceMs(ms);
    readings.releaseStale();
    return readings.groups.get().toCompletableFuture().join();
  }
}
