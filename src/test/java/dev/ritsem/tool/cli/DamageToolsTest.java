package dev.ritsem.tool.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.testing.Patience;
import dev.ritsem.testkit.ClusterPlan;
import dev.ritsem.testkit.RitsemCluster;
import dev.ritsem.tool.cli.command.ExitCode;
import dev.ritsem.wire.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The operator's commands against three nodes whose files are damaged. */
@Tag("pre-merge")
@Timeout(120)
class DamageToolsTest {
  private static final int RECORDS = 12;

  /** Three records fill a segment of the minimum size. */
  private static final String PADDING = "x".repeat(300_000);

  @TempDir static Path tier;

  private static RitsemCluster cluster;

  @BeforeAll
  static void start() {
    cluster =
        RitsemCluster.start(
            ClusterPlan.of(3)
                .with("ritsem.tier", tier.toString())
                .with("remote.log.manager.task.interval.ms", "100")
                .with("log.initial.task.delay.ms", "0")
                // Unused logs also become idle at this pace.
                .with("log.retention.check.interval.ms", "100"));
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @Test
  void verifyFindsDamageInSeveralSegmentsAndWaitsForTheRepair() throws Exception {
    fill("repaired", Map.of());
    assertThat(run("verify repaired").out()).isEqualTo("No damage was found.\n");
    flip(segments(2, "repaired"), "repaired", 1);
    flip(segments(2, "repaired"), "repaired", 10);

    ToolRun run = run("verify repaired --repair-wait 60");

    assertThat(run.out()).startsWith("repaired-0 on node 2: damaged offsets 1, 10, repaired");
    assertThat(run.exitCode()).isEqualTo(ExitCode.OK);
    assertThat(run("health").out())
        .contains("Node 2 has repaired damaged records", "repaired-0: offset 10");
    assertThat(run("verify repaired").out()).isEqualTo("No damage was found.\n");
  }

  @Test
  void recordsWithoutAnyCopyBlockMaintenanceUntilTheLossIsAccepted() throws Exception {
    fill("lost", Map.of());
    for (int node = 1; node <= 3; node++) {
      flip(segments(node, "lost"), "lost", 4);
    }

    ToolRun run = run("verify lost --repair-wait 0");

    assertThat(run.exitCode()).isEqualTo(ExitCode.FAILED);
    assertThat(run.out()).contains("lost-0 on node 3: damaged offset 4, NOT repaired");
    Patience.awaitAsserted(() ->
        assertThat(run("health lost").out())
            .contains("no available replica has an intact copy of offset 4"));
    assertThat(run("health").out()).startsWith("FAILING").contains("lost-0: offset 4");
    Patience.awaitAsserted(() ->
        assertThat(run("health lost").out())
            .containsPattern("(?s)(  node \\d  [^\n]*has damage.*){3}"));
    assertThat(
            run("consume --topic lost --partition 0 --offset 4 --until-end --timeout-ms 9000")
                .err())
        .containsOnlyOnce("waiting for records: they may be corrupt");
    assertThat(run("can-restart 1").out())
        .startsWith("no: it may have the last good copy of lost-0");
    assertThat(run("leave 1").err()).contains("node 1 may have the last good copy of lost-0");

    assertThat(run("elect lost:0 --accept-data-loss").out())
        .isEqualTo(
            "lost-0: accepted the loss: no available replica has an intact copy of offset 4.\n"
                + "Transactions that were open at damaged offsets are aborted, and keys whose tombstones were there may return.\n");

    Patience.awaitAsserted(() ->
        assertThat(run("health lost").out())
            .isEqualTo("All replicas of topic lost are in sync.\n"));
    assertThat(run("verify lost").exitCode()).isEqualTo(ExitCode.OK);
    assertThat(run("elect lost-0 --accept-data-loss").out())
        .isEqualTo("There is no loss to accept.\n");
  }

  @Test
  void verifyFindsARecordThatWasChangedTogetherWithItsChecksum() throws Exception {
    fill("altered", Map.of());
    Path segment = Collections.min(segments(2, "altered"));
    byte[] bytes = Files.readAllBytes(segment);
    RecordBatch first = RecordBatch.at(ByteBuffer.wrap(bytes), 0);
    int changed = new String(bytes, StandardCharsets.ISO_8859_1).indexOf(marker("altered", 0));
    bytes[changed] ^= 1;
    first.writeCrc();
    // One small write in place: the node would notice a file that is being replaced.
    try (FileChannel channel = FileChannel.open(segment, StandardOpenOption.WRITE)) {
      channel.write(ByteBuffer.wrap(bytes, 0, changed + 1), 0);
    }

    ToolRun run = run("verify altered --repair-wait 60");

    assertThat(run.out())
        .contains("altered-0 on node 2: the records differ from another replica's, repaired");
    assertThat(run.exitCode()).isEqualTo(ExitCode.OK);
  }

  @Test
  void verifyIncludesTheRemoteStorage() throws Exception {
    fill("tiered", Map.of("remote.storage.enable", "true", "local.retention.bytes", "1"));
    for (int node : List.of(1, 2, 3)) {
      Patience.await(
          "all closed segments are only in the remote storage",
          () -> segments(node, "tiered").size() == 1);
    }
    flip(objects(), "tiered", 1);

    ToolRun run = run("verify tiered --repair-wait 0");

    assertThat(run.exitCode()).isEqualTo(ExitCode.FAILED);
    assertThat(run.out()).startsWith("tiered-0 in remote storage: damaged offset 1, NOT repaired");
    assertThat(run("health").out()).startsWith("FAILING").contains("tiered-0: offset 1");

    flip(objects(), "tiered", 1);
    assertThat(run("verify tiered").out()).isEqualTo("No damage was found.\n");
  }

  @Test
  void aNodeThatIsDownMakesTheResultPartial() throws Exception {
    fill("partial", Map.of());
    cluster.stopNode(3);
    try {
      ToolRun run = run("verify partial");

      assertThat(run.exitCode()).isEqualTo(ExitCode.FAILED);
      assertThat(run.out()).contains("Not verified: node 3: ", "The result is partial");
    } finally {
      cluster.restore();
    }
  }

  private static void fill(String topic, Map<String, String> configs) throws Exception {
    Map<String, String> all = new HashMap<>(configs);
    all.put("segment.bytes", Integer.toString(1 << 20));
    all.put("min.insync.replicas", "2");
    cluster.createTopic(topic, 1, 3, all);
    try (KafkaProducer<String, String> producer =
        new KafkaProducer<>(
            Map.of("bootstrap.servers", cluster.bootstrapServers()),
            new StringSerializer(),
            new StringSerializer())) {
      for (int i = 0; i < RECORDS; i++) {
        producer.send(new ProducerRecord<>(topic, marker(topic, i) + PADDING)).get();
      }
    }
  }

  private static String marker(String topic, int offset) {
    return "%s-value-%02d".formatted(topic, offset);
  }

  private static List<Path> segments(int node, String topic) throws IOException {
    Path directory =
        cluster.runningNodes().get(node - 1).logDirectories().get(0).resolve(topic + "-0");
    try (Stream<Path> files = Files.list(directory)) {
      return files.filter(one -> one.toString().endsWith(".log")).toList();
    }
  }

  private static List<Path> objects() throws IOException {
    try (Stream<Path> files = Files.walk(tier)) {
      return files.filter(Files::isRegularFile).toList();
    }
  }

  /** Flips a bit in the value of a record, in the file that has it. */
  private static void flip(List<Path> files, String topic, int offset) throws IOException {
    String marker = marker(topic, offset);
    for (Path file : files) {
      byte[] bytes = Files.readAllBytes(file);
      int start = new String(bytes, StandardCharsets.ISO_8859_1).indexOf(marker);
      if (start >= 0) {
        int position = start + marker.length();
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
          channel.write(ByteBuffer.wrap(new byte[] {(byte) (bytes[position] ^ 1)}), position);
        }
        return;
      }
    }
    throw new AssertionError("none of " + files + " has " + marker);
  }

  private static ToolRun run(String line) {
    return ToolRun.of((line + " --bootstrap-server " + cluster.bootstrapServers()).split(" "));
  }
}
