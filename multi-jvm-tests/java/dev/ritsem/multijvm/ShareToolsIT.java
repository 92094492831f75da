package dev.ritsem.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Compatibility with Apache Kafka's command-line tools for share groups. */
@Tag("pre-merge")
class ShareToolsIT {
  private static final String TOPIC = "jobs";
  private static final int RECORDS = 200;
  private static final Duration LIMIT = Duration.ofSeconds(60);

  @RegisterExtension static final RealNodes NODES = new RealNodes();

  @TempDir private static Path directory;
  private static RealNode node;
  private static ExternalProgram tools;

  @BeforeAll
  static void start() {
    tools = ExternalProgram.of("kafka-tools-4.4.0");
    node =
        NODES.start(
            directory,
            NodeOptions.defaults().with("share.coordinator.state.topic.num.partitions", "1"));
    run("org.apache.kafka.tools.TopicCommand", "--create", "--topic", TOPIC, "--partitions", "2");
    for (String group : new String[] {"console", "verified", "stored"}) {
      run(
          "org.apache.kafka.tools.ConfigCommand",
          "--alter",
          "--entity-type",
          "groups",
          "--entity-name",
          group,
          "--add-config",
          "share.auto.offset.reset=earliest");
    }
    run(
        "org.apache.kafka.tools.ProducerPerformance",
        "--topic",
        TOPIC,
        "--num-records",
        String.valueOf(RECORDS),
        "--record-size",
        "10",
        "--throughput",
        "-1",
        // a batch for each record: the producer chooses a partition anew for each batch
        "--command-property",
        "batch.size=1");
  }

  private static Verdict run(String tool, String... options) {
    return tools
        .run(
            tool,
            Stream.concat(Stream.of("--bootstrap-server", node.bootstrap()), Stream.of(options))
                .toArray(String[]::new))
        .mustSucceed();
  }

  @Test
  void theConsoleReadsAndTheGroupsToolDescribesResetsAndDeletes() {
    Verdict read =
        run(
            "org.apache.kafka.tools.consumer.ConsoleShareConsumer",
            "--topic",
            TOPIC,
            "--group",
            "console",
            "--max-messages",
            String.valueOf(RECORDS),
            "--timeout-ms",
            "60000");
    assertThat(read.out().lines()).hasSize(RECORDS);

    assertThat(groups("--describe", "--group", "console").out())
        .containsPattern("console +jobs +0 +\\d+")
        .containsPattern("console +jobs +1 +\\d+");
    assertThat(groups("--list").out().lines()).contains("console");
    // A consumer does not wait until the coordinator has handled that it leaves.
    Deadline.in(LIMIT)
        .await(
            "the group is empty",
            () -> groups("--describe", "--group", "console", "--state").out().contains("Empty"));
    groups("--reset-offsets", "--group", "console", "--topic", TOPIC, "--to-earliest", "--execute");
    assertThat(groups("--describe", "--group", "console").out())
        .containsPattern("console +jobs +0 +0 ");
    groups("--delete", "--group", "console");
    assertThat(groups("--list").out().lines()).doesNotContain("console");
  }

  @Test
  void theStoredStateIsReadByTheConsoleAndTheDumpTool() throws IOException {
    run(
        "org.apache.kafka.tools.VerifiableShareConsumer",
        "--topic",
        TOPIC,
        "--group-id",
        "stored",
        "--max-messages",
        String.valueOf(RECORDS));
    Verdict console =
        run(
            "org.apache.kafka.tools.consumer.ConsoleConsumer",
            "--topic",
            "__share_group_state",
            "--from-beginning",
            "--formatter",
            "org.apache.kafka.tools.consumer.group.share.ShareGroupStateMessageFormatter",
            "--max-messages",
            "2");
    assertThat(console.out()).contains("\"groupId\":").contains("\"startOffset\":");
    Path segment = node.logDirectory().resolve("__share_group_state-0/00000000000000000000.log");
    Verdict dump =
        tools
            .run(
                "org.apache.kafka.tools.DumpLogSegments",
                "--share-group-state-decoder",
                "--files",
                segment.toString())
            .mustSucceed();
    assertThat(dump.out()).contains("stored").doesNotContain("Could not");
  }

  /** The expected records of the unit tests are those of Apache Kafka's share coordinator. */
  @Test
  void kafkasClassesWriteTheExpectedState() throws IOException {
    Path expected =
        Checkout.root()
            .resolve("src/test/resources/dev/ritsem/broker/coordinator/share")
            .resolve("share-state-records-kafka-4.4.0.txt");
    Verdict verdict =
        tools
            .runSource(Checkout.root().resolve("multi-jvm-tests/external/ShareStateRecords.java"))
            .mustSucceed();
    assertThat(verdict.out()).isEqualTo(Files.readString(expected));
  }

  private static Verdict groups(String... options) {
    return run("org.apache.kafka.tools.consumer.group.ShareGroupCommand", options);
  }

  @Test
  void theVerifiableConsumerAcknowledgesEveryRecord() {
    Verdict verified =
        run(
            "org.apache.kafka.tools.VerifiableShareConsumer",
            "--topic",
            TOPIC,
            "--group-id",
            "verified",
            "--max-messages",
            String.valueOf(RECORDS));
    assertThat(verified.out()).contains("offsets_acknowledged").doesNotContain("\"success\":false");
  }
}
