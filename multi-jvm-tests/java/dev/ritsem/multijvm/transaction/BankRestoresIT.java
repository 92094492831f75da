package dev.ritsem.multijvm.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.multijvm.BackupProgram;
import dev.ritsem.multijvm.RealCluster;
import dev.ritsem.multijvm.RealNode;
import dev.ritsem.multijvm.Seed;
import dev.ritsem.testkit.RitsemCluster;
import dev.ritsem.tool.cli.ToolRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * Transfers across three topics are backed up while brokers, clerks and the backup are killed. Each
 * restore into an empty cluster must then have exact books.
 */
@Tag("nightly")
@Timeout(3_600)
class BankRestoresIT {
  private static final int RESTORES = 50;
  private static final int KILLS = 9;
  private static final int TRANSFERS_PER_KILL = 1_500;
  private static final int PARTITIONS = 3;
  private static final int CLERKS = 3;
  private static final int PAUSE_MS = 10;

  @RegisterExtension
  static final RealCluster CLUSTER = RealCluster.of(3).with(TransactionalTopic.quick());

  @TempDir Path directory;

  private final Set<String> points = new TreeSet<>();

  @Test
  void everyRestoreHasExactTotalsOffsetsAndGroups() throws IOException {
    long seed = Seed.chosen();
    System.out.println("BankRestoresIT: " + Seed.replay(getClass(), seed));
    Random random = new Random(seed);
    CLUSTER.start(directory.resolve("cluster"));
    String store = Files.createDirectory(directory.resolve("backup")).toString();
    Bank bank = Bank.openWithTwoLedgers(CLUSTER, "bank", PARTITIONS, seed);

    transfer(bank, store, random);

    Map<TopicPartition, List<String>> originals = bank.records(CLUSTER);
    CLUSTER.nodes().forEach(RealNode::kill);
    List<String> chosen = new ArrayList<>(points);
    Collections.shuffle(chosen, random);
    Set<Integer> transfers = new TreeSet<>();
    for (String point : chosen.subList(0, RESTORES)) {
      try (RitsemCluster empty = RitsemCluster.start()) {
        ToolRun restore =
            ToolRun.of(
                "restore",
                "--from",
                store,
                "--at",
                point,
                "--bootstrap-server",
                empty.bootstrapServers(),
                "--yes");
        assertThat(restore.exitCode()).as("%s", restore).isZero();
        assertThat(restore.out()).contains("Restore point " + point, "every transaction whole");
        transfers.add(bank.auditRestored(empty::bootstrapServers, originals));
      }
    }
    System.out.printf(
        "BankRestoresIT: %s of %s points restored, with %s transfers%n",
        RESTORES, points.size(), transfers);
    assertThat(transfers).as("different states of the books").hasSizeGreaterThan(RESTORES / 4);
  }

  private void transfer(Bank bank, String store, Random random) {
    List<Worker> clerks = new ArrayList<>();
    IntStream.range(0, CLERKS).forEach(number -> clerks.add(hire(bank, number)));
    try {
      for (int kill = 0; kill < KILLS; kill++) {
        try (BackupProgram backup = new BackupProgram(CLUSTER, store, "--interval", "100ms")) {
          backup.nextPoint();
          bank.order(TRANSFERS_PER_KILL);
          bank.work()
              .await(
                  kill * TRANSFERS_PER_KILL + 1L + random.nextInt(TRANSFERS_PER_KILL),
                  CLUSTER::logTails);
          if (kill % 3 == 0) {
            int clerk = random.nextInt(CLERKS);
            clerks.get(clerk).crash();
            clerks.set(clerk, hire(bank, clerk));
          } else {
            CLUSTER.node(1 + random.nextInt(3)).kill();
            backup.nextPoint();
            CLUSTER.restore();
          }
          points.addAll(backup.points());
        }
      }
      bank.work().awaitAll(CLUSTER::logTails);
    } finally {
      clerks.forEach(Worker::close);
    }
  }

  private static Worker hire(Bank bank, int number) {
    Map<String, Object> consumer =
        Map.of(
            "group.protocol",
            "classic",
            "session.timeout.ms",
            6_000,
            "heartbeat.interval.ms",
            500,
            "max.poll.records",
            5);
    return Worker.start(bank.clerk("clerk-" + number, consumer, PAUSE_MS), number);
  }
}
