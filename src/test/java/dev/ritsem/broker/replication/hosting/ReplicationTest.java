package dev.ritsem.broker.replication.hosting;

import static dev.ritsem.broker.replication.hosting.ReplicationTestCluster.broker;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.base.config.Settings;
import dev.ritsem.broker.log.config.LogSettings;
import dev.ritsem.broker.log.read.LogView;
import dev.ritsem.broker.replication.Partition;
import dev.ritsem.broker.replication.PartitionRead;
import dev.ritsem.broker.replication.Role;
import dev.ritsem.broker.replication.replica.ReplicaHandle;
import dev.ritsem.broker.replication.role.AppendOutcomes;
import dev.ritsem.broker.replication.role.AppendRequest;
import dev.ritsem.broker.replication.role.Batches;
import dev.ritsem.testing.Patience;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Three brokers, one partition: what becomes of records when brokers go and come. */
@Timeout(120)
class ReplicationTest {
  private static final BrokerId FIRST = broker(1);
  private static final BrokerId SECOND = broker(2);
  private static final BrokerId THIRD = broker(3);

  @TempDir Path home;

  private final AppendOutcomes answers = new AppendOutcomes();

  @Test
  void recordsWithAcksAllAreInAllLogsAndReadableThere() {
    try (ReplicationTestCluster cluster = ReplicationTestCluster.start(home, Map.of())) {
      Partition leader = cluster.leader(FIRST);
      leader.append(Batches.allReplicas("a", "b"), answers);
      assertThat(answers.next().baseOffset()).isZero();
      leader.append(Batches.leaderOnly("c"), answers);
      assertThat(answers.next().baseOffset()).isEqualTo(2);
      for (BrokerId id : List.of(FIRST, SECOND, THIRD)) {
        cluster.awaitHighWatermark(id, 3);
        assertThat(values(cluster.partition(id))).containsExactly("a", "b", "c");
      }
      assertThat(cluster.partition(SECOND).view().role()).isEqualTo(Role.FOLLOWER);
    }
  }

  @Test
  void afterAKillOfTheLeaderAnotherOneHasAllThatWasAcknowledged() {
    try (ReplicationTestCluster cluster = ReplicationTestCluster.start(home, Map.of())) {
      cluster.leader(FIRST).append(Batches.allReplicas("a"), answers);
      assertThat(answers.next().isStored()).isTrue();
      cluster.kill(FIRST);
      cluster.fence(FIRST);
      Partition next = cluster.leader(SECOND);
      next.append(Batches.allReplicas("b"), answers);
      assertThat(answers.next().baseOffset()).isEqualTo(1);
      cluster.awaitIsr(SECOND, THIRD);

      cluster.restart(FIRST);

      cluster.awaitIsr(FIRST, SECOND, THIRD);
      cluster.awaitHighWatermark(FIRST, 2);
      assertThat(values(cluster.partition(FIRST))).containsExactly("a", "b");
    }
  }

  @Test
  void aReplacedLeaderTruncatesItsUncommittedRecords() {
    try (ReplicationTestCluster cluster = ReplicationTestCluster.start(home, Map.of())) {
      Partition old = cluster.leader(FIRST);
      old.append(Batches.allReplicas("a"), answers);
      assertThat(answers.next().isStored()).isTrue();
      cluster.awaitHighWatermark(SECOND, 1);
      cluster.isolate(FIRST);
      old.append(Batches.leaderOnly("lost", "lost"), answers);
      assertThat(answers.next().baseOffset()).isEqualTo(1);
      old.append(Batches.allReplicas("not acknowledged"), answers);
      cluster.fence(FIRST);
      Partition next = cluster.leader(SECOND);
      next.append(Batches.allReplicas("b"), answers);
      assertThat(answers.next().baseOffset()).as("of the new leader").isEqualTo(1);

      cluster.unfence(FIRST);
      cluster.reconnect(FIRST);

      assertThat(answers.next().error())
          .as("who waited at the old leader")
          .isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER);
      cluster.awaitIsr(FIRST, SECOND, THIRD);
      cluster.awaitHighWatermark(FIRST, 2);
      assertThat(values(cluster.partition(FIRST))).containsExactly("a", "b");
      next.append(Batches.allReplicas("c"), answers);
      assertThat(answers.next().baseOffset()).isEqualTo(2);
    }
  }

  @Test
  void leaderEpochsWithoutRecordsCauseNoDivergence() {
    try (ReplicationTestCluster cluster = ReplicationTestCluster.start(home, Map.of())) {
      cluster.leader(FIRST).append(Batches.allReplicas("a"), answers);
      assertThat(answers.next().isStored()).isTrue();
      // The first broker leads in an epoch that no other broker sees, and then others lead.
      cluster.fence(FIRST);
      cluster.leader(SECOND);
      cluster.isolate(SECOND);
      cluster.fence(SECOND);
      Partition third = cluster.leader(THIRD);
      third.append(Batches.leaderOnly("b"), answers);
      assertThat(answers.next().baseOffset()).isEqualTo(1);
      cluster.unfence(SECOND);
      cluster.reconnect(SECOND);
      cluster.unfence(FIRST);
      cluster.awaitIsr(FIRST, SECOND, THIRD);
      cluster.awaitHighWatermark(SECOND, 2);
      assertThat(values(cluster.partition(SECOND))).containsExactly("a", "b");
    }
  }

  @Test
  void anIsolatedFollowerLeavesTheIsrAndReturns() {
    try (ReplicationTestCluster cluster = ReplicationTestCluster.start(home, Map.of())) {
      Partition leader = cluster.leader(FIRST);
      leader.append(Batches.allReplicas("a"), answers);
      assertThat(answers.next().isStored()).isTrue();
      cluster.isolate(THIRD);
      leader.append(Batches.allReplicas("b"), answers);
      Patience.await(
          "the follower has left",
          () -> {
            // Advances the clock beyond the maximum lag; a check may be in progress.
            cluster.clock.advanceMs(100);
            return cluster.registration().isr().size() == 2;
          });
      assertThat(answers.next().baseOffset()).as("it waits for two now").isEqualTo(1);
      cluster.awaitIsr(FIRST, SECOND);

      cluster.reconnect(THIRD);

      cluster.awaitIsr(FIRST, SECOND, THIRD);
      cluster.awaitHighWatermark(THIRD, 2);
    }
  }

  @Test
  void belowTheMinimumOfInSyncReplicasWritesAreRefusedAndConsumersReadNothingNew() {
    try (ReplicationTestCluster cluster =
        ReplicationTestCluster.start(home, Map.of("min.insync.replicas", "2"))) {
      Partition leader = cluster.leader(FIRST);
      leader.append(Batches.allReplicas("a"), answers);
      assertThat(answers.next().isStored()).isTrue();
      cluster.isolate(SECOND);
      cluster.isolate(THIRD);
      cluster.fence(SECOND);
      leader.append(Batches.allReplicas("b"), answers);
      cluster.fence(THIRD);
      assertThat(answers.next().error())
          .as("stored, and then there were too few")
          .isEqualTo(ErrorCode.NOT_ENOUGH_REPLICAS_AFTER_APPEND);
      leader.append(Batches.allReplicas("c"), answers);
      assertThat(answers.next().error()).isEqualTo(ErrorCode.NOT_ENOUGH_REPLICAS);
      assertThat(values(leader)).containsExactly("a");
    }
  }

  @Test
  void withoutItsLeaseALeaderNeitherStoresNorAcknowledgesNorServes() {
    try (ReplicationTestCluster cluster = ReplicationTestCluster.start(home, Map.of())) {
      Partition leader = cluster.leader(FIRST);
      cluster.isolate(SECOND);
      leader.append(Batches.allReplicas("a"), answers);
      Patience.await("it is stored", () -> leader.view().readableLog(-1).logEndOffset() == 1);
      cluster.loseLease(FIRST);
      cluster.reconnect(SECOND);
      leader.append(Batches.leaderOnly("b"), answers);
      assertThat(answers.next().error()).isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER);
      assertThatThrownBy(() -> leader.view().leaderLog(-1))
          .isInstanceOfSatisfying(
              WireException.class,
              refused -> assertThat(refused.error()).isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER));
      assertThat(answers.next().error())
          .as("the first append does not wait longer")
          .isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER);
      assertThat(logOf(cluster.partition(SECOND)).logEndOffset()).as("nor copied").isZero();
      cluster.holdLease(FIRST);
      leader.append(Batches.allReplicas("c"), answers);
      assertThat(answers.next().isStored()).isTrue();
      assertThat(values(leader)).containsExactly("a", "c");
    }
  }

  @Test
  void aFollowerFarBehindStartsAtTheLeadersLogStart() {
    try (ReplicationTestCluster cluster = ReplicationTestCluster.start(home, Map.of())) {
      Partition leader = cluster.leader(FIRST);
      leader.append(Batches.allReplicas("a", "b"), answers);
      assertThat(answers.next().isStored()).isTrue();
      cluster.kill(THIRD);
      cluster.fence(THIRD);
      leader.append(Batches.allReplicas("c", "d"), answers);
      assertThat(answers.next().isStored()).isTrue();
      assertThat(leader.deleteRecords(4).toCompletableFuture().join().lowWatermark()).isEqualTo(4);
      leader.append(Batches.allReplicas("e"), answers);
      assertThat(answers.next().isStored()).isTrue();

      cluster.restart(THIRD);

      cluster.awaitIsr(FIRST, SECOND, THIRD);
      cluster.awaitHighWatermark(THIRD, 5);
      assertThat(logOf(cluster.partition(THIRD)).logStartOffset()).isEqualTo(4);
      assertThat(values(cluster.partition(THIRD))).containsExactly("e");
    }
  }

  @Test
  void expiredRecordsAreDeletedOnLeaderAndFollowers() {
    Settings often =
        Settings.of(
            LogSettings.all(),
            Map.of(
                LogSettings.RETENTION_CHECK_INTERVAL_MS.name(),
                new Settings.Given("100", "a test")));
    try (ReplicationTestCluster cluster =
        ReplicationTestCluster.start(home, often, Map.of("retention.ms", "1000"))) {
      Partition leader = cluster.leader(FIRST);
      leader.append(Batches.allReplicas("a", "b", "c"), answers);
      assertThat(answers.next().isStored()).isTrue();
      cluster.clock.advanceMs(10_000);
      for (BrokerId id : List.of(FIRST, SECOND, THIRD)) {
        Patience.await(
            "broker %s keeps nothing".formatted(id),
            () -> {
              LogView log = cluster.partition(id).view().log();
              return log != null && log.logStartOffset() == 3 && log.logEndOffset() == 3;
            });
      }
      leader.append(Batches.allReplicas("d"), answers);
      assertThat(answers.next().baseOffset()).isEqualTo(3);
      cluster.awaitHighWatermark(SECOND, 4);
    }
  }

  @Test
  void withFlushBeforeAckOnlyRecordsFlushedOnAllReplicasAreAcknowledged() {
    Map<String, String> durable = Map.of(LogSettings.FLUSH_BEFORE_ACK.name(), "true");
    try (ReplicationTestCluster cluster = ReplicationTestCluster.start(home, durable)) {
      Partition leader = cluster.leader(FIRST);
      for (int i = 0; i < 20; i++) {
        leader.append(Batches.allReplicas("record " + i), answers);
      }
      for (int i = 0; i < 20; i++) {
        assertThat(answers.next().baseOffset()).isEqualTo(i);
        for (BrokerId id : List.of(FIRST, SECOND, THIRD)) {
          ReplicaHandle partition = (ReplicaHandle) cluster.partition(id);
          assertThat(Objects.requireNonNull(partition.log()).recoveryPoint()).isGreaterThan(i);
        }
      }
    }
  }

  @Test
  void aProducersRepetitionIsRecognisedByTheNextLeader() {
    try (ReplicationTestCluster cluster = ReplicationTestCluster.start(home, Map.of())) {
      cluster
          .leader(FIRST)
          .append(new AppendRequest(Batches.of(7, 0, "a"), (short) -1, 30_000), answers);
      assertThat(answers.next().baseOffset()).isZero();
      cluster.fence(FIRST);
      Partition next = cluster.leader(SECOND);
      next.append(new AppendRequest(Batches.of(7, 0, "a"), (short) -1, 30_000), answers);
      assertThat(answers.next().baseOffset()).isZero();
      assertThat(logOf(next).logEndOffset()).isEqualTo(1);
    }
  }

  @Test
  void aRestartedBrokerDoesNotContinueItsEarlierLeadership() {
    try (ReplicationTestCluster cluster = ReplicationTestCluster.start(home, Map.of())) {
      cluster.leader(FIRST).append(Batches.allReplicas("a"), answers);
      assertThat(answers.next().isStored()).isTrue();
      cluster.kill(FIRST);
      cluster.startUnregistered(FIRST);
      assertThat(cluster.registration().isLedBy(FIRST)).as("nobody has noticed").isTrue();
      Partition forgotten = cluster.partition(FIRST);
      forgotten.append(Batches.leaderOnly("b"), answers);
      assertThat(answers.next().error()).isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER);
      assertThat(forgotten.view().role()).isEqualTo(Role.OFFLINE);

      cluster.register(FIRST);
      cluster.leader(SECOND).append(Batches.allReplicas("c"), answers);
      assertThat(answers.next().baseOffset()).isEqualTo(1);
    }
  }

  @Test
  void aFollowerServesCommittedRecordsToItsConsumers() {
    try (ReplicationTestCluster cluster = ReplicationTestCluster.start(home, Map.of())) {
      Partition leader = cluster.leader(FIRST);
      leader.append(Batches.allReplicas("a"), answers);
      assertThat(answers.next().isStored()).isTrue();
      cluster.awaitHighWatermark(SECOND, 1);
      assertThat(leader.followerEnd(SECOND)).hasValue(1);
      cluster.isolate(THIRD);
      leader.append(Batches.leaderOnly("b"), answers);
      assertThat(answers.next().isStored()).isTrue();
      Partition follower = cluster.partition(SECOND);
      Patience.await("it has both", () -> logOf(follower).logEndOffset() == 2);

      PartitionRead read = PartitionRead.of(follower.view(), request(/* leaderOnly= */ false));
      assertThat(read.highWatermark()).isEqualTo(1);
      assertThat(read.log().upToOffset()).isEqualTo(1);
      read.log().records().release();
      assertThatThrownBy(() -> PartitionRead.of(follower.view(), request(/* leaderOnly= */ true)))
          .isInstanceOfSatisfying(
              WireException.class,
              refused -> assertThat(refused.error()).isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER));
      cluster.loseLease(SECOND);
      assertThatThrownBy(() -> PartitionRead.of(follower.view(), request(/* leaderOnly= */ false)))
          .as("it cannot tell what happened since")
          .isInstanceOf(WireException.class);
    }
  }

  private static PartitionRead.Request request(boolean leaderOnly) {
    return new PartitionRead.Request(0, -1, -1, 1 << 20, true, false, leaderOnly);
  }

  private static LogView logOf(Partition partition) {
    return partition.view().readableLog(-1);
  }

  /** All that a consumer would be given. */
  private static List<String> values(Partition partition) {
    return Batches.values(logOf(partition));
  }
}
