package dev.ritsem.broker.replication.hosting;

import static dev.ritsem.broker.replication.hosting.ReplicationTestCluster.broker;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.config.Settings;
import dev.ritsem.broker.log.config.LogSettings;
import dev.ritsem.broker.log.read.LogView;
import dev.ritsem.broker.replication.DeleteRecordsResult;
import dev.ritsem.broker.replication.Partition;
import dev.ritsem.broker.replication.PartitionRead;
import dev.ritsem.broker.replication.PartitionView;
import dev.ritsem.broker.replication.ReplicationSettings;
import dev.ritsem.broker.replication.Role;
import dev.ritsem.broker.replication.role.AppendOutcomes;
import dev.ritsem.broker.replication.role.AppendRequest;
import dev.ritsem.broker.replication.role.AppendResult;
import dev.ritsem.broker.replication.role.Batches;
import dev.ritsem.testing.Patience;
import dev.ritsem.testing.Seeds;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A partition with three replicas that is seldom used: each of them is idle by itself. */
@Tag("pre-merge")
@Timeout(300)
class IdleFollowersTest {
  private static final BrokerId FIRST = broker(1);
  private static final BrokerId SECOND = broker(2);
  private static final BrokerId THIRD = broker(3);
  private static final List<BrokerId> ALL = List.of(FIRST, SECOND, THIRD);
  private static final int SEEDS = 3;
  private static final int STEPS = 40;

  /** Replicas become idle a few milliseconds after each use. */
  private static final Settings SOON_IDLE =
      Settings.of(
          Stream.concat(LogSettings.all().stream(), ReplicationSettings.all().stream()).toList(),
          Map.of(
              LogSettings.RETENTION_CHECK_INTERVAL_MS.name(), new Settings.Given("3", "a test")));

  @TempDir Path home;

  private final AppendOutcomes answers = new AppendOutcomes();

  @Test
  void electionsAndReturnsToTheIsrOpenNoLog() {
    try (ReplicationTestCluster cluster = ReplicationTestCluster.start(home, Map.of())) {
      cluster.leader(FIRST).append(Batches.allReplicas("a"), answers);
      assertThat(answers.next().isStored()).isTrue();
      for (BrokerId id : ALL) {
        cluster.awaitHighWatermark(id, 1);
      }

      for (BrokerId id : ALL) {
        // A deposed leader that still runs must drop its empty epoch, which needs an open log.
        cluster.stop(id);
        cluster.fence(id);
        cluster.restart(id);
        awaitFullIsr(cluster);
      }

      // Replicas otherwise need minutes to become idle.
      assertThat(ALL).allMatch(id -> cluster.partition(id).isIdle());
      cluster.leader(leaderOf(cluster)).append(Batches.allReplicas("b"), answers);
      assertThat(answers.next().baseOffset()).isEqualTo(1);
      ALL.forEach(id -> awaitValues(cluster, id, List.of("a", "b")));
    }
  }

  @Test
  void aFollowerThatIsBehindStartsItsLeaderAndItself() {
    try (ReplicationTestCluster cluster = ReplicationTestCluster.start(home, SOON_IDLE, Map.of())) {
      cluster.isolate(THIRD);
      cluster.fence(THIRD);
      cluster.leader(FIRST).append(Batches.allReplicas("a"), answers);
      assertThat(answers.next().isStored()).isTrue();
      awaitIdle(cluster, ALL);

      cluster.unfence(THIRD);
      cluster.reconnect(THIRD);

      awaitFullIsr(cluster);
      awaitValues(cluster, THIRD, List.of("a"));
    }
  }

  @Test
  void aLeaderThatStartsWaitsForTheFollowerThatItHasProposedWhileIdle() {
    try (ReplicationTestCluster cluster = ReplicationTestCluster.start(home, Map.of())) {
      Partition leader = cluster.leader(FIRST);
      cluster.isolate(THIRD);
      cluster.fence(THIRD);
      cluster.fence(SECOND);
      cluster.holdProposals();
      cluster.unfence(SECOND);
      cluster.awaitHeldProposal();
      cluster.isolate(SECOND);
      Patience.await(() -> leader.followerEnd(SECOND).isEmpty());
      assertThat(leader.isIdle()).isTrue();

      leader.append(Batches.allReplicas("a"), answers);
      leader.append(Batches.leaderOnly("b"), answers);

      assertThat(answers.next().baseOffset()).as("the first one waits").isEqualTo(1);
      cluster.releaseProposals();
      cluster.awaitIsr(FIRST, SECOND);
      cluster.reconnect(SECOND);
      assertThat(answers.next().baseOffset()).isZero();
    }
  }

  @Test
  void aRequestForProducersMakesNoFilesWithoutTheLeaseEither() {
    try (ReplicationTestCluster cluster = ReplicationTestCluster.start(home, Map.of())) {
      Partition leader = cluster.leader(FIRST);
      cluster.loseLease(FIRST);

      assertThat(leader.producers()).isCompletedExceptionally();
      assertThat(leader.isIdle()).isTrue();
    }
  }

  @Test
  void anIdleFollowerDeletesWhatItsLeaderDeletes() {
    try (ReplicationTestCluster cluster = ReplicationTestCluster.start(home, SOON_IDLE, Map.of())) {
      Partition leader = cluster.leader(FIRST);
      leader.append(Batches.allReplicas("a"), answers);
      assertThat(answers.next().isStored()).isTrue();
      awaitIdle(cluster, ALL);
      assertThat(cluster.partition(SECOND).view().role()).isEqualTo(Role.FOLLOWER);

      assertThat(leader.deleteRecords(1).toCompletableFuture().join())
          .isEqualTo(DeleteRecordsResult.deleted(1));

      Patience.await(() -> logOf(cluster, SECOND).logStartOffset() == 1);
    }
  }

  /** Each record has its offset as sequence and as value, or one was lost, doubled or reordered. */
  @Test
  void nothingIsLostWhileReplicasRestAndBrokersFail() {
    Seeds.forEach(IdleFollowersTest.class, SEEDS, seed -> run(Seeds.random(seed), seed));
  }

  private void run(Random random, long seed) {
    try (ReplicationTestCluster cluster =
        ReplicationTestCluster.start(home.resolve("run" + seed), SOON_IDLE, Map.of())) {
      int acknowledged = 0;
      for (int step = 0; step < STEPS; step++) {
        BrokerId some = ALL.get(random.nextInt(ALL.size()));
        switch (random.nextInt(8)) {
          case 0, 1, 2 -> append(cluster, acknowledged++);
          case 3 -> awaitIdle(cluster, List.of(some));
          case 4 -> awaitIdle(cluster, ALL);
          case 5 -> {
            cluster.fence(some);
            cluster.unfence(some);
          }
          default -> {
            awaitFullIsr(cluster);
            Runnable back = away(cluster, some, random);
            if (random.nextBoolean()) {
              append(cluster, acknowledged++);
            }
            back.run();
          }
        }
      }
      awaitFullIsr(cluster);
      List<String> values = IntStream.range(0, acknowledged).mapToObj(Integer::toString).toList();
      ALL.forEach(id -> awaitValues(cluster, id, values));
    }
  }

  /** Takes a broker away; returns what brings it back. */
  private static Runnable away(ReplicationTestCluster cluster, BrokerId id, Random random) {
    int way = random.nextInt(3);
    switch (way) {
      case 0 -> cluster.isolate(id);
      case 1 -> cluster.kill(id);
      default -> cluster.stop(id);
    }
    cluster.fence(id);
    return way > 0
        ? () -> cluster.restart(id)
        : () -> {
          cluster.unfence(id);
          cluster.reconnect(id);
        };
  }

  private static void append(ReplicationTestCluster cluster, int sequence) {
    Patience.await(
        "record " + sequence + " is acknowledged",
        () -> {
          CompletableFuture<AppendResult> answer = new CompletableFuture<>();
          cluster
              .partition(leaderOf(cluster))
              .append(
                  new AppendRequest(
                      Batches.of(7, sequence, Integer.toString(sequence)),
                      AppendRequest.ACKS_ALL,
                      30_000),
                  answer::complete);
          AppendResult result = answer.get(60, TimeUnit.SECONDS);
          return result.isStored() && result.baseOffset() == sequence;
        });
  }

  private static BrokerId leaderOf(ReplicationTestCluster cluster) {
    return Objects.requireNonNull(cluster.registration().leader());
  }

  private static void awaitFullIsr(ReplicationTestCluster cluster) {
    await(cluster, () -> cluster.registration().isr().size() == ALL.size());
  }

  private static void awaitIdle(ReplicationTestCluster cluster, List<BrokerId> brokers) {
    await(cluster, () -> brokers.stream().allMatch(id -> cluster.partition(id).isIdle()));
  }

  /** Time passes meanwhile: a leader pauses after a proposal that was refused. */
  private static void await(ReplicationTestCluster cluster, BooleanSupplier condition) {
    Patience.awaitAsserted(() -> {
      cluster.clock.advanceMs(10);
      assertThat(condition.getAsBoolean()).as(() -> describe(cluster)).isTrue();
    });
  }

  private static String describe(ReplicationTestCluster cluster) {
    return cluster.registration()
        + ALL.stream().map(id -> describe(cluster.partition(id).view())).toList().toString();
  }

  private static String describe(PartitionView view) {
    LogView log = view.log();
    return "%s in epoch %d: %s"
        .formatted(
            view.role(),
            view.leaderEpoch(),
            log == null ? view.offlineReason() : log.highWatermark() + " of " + log.logEndOffset());
  }

  private static LogView logOf(ReplicationTestCluster cluster, BrokerId id) {
    return cluster.partition(id).view().readableLog(PartitionRead.NO_EPOCH);
  }

  private static void awaitValues(
      ReplicationTestCluster cluster, BrokerId id, List<String> values) {
    Patience.awaitAsserted(() -> {
      CompletableFuture<Void> opening = logOf(cluster, id).opening(0);
      if (opening != null) {
        opening.get(60, TimeUnit.SECONDS);
      }
      assertThat(Batches.values(logOf(cluster, id))).isEqualTo(values);
    });
  }
}
