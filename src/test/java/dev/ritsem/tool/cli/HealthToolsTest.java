package dev.ritsem.tool.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.testkit.BootstrapServers;
import dev.ritsem.testkit.FreePorts;
import dev.ritsem.testkit.RitsemTest;
import dev.ritsem.tool.cli.command.ExitCode;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.zip.ZipFile;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringSerializer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The health command and the debug bundle. */
@Tag("pre-merge")
@RitsemTest(settings = "offsets.topic.num.partitions=1")
@Timeout(120)
class HealthToolsTest {
  @TempDir static Path data;

  private static String servers = "";

  @BeforeAll
  static void nodeStarted(@BootstrapServers String started) throws Exception {
    servers = started;
    LaggingGroup.create(servers);
  }

  @Test
  void healthNamesTheNodesAndSucceedsOnlyIfAllIsWell() {
    ToolRun run = client("health");

    assertThat(run.exitCode()).as(run.err()).isEqualTo(ExitCode.OK);
    assertThat(run.out()).startsWith("HEALTHY: The node is up").contains("1 (controller)");
    assertThat(client("health", "--output", "json").out()).contains("\"status\" : \"HEALTHY\"");
    assertThat(client("health", "--watch", "--exit-when-healthy").exitCode()).isEqualTo(0);
  }

  @Test
  void healthNamesFailedConnectorsUntilTheyRun() throws Exception {
    writeStatus("status-connector-shop", "{\"state\":\"RUNNING\",\"trace\":null}");
    writeStatus(
        "status-task-shop-0",
        """
        {"state":"FAILED","trace":"a.B: Exiting\\nCaused by: java.sql.SQLException: no password\\n"}\
        """);
    writeStatus("status-connector-copy", "{\"state\":\"FAILED\",\"trace\":\"a.B: gone\"}");
    writeStatus("status-connector-copy", null);

    ToolRun failed = client("health");
    assertThat(failed.exitCode()).isEqualTo(ExitCode.FAILED);
    assertThat(failed.out())
        .contains("shop task 0: SQLException: no password", "connect restart --failed")
        .doesNotContain("copy");

    writeStatus("status-task-shop-0", "{\"state\":\"RUNNING\",\"trace\":null}");
    assertThat(client("health").exitCode()).isEqualTo(ExitCode.OK);
  }

  @Test
  void theLagIncludesPartitionsWithoutACommittedOffset() throws Exception {
    Map<String, Object> settings = Map.of("bootstrap.servers", servers);
    try (Admin admin = Admin.create(settings);
        KafkaProducer<String, String> producer =
            new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
      admin.createTopics(List.of(new NewTopic("partly-read", 3, (short) 1))).all().get();
      for (int i = 0; i < 9; i++) {
        producer.send(new ProducerRecord<>("partly-read", i % 3, "k", "v")).get();
      }
      admin
          .alterConsumerGroupOffsets(
              "partial", Map.of(new TopicPartition("partly-read", 0), new OffsetAndMetadata(2)))
          .all()
          .get();

      assertThat(client("health", "partial").out())
          .contains("Lag is 7 records", "all 6 records in 2 partitions without a committed offset");
      admin.deleteConsumerGroups(List.of("partial")).all().get();
      admin.deleteTopics(List.of("partly-read")).all().get();
    }
  }

  @Test
  void healthExplainsPartitionsAndGroups() {
    assertThat(client("health", "orders-0").out())
        .contains("orders-0: All replicas are in sync.", "node 1  leads");
    assertThat(client("health", "billing").out())
        .contains("Lag is 15 records (", "no active members");
    ToolRun unknown = client("health", "nothing");
    assertThat(unknown.exitCode()).isEqualTo(ExitCode.FAILED);
    assertThat(unknown.err()).contains("there is no partition, topic or group named 'nothing'");
  }

  @Test
  void healthChecksCoverPortsDisksSettingsAndVersions() {
    ToolRun run = client("health", "--checks");

    assertThat(run.exitCode()).as(run.out() + run.err()).isEqualTo(ExitCode.OK);
    assertThat(run.out()).contains("ports", "disks", "settings", "versions", "node 1 responds");
  }

  @Test
  void theBundleHasLogsWithoutSecrets() throws Exception {
    Path nodes = Files.createDirectories(data.resolve("logs/node-1"));
    Files.writeString(nodes.resolve("ritsem.log"), "start with ssl.key.password=tiger now\n");
    Path file = data.resolve("bundle.zip");

    ToolRun run =
        ToolRun.of(
            "debug",
            "bundle",
            "--bootstrap-server",
            servers,
            "--file",
            file.toString(),
            "--data",
            data.resolve("logs").toString());

    assertThat(run.exitCode()).as(run.err()).isEqualTo(ExitCode.OK);
    try (ZipFile zip = new ZipFile(file.toFile())) {
      assertThat(text(zip, "logs/node-1/ritsem.log"))
          .isEqualTo("start with ssl.key.password=hidden now\n");
      assertThat(text(zip, "health.json")).contains("HEALTHY");
      assertThat(text(zip, "settings-1.json")).contains("log.retention");
      assertThat(text(zip, "groups.json")).contains("billing");
    }
  }

  @Test
  void aBundleIsWrittenWithoutAClusterButNotAfterAUsageError() throws Exception {
    Path file = Files.writeString(data.resolve("earlier.zip"), "earlier");
    String bundle = "debug bundle --file %s --data %s".formatted(file, data.resolve("none"));

    assertThat(at("localhost:port", bundle).exitCode()).isEqualTo(ExitCode.USAGE);
    assertThat(file).hasBinaryContent("earlier".getBytes(UTF_8));

    ToolRun unreachable = at("localhost:" + FreePorts.next(), bundle);
    assertThat(unreachable.exitCode()).isEqualTo(ExitCode.UNREACHABLE);
    assertThat(unreachable.err()).contains("The bundle has no logs", "--data");
    try (ZipFile zip = new ZipFile(file.toFile())) {
      assertThat(text(zip, "state.json")).contains("no broker at");
    }
  }

  /** As a worker of Kafka Connect writes it. */
  private static void writeStatus(String key, @Nullable String value) throws Exception {
    try (KafkaProducer<String, @Nullable String> producer =
        new KafkaProducer<>(
            Map.of("bootstrap.servers", servers), new StringSerializer(), new StringSerializer())) {
      producer.send(new ProducerRecord<>("connect-status", key, value)).get();
    }
  }

  private static ToolRun at(String servers, String line) {
    return ToolRun.of((line + " --bootstrap-server " + servers).split(" "));
  }

  private static String text(ZipFile zip, String name) throws Exception {
    try (InputStream in = zip.getInputStream(zip.getEntry(name))) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  private static ToolRun client(String command, String... arguments) {
    return ToolRun.at(servers, "", command, arguments);
  }
}
