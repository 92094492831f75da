package dev.ritsem.broker.replication.hosting;

import static dev.ritsem.broker.replication.hosting.ReplicationTestCluster.broker;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.broker.log.index.AbortedTransaction;
import dev.ritsem.broker.log.producer.ProducerListing;
import dev.ritsem.broker.log.read.LogView;
import dev.ritsem.broker.replication.Partition;
import dev.ritsem.broker.replication.role.AppendOutcomes;
import dev.ritsem.broker.replication.role.AppendRequest;
import dev.ritsem.broker.replication.role.Batches;
import dev.ritsem.broker.replication.role.VerificationGuard;
import dev.ritsem.wire.record.ValidatedBatches;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Three brokers, one partition: what followers and new leaders know of transactions. */
@Timeout(120)
class TransactionReplicationTest {
  private static final BrokerId FIRST = broker(1);
  private static final BrokerId SECOND = broker(2);
  private static final BrokerId THIRD = broker(3);
  private static final long PRODUCER = 7;

  @TempDir Path home;

  private final AppendOutcomes answers = new AppendOutcomes();

  @Test
  void allReplicasDelayReadCommittedConsumersUntilTheEndOfTheTransaction() throws Exception {
    try (ReplicationTestCluster cluster = ReplicationTestCluster.start(home, Map.of())) {
      Partition leader = cluster.leader(FIRST);
      begin(leader, 0, 0);
      leader.append(Batches.allReplicas("plain"), answers);
      assertThat(answers.next().isStored()).isTrue();
      for (BrokerId id : List.of(FIRST, SECOND, THIRD)) {
        cluster.awaitHighWatermark(id, 2);
        assertThat(logOf(cluster.partition(id)).lastStableOffset()).isZero();
      }
      CountDownLatch woken = new CountDownLatch(3);
      for (BrokerId id : List.of(FIRST, SECOND, THIRD)) {
        cluster.partition(id).awaitProgress(0, true, woken::countDown);
      }

      leader.append(Batches.end(PRODUCER, 1, 1, false, 2), answers);

      assertThat(answers.next().isStored()).isTrue();
      assertThat(woken.await(60, TimeUnit.SECONDS)).as("committed readers wake").isTrue();
      for (BrokerId id : List.of(FIRST, SECOND, THIRD)) {
        cluster.awaitHighWatermark(id, 3);
        LogView log = logOf(cluster.partition(id));
        assertThat(log.lastStableOffset()).isEqualTo(3);
        assertThat(log.abortedTransactions(0, 3))
            .containsExactly(new AbortedTransaction(PRODUCER, 0, 2, 3));
        assertThat(producer(cluster.partition(id)).producerEpoch()).isEqualTo((short) 1);
      }
    }
  }

  @Test
  void theNextLeaderContinuesOpenTransactionsAndFencesEndedOnes() throws Exception {
    try (ReplicationTestCluster cluster = ReplicationTestCluster.start(home, Map.of())) {
      begin(cluster.leader(FIRST), 0, 0);
      cluster.kill(FIRST);
      cluster.fence(FIRST);
      Partition next = cluster.leader(SECOND);
      assertThat(next.verificationGuard("user", PRODUCER, (short) 0, 1, true))
          .as("it is open")
          .isNull();
      next.append(Batches.guarded(transactional(0, 1), null), answers);
      assertThat(answers.next().isStored()).isTrue();
      next.append(Batches.end(PRODUCER, 1, 6, true, 2), answers);
      assertThat(answers.next().isStored()).isTrue();
      cluster.awaitIsr(SECOND, THIRD);

      cluster.restart(FIRST);

      cluster.awaitIsr(FIRST, SECOND, THIRD);
      cluster.awaitHighWatermark(FIRST, 3);
      assertThat(logOf(cluster.partition(FIRST)).lastStableOffset()).isEqualTo(3);
      ProducerListing known = producer(cluster.partition(FIRST));
      assertThat(known.coordinatorEpoch()).isEqualTo(6);
      assertThat(known.transactionFirstOffset()).isEqualTo(-1);
      cluster.fence(SECOND);
      cluster.fence(THIRD);
      Partition last = cluster.leader(FIRST);
      last.append(Batches.end(PRODUCER, 2, 5, false, 2), answers);
      assertThat(answers.next().error()).isEqualTo(ErrorCode.TRANSACTION_COORDINATOR_FENCED);
    }
  }

  @Test
  void aTransactionThatOnlyADeposedLeaderHadIsNotOpen() throws Exception {
    try (ReplicationTestCluster cluster = ReplicationTestCluster.start(home, Map.of())) {
      Partition old = cluster.leader(FIRST);
      old.append(Batches.allReplicas("a"), answers);
      assertThat(answers.next().isStored()).isTrue();
      cluster.awaitHighWatermark(SECOND, 1);
      cluster.isolate(FIRST);
      VerificationGuard guard = verified(old, 0, 0);
      old.append(
          new AppendRequest(
              transactional(0, 0), (short) 1, 30_000, AppendRequest.ANY_EPOCH, guard, (short) 0),
          answers);
      assertThat(answers.next().baseOffset()).isEqualTo(1);
      cluster.fence(FIRST);
      Partition next = cluster.leader(SECOND);
      next.append(Batches.allReplicas("b", "c"), answers);
      assertThat(answers.next().baseOffset()).isEqualTo(1);

      cluster.unfence(FIRST);
      cluster.reconnect(FIRST);

      cluster.awaitIsr(FIRST, SECOND, THIRD);
      cluster.awaitHighWatermark(FIRST, 3);
      LogView log = logOf(cluster.partition(FIRST));
      assertThat(log.lastStableOffset()).isEqualTo(3);
      assertThat(
              cluster.partition(FIRST).producers().toCompletableFuture().get(60, TimeUnit.SECONDS))
          .isEmpty();
    }
  }

  private void begin(Partition leader, int epoch, int sequence) {
    leader.append(
        Batches.guarded(transactional(epoch, sequence), verified(leader, epoch, sequence)),
        answers);
    assertThat(answers.next().isStored()).isTrue();
  }

  private static ValidatedBatches transactional(int epoch, int sequence) {
    return Batches.transactional(PRODUCER, epoch, sequence, "in a transaction");
  }

  private static VerificationGuard verified(Partition leader, int epoch, int sequence) {
    VerificationGuard guard =
        Objects.requireNonNull(
            leader.verificationGuard("user", PRODUCER, (short) epoch, sequence, true));
    assertThat(guard.await(verdict -> assertThat(verdict).isEqualTo(ErrorCode.NONE))).isTrue();
    guard.settle(ErrorCode.NONE);
    return guard;
  }

  private static ProducerListing producer(Partition partition) throws Exception {
    List<ProducerListing> all =
        partition.producers().toCompletableFuture().get(60, TimeUnit.SECONDS);
    assertThat(all).hasSize(1);
    return all.get(0);
  }

  private static LogView logOf(Partition partition) {
    return partition.view().readableLog(-1);
  }
}
