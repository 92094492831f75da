package dev.ritsem.broker.replication.hosting;

import static dev.ritsem.broker.replication.hosting.RecoveringCluster.ONE;
import static dev.ritsem.broker.replication.hosting.RecoveringCluster.TWO;
import static dev.ritsem.broker.replication.hosting.RecoveringCluster.files;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.testing.Patience;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A leader whose journal has lost the deletion of records, or what came before it. */
@Tag("pre-merge")
class DamagedReplicaJournalTest {
  /** Each one is an event, so the replica writes two snapshots and deletes its first events. */
  private static final int DELETIONS = 210;

  @TempDir Path home;

  enum Harm {
    EVENT_IN_THE_MIDDLE,
    NEWEST_EVENTS_CUT_OFF,
    SEGMENT_MISSING,
    SNAPSHOTS_DAMAGED,
    SNAPSHOTS_MISSING,
    ONLY_SNAPSHOTS_LEFT;

    void applyTo(Path journal) throws IOException {
      Path segment = files(journal.resolve("journal")).get(0);
      List<Path> snapshots = files(journal.resolve("snapshots"));
      byte[] bytes = Files.readAllBytes(segment);
      switch (this) {
        case EVENT_IN_THE_MIDDLE -> flip(segment, bytes.length - 1_000);
        case NEWEST_EVENTS_CUT_OFF ->
            Files.write(segment, Arrays.copyOf(bytes, bytes.length - 1_000));
        case SEGMENT_MISSING -> Files.delete(segment);
        case SNAPSHOTS_DAMAGED -> {
          for (Path snapshot : snapshots) {
            flip(snapshot, 100);
          }
        }
        case SNAPSHOTS_MISSING -> RecoveringCluster.remove(journal.resolve("snapshots"), journal);
        case ONLY_SNAPSHOTS_LEFT -> {
          Files.delete(segment);
          Files.delete(journal.resolve("journal-checkpoint"));
        }
      }
    }

    private static void flip(Path file, int position) throws IOException {
      byte[] bytes = Files.readAllBytes(file);
      bytes[position] ^= 1;
      Files.write(file, bytes);
    }
  }

  @ParameterizedTest
  @EnumSource
  void theReplicaGivesWayAndRejoinsWithoutDeletedRecords(Harm harm) throws IOException {
    try (RecoveringCluster replicas = withDeletions()) {
      ReplicationTestCluster cluster = replicas.cluster;
      cluster.kill(ONE);
      harm.applyTo(cluster.homeOf(ONE).resolve("journal"));
      // The controller knows of no crash, so only the replica itself can raise the doubt.
      cluster.resume(ONE);

      replicas.awaitHealthy(DELETIONS);
      assertThat(cluster.registration().leader()).isEqualTo(TWO);
      Patience.await(
          "the repair is noted",
          () -> cluster.repairMetrics(ONE).hasRepairedJournal(cluster.clock.nowMs()));

      cluster.stop(ONE);
      cluster.resume(ONE);
      replicas.append(1);
      replicas.awaitHealthy(DELETIONS);
      assertThat(cluster.repairMetrics(ONE).hasRepairedJournal(cluster.clock.nowMs())).isFalse();
    }
  }

  @Test
  void anOlderSnapshotSparesTheReplicaAnyDoubt() throws IOException {
    try (RecoveringCluster replicas = withDeletions()) {
      replicas.cluster.kill(ONE);
      Harm.flip(files(replicas.cluster.homeOf(ONE).resolve("journal/snapshots")).get(1), 100);
      replicas.cluster.resume(ONE);

      replicas.awaitHealthy(DELETIONS);
      assertThat(replicas.cluster.registration().leader()).isEqualTo(ONE);
    }
  }

  @Test
  void theOnlyReplicaCarriesOnAndReportsNoLoss() throws IOException {
    try (RecoveringCluster replicas = withDeletions()) {
      replicas.keepOnly(ONE);
      replicas.cluster.kill(ONE);
      Harm.SNAPSHOTS_DAMAGED.applyTo(replicas.cluster.homeOf(ONE).resolve("journal"));
      replicas.cluster.restart(ONE);

      replicas.awaitHealthy(DELETIONS);
    }
  }

  @Test
  void anOldCopyOfTheJournalBringsNoDeletedRecordsBack(@TempDir Path elsewhere) throws IOException {
    try (RecoveringCluster replicas = new RecoveringCluster(home)) {
      Path journal = replicas.cluster.homeOf(ONE).resolve("journal");
      Path backup = elsewhere.resolve("backup");
      replicas.keepOnly(ONE);
      replicas.deleteRecordsBefore(1);
      replicas.cluster.stop(ONE);
      for (Path file : files(journal)) {
        Path copy = backup.resolve(journal.relativize(file));
        Files.createDirectories(copy.getParent());
        Files.copy(file, copy);
      }
      replicas.cluster.restart(ONE);
      replicas.awaitHealthy(1);
      replicas.deleteRecordsBefore(5);
      replicas.cluster.kill(ONE);

      RecoveringCluster.remove(journal, elsewhere);
      Files.move(backup, journal);
      replicas.cluster.restart(ONE);

      replicas.awaitHealthy(5);
    }
  }

  private RecoveringCluster withDeletions() {
    RecoveringCluster replicas = new RecoveringCluster(home);
    replicas.append(DELETIONS);
    for (int offset = 1; offset <= DELETIONS; offset++) {
      replicas.deleteRecordsBefore(offset);
    }
    Path snapshots = replicas.cluster.homeOf(ONE).resolve("journal/snapshots");
    Patience.await("two snapshots are written", () -> files(snapshots).size() == 2);
    return replicas;
  }
}
