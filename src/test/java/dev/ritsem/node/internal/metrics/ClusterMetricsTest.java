package dev.ritsem.node.internal.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.time.SystemClock;
import dev.ritsem.broker.metrics.PrometheusText;
import dev.ritsem.client.internal.diagnostics.ClusterReader;
import dev.ritsem.service.console.FaultyCluster;
import java.util.List;
import org.junit.jupiter.api.Test;

class ClusterMetricsTest {
  private static final String HELD = "kafka_consumergroup_held_seconds{consumergroup=\"billing\"} ";
  private static final String STOPPED =
      "kafka_topic_partitions_stopped_by_restarts{topic=\"orders\"} ";

  private final FaultyCluster cluster = new FaultyCluster();

  @Test
  void nothingIsWrong() {
    assertThat(lines()).contains(HELD + 0, STOPPED + 0);
  }

  @Test
  void aTransactionHoldsAGroup() {
    cluster.hasOpenTransaction = true;

    assertThat(lines())
        .filteredOn(line -> line.startsWith(HELD))
        .singleElement()
        .satisfies(
            line ->
                assertThat(Integer.parseInt(line.substring(HELD.length()))).isBetween(480, 600));
  }

  @Test
  void theNextRestartStopsWrites() {
    cluster.minIsr = 3;

    assertThat(lines()).contains(STOPPED + 3);
  }

  @Test
  void groupsThatCannotBeReadAreCounted() {
    assertThat(lines()).contains("kafka_consumergroup_unknown_lags 0");

    cluster.expired.add(2);

    assertThat(lines()).contains("kafka_consumergroup_unknown_lags 1");
  }

  private List<String> lines() {
    StringBuilder text = new StringBuilder();
    new ClusterMetrics(
            new ClusterReader(cluster, new BrokerId(1), Runnable::run), SystemClock.INSTANCE)
        .read()
        .toCompletableFuture()
        .join()
        .text(PrometheusText.EVERYTHING)
        .parts()
        .forEachRemaining(text::append);
    return text.toString().lines().toList();
  }
}
