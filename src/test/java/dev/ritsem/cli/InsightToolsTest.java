package dev.ritsem.cli;

import static dev.ritsem.cli.ToolRun.with;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.ritsem.cli.tool.ExitCode;
import dev.ritsem.registryclient.TestRegistry;
import dev.ritsem.testing.Patience;
import dev.ritsem.testkit.BootstrapServers;
import dev.ritsem.testkit.FreePorts;
import dev.ritsem.testkit.RitsemCluster;
import dev.ritsem.testkit.RitsemTest;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.zip.ZipFile;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.PartitionReassignment;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.yaml.snakeyaml.Yaml;

/** The operator's commands against a node with a topic and a group that is behind. */
@Tag("pre-merge")
@RitsemTest(settings = "offsets.topic.num.partitions=1")
@Timeout(120)
class InsightToolsTest {
  private static final int RECORDS = 20;
  private static final int READ = 5;

  @TempDir static Path data;

  private static String servers = "";

  @BeforeAll
  static void nodeStarted(@BootstrapServers String started) throws Exception {
    servers = started;
    try (KafkaProducer<String, String> producer =
        new KafkaProducer<>(
            Map.of("bootstrap.servers", servers), new StringSerializer(), new StringSerializer())) {
      for (int i = 0; i < RECORDS; i++) {
        producer.send(new ProducerRecord<>("orders", "k" + i, "{\"total\":" + i + "}")).get();
      }
    }
    try (KafkaConsumer<String, String> consumer =
        new KafkaConsumer<>(
            Map.of("bootstrap.servers", servers, "group.id", "billing"),
            new StringDeserializer(),
            new StringDeserializer())) {
      consumer.commitSync(
          Map.of(new TopicPartition("orders", 0), new OffsetAndMetadata(READ)),
          Duration.ofSeconds(60));
    }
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
        {"state":"FAILED","trace":"a.B: Exiting\\nCaused by: java.sql.SQLException: no password\\n"}""");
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

  /** As a worker of Kafka Connect writes it. */
  private static void writeStatus(String key, @Nullable String value) throws Exception {
    try (KafkaProducer<String, @Nullable String> producer =
        new KafkaProducer<>(
            Map.of("bootstrap.servers", servers), new StringSerializer(), new StringSerializer())) {
      producer.send(new ProducerRecord<>("connect-status", key, value)).get();
    }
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
  void namesOfClientsReachTheTerminalWithoutControlCharacters() throws Exception {
    String group = "eve\u001b]0;title\u0007\u009b";
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", servers))) {
      admin
          .alterConsumerGroupOffsets(
              group, Map.of(new TopicPartition("orders", 0), new OffsetAndMetadata(RECORDS)))
          .all()
          .get();

      for (String line :
          List.of(
              "groups --list", "groups --describe --all-groups", "find eve", "find eve -o json")) {
        String[] words = line.split(" ", -1);
        ToolRun run = client(words[0], Arrays.copyOfRange(words, 1, words.length));
        assertThat(run.out() + run.err())
            .as(line)
            .contains("eve\\u001")
            .doesNotContainPattern("[\u001b\u0007\u009b]");
      }
      admin.deleteConsumerGroups(List.of(group)).all().get();
    }
  }

  @Test
  void whyExplainsPartitionsAndGroups() {
    assertThat(client("health", "orders-0").out())
        .contains("orders-0: All replicas are in sync.", "node 1  leads");
    assertThat(client("health", "billing").out())
        .contains("Lag is 15 records (", "no active members");
    ToolRun unknown = client("health", "nothing");
    assertThat(unknown.exitCode()).isEqualTo(ExitCode.FAILED);
    assertThat(unknown.err()).contains("there is no partition, topic or group named 'nothing'");
  }

  @Test
  void topShowsTopicsGroupsAndClients() {
    assertThat(client("top", "--count", "1").out())
        .containsPattern("orders +0")
        .contains("billing")
        .contains(" 15 ")
        .containsPattern("ritsem-tool +User:ANONYMOUS +1 ")
        .doesNotContain("Could not list the clients");
  }

  @Test
  void tailSearchesRecords() {
    String[] search = {"orders", "--since", "start", "--where", "value.total=7"};
    assertThat(client("tail", search).out()).containsPattern("^\\S+ 0:7 k7 \\{\"total\":7}\\n$");
    assertThat(client("tail", "orders", "--latest", "2", "--max", "2", "-o", "json").out().lines())
        .hasSize(2)
        .last()
        .asString()
        .contains("\"offset\":19");
    assertThat(client("tail", "nothing").err()).contains("Topic nothing does not exist");
    assertThat(client("tail", "orders", "--since", "soon").exitCode()).isEqualTo(ExitCode.USAGE);
  }

  @Test
  void recordsAreWrittenAgainAndDeadLettersGoBackToTheirTopic() throws Exception {
    for (String topic : List.of("jobs", "jobs.test", "dlq.jobs")) {
      client("topics", "--create", "--topic", topic);
    }
    try (KafkaProducer<String, String> producer =
        new KafkaProducer<>(
            Map.of("bootstrap.servers", servers), new StringSerializer(), new StringSerializer())) {
      producer.send(new ProducerRecord<>("jobs", "first", "1")).get();
      producer.send(new ProducerRecord<>("jobs", "second", "2")).get();
      ProducerRecord<String, String> letter = new ProducerRecord<>("dlq.jobs", null);
      Map.of("topic", "jobs", "partition", "0", "offset", "1")
          .forEach(
              (name, value) -> letter.headers().add("__dlq.errors." + name, value.getBytes(UTF_8)));
      producer.send(letter).get();
      ProducerRecord<String, String> forged = new ProducerRecord<>("dlq.jobs", "forged");
      forged.headers().add("ritsem.dead.letter.topic", "_schemas".getBytes(UTF_8));
      producer.send(forged).get();
    }

    assertThat(client("resend", "dlq.jobs", "--records", "0:0").err())
        .contains("claims to come from topic jobs");
    assertThat(client("resend", "dlq.jobs", "--records", "0:0", "--origin", "orders").err())
        .contains("claims to come from topic jobs");
    assertThat(client("resend", "dlq.jobs", "--records", "0:1", "--origin", "_schemas").err())
        .contains("the internal topic _schemas");

    assertThat(client("resend", "jobs", "--records", "0:1,0:0", "--to", "jobs.test").out().lines())
        .containsExactly(
            "Written to partition 0 of jobs.test, offset 0.",
            "Written to partition 0 of jobs.test, offset 1.");
    assertThat(client("resend", "dlq.jobs", "--records", "0:0", "--origin", "jobs").out())
        .isEqualTo("Written to partition 0 of jobs, offset 2.\n");

    assertThat(keys("jobs.test")).containsExactly("second", "first");
    assertThat(keys("jobs"))
        .as("the letter had no key")
        .containsExactly("first", "second", "second");
    ToolRun none = client("resend", "jobs", "--records", "0:0");
    assertThat(none.exitCode()).isEqualTo(ExitCode.FAILED);
    assertThat(none.err()).contains("is not a dead letter: specify");
    assertThat(client("resend", "jobs", "--records", "0:9", "--to", "jobs").err())
        .contains("There is no record at partition 0 of jobs, offset 9");
  }

  @Test
  void aMisspeltTopicIsReportedAsMissing() {
    assertThat(client("resend", "orders", "--records", "0:0", "--to", "ordrs-retry").err())
        .contains("Topic ordrs-retry does not exist");
  }

  @Test
  void aRejectedRecordIsReportedWithItsReasonOnly() {
    client("topics", "--create", "--topic", "keyed", "--config", "cleanup.policy=compact");

    ToolRun run = ToolRun.at(servers, "no key\n", "produce", "--topic", "keyed");

    client("topics", "--delete", "--topic", "keyed");
    assertThat(run.err()).contains("without key").doesNotContain("RecordError");
  }

  @Test
  void onlyCommittedRecordsAreResent() throws Exception {
    for (String topic : List.of("payments", "dlq.payments")) {
      client("topics", "--create", "--topic", topic);
    }
    try (KafkaProducer<String, String> payer =
            new KafkaProducer<>(
                Map.of("bootstrap.servers", servers, "transactional.id", "payer"),
                new StringSerializer(),
                new StringSerializer());
        KafkaProducer<String, String> forger =
            new KafkaProducer<>(
                Map.of("bootstrap.servers", servers),
                new StringSerializer(),
                new StringSerializer())) {
      for (String offset : List.of("0", "2")) {
        ProducerRecord<String, String> letter = new ProducerRecord<>("dlq.payments", "copy");
        Map.of("topic", "payments", "partition", "0", "offset", offset)
            .forEach(
                (name, value) ->
                    letter.headers().add("__dlq.errors." + name, value.getBytes(UTF_8)));
        forger.send(letter).get();
      }
      payer.initTransactions();
      payer.beginTransaction();
      payer.send(new ProducerRecord<>("payments", "aborted", "1")).get();
      payer.abortTransaction();
      payer.beginTransaction();
      payer.send(new ProducerRecord<>("payments", "open", "2")).get();

      assertThat(resendPayment("0:0").err()).contains("belongs to an aborted transaction");
      assertThat(resendPayment("0:1").err()).contains("open transaction");

      payer.commitTransaction();
      Patience.await(() -> resendPayment("0:1").out().contains("payments, offset 4"));
    }
  }

  private static ToolRun resendPayment(String letter) {
    return client("resend", "dlq.payments", "--records", letter, "--origin", "payments");
  }

  private static List<String> keys(String topic) {
    return client(
            "consume",
            "--topic",
            topic,
            "--from-beginning",
            "--until-end",
            "--property",
            "print.key=true",
            "--property",
            "print.value=false")
        .out()
        .lines()
        .toList();
  }

  @Test
  void valuesWithASchemaAreShownAsJson() throws Exception {
    try (TestRegistry registry = TestRegistry.start();
        KafkaProducer<String, byte[]> producer =
            new KafkaProducer<>(
                Map.of("bootstrap.servers", servers),
                new StringSerializer(),
                new ByteArraySerializer())) {
      producer.send(new ProducerRecord<>("sales", "a", registry.order(7, 1, "Ada"))).get();
      producer.send(new ProducerRecord<>("sales", "b", registry.order(7, 2, "Bob"))).get();
      String[] search = {
        "sales",
        "--since",
        "start",
        "--where",
        "value.customer=Bob",
        "--timeout",
        "100",
        "--schema-registry"
      };
      String[] all = {
        "--topic",
        "sales",
        "--from-beginning",
        "--max-messages",
        "2",
        "--timeout",
        "100",
        "--formatter-property"
      };

      ToolRun tail = client("tail", with(search, registry.url()));
      assertThat(tail.out()).as(tail.err()).endsWith("0:1 b {\"id\":2,\"customer\":\"Bob\"}\n");
      ToolRun consume = client("consume", with(all, "schema.registry.url=" + registry.url()));
      assertThat(consume.out())
          .as(consume.err())
          .isEqualTo("{\"id\":1,\"customer\":\"Ada\"}\n{\"id\":2,\"customer\":\"Bob\"}\n");
      registry.forget();
      assertThat(client("consume", with(all, "schema.registry.url=" + registry.url())).err())
          .containsOnlyOnce("Could not decode with schema 7: not found in the schema registry");
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "health",
        "health orders-0",
        "top --count 1",
        "find orders",
        "can-restart 1 --accept-outage",
        "health --checks",
        "move",
        "elect orders",
        "disks",
        "voters",
        "tail orders --latest 1 --max 1"
      })
  void everyCommandPrintsJsonAndYaml(String line) throws Exception {
    String[] words = line.split(" ", 2);
    List<String> options = new ArrayList<>(List.of((words.length > 1 ? words[1] : "").split(" ")));
    options.removeIf(String::isEmpty);
    options.add("--output");

    ToolRun json = client(words[0], with(options.toArray(String[]::new), "json"));
    ToolRun yaml = client(words[0], with(options.toArray(String[]::new), "yaml"));

    assertThat(json.exitCode()).as(json.err()).isEqualTo(ExitCode.OK);
    Object asYaml = new Yaml().load(yaml.out());
    assertThat(shape(new ObjectMapper().valueToTree(asYaml)))
        .isEqualTo(shape(new ObjectMapper().readTree(json.out())));
  }

  /** What does not change between two runs. */
  private static String shape(JsonNode value) {
    List<String> names = new ArrayList<>();
    value.fieldNames().forEachRemaining(names::add);
    return value.getNodeType() + " " + names;
  }

  @Test
  void findGivesNamesToPeopleAndToScripts() {
    assertThat(client("find", "ord").out()).isEqualTo("topic orders\n");
    assertThat(client("find", "--names", "--kind", "group").out()).isEqualTo("billing\n");
    assertThat(client("find", "ord", "--output", "yaml").out())
        .isEqualTo("- kind: topic\n  name: orders\n");
    assertThat(client("find", "zzz").exitCode()).isEqualTo(ExitCode.FAILED);
  }

  @Test
  void aNodeWithoutOtherReplicasMayRestartOnlyIfTheOutageIsAccepted() {
    ToolRun refused = client("can-restart", "1");
    assertThat(refused.exitCode()).isEqualTo(ExitCode.FAILED);
    assertThat(refused.out()).startsWith("no:").contains("would be offline", "--accept-outage");
    assertThat(client("can-restart", "1", "--accept-outage").exitCode()).isEqualTo(ExitCode.OK);
    assertThat(client("can-restart", "7", "--accept-outage").exitCode()).isEqualTo(ExitCode.FAILED);
    assertThat(client("can-restart", "7").exitCode()).isEqualTo(ExitCode.FAILED);
    assertThat(client("drain", "1").exitCode()).isEqualTo(ExitCode.FAILED);
    assertThat(client("drain", "1", "--replicas").exitCode()).isEqualTo(ExitCode.FAILED);
    assertThat(client("drain", "7", "--replicas").err()).contains("there is no node 7");
    assertThat(client("drain", "1", "--replicas", "--undo").exitCode()).isEqualTo(ExitCode.USAGE);
  }

  @Test
  void theBalancerIsShownAndPaused() {
    assertThat(client("balance").out()).startsWith("Balancer: ").contains("REPLICAS", "DATA");
    assertThat(client("balance", "--plan").out()).contains("No moves are needed.");
    assertThat(client("balance", "--output", "json").out()).contains("\"phase\"");
    assertThat(client("balance", "--pause").out()).contains("ritsem balance --resume");
    assertThat(client("balance", "--now").exitCode()).isEqualTo(ExitCode.OK);
    assertThat(client("balance", "--resume").exitCode()).isEqualTo(ExitCode.OK);
    assertThat(client("balance", "--pause", "--now").exitCode()).isEqualTo(ExitCode.USAGE);
  }

  @Test
  @RitsemTest(nodes = 3)
  void aNodeIsEmptied(RitsemCluster cluster) {
    cluster.createTopic("spread", 6, 2, Map.of());
    String servers = cluster.bootstrapServers();
    String[] drain = {"drain", "2", "--replicas", "--bootstrap-server", servers};
    String cordon =
        "configs --alter --broker 2 --add-config cordoned.log.dirs=* --bootstrap-server";
    assertThat(ToolRun.of((cordon + ' ' + servers).split(" ")).exitCode()).isEqualTo(ExitCode.OK);

    ToolRun begun = ToolRun.of(drain);
    assertThat(begun.exitCode()).as(begun.out() + begun.err()).isEqualTo(ExitCode.OK);
    assertThat(begun.out()).matches("Node 2 has ([1-9]) replicas?; moving \\1 to other nodes.\n");
    Patience.await(() -> ToolRun.of(drain).out().startsWith("Node 2 has 0 replicas"));

    assertThat(ToolRun.of("drain", "3", "--replicas", "--bootstrap-server", servers).out())
        .as("none moves to the node that was emptied")
        .endsWith("; moving 0 to other nodes.\n");
  }

  @Test
  @RitsemTest(nodes = 3)
  void replicasMoveToChosenNodes(RitsemCluster cluster) {
    cluster.createTopic("moved", 3, 2, Map.of());
    String servers = cluster.bootstrapServers();

    assertThat(at(servers, "move moved --to 1").err()).contains("specify at least that many nodes");
    assertThat(at(servers, "move moved --to 1,9").err()).contains("node 9 is not running");
    assertThat(at(servers, "move moved:7 --to 1,2").err()).contains("no partition 7");
    assertThat(at(servers, "move moved:0 --to 3,1 --dry-run").out()).doesNotContain(" moves");

    ToolRun begun = at(servers, "move moved --to 1,2 --throttle 50000000");
    assertThat(begun.exitCode()).as(begun.out() + begun.err()).isEqualTo(ExitCode.OK);
    assertThat(begun.out()).contains("at most 50.0 MB per second", " moves");
    Patience.await(
        "the moves end",
        () -> at(servers, "move").out().equals("No reassignments are in progress.\n"));
    assertThat(at(servers, "move moved --to 1,2").out())
        .isEqualTo("The replicas are already on these nodes.\n");
    assertThat(at(servers, "move moved --throttle 0").out())
        .contains("Removed the replication throttle");
    assertThat(at(servers, "move moved --cancel").out()).contains("None of these partitions");

    ToolRun disk = at(servers, "move moved:0 --disk 1:/nowhere");
    assertThat(disk.exitCode()).isEqualTo(ExitCode.FAILED);
    assertThat(disk.out()).startsWith("moved-0 cannot be moved: ");
    assertThat(at(servers, "disks 2").out().lines())
        .hasSize(2)
        .last()
        .asString()
        .contains("usable");
  }

  @Test
  void aMoveThatIsRefusedSetsNoThrottle() {
    ToolRun refused = at(servers, "move orders --to 9 --throttle 1000");

    assertThat(refused.err()).contains("node 9 is not running");
    assertThat(refused.out()).isEmpty();
    assertThat(at(servers, "configs --describe --topic orders").out())
        .contains("orders")
        .doesNotContain("throttled");
  }

  @Test
  void anUncleanElectionNeedsConsent() {
    assertThat(client("elect", "--unclean", "--accept-data-loss").exitCode())
        .isEqualTo(ExitCode.USAGE);
    assertThat(client("elect", "orders", "--unclean").err()).contains("--accept-data-loss");
    assertThat(client("elect").out()).isEqualTo("Elected a new leader for 0 partitions.\n");
  }

  @Test
  @RitsemTest(nodes = 3)
  void aVoterIsRemovedAndAddedAgain(RitsemCluster cluster) {
    String servers = cluster.bootstrapServers();

    assertThat(at(servers, "voters").out().lines().filter(line -> line.contains(" voter")))
        .hasSize(3);
    assertThat(at(servers, "voters --remove 9").err()).contains("node 9 is not a voter");
    ToolRun removed = at(servers, "voters --remove 3");
    assertThat(removed.out()).as(removed.err()).containsPattern("3 +observer");
    Patience.await(
        "it is a voter again", () -> at(servers, "voters --add 3").exitCode() == ExitCode.OK);
    assertThat(at(servers, "voters").out()).containsPattern("3 +voter");
  }

  private static ToolRun at(String servers, String line) {
    return ToolRun.of((line + " --bootstrap-server " + servers).split(" "));
  }

  @Test
  @RitsemTest(nodes = 3)
  void neitherADrainNorAnotherMoveChangesAReassignment(RitsemCluster cluster) throws Exception {
    TopicPartition partition = new TopicPartition("moving", 0);
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrapServers()))) {
      admin.createTopics(List.of(new NewTopic("moving", Map.of(0, List.of(1, 2))))).all().get();
      cluster.stopNode(3);
      admin
          .alterPartitionReassignments(
              Map.of(partition, Optional.of(new NewPartitionReassignment(List.of(1, 3)))))
          .all()
          .get();

      ToolRun.of("drain", "1", "--bootstrap-server", cluster.bootstrapServers());
      ToolRun move = at(cluster.bootstrapServers(), "move moving --to 2,1");

      assertThat(move.err())
          .contains("moving-0 is already being reassigned", "move moving --cancel");
      assertThat(admin.listPartitionReassignments().reassignments().get().get(partition))
          .extracting(PartitionReassignment::removingReplicas)
          .isEqualTo(List.of(2));
    }
  }

  @Test
  void theDoctorLooksAtEverything() {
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

    assertThat(at("localhost:" + FreePorts.next(), bundle).exitCode())
        .isEqualTo(ExitCode.UNREACHABLE);
    try (ZipFile zip = new ZipFile(file.toFile())) {
      assertThat(text(zip, "state.json")).contains("no broker at");
    }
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
