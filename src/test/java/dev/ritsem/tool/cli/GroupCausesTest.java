package dev.ritsem.tool.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.testing.Patience;
import dev.ritsem.testkit.BootstrapServers;
import dev.ritsem.testkit.RitsemTest;
import dev.ritsem.tool.cli.command.ExitCode;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What operators are told about groups: what they wait for, and what is no lag. */
@Tag("pre-merge")
@RitsemTest(
    settings = {
      "offsets.topic.num.partitions=1",
      "transaction.state.log.num.partitions=1",
      "share.coordinator.state.topic.num.partitions=1"
    })
@Timeout(120)
class GroupCausesTest {
  private static final int RECORDS = 3;
  private static final long AGE_MS = TimeUnit.HOURS.toMillis(2);

  private static String servers = "";

  @BeforeAll
  static void nodeStarted(@BootstrapServers String started) {
    servers = started;
  }

  @Test
  void aTransactionMarkerIsNoLag() throws Exception {
    try (KafkaProducer<String, String> producer = producer(Map.of("transactional.id", "payer"))) {
      producer.initTransactions();
      producer.beginTransaction();
      send(producer, "paid");
      producer.commitTransaction();
      producer.beginTransaction();
      send(producer, "paid");
      producer.abortTransaction();
    }
    commit("accounting", "paid", RECORDS);

    assertThat(client("health", "accounting").out())
        .isEqualTo("accounting (Empty): The group is caught up.\n");
    assertThat(client("health").out()).doesNotContain("accounting");
  }

  @Test
  void expiredRecordsAreNoLag() throws Exception {
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", servers));
        KafkaProducer<String, String> producer = producer(Map.of())) {
      admin
          .createTopics(
              List.of(
                  new NewTopic("offers", 1, (short) 1)
                      .configs(Map.of("ritsem.record.ttl.ms", "5000"))))
          .all()
          .get();
      send(producer, "offers");
    }
    commit("buyers", "offers", 0);

    assertThat(client("health", "buyers").out()).contains("The group is caught up");
  }

  @Test
  void theTransactionThatHoldsAGroupIsNamedAndCanBeEnded() throws Exception {
    try (KafkaProducer<String, String> producer =
        producer(Map.of("transactional.id", "forgetful-1"))) {
      producer.initTransactions();
      producer.beginTransaction();
      send(producer, "orders");
      commit("billing", "orders", 0);

      assertThat(client("health", "billing").out())
          .contains(
              "blocked by the open transaction forgetful-1 for ",
              "(ritsem transactions terminate --transactional-id forgetful-1)")
          .doesNotContain("add more");
      assertThat(client("top", "--count", "1").out()).contains("blocked by the open transaction");
      ToolRun health = client("health");
      assertThat(health.exitCode()).isEqualTo(ExitCode.FAILED);
      assertThat(health.out())
          .startsWith("DEGRADED")
          .contains("1 group is blocked by the open transaction forgetful-1");

      ToolRun ended =
          ToolRun.of(
              "transactions",
              "--bootstrap-server",
              servers,
              "terminate",
              "--transactional-id",
              "forgetful-1");
      assertThat(ended.exitCode()).as(ended.err()).isEqualTo(ExitCode.OK);
      Patience.await(() -> client("health", "billing").out().contains("The group is caught up"));
    }
  }

  @Test
  void theUnfinishedRecordsOfAShareGroupAreItsLag() throws Exception {
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", servers));
        KafkaProducer<String, String> producer = producer(Map.of())) {
      admin
          .incrementalAlterConfigs(
              Map.of(
                  new ConfigResource(ConfigResource.Type.GROUP, "workers"),
                  List.of(
                      new AlterConfigOp(
                          new ConfigEntry("share.auto.offset.reset", "earliest"),
                          AlterConfigOp.OpType.SET))))
          .all()
          .get();
      send(producer, "jobs");
    }
    try (KafkaShareConsumer<String, String> worker =
        new KafkaShareConsumer<>(
            Map.of(
                "bootstrap.servers",
                servers,
                "group.id",
                "workers",
                "share.acknowledgement.mode",
                "explicit"),
            new StringDeserializer(),
            new StringDeserializer())) {
      worker.subscribe(List.of("jobs"));
      Patience.await(() -> !worker.poll(Duration.ofMillis(100)).isEmpty());
    }

    Patience.await(() ->
        client("health", "workers").out().contains("The group has 3 records left to process"));
    assertThat(client("health", "workers").out()).contains(" (2 h");
    assertThat(client("health").out()).contains("lagging by more than 5 min", "workers");
  }

  private static KafkaProducer<String, String> producer(Map<String, String> more) {
    Map<String, Object> config = new HashMap<>(more);
    config.put("bootstrap.servers", servers);
    return new KafkaProducer<>(config, new StringSerializer(), new StringSerializer());
  }

  /** Writes records that are two hours old. */
  private static void send(KafkaProducer<String, String> producer, String topic) throws Exception {
    for (int i = 0; i < RECORDS; i++) {
      producer
          .send(
              new ProducerRecord<>(topic, null, System.currentTimeMillis() - AGE_MS, "k", "v" + i))
          .get();
    }
  }

  private static void commit(String group, String topic, long offset) {
    try (KafkaConsumer<String, String> consumer =
        new KafkaConsumer<>(
            Map.of("bootstrap.servers", servers, "group.id", group),
            new StringDeserializer(),
            new StringDeserializer())) {
      consumer.commitSync(
          Map.of(new TopicPartition(topic, 0), new OffsetAndMetadata(offset)),
          Duration.ofSeconds(60));
    }
  }

  private static ToolRun client(String command, String... arguments) {
    return ToolRun.at(servers, "", command, arguments);
  }
}
