package dev.ritsem.node.internal.metrics;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.time.SystemClock;
import dev.ritsem.broker.metrics.PrometheusText;
import dev.ritsem.client.internal.diagnostics.ClusterReader;
import dev.ritsem.client.internal.diagnostics.GroupLag;
import dev.ritsem.client.internal.diagnostics.GroupLag.PartitionLag;
import dev.ritsem.client.internal.diagnostics.GroupLags;
import dev.ritsem.service.console.FaultyCluster;
import java.util.List;
import java.util.Map;

/** Gives tests the output of /metrics/cluster without starting a cluster. */
public final class ClusterMetricsSample {
  private ClusterMetricsSample() {}

  /**
   * Scrapes a fake cluster in which every value is known, because a scrape omits unknown values.
   */
  public static String scrape() {
    ClusterReader reader = new ClusterReader(new FaultyCluster(), new BrokerId(1), Runnable::run);
    ClusterMetrics.Reading read =
        new ClusterMetrics(reader, SystemClock.INSTANCE).read().toCompletableFuture().join();
    List<PartitionLag> partitions = List.of(new PartitionLag("orders", 0, 1, 2L, 1L, 1L));
    GroupLag group =
        new GroupLag("billing", "Stable", "consumer", 1, 1L, 1L, 1L, partitions, null, null);
    return new ClusterMetrics.Reading(
            read.state(),
            read.starts(),
            read.ends(),
            new GroupLags(List.of(group), List.of()),
            Map.of("billing", 1))
        .text(PrometheusText.EVERYTHING)
        .toString();
  }
}
