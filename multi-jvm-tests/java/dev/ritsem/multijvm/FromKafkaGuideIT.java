package dev.ritsem.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.node.ClusterContents;
import dev.ritsem.testing.KafkaData;
import dev.ritsem.testkit.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Every command of the Kafka guides in docs/guides/migrate does its work, in the order of the
 * document, beside an Apache Kafka node with its scripts.
 */
@Tag("nightly")
@Timeout(600)
class FromKafkaGuideIT {
  private static final Duration LIMIT = Duration.ofMinutes(4);
  private static final String GROUP = "readers";

  @TempDir private Path directory;
  private final int kafkaPort = FreePorts.next();
  private final int ritsemPort = FreePorts.next();
  private Path settings = Path.of("");
  private Path data = Path.of("");

  /** An installed Kafka: its data, its settings and its scripts. */
  @BeforeEach
  void startKafka() throws IOException {
    data = directory.resolve("kafka-logs");
    KafkaData.STOPPED.unpackTo(data);
    settings =
        Files.writeString(
            directory.resolve("server.properties"),
            """
            process.roles=broker,controller
            node.id=1
            listeners=PLAINTEXT://127.0.0.1:%d,CONTROLLER://127.0.0.1:%d
            controller.listener.names=CONTROLLER
            controller.quorum.voters=1@127.0.0.1:%2$d
            log.dirs=%s,%s
            authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
            super.users=User:ANONYMOUS
            # The data are old, and must not expire.
            offsets.retention.minutes=5000000
            transactional.id.expiration.ms=2147483647
            log.retention.hours=-1
            """
                .formatted(kafkaPort, FreePorts.next(), data.resolve("a"), data.resolve("b")));
    Files.createDirectory(directory.resolve("bin"));
    program("kafka-server-start.sh", "kafka-tools-4.4.0", "kafka.Kafka");
    // As Kafka's own script, it does not wait for the end.
    script("kafka-server-stop.sh", "kill $(cat kafka-server-start.sh.pid)");
    run("bin/kafka-server-start.sh -daemon " + settings);
  }

  /** A script that starts a program of Kafka in the background. */
  private void program(String name, String project, String mainClass) throws IOException {
    script(
        name,
        """
        [ "$1" = -daemon ] && shift
        nohup '%s/bin/java' -Xmx256m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -cp '%s' %s "$1" > %s.log 2>&1 &
        echo $! > %4$s.pid
        """
            .formatted(
                System.getProperty("java.home"),
                ExternalProgram.of(project).classPath(),
                mainClass,
                name));
  }

  private void script(String name, String text) throws IOException {
    Path script = Files.writeString(directory.resolve("bin").resolve(name), "#!/bin/bash\n" + text);
    assertThat(script.toFile().setExecutable(true)).isTrue();
  }

  @AfterEach
  void endAll() {
    GuideShell.run(
        directory,
        """
        set +e
        kill $(sed -n '1s/ .*//p' connect/mirror.pid)
        ritsem stop --data kafka-logs/a
        ritsem stop --data ritsem
        kill -9 $(cat *.pid)
        """);
  }

  @Test
  void everyCommandOfTheWayThereAndBackSucceeds() throws Exception {
    List<String> before = contents(kafkaPort);

    commandsOf("from-kafka").forEach(this::run);
    assertThat(contents(kafkaPort)).containsAll(ofKafka(before));

    commandsOf("back-to-kafka").forEach(this::run);
    assertThat(contents(kafkaPort)).containsExactlyElementsOf(before);
  }

  /** A stored share group may be one write ahead, and Ritsem lacks some settings of brokers. */
  private static List<String> ofKafka(List<String> lines) {
    return lines.stream()
        .filter(line -> !line.startsWith("config BROKER") && !line.contains(" Share "))
        .toList();
  }

  @Test
  void mirrorMakerCopiesTopicsAndGroups() throws Exception {
    List<String> there = records(contents(kafkaPort));
    Map<TopicPartition, OffsetAndMetadata> read = readEverything();
    commandsOf("mirror").forEach(this::run);

    Deadline.in(LIMIT)
        .await(
            "the records of the topic orders and the offsets of a group are copied",
            () ->
                records(ClusterContents.of("127.0.0.1:" + ritsemPort)).equals(there)
                    && offsets(ritsemPort).equals(read),
            this::said);
  }

  /** A group has read all records of the topic. */
  private Map<TopicPartition, OffsetAndMetadata> readEverything() throws Exception {
    Map<TopicPartition, OffsetSpec> ends = new HashMap<>();
    for (int partition = 0; partition < 3; partition++) {
      ends.put(new TopicPartition("orders", partition), OffsetSpec.latest());
    }
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", "127.0.0.1:" + kafkaPort))) {
      Map<TopicPartition, OffsetAndMetadata> read = new HashMap<>();
      admin
          .listOffsets(ends)
          .all()
          .get()
          .forEach((id, end) -> read.put(id, new OffsetAndMetadata(end.offset())));
      admin.alterConsumerGroupOffsets(GROUP, read).all().get();
      return read;
    }
  }

  private static List<String> records(List<String> contents) {
    return contents.stream().filter(line -> line.startsWith("records orders-")).toList();
  }

  private static Map<TopicPartition, OffsetAndMetadata> offsets(int port) throws Exception {
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", "127.0.0.1:" + port))) {
      return admin.listConsumerGroupOffsets(GROUP).partitionsToOffsetAndMetadata().get();
    }
  }

  /** What the node has when the open transaction of the data is aborted, soon after a start. */
  private List<String> contents(int port) {
    List<List<String>> last = new ArrayList<>();
    Deadline.in(LIMIT)
        .await(
            "the node on port " + port + " has aborted the open transaction",
            () -> {
              last.add(ClusterContents.of("127.0.0.1:" + port));
              return last.getLast().stream()
                  .anyMatch(line -> line.startsWith("transaction pay-open state=CompleteAbort"));
            },
            this::said);
    return last.getLast();
  }

  private String said() {
    return ExternalProgram.command("", "bash", "-c", "tail -n 30 '%s'/*.log".formatted(directory))
        .toString();
  }

  /** The commands of a guide, without the variant for several voters. */
  private static List<String> commandsOf(String guide) throws IOException {
    return GuideShell.commands(
        GuideShell.page("migrate/" + guide).split("## Clusters with several voters", -1)[0]);
  }

  /** A text of the guide with the addresses and directories of this test. */
  private String here(String text) {
    return text.replace("/opt/kafka/config/server.properties", settings.toString())
        .replace("/var/kafka-logs", data.resolve("a").toString())
        .replace("kafka-1:9092", "127.0.0.1:" + kafkaPort)
        .replace("localhost:9092", "127.0.0.1:" + ritsemPort)
        .replaceAll(
            "(ritsem mirror --from \\S+).*",
            "$1 --bootstrap-server 127.0.0.1:%d > mirror.log 2>&1 &".formatted(ritsemPort))
        .replaceAll(
            "start --daemon$",
            "start --daemon --data ritsem --port %d --set %s --set super.users=User:ANONYMOUS"
                .formatted(
                    ritsemPort,
                    "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer"))
        .replace("topics --list", "topics --list --bootstrap-server 127.0.0.1:" + ritsemPort);
  }

  private void run(String command) {
    GuideShell.run(
            directory,
            "export RITSEM_HEAP_OPTS=-Xmx400m RITSEM_BOOTSTRAP_SERVERS=127.0.0.1:%d; %s"
                .formatted(kafkaPort, here(command)))
        .mustSucceed();
  }
}
