package dev.ritsem.tool.cli;

import static dev.ritsem.tool.cli.ToolRun.with;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.testing.Patience;
import dev.ritsem.testkit.BootstrapServers;
import dev.ritsem.testkit.RitsemTest;
import dev.ritsem.tool.cli.command.ExitCode;
import dev.ritsem.wire.registryclient.TestRegistry;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The commands that search, display and resend records. */
@Tag("pre-merge")
@RitsemTest(settings = "offsets.topic.num.partitions=1")
@Timeout(120)
class RecordToolsTest {
  private static String servers = "";

  @BeforeAll
  static void nodeStarted(@BootstrapServers String started) throws Exception {
    servers = started;
    LaggingGroup.create(servers);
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
            .forEach((name, value) ->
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

  private static ToolRun client(String command, String... arguments) {
    return ToolRun.at(servers, "", command, arguments);
  }
}
