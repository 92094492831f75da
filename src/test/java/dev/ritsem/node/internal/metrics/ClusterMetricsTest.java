package dev.ritsem.node.internal.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.time.SystemClock;
import dev.ritsem.broker.metrics.PrometheusText;
import dev.ritsem.client.internal.diagnostics.ClusterReader;
import dev.ritsem.client.internal.diagnostics.ClusterState;
import dev.ritsem.client.internal.diagnostics.GroupLag;
import dev.ritsem.client.internal.diagnostics.GroupLag.PartitionLag;
import dev.ritsem.client.internal.diagnostics.GroupLags;
import dev.ritsem.service.console.FaultyCluster;
import dev.ritsem.testing.ManualClock;
import dev.ritsem.wire.routing.BrokerClient;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.DisconnectException;
import org.junit.jupiter.api.Test;

class ClusterMetricsTest {
  private static final String HELD = "kafka_consumergroup_held_seconds{consumergroup=\"billing\"} ";
  private static final String STOPPED =
      "kafka_topic_partitions_stopped_by_restarts{topic=\"orders\"} ";

  private final FaultyCluster cluster = new FaultyCluster();

  @Test
  void groupsWhoseRowsDoNotFitCountAsUnknown() {
    List<ClusterState.Partition> partitions =
        IntStream.range(0, 1_000)
            .mapToObj(i -> new ClusterState.Partition(i, 1, List.of(1), List.of(1)))
            .toList();
    ClusterState.Topic wide = new ClusterState.Topic("wide", new Uuid(1, 1), false, 1, partitions);
    ClusterState state =
        new ClusterState(
            "c", 1, new TreeMap<>(), new TreeMap<>(Map.of("wide", wide)), List.of(), List.of());
    List<PartitionLag> lags = List.of(new PartitionLag("wide", 0, 1, 2L, 1L, 1L));
    List<GroupLag> groups =
        IntStream.range(0, 203)
            .mapToObj(
                i -> new GroupLag("g" + i, "Empty", "classic", 1, 1L, 1L, 1L, lags, null, null))
            .toList();

    String text =
        new ClusterMetrics.Reading(
                state, Map.of(), Map.of(), new GroupLags(groups, List.of()), Map.of())
            .text((label, value) -> !label.equals("topic"))
            .toString();

    assertThat(text.lines().filter(line -> line.startsWith("kafka_consumergroup_unknown_lags")))
        .containsExactly("kafka_consumergroup_unknown_lags 3");
  }

  @Test
  void aTextKnowsHowMuchOfItsReadingItHolds() {
    List<PartitionLag> lags =
        IntStream.range(0, 1_000)
            .mapToObj(i -> new PartitionLag("wide", i, 1, 2L, 1L, 1L))
            .toList();
    GroupLag group = new GroupLag("g", "Empty", "classic", 1, 1L, 1L, 1L, lags, null, null);
    ClusterState state =
        new ClusterState("c", 1, new TreeMap<>(), new TreeMap<>(), List.of(), List.of());
    GroupLags all = new GroupLags(Collections.nCopies(87, group), List.of());

    PrometheusText text =
        new ClusterMetrics.Reading(state, Map.of(), Map.of(), all, Map.of())
            .text((label, value) -> false);

    assertThat(text.heldBytes()).isBetween(9_000_000L, 12_000_000L);
  }

  @Test
  void whatFollowsOnAFailureRunsOnTheThreadOfTheReader() {
    Queue<Runnable> thread = new ArrayDeque<>();
    BrokerClient down =
        (broker, api, request, version) ->
            CompletableFuture.failedFuture(new DisconnectException());

    var settings = new ClusterReader(down, new BrokerId(1), thread::add).settings(1);

    assertThat(settings).isNotDone();
    thread.remove().run();
    assertThat(settings).isCompletedExceptionally();
  }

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
        .satisfies(line ->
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

  @Test
  void trendsAreReleasedTenMinutesAfterTheLastScrape() {
    cluster.hasOpenTransaction = true;
    ManualClock clock = new ManualClock(SystemClock.INSTANCE.nowMs());
    ClusterMetrics metrics =
        new ClusterMetrics(new ClusterReader(cluster, new BrokerId(1), Runnable::run), clock);
    assertThat(hasTrend(metrics)).isFalse();

    for (int scrape = 0; scrape < 2; scrape++) {
      clock.advanceMs(599_999);
      metrics.releaseIfUnused();
      assertThat(hasTrend(metrics)).isTrue();
    }

    clock.advanceMs(600_000);
    metrics.releaseIfUnused();
    assertThat(hasTrend(metrics)).isFalse();
  }

  private static boolean hasTrend(ClusterMetrics metrics) {
    GroupLag group = metrics.read().toCompletableFuture().join().lags().groups().get(0);
    return group.catchUpSeconds() != null;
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
