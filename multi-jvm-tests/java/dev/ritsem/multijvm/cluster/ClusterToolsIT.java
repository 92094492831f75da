package dev.ritsem.multijvm.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.multijvm.Clients;
import dev.ritsem.multijvm.Deadline;
import dev.ritsem.multijvm.ExternalProgram;
import dev.ritsem.multijvm.RealCluster;
import dev.ritsem.multijvm.RealNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Compatibility with Apache Kafka's command line tools for the operators of a cluster. */
@Tag("pre-merge")
@Timeout(600)
class ClusterToolsIT {
  private static final Duration LIMIT = Duration.ofSeconds(60);
  private static final int RECORDS = 2_000;
  private static final int RECORD_BYTES = 1_000;

  /** Lines that a start on a busy machine adds. */
  private static final Pattern SLOW_START =
      Pattern.compile(
          "Waiting for|Not ready|REACHABLE|unable to update a distributed state| WARN ");

  @RegisterExtension static final RealCluster CLUSTER = RealCluster.of(3);
  @TempDir static Path directory;

  /** What each node logged during its start. */
  private static List<String> startLogs = List.of();

  private final ExternalProgram tools = ExternalProgram.of("kafka-tools-4.4.0");

  @BeforeAll
  static void startCluster() {
    CLUSTER.start(directory);
    startLogs = CLUSTER.nodes().stream().map(RealNode::log).toList();
  }

  @AfterEach
  void restoreCluster() {
    CLUSTER.restore();
  }

  @Test
  void aStartLogsAtMostTenLines() {
    assertThat(startLogs)
        .hasSize(3)
        .allSatisfy(log -> assertThat(log).contains("Started node"))
        .allSatisfy(log ->
            assertThat(log.lines().filter(line -> !SLOW_START.matcher(line).find()))
                .hasSizeLessThanOrEqualTo(10));
  }

  @Test
  void kafkaTopicsShowsWhereReplicasAreAndWhichOfThemAreInSync() {
    create("shown", List.of(2, 3, 1));

    assertThat(describe("shown"))
        .contains("ReplicationFactor: 3")
        .containsPattern("Leader: [123]\tReplicas: 2,3,1\tIsr: [123],[123],[123]");
    Deadline.in(LIMIT)
        .await(
            "no partition is under-replicated",
            () ->
                topics("--describe", "--topic", "shown", "--under-replicated-partitions")
                    .isBlank());
  }

  @Test
  void kafkaTopicsAddsPartitionsToALiveCluster() {
    AuditedTopic.create(CLUSTER, "widened", 2);
    topics("--alter", "--topic", "widened", "--partitions", "5");

    AuditedTopic.awaitAllInSync(CLUSTER, "widened");
    assertThat(describe("widened")).contains("PartitionCount: 5");
  }

  @Test
  void kafkaLeaderElectionElectsThePreferredReplica() {
    create("preferred", List.of(3, 1, 2));
    RealNode preferred = CLUSTER.node(3);
    preferred.stop();
    Deadline.in(LIMIT).await("another node leads", () -> leaderOf("preferred") != 3);
    preferred.start();
    CLUSTER.awaitAll();
    AuditedTopic.awaitAllInSync(CLUSTER, "preferred");

    String elected =
        tool(
            "org.apache.kafka.tools.LeaderElectionCommand",
            "--election-type",
            "preferred",
            "--topic",
            "preferred",
            "--partition",
            "0");

    assertThat(elected).contains("preferred-0");
    Deadline.in(LIMIT).await("node 3 leads again", () -> leaderOf("preferred") == 3);
  }

  @Test
  void kafkaReassignPartitionsMovesAPartitionWithItsRecords(@TempDir Path own) throws IOException {
    create("moved", List.of(1, 2));
    write("moved");
    Path plan = plan(own, "moved", "[2,3]");

    reassign("--reassignment-json-file", plan.toString(), "--execute", "--throttle", "50000000");
    Deadline.in(LIMIT)
        .await(
            "the reassignment is complete",
            () ->
                reassign("--reassignment-json-file", plan.toString(), "--verify")
                    .contains("Reassignment of partition moved-0 is completed."));

    assertThat(describe("moved")).contains("Replicas: 2,3\t");
    List<ConsumerRecord<byte[], byte[]>> records =
        Clients.readAll(CLUSTER, new TopicPartition("moved", 0));
    assertThat(records).hasSize(RECORDS);
    assertThat(reassign("--list")).contains("No partition reassignments found.");
    Deadline.in(LIMIT)
        .await(
            "the old replica's files are gone",
            () -> Files.notExists(CLUSTER.node(1).logDirectory().resolve("moved-0")));
  }

  @Test
  void kafkaReassignPartitionsCancelsAReassignment(@TempDir Path own) throws IOException {
    create("kept", List.of(1, 2));
    write("kept");
    Path plan = plan(own, "kept", "[2,3]");
    // So slow that it would take minutes.
    reassign("--reassignment-json-file", plan.toString(), "--execute", "--throttle", "5000");
    assertThat(reassign("--list")).contains("kept-0: replicas: 2,3,1. adding: 3. removing: 1.");

    reassign("--reassignment-json-file", plan.toString(), "--cancel");

    assertThat(reassign("--list")).contains("No partition reassignments found.");
    assertThat(describe("kept")).containsPattern("Replicas: (1,2|2,1)\t");
  }

  @Test
  void kafkaMetadataQuorumNamesTheControllerAndItsVoters() {
    Deadline.in(LIMIT)
        .await(
            "the tool names the controller",
            () -> {
              int controller = AuditedTopic.controllerOf(CLUSTER);
              assertThat(
                      tool("org.apache.kafka.tools.MetadataQuorumCommand", "describe", "--status"))
                  .containsPattern("LeaderId:\\s+" + controller + "\\b")
                  .contains("CurrentVoters:");
              return true;
            });

    String replication =
        tool("org.apache.kafka.tools.MetadataQuorumCommand", "describe", "--replication");
    assertThat(replication.lines().filter(line -> line.matches("[123]\\s.*"))).hasSize(3);
  }

  private static void create(String topic, List<Integer> replicas) {
    try (Admin admin = Clients.admin(CLUSTER)) {
      Clients.answer(admin.createTopics(List.of(new NewTopic(topic, Map.of(0, replicas)))).all());
      Deadline.in(LIMIT)
          .await(
              "all replicas of " + topic + " are in sync",
              () ->
                  Clients.answerFor(topic, admin.describeTopics(List.of(topic)).allTopicNames())
                          .partitions()
                          .get(0)
                          .isr()
                          .size()
                      == replicas.size());
    }
  }

  private static void write(String topic) {
    byte[] value = "x".repeat(RECORD_BYTES).getBytes(UTF_8);
    try (KafkaProducer<byte[], byte[]> producer = Clients.producer(CLUSTER, Map.of())) {
      List<ProducerRecord<byte[], byte[]>> records =
          Stream.generate(() -> new ProducerRecord<byte[], byte[]>(topic, value))
              .limit(RECORDS)
              .toList();
      assertThat(Clients.produce(producer, records)).hasSize(RECORDS);
    }
  }

  private static int leaderOf(String topic) {
    return AuditedTopic.describe(CLUSTER, topic).partitions().get(0).leader().id();
  }

  private static Path plan(Path own, String topic, String replicas) throws IOException {
    return Files.writeString(
        own.resolve("plan.json"),
        "{\"version\":1,\"partitions\":[{\"topic\":\"%s\",\"partition\":0,\"replicas\":%s}]}"
            .formatted(topic, replicas));
  }

  private String describe(String topic) {
    return topics("--describe", "--topic", topic);
  }

  private String topics(String... arguments) {
    return tool("org.apache.kafka.tools.TopicCommand", arguments);
  }

  private String reassign(String... arguments) {
    return tool("org.apache.kafka.tools.reassign.ReassignPartitionsCommand", arguments);
  }

  private String tool(String mainClass, String... arguments) {
    String[] all = new String[arguments.length + 2];
    all[0] = "--bootstrap-server";
    all[1] = CLUSTER.bootstrap();
    System.arraycopy(arguments, 0, all, 2, arguments.length);
    return tools.run(mainClass, all).mustSucceed().out();
  }
}
