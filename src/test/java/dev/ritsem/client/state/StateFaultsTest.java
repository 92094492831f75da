package dev.ritsem.client.state;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.client.Admin;
import dev.ritsem.client.state.RevenueRun.Outcome;
import dev.ritsem.testing.CapturedLog;
import dev.ritsem.testing.Seeds;
import dev.ritsem.testkit.ClusterPlan;
import dev.ritsem.testkit.RitsemCluster;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A stateful application gives the results of a model despite kills, pauses, rebalances and lost
 * messages.
 */
class StateFaultsTest {
  private static final int CONCURRENT_RUNS = 8;

  @TempDir Path directory;

  @Test
  @Tag("pre-merge")
  void sumsEqualTheModel() {
    runOnOneNode(4);
  }

  /** The nightly tier's four rounds make 200 runs. */
  @Test
  @Tag("nightly")
  void sumsEqualTheModelInManyRuns() {
    List<Outcome> outcomes = runOnOneNode(50);

    assertThat(outcomes.stream().filter(run -> run.abortedInvoices() > 0))
        .hasSizeGreaterThanOrEqualTo(outcomes.size() / 2);
    assertThat(outcomes.stream().filter(run -> run.fencedWrites() > 0))
        .hasSizeGreaterThanOrEqualTo(outcomes.size() / 2);
  }

  @Test
  @Tag("nightly")
  void sumsSurviveBrokerKillsAndCompaction() {
    try (RitsemCluster cluster =
        RitsemCluster.start(plan(3).with("log.cleaner.backoff.ms", "200"))) {
      Seeds.forEach(
          StateFaultsTest.class,
          2,
          seed -> {
            try (RevenueRun run = new RevenueRun(cluster, cluster.admin(), directory, seed)) {
              report(seed, run.runWithBrokerKills());
            }
          });
    }
  }

  private List<Outcome> runOnOneNode(int seeds) {
    ExecutorService threads = Executors.newFixedThreadPool(CONCURRENT_RUNS);
    try (RitsemCluster cluster = RitsemCluster.start(plan(1));
        CapturedLog rebuilds =
            new CapturedLog("dev.ritsem.client.internal.task.ChangelogFollower")) {
      Admin admin = cluster.admin();
      Map<Long, CompletableFuture<Outcome>> runs = new HashMap<>();
      Seeds.forEach(
          StateFaultsTest.class,
          seeds,
          seed ->
              runs.put(
                  seed,
                  CompletableFuture.supplyAsync(
                      () -> {
                        try (RevenueRun run = new RevenueRun(cluster, admin, directory, seed)) {
                          return report(seed, run.run());
                        }
                      },
                      threads)));
      List<Outcome> outcomes = new ArrayList<>();
      Seeds.forEach(
          StateFaultsTest.class,
          seeds,
          seed -> {
            outcomes.add(Objects.requireNonNull(runs.get(seed)).join());
            assertThat(rebuilds.lines())
                .as("without compaction, a rebuild would hide a corrupt store")
                .noneMatch(line -> line.contains("-" + seed + "-"));
          });
      return outcomes;
    } finally {
      threads.shutdownNow();
    }
  }

  private static Outcome report(long seed, Outcome outcome) {
    System.out.println("Seed " + seed + ": " + outcome);
    return outcome;
  }

  private static ClusterPlan plan(int nodes) {
    return ClusterPlan.of(nodes)
        // The orders have timestamps of 1970.
        .with("log.retention.ms", "-1")
        .with("default.replication.factor", Integer.toString(nodes))
        .with("min.insync.replicas", Integer.toString(nodes / 2 + 1))
        .with("offsets.topic.num.partitions", "3")
        .with("transaction.state.log.num.partitions", "3")
        .with("group.streams.initial.rebalance.delay.ms", "0")
        .with("group.streams.assignment.interval.ms", "0")
        .with("group.streams.min.heartbeat.interval.ms", "500")
        .with("group.streams.heartbeat.interval.ms", "500")
        .with("group.streams.min.session.timeout.ms", "1500")
        .with("group.streams.session.timeout.ms", "1500");
  }
}
