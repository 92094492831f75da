package dev.ritsem.broker.replication.hosting;

import static dev.ritsem.broker.replication.hosting.RecoveringCluster.ONE;
import static dev.ritsem.broker.replication.hosting.RecoveringCluster.TWO;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.broker.log.disk.NioDisk;
import dev.ritsem.broker.log.read.LogView;
import dev.ritsem.broker.log.recovery.StuckReplay;
import dev.ritsem.broker.metadata.topic.PartitionRegistration;
import dev.ritsem.broker.replication.Partition;
import dev.ritsem.broker.replication.role.AppendOutcomes;
import dev.ritsem.broker.replication.role.AppendRequest;
import dev.ritsem.broker.replication.role.Batches;
import dev.ritsem.testing.Patience;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A replica whose replay has given up returns by itself once the stuck replay ends. */
@Tag("pre-merge")
@SuppressWarnings("try") // A replay is stuck for the length of a block.
class StuckReplayRecoveryTest {
  private final AppendOutcomes answers = new AppendOutcomes();
  private final List<String> written = new ArrayList<>();

  @TempDir Path home;

  @Test
  void afterATruncation() throws IOException {
    try (ReplicationTestCluster cluster = startWithManyProducers()) {
      cluster.isolate(ONE);
      cluster.leader(ONE).append(Batches.leaderOnly("lost", "lost"), answers);
      assertThat(answers.next().isStored()).isTrue();
      cluster.fence(ONE);
      cluster.leader(TWO).append(Batches.allReplicas("new"), answers);
      assertThat(answers.next().isStored()).isTrue();
      written.add("new");

      try (var _ = stuckIn(cluster, ONE)) {
        cluster.unfence(ONE);
        cluster.reconnect(ONE);
        awaitFailedRetry(cluster, ONE);
      }

      awaitReturn(cluster, ONE);
    }
  }

  @Test
  void atTheStartOfTheOnlyReplica() throws IOException {
    try (ReplicationTestCluster cluster = startWithManyProducers()) {
      cluster.reassignTo(ONE);
      Patience.await("one replica remains", () -> cluster.registration().replicas().size() == 1);
      cluster.kill(ONE);

      try (var _ = stuckIn(cluster, ONE)) {
        cluster.restart(ONE);
        awaitFailedRetry(cluster, ONE);
      }

      awaitReturn(cluster, ONE);
      cluster.leader(ONE).append(batchOf(0), answers);
      assertThat(answers.next().baseOffset()).as("of a repeated batch").isZero();
    }
  }

  private ReplicationTestCluster startWithManyProducers() {
    ReplicationTestCluster cluster = ReplicationTestCluster.start(home, Map.of());
    Partition leader = cluster.leader(ONE);
    for (int id = 0; id < StuckReplay.MANY_PRODUCERS; id++) {
      leader.append(batchOf(id), answers);
      assertThat(answers.next().isStored()).isTrue();
      written.add("value-" + id);
    }
    RecoveringCluster.ALL.forEach(id -> cluster.awaitHighWatermark(id, written.size()));
    return cluster;
  }

  private static AppendRequest batchOf(int producerId) {
    return new AppendRequest(Batches.of(producerId, 0, "value-" + producerId), (short) 1, 30_000);
  }

  private static StuckReplay stuckIn(ReplicationTestCluster cluster, BrokerId id)
      throws IOException {
    return new StuckReplay(NioDisk.INSTANCE, cluster.homeOf(id).resolve("data"));
  }

  @SuppressWarnings("ReferenceEquality")
  private static void awaitFailedRetry(ReplicationTestCluster cluster, BrokerId id) {
    Partition first = cluster.partition(id);
    Patience.await(
        "an attempt to reopen the replica has failed",
        () -> {
          Partition replica = cluster.partition(id);
          return replica != first
              && replica.view().offlineReason() == ErrorCode.KAFKA_STORAGE_ERROR;
        });
  }

  private void awaitReturn(ReplicationTestCluster cluster, BrokerId id) {
    Patience.await(
        "the replica is in sync",
        () -> {
          // A leader waits before it repeats a proposal that was refused.
          cluster.clock.advanceMs(50);
          PartitionRegistration partition = cluster.registration();
          return partition.isr().contains(id)
              && partition.leader() != null
              && partition.offlineReplicas().isEmpty()
              && !cluster.partition(id).isSuspect();
        });
    cluster.awaitHighWatermark(id, written.size());
    LogView log = Objects.requireNonNull(cluster.partition(id).view().log());
    assertThat(Batches.values(log)).isEqualTo(written);
    assertThat(cluster.registration().recovery().lost()).isNull();
  }
}
