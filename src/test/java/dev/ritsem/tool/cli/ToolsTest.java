package dev.ritsem.tool.cli;

import static dev.ritsem.tool.cli.ToolRun.with;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.testkit.BootstrapServers;
import dev.ritsem.testkit.RitsemTest;
import dev.ritsem.tool.cli.command.ExitCode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The tools against a node, each through the command line that a user types. */
@RitsemTest
@Timeout(120)
class ToolsTest {
  @TempDir static Path data;

  private static String servers = "";

  @BeforeAll
  static void nodeStarted(@BootstrapServers String started) {
    servers = started;
  }

  @Test
  void aTopicIsCreatedOnTheBrokersThatAreNamed() {
    client("topics", "--create", "--topic", "placed", "--replica-assignment", "1,1");

    assertThat(client("topics", "--describe", "--topic", "placed").out())
        .contains("PartitionCount: 2");
    assertThat(
            client("topics", "--create", "--topic", "elsewhere", "--replica-assignment", "7")
                .exitCode())
        .isEqualTo(ExitCode.FAILED);
    assertThat(
            client("topics", "--create", "--topic", "elsewhere", "--replica-assignment", "1:")
                .err())
        .contains("expects broker IDs such as 1:2, not '1:'");
  }

  @Test
  void addedPartitionsUseTheirPartOfTheReplicaAssignment() {
    client("topics", "--create", "--topic", "grown", "--partitions", "1");
    String[] alter = {"--alter", "--topic", "grown", "--partitions", "2", "--replica-assignment"};

    assertThat(client("topics", with(alter, "1")).err()).contains("must list 2 partitions");
    assertThat(client("topics", with(alter, "1,7")).exitCode())
        .as("there is no broker 7")
        .isEqualTo(ExitCode.FAILED);
    assertThat(client("topics", with(alter, "7,1")).exitCode())
        .as("the entry of the existing partition is ignored")
        .isEqualTo(ExitCode.OK);
    assertThat(client("topics", "--describe", "--topic", "grown").out())
        .contains("PartitionCount: 2");
  }

  @Test
  void aTopicIsCreatedDescribedExtendedAndDeleted() {
    assertThat(
            client("topics", "--create", "--topic", "life", "--config", "retention.ms=5000").out())
        .contains("Created topic life.");
    ToolRun again = client("topics", "--create", "--topic", "life");
    assertThat(again.exitCode()).isEqualTo(ExitCode.FAILED);
    assertThat(again.err()).contains("life");
    assertThat(client("topics", "--create", "--topic", "life", "--if-not-exists").exitCode())
        .isEqualTo(ExitCode.OK);

    assertThat(client("topics", "--alter", "--topic", "life", "--partitions", "3").exitCode())
        .isEqualTo(ExitCode.OK);
    assertThat(client("topics", "--describe", "--topic", "life").out())
        .contains(
            "Topic: life", "PartitionCount: 3", "retention.ms=5000", "Partition: 2\tLeader: 1");
    assertThat(client("topics", "--describe").out()).as("all").contains("Topic: life", "=5000");
    assertThat(client("topics", "--describe", "--topic", "life", "--output", "json").out())
        .contains("\"topic\" : \"life\"", "\"retention.ms\" : \"5000\"", "\"leader\" : 1");

    run("one\ntwo\n", "produce", "--topic", "life");
    assertThat(client("topics", "--empty", "--topic", "life").out())
        .isEqualTo("Deleted all records of topic life.\n");
    assertThat(client("consume", "--topic", "life", "--from-beginning", "--timeout-ms", "1").out())
        .isEmpty();
    assertThat(client("topics", "--delete", "--topic", "life").exitCode()).isEqualTo(ExitCode.OK);
    assertThat(client("topics", "--list").out().lines()).doesNotContain("life");
    ToolRun gone = client("topics", "--describe", "--topic", "life");
    assertThat(gone.exitCode()).isEqualTo(ExitCode.FAILED);
    assertThat(gone.err()).contains("there is no topic 'life'");
  }

  @Test
  void aRegularExpressionSelectsTopicsAndANameOnlyItself() {
    for (String name : List.of("month.1", "month-1", "month-2")) {
      client("topics", "--create", "--topic", name);
    }

    assertThat(client("topics", "--list", "--topic", "month-[0-9],other").out().lines())
        .containsExactly("month-1", "month-2");
    assertThat(client("topics", "--delete", "--topic", "month.1").exitCode())
        .isEqualTo(ExitCode.OK);
    assertThat(client("topics", "--describe", "--topic", "month.*").out())
        .contains("Topic: month-1\t", "Topic: month-2\t")
        .doesNotContain("month.1");
    client("topics", "--alter", "--topic", "month.*", "--partitions", "2");
    assertThat(client("topics", "--describe", "--topic", "month-2").out())
        .contains("PartitionCount: 2");
    assertThat(client("topics", "--delete", "--topic", "month.*").out().lines()).hasSize(2);

    ToolRun none = client("topics", "--delete", "--topic", "month.*");
    assertThat(none.exitCode()).isEqualTo(ExitCode.FAILED);
    assertThat(none.err()).contains("no topic matches 'month.*'");
    assertThat(client("topics", "--delete").exitCode()).isEqualTo(ExitCode.USAGE);
    assertThat(client("topics", "--empty", "--topic", "any", "--partitions", "2").exitCode())
        .isEqualTo(ExitCode.USAGE);
    assertThat(client("topics", "--list", "--topic", "*").exitCode()).isEqualTo(ExitCode.USAGE);
  }

  @Test
  void aRegularExpressionDeletesNoInternalTopic() {
    client("topics", "--create", "--topic", "kept");
    client(
        "groups",
        "--reset-offsets",
        "--group",
        "kept",
        "--topic",
        "kept",
        "--to-earliest",
        "--execute");
    assertThat(client("topics", "--list", "--topic", "__consumer.*").out())
        .isEqualTo("__consumer_offsets\n");

    assertThat(client("topics", "--delete", "--topic", "__consumer.*").err())
        .contains("no topic matches");
  }

  @Test
  void offsetsOfPartitionsAreShown() {
    client("topics", "--create", "--topic", "ends", "--partitions", "2");
    run("one\ntwo\n", "produce", "--topic", "ends", "--partition", "1");

    String[] describe = {"--describe", "--topic", "ends", "--offsets"};
    assertThat(client("topics", describe).out())
        .containsPattern("Partition: 0\t.*\tStartOffset: 0\tEndOffset: 0\n")
        .containsPattern("Partition: 1\t.*\tStartOffset: 0\tEndOffset: 2\n");
    assertThat(client("topics", with(describe, "--output", "json")).out())
        .containsPattern("\"startOffset\" : 0,\\s+\"endOffset\" : 2");
    assertThat(client("topics", "--describe", "--topic", "ends").out()).doesNotContain("Offset");
  }

  @Test
  void describedTopicsAreFilteredByTheirInSyncReplicasAndSettings() {
    client("topics", "--create", "--topic", "filter-usual");
    client("topics", "--create", "--topic", "filter-strict", "--config", "min.insync.replicas=2");
    String[] describe = {"--describe", "--topic", "filter-.*", ""};

    describe[3] = "--under-min-isr-partitions";
    assertThat(client("topics", describe).out().lines())
        .singleElement()
        .asString()
        .startsWith("\tTopic: filter-strict\tPartition: 0");
    describe[3] = "--at-min-isr-partitions";
    assertThat(client("topics", describe).out().lines())
        .singleElement()
        .asString()
        .startsWith("\tTopic: filter-usual\tPartition: 0");
    describe[3] = "--topics-with-overrides";
    assertThat(client("topics", describe).out().lines())
        .singleElement()
        .asString()
        .startsWith("Topic: filter-strict\t")
        .endsWith("Configs: min.insync.replicas=2");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "--broker 1|log.cleaner.threads=2",
        "--entity-type brokers --entity-name 1|log.cleaner.threads=2",
        "--broker-defaults|log.retention.ms=86400000",
        "--entity-type brokers --entity-default|log.retention.ms=86400000",
        "--group workers|share.auto.offset.reset=earliest",
        "--client-metrics sends|interval.ms=60000"
      })
  void configsOfEachEntityAreShownAndChanged(String entityAndConfig) {
    String[] given = entityAndConfig.split("\\|", 2);
    String config = given[1];

    assertThat(configs(given[0], "--alter", "--add-config", config).exitCode())
        .isEqualTo(ExitCode.OK);
    assertThat(configs(given[0], "--describe").out()).contains(config);
    String key = config.substring(0, config.indexOf('='));
    assertThat(configs(given[0], "--alter", "--delete-config", key).exitCode())
        .isEqualTo(ExitCode.OK);
    assertThat(configs(given[0], "--describe").out()).doesNotContain(config);
  }

  /** Each command of this test sets up the log of the JVM anew, so no level lasts. */
  @Test
  void theLogLevelsOfABrokerAreShownAndChanged() {
    assertThat(configs("--broker-logger 1", "--describe").out()).contains("\nroot=");
    assertThat(configs("--broker-logger 1", "--alter", "--add-config", "org=WARN").exitCode())
        .isEqualTo(ExitCode.OK);
    assertThat(configs("--broker-logger 1", "--alter", "--add-config", "none=WARN").err())
        .contains("Logger none does not exist");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "--entity-type users --entity-name u",
        "--broker x",
        "--broker ",
        "--broker 99999999999",
        "--entity-default",
        "--topic t --broker 1"
      })
  void configsNeedOneEntityThatHasThem(String entity) {
    assertThat(configs(entity, "--describe").exitCode()).isEqualTo(ExitCode.USAGE);
  }

  private static ToolRun configs(String entity, String... action) {
    List<String> arguments = new ArrayList<>(List.of(entity.split(" ", -1)));
    arguments.addAll(List.of(action));
    return client("configs", arguments.toArray(String[]::new));
  }

  @Test
  void configsAreShownAndChanged() {
    client("topics", "--create", "--topic", "tuned");

    assertThat(
            client(
                    "configs",
                    "--alter",
                    "--topic",
                    "tuned",
                    "--add-config",
                    "segment.bytes=1048576")
                .exitCode())
        .isEqualTo(ExitCode.OK);
    assertThat(client("configs", "--describe", "--topic", "tuned").out())
        .contains("segment.bytes=1048576");
    assertThat(
            client("configs", "--alter", "--topic", "tuned", "--delete-config", "segment.bytes")
                .exitCode())
        .isEqualTo(ExitCode.OK);
    assertThat(client("configs", "--describe", "--topic", "tuned").out())
        .doesNotContain("segment.bytes=1048576");
    assertThat(client("configs", "--describe", "--topic", "tuned", "--all").out())
        .contains("retention.ms=604800000");
    ToolRun refused =
        client("configs", "--alter", "--topic", "tuned", "--add-config", "retention.ms=x");
    assertThat(refused.exitCode()).isEqualTo(ExitCode.FAILED);
    assertThat(refused.err()).contains("retention.ms");
    assertThat(client("configs", "--describe").exitCode()).isEqualTo(ExitCode.USAGE);
  }

  /** As the documentation of Kafka's providers writes it. */
  @Test
  @Tag("pre-merge")
  void oneFileOfPropertiesServesAllClients() throws Exception {
    Path file =
        Files.writeString(
            data.resolve("client.properties"),
            """
            client.dns.lookup=use_all_dns_ips
            session.timeout.ms=45000
            acks=all
            group.id=shared
            auto.offset.reset=earliest
            enable.auto.commit=false
            schema.registry.url=http://localhost:1
            basic.auth.credentials.source=USER_INFO
            """);
    String[] config = {"--command-config", file.toString()};

    assertThat(run("one\n", "produce", "--topic", "shared", "--producer.config", config[1]).err())
        .doesNotContain("Unknown");
    String[] consume = {"--topic", "shared", "--max-messages", "1", "--consumer.config", config[1]};
    assertThat(client("consume", consume).out()).isEqualTo("one\n");
    assertThat(
            client("consume", with(consume, "--consumer-property", "enable.auto.commit=true"))
                .out())
        .as("the first one has committed nothing")
        .isEqualTo("one\n");
    assertThat(client("topics", with(config, "--list")).out()).contains("shared\n");
    assertThat(client("groups", with(config, "--describe", "--group", "shared")).out())
        .as("the group of the file has committed")
        .containsPattern("shared +shared +0 +1 +1 +0");

    Files.writeString(file, "security.protocl=SSL\n");
    ToolRun misspelt = client("topics", with(config, "--list"));
    assertThat(misspelt.exitCode()).isNotEqualTo(ExitCode.OK);
    assertThat(misspelt.err()).contains("did you mean security.protocol?");
  }

  @Test
  @Tag("pre-merge")
  void anOpenTransactionIsShownAndAborted() throws Exception {
    client("topics", "--create", "--topic", "bills");
    try (KafkaProducer<String, String> producer =
        new KafkaProducer<>(
            Map.of(
                "bootstrap.servers",
                servers,
                "transactional.id",
                "billing",
                "transaction.timeout.ms",
                600_000,
                "linger.ms",
                0),
            new StringSerializer(),
            new StringSerializer())) {
      producer.initTransactions();
      producer.beginTransaction();
      producer.send(new ProducerRecord<>("bills", "k", "v")).get();

      String[] consume = {"--topic", "bills", "--from-beginning", "--timeout-ms", "500"};
      assertThat(
              client("consume", "--topic", "bills", "--from-beginning", "--max-messages", "1")
                  .out())
          .isEqualTo("v\n");
      assertThat(client("consume", with(consume, "--isolation-level", "read_committed")).out())
          .isEmpty();

      assertThat(client("transactions", "list").out().lines())
          .first()
          .asString()
          .matches("TransactionalId +Coordinator +ProducerId +TransactionState");
      assertThat(client("transactions", "list", "--state", "Ongoing").out())
          .containsPattern("billing +1 +\\d+ +Ongoing");
      assertThat(client("transactions", "list", "--state", "Empty").out())
          .doesNotContain("billing");
      assertThat(client("transactions", "list", "--output", "json").out())
          .contains("\"transactionalId\" : \"billing\"", "\"state\" : \"Ongoing\"");
      assertThat(client("transactions", "list", "--state", "Odd").exitCode())
          .isEqualTo(ExitCode.USAGE);
      assertThat(client("transactions", "describe", "--transactional-id", "billing").out())
          .contains("CurrentTransactionStartTimeMs")
          .containsPattern("1 +billing +\\d+ +0 +Ongoing +600000 +\\d+ +\\d+ +bills-0");
      assertThat(
              client("transactions", "describe-producers", "--topic", "bills", "--partition", "0")
                  .out())
          .contains("LatestCoordinatorEpoch")
          .containsPattern("\\d+ +0 +-1 +0 +\\d+ +0");
      assertThat(client("transactions", "find-hanging", "--topic", "bills").out().lines())
          .as("its coordinator knows of it")
          .hasSize(1);
      assertThat(client("transactions", "find-hanging").exitCode()).isEqualTo(ExitCode.USAGE);

      String[] abort = {"abort", "--topic", "bills", "--partition", "0", "--start-offset", "0"};
      assertThat(client("transactions", abort).out()).contains("Aborted", "bills-0");
      ToolRun again = client("transactions", abort);
      assertThat(again.exitCode()).isEqualTo(ExitCode.FAILED);
      assertThat(again.err()).contains("no open transaction starts at offset 0 of bills-0");
    }
    ToolRun unknown = client("transactions", "describe", "--transactional-id", "nobody");
    assertThat(unknown.exitCode()).isEqualTo(ExitCode.FAILED);
    assertThat(unknown.err()).contains("there is no transactional id 'nobody'");
  }

  private static ToolRun client(String command, String... arguments) {
    return run("", command, arguments);
  }

  private static ToolRun run(String input, String command, String... arguments) {
    return ToolRun.at(servers, input, command, arguments);
  }

  @Test
  void theConfigsOfAnUnknownNodeAreRefusedWithTheReason() {
    assertThat(client("configs", "--describe", "--broker", "99").err())
        .contains("Node 99 is down or is not part of this cluster");
  }
}
