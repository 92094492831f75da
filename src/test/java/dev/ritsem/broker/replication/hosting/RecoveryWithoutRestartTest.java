package dev.ritsem.broker.replication.hosting;

import static dev.ritsem.broker.replication.hosting.RecoveringCluster.ONE;
import static dev.ritsem.broker.replication.hosting.RecoveringCluster.TWO;
import static dev.ritsem.broker.replication.hosting.RecoveringCluster.files;
import static dev.ritsem.broker.replication.hosting.RecoveringCluster.remove;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.broker.log.directory.LogDirectory;
import dev.ritsem.broker.replication.Partition;
import dev.ritsem.broker.replication.role.AppendOutcomes;
import dev.ritsem.broker.replication.role.Batches;
import dev.ritsem.testing.CapturedLog;
import dev.ritsem.testing.Patience;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Files disappear or change under running brokers, and no broker is restarted. */
@Tag("pre-merge")
class RecoveryWithoutRestartTest {
  private static final String PARTITION = "data/" + ReplicationTestCluster.PARTITION;

  @TempDir Path home;
  @TempDir Path elsewhere;

  enum Loss {
    ACTIVE_SEGMENT,
    PARTITION_DIRECTORY,
    ALL_FILES_OF_THE_PARTITION,
    NEWER_FILES_OF_THE_PARTITION,
    LOG_DIRECTORY,
    LOG_DIRECTORY_AND_JOURNAL
  }

  @ParameterizedTest
  @EnumSource
  void theLeaderAndThenAFollowerGetTheirRecordsBack(Loss loss) throws IOException {
    try (RecoveringCluster replicas = new RecoveringCluster(home)) {
      replicas.deleteRecordsBefore(3);
      for (BrokerId victim : List.of(ONE, new BrokerId(3))) {
        suffer(loss, replicas, replicas.cluster.homeOf(victim));
        replicas.appendUnlessRefused();
        replicas.awaitHealthy(3);
      }
    }
  }

  private void suffer(Loss loss, RecoveringCluster replicas, Path node) throws IOException {
    Path partition = node.resolve(PARTITION);
    switch (loss) {
      case ACTIVE_SEGMENT -> Files.delete(partition.resolve("00000000000000000000.log"));
      case PARTITION_DIRECTORY -> remove(partition, elsewhere);
      case ALL_FILES_OF_THE_PARTITION -> {
        remove(partition, elsewhere);
        Files.createDirectories(partition);
      }
      case NEWER_FILES_OF_THE_PARTITION -> {
        Path backup = Files.createTempDirectory(elsewhere, "backup");
        for (Path file : files(partition)) {
          Files.copy(file, backup.resolve(file.getFileName()));
        }
        replicas.append(5);
        remove(partition, elsewhere);
        Files.move(backup, partition);
      }
      case LOG_DIRECTORY -> remove(node.resolve("data"), elsewhere);
      case LOG_DIRECTORY_AND_JOURNAL -> remove(node, elsewhere);
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"PARTITION_DIRECTORY", "NEWER_FILES_OF_THE_PARTITION"})
  void theOnlyReplicaKeepsTheRecordsOfItsOpenSegment(Loss loss) throws IOException {
    try (RecoveringCluster replicas = new RecoveringCluster(home)) {
      replicas.keepOnly(ONE);
      suffer(loss, replicas, replicas.cluster.homeOf(ONE));
      replicas.appendUnlessRefused();

      replicas.awaitHealthy(0);
    }
  }

  @Test
  void aFailedLeaderDoesNotResumeBeforeItHasSeenTheElection() throws IOException {
    try (RecoveringCluster replicas = new RecoveringCluster(home);
        CapturedLog log = new CapturedLog(Reopenings.class.getName(), Level.INFO)) {
      replicas.cluster.isolate(ONE);

      suffer(Loss.ACTIVE_SEGMENT, replicas, replicas.cluster.homeOf(ONE));
      replicas.cluster.partition(ONE).append(Batches.allReplicas("lost"), new AppendOutcomes());
      Patience.await("its pause has ended", () -> !log.lines().isEmpty());

      assertThat(log.everything()).contains("Waiting for the controller");
      assertThat(replicas.cluster.partition(ONE).view().offlineReason())
          .isEqualTo(ErrorCode.KAFKA_STORAGE_ERROR);
      replicas.cluster.reconnect(ONE);
      replicas.awaitHealthy(0);
    }
  }

  @Test
  @SuppressWarnings("ReferenceEquality")
  void theOnlyReplicaInAnEmptiedLogDirectoryWaitsForTheOperator() throws IOException {
    try (RecoveringCluster replicas = new RecoveringCluster(home)) {
      replicas.keepOnly(ONE);
      Path data = replicas.cluster.homeOf(ONE).resolve("data");
      Partition first = replicas.cluster.partition(ONE);
      remove(data, elsewhere);
      Patience.await(
          "an attempt to reopen the replica has failed",
          () -> {
            Partition replica = replicas.cluster.partition(ONE);
            return replica != first
                && replica.view().offlineReason() == ErrorCode.KAFKA_STORAGE_ERROR;
          });
      assertThat(data.resolve(ReplicationTestCluster.PARTITION.toString())).doesNotExist();

      Files.delete(data.resolve(LogDirectory.ADDED));
      replicas.awaitHealthy(0);
    }
  }

  @Test
  void aDamagedTopicIdIsWrittenAgainWhenTheReplicaIsReopened() throws IOException {
    try (RecoveringCluster replicas = new RecoveringCluster(home)) {
      Path partition = replicas.cluster.homeOf(TWO).resolve(PARTITION);
      Path metadata = partition.resolve("partition.metadata");
      String intact = Files.readString(metadata);
      Files.writeString(metadata, "garbage");
      suffer(Loss.ACTIVE_SEGMENT, replicas, replicas.cluster.homeOf(TWO));
      replicas.appendUnlessRefused();

      replicas.awaitHealthy(0);
      assertThat(metadata).hasContent(intact);
    }
  }

  @Test
  void aRemovedJournalIsCreatedAgainAndItsLossIsRemembered() throws IOException {
    try (RecoveringCluster replicas = new RecoveringCluster(home)) {
      ReplicationTestCluster cluster = replicas.cluster;
      remove(cluster.homeOf(ONE).resolve("journal"), elsewhere);
      replicas.deleteRecordsBefore(3);
      assertThat(cluster.repairMetrics(ONE).hasRepairedJournal(cluster.clock.nowMs())).isTrue();

      cluster.kill(ONE);
      cluster.resume(ONE);
      replicas.awaitHealthy(3);
      assertThat(cluster.registration().leader()).isEqualTo(TWO);
    }
  }
}
