package dev.ritsem.broker.replication.healing;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.typed.ActorRef;
import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.OffsetRange;
import dev.ritsem.base.config.Settings;
import dev.ritsem.broker.log.Log;
import dev.ritsem.broker.log.config.LogSettings;
import dev.ritsem.broker.log.disk.LogFileNames;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.topic.ElectionType;
import dev.ritsem.broker.metadata.topic.PartitionRegistration;
import dev.ritsem.broker.metadata.topic.TopicRequest;
import dev.ritsem.broker.replication.DeleteRecordsResult;
import dev.ritsem.broker.replication.RepairMetrics;
import dev.ritsem.broker.replication.ReplicationSettings;
import dev.ritsem.broker.replication.hosting.ReplicationTestCluster;
import dev.ritsem.broker.replication.replica.ReplicaHandle;
import dev.ritsem.broker.replication.replica.ReplicaRegistry;
import dev.ritsem.broker.replication.role.AppendOutcomes;
import dev.ritsem.broker.replication.role.Batches;
import dev.ritsem.testing.Patience;
import dev.ritsem.wire.calls.VerificationStatus;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three replicas whose disks return other bytes than were written, or fewer. */
@Tag("pre-merge")
class DamagedReplicaTest {
  private static final BrokerId ONE = new BrokerId(1);
  private static final BrokerId TWO = new BrokerId(2);
  private static final BrokerId THREE = new BrokerId(3);
  private static final List<BrokerId> ALL = List.of(ONE, TWO, THREE);
  private static final int RECORDS = 20;

  @TempDir Path home;

  private final AppendOutcomes answers = new AppendOutcomes();
  private final List<String> written = new ArrayList<>();

  private ReplicationTestCluster start(Settings settings) {
    ReplicationTestCluster cluster =
        ReplicationTestCluster.start(home, settings, Map.of("min.insync.replicas", "2"));
    for (int i = 0; i < RECORDS; i++) {
      written.add("value-%02d".formatted(i));
      cluster.leader(ONE).append(Batches.allReplicas(written.get(i)), answers);
      assertThat(answers.next().error()).isEqualTo(ErrorCode.NONE);
    }
    ALL.forEach(id -> cluster.awaitHighWatermark(id, RECORDS));
    cluster.clock.advanceMs(2_000);
    return cluster;
  }

  @Test
  void replicasThatAreAllDamagedInOtherPlacesRepairEachOther() throws IOException {
    try (ReplicationTestCluster cluster = start(Settings.defaults())) {
      byte[] intact = Files.readAllBytes(segment(cluster, ONE));
      for (BrokerId id : ALL) {
        flip(segment(cluster, id), id.value() * 5);
      }

      for (BrokerId id : ALL) {
        Log log = ((ReplicaHandle) cluster.partition(id)).log();
        Objects.requireNonNull(log).integrity().suspect(0);
      }

      awaitRepair(cluster, intact);
    }
  }

  @Test
  void theScrubberFindsDamageOnAFollower() throws IOException {
    Settings scrubbing =
        Settings.of(
            Stream.concat(LogSettings.all().stream(), ReplicationSettings.all().stream()).toList(),
            Map.of("ritsem.scrub.interval.ms", new Settings.Given("20", "a test")));
    try (ReplicationTestCluster cluster = start(scrubbing)) {
      byte[] intact = Files.readAllBytes(segment(cluster, TWO));
      flip(segment(cluster, TWO), 7);

      Patience.await(
          "the follower is repaired",
          () -> {
            cluster.clock.advanceMs(20);
            return Arrays.equals(Files.readAllBytes(segment(cluster, TWO)), intact);
          });
    }
  }

  @Test
  void aVerificationReportsADamagedIndexAndTheReplicaRebuildsIt() throws Exception {
    ActorTestKit kit = ActorTestKit.create();
    try (ReplicationTestCluster cluster = start(Settings.defaults())) {
      Path index =
          segment(cluster, TWO).resolveSibling(LogFileNames.of(0, LogFileNames.OFFSET_INDEX));
      byte[] garbage = {1, 2, 3};
      Files.write(index, garbage);
      ReplicaRegistry registry = new ReplicaRegistry();
      registry.add((ReplicaHandle) cluster.partition(TWO));
      var verifications =
          kit.spawn(
              RequestedVerifications.create(
                  registry,
                  () -> ClusterImage.EMPTY,
                  cluster.clock,
                  Runnable::run,
                  request -> request.reply().complete(ReplicaComparison.Result.EQUAL)));

      verify(verifications, /* start= */ true);

      Patience.await("the log is verified", () -> verify(verifications, false).pending() == 0);
      assertThat(verify(verifications, false).findings().get(0).rebuiltFiles()).isOne();
      Patience.await("the index is rebuilt", () -> index.toFile().length() != garbage.length);
    } finally {
      kit.shutdownTestKit();
    }
  }

  @Test
  void requestsJoinTheRunningVerification() throws Exception {
    ActorTestKit kit = ActorTestKit.create();
    try (ReplicationTestCluster cluster = start(Settings.defaults())) {
      byte[] intact = Files.readAllBytes(segment(cluster, TWO));
      flip(segment(cluster, TWO), 7);
      ReplicaRegistry registry = new ReplicaRegistry();
      registry.add((ReplicaHandle) cluster.partition(TWO));
      CompletableFuture<Void> diskResponds = new CompletableFuture<>();
      Executor disk =
          task -> {
            var _ = diskResponds.thenRunAsync(task);
          };
      var verifications =
          kit.spawn(
              RequestedVerifications.create(
                  registry,
                  () -> ClusterImage.EMPTY,
                  cluster.clock,
                  disk,
                  request -> request.reply().complete(ReplicaComparison.Result.EQUAL)));

      for (int i = 0; i < 3; i++) {
        assertThat(verify(verifications, /* start= */ true).pending()).isOne();
      }
      diskResponds.complete(null);

      Patience.await("the log is verified", () -> verify(verifications, false).pending() == 0);
      assertThat(verify(verifications, false).verifiedBytes()).isEqualTo(intact.length);
      assertThat(verify(verifications, false).findings().get(0).found())
          .containsExactly(new OffsetRange(7, 8));
      awaitRepair(cluster, intact);
    } finally {
      kit.shutdownTestKit();
    }
  }

  @Test
  void aVerificationReportsDamageThatAnotherReaderHadRepairedMeanwhile() throws Exception {
    ActorTestKit kit = ActorTestKit.create();
    try (ReplicationTestCluster cluster = start(Settings.defaults())) {
      ReplicaHandle replica = (ReplicaHandle) cluster.partition(TWO);
      ReplicaRegistry registry = new ReplicaRegistry();
      registry.add(replica);
      OffsetRange repaired = new OffsetRange(7, 8);
      Executor disk =
          task -> {
            registry
                .repairMetrics()
                .repaired(
                    new RepairMetrics.Repair(
                        replica.id().topicPartition(), repaired, cluster.clock.nowMs()));
            task.run();
          };
      var verifications =
          kit.spawn(
              RequestedVerifications.create(
                  registry,
                  () -> ClusterImage.EMPTY,
                  cluster.clock,
                  disk,
                  request -> request.reply().complete(ReplicaComparison.Result.EQUAL)));

      verify(verifications, /* start= */ true);

      Patience.await("the log is verified", () -> verify(verifications, false).pending() == 0);
      assertThat(verify(verifications, false).findings())
          .flatMap(one -> one.found())
          .containsExactly(repaired);
    } finally {
      kit.shutdownTestKit();
    }
  }

  private static VerificationStatus verify(
      ActorRef<RequestedVerifications.Command> verifications, boolean start) throws Exception {
    CompletableFuture<VerificationStatus> reply = new CompletableFuture<>();
    verifications.tell(new RequestedVerifications.Request(null, start, reply));
    return reply.get(1, TimeUnit.MINUTES);
  }

  @Test
  void aLeaderThatReturnsWithAShortLogGivesWay() throws IOException {
    try (ReplicationTestCluster cluster = start(Settings.defaults())) {
      Path segment = segment(cluster, ONE);
      byte[] intact = Files.readAllBytes(segment);
      cluster.stop(ONE);
      Files.write(segment, Arrays.copyOf(intact, intact.length / 2));

      cluster.resume(ONE);

      awaitRepair(cluster, intact);
      assertThat(cluster.registration().leader()).isEqualTo(TWO);
    }
  }

  @Test
  void afterAllReplicasCrashedTheLongestLogLeads() throws IOException {
    try (ReplicationTestCluster cluster = start(Settings.defaults())) {
      byte[] intact = Files.readAllBytes(segment(cluster, ONE));
      ALL.forEach(cluster::kill);
      Files.write(segment(cluster, ONE), Arrays.copyOf(intact, intact.length / 4));
      Files.write(segment(cluster, THREE), Arrays.copyOf(intact, intact.length / 2));

      ALL.forEach(cluster::restart);

      awaitRepair(cluster, intact);
      assertThat(cluster.registration().leader()).isEqualTo(TWO);
    }
  }

  @Test
  void afterAllReplicasCrashedTheirDamagedLogsRepairEachOther() throws IOException {
    try (ReplicationTestCluster cluster = start(Settings.defaults())) {
      byte[] intact = Files.readAllBytes(segment(cluster, ONE));
      ALL.forEach(cluster::kill);
      for (BrokerId id : ALL) {
        flip(segment(cluster, id), id.value() * 5);
      }

      ALL.forEach(cluster::restart);

      awaitRepair(cluster, intact);
    }
  }

  @Test
  void recordsWithoutAnyCopyAreNamedUntilAnOperatorGivesThemUp() throws IOException {
    try (ReplicationTestCluster cluster = start(Settings.defaults())) {
      for (BrokerId id : ALL) {
        flip(segment(cluster, id), 4);
      }
      cluster.leader(ONE).view().leaderLog(-1).readAhead(0, 1);
      Patience.await(
          "all replicas report the damage",
          () ->
              cluster.registration().recovery().reports().stream()
                      .filter(report -> report.damaged().equals(List.of(new OffsetRange(4, 5))))
                      .count()
                  == ALL.size());

      cluster.decide(
          new TopicRequest.ElectLeaders(
              ElectionType.UNCLEAN, List.of(cluster.partition(ONE).id().topicPartition())));

      written.remove(4);
      awaitHealthy(cluster);
      assertThat(ALL)
          .allMatch(id -> cluster.repairMetrics(id).recent(cluster.clock.nowMs()).isEmpty());
    }
  }

  @Test
  void logsThatWereOpenedWithDamageRecoverWhenItIsDeleted() throws Exception {
    try (ReplicationTestCluster cluster = start(Settings.defaults())) {
      ALL.forEach(cluster::kill);
      for (BrokerId id : ALL) {
        flip(segment(cluster, id), 4);
      }
      ALL.forEach(cluster::restart);
      Patience.await(
          "a damaged replica leads",
          () -> {
            cluster.clock.advanceMs(50);
            return cluster.registration().leader() != null
                && cluster.registration().recovery().reports().size() == ALL.size();
          });
      BrokerId leader = Objects.requireNonNull(cluster.registration().leader());
      cluster.awaitHighWatermark(leader, RECORDS);

      var _ = cluster.leader(leader).deleteRecords(8);

      Patience.await(
          "all replicas have computed the state of their producers again",
          () -> {
            cluster.clock.advanceMs(50);
            return ALL.stream()
                .map(id -> ((ReplicaHandle) cluster.partition(id)).log())
                .allMatch(log ->
                    log != null && log.logStartOffset() == 8 && !log.integrity().isSuspect());
          });
    }
  }

  @Test
  void aDeletionIsConfirmedWhenAllInSyncReplicasHaveIt() throws Exception {
    try (ReplicationTestCluster cluster = start(Settings.defaults())) {
      cluster.isolate(THREE);
      CompletableFuture<DeleteRecordsResult> deleted =
          cluster.leader(ONE).deleteRecords(8).toCompletableFuture();
      Patience.await(
          "a follower has deleted them",
          () -> cluster.partition(TWO).view().readableLog(-1).logStartOffset() == 8);
      assertThat(deleted).isNotDone();

      cluster.reconnect(THREE);
      assertThat(deleted.get(60, TimeUnit.SECONDS).lowWatermark()).isEqualTo(8);

      cluster.kill(THREE);
      cluster.isolate(THREE);
      cluster.restart(THREE);
      assertThat(
              Objects.requireNonNull(((ReplicaHandle) cluster.partition(THREE)).log())
                  .logStartOffset())
          .isEqualTo(8);
    }
  }

  private void awaitRepair(ReplicationTestCluster cluster, byte[] intact) {
    for (BrokerId id : ALL) {
      Patience.await(
          "broker %s has the intact segment".formatted(id),
          () -> Arrays.equals(Files.readAllBytes(segment(cluster, id)), intact));
    }
    awaitHealthy(cluster);
  }

  private void awaitHealthy(ReplicationTestCluster cluster) {
    Patience.await(
        "all replicas are intact and in sync",
        () -> {
          // A leader waits before it repeats a proposal that was refused.
          cluster.clock.advanceMs(50);
          PartitionRegistration partition = cluster.registration();
          return partition.isr().size() == ALL.size() && partition.recovery().reports().isEmpty();
        });
    BrokerId leader = Objects.requireNonNull(cluster.registration().leader());
    cluster.awaitHighWatermark(leader, RECORDS);
    assertThat(Batches.values(cluster.leader(leader).view().leaderLog(-1))).isEqualTo(written);
  }

  private static Path segment(ReplicationTestCluster cluster, BrokerId id) throws IOException {
    return cluster.segments(id).get(0);
  }

  /** Flips a bit in the value of a record. All batches have the same size. */
  private static void flip(Path segment, int offset) throws IOException {
    try (RandomAccessFile file = new RandomAccessFile(segment.toFile(), "rw")) {
      long position = (offset + 1) * file.length() / RECORDS - 3;
      file.seek(position);
      int intact = file.read();
      file.seek(position);
      file.write(intact ^ 1);
    }
  }
}
