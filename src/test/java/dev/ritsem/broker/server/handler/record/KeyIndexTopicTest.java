package dev.ritsem.broker.server.handler.record;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.time.SystemClock;
import dev.ritsem.broker.log.KeyedBatches;
import dev.ritsem.broker.log.config.KeyIndexRules;
import dev.ritsem.testkit.RitsemCluster;
import dev.ritsem.testkit.RitsemTest;
import dev.ritsem.wire.calls.KeyPage;
import dev.ritsem.wire.calls.KeyRead;
import dev.ritsem.wire.calls.KeySequences;
import dev.ritsem.wire.calls.RitsemCalls;
import dev.ritsem.wire.protocol.WireRecords;
import dev.ritsem.wire.record.BatchBuilder;
import dev.ritsem.wire.record.Compression;
import dev.ritsem.wire.record.MemoryRecordsSlice;
import dev.ritsem.wire.transport.BlockingBrokerConnection;
import dev.ritsem.wire.transport.BrokerAddress;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidRequiredAcksException;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.errors.RecordBatchTooLargeException;
import org.apache.kafka.common.message.EnvelopeResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

/** A topic with a key index, as Kafka's own clients see it. */
@RitsemTest(settings = {"log.retention.ms=1000", "log.cleanup.policy=compact"})
class KeyIndexTopicTest {
  private static final Map<String, String> INDEXED = Map.of(KeySequences.TOPIC_CONFIG, "true");

  private RitsemCluster cluster;
  private Admin admin;
  private String topic;

  @BeforeEach
  void createTopic(RitsemCluster started, TestInfo test) {
    cluster = started;
    admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrapServers()));
    topic = test.getTestMethod().orElseThrow().getName();
    cluster.createTopic(topic, 1, cluster.runningNodes().size(), INDEXED);
  }

  @AfterEach
  void closeAdmin() {
    admin.close();
  }

  @Test
  void aProducerContinuesAfterAConflict() throws Exception {
    String plain = cluster.createTopic(1);
    try (KafkaProducer<String, String> producer = producer("acks", "all")) {
      producer.send(record(0, "first")).get();
      assertThatThrownBy(() -> producer.send(record(0, "late")).get())
          .cause()
          .isInstanceOf(InvalidRecordException.class)
          .hasMessage(KeySequences.conflict(1));
      assertThatThrownBy(() -> producer.send(new ProducerRecord<>(topic, "cart", "plain")).get())
          .hasMessageContaining(KeySequences.EXPECTED_HEADER);
      producer.send(record(1, "second")).get();
      producer.send(new ProducerRecord<>(plain, "cart", "plain")).get();
    }

    assertThat(KeyedBatches.values(read(topic))).containsExactly("first", "second");
    assertThatThrownBy(() -> read(plain)).hasMessageContaining("has no key index");
  }

  @Test
  @Tag("nightly")
  @RitsemTest(nodes = 3)
  void followersConfirmReadsAndConflicts() throws Exception {
    aProducerContinuesAfterAConflict();
  }

  @Test
  void weakAcksAndTransactionsAreRefused() {
    try (KafkaProducer<String, String> producer = producer("acks", "1")) {
      assertThatThrownBy(() -> producer.send(record(0, "v")).get())
          .hasCauseInstanceOf(InvalidRequiredAcksException.class);
    }
    try (KafkaProducer<String, String> producer = producer("transactional.id", "id")) {
      producer.initTransactions();
      // The second transaction can only begin after the marker of the first.
      for (int i = 0; i < 2; i++) {
        producer.beginTransaction();
        assertThatThrownBy(() -> producer.send(record(0, "v")).get())
            .hasMessageContaining("does not support transactions");
        producer.abortTransaction();
      }
    }
    assertThat(read(topic).lastSequence()).isZero();
  }

  @Test
  void brokerDefaultsNeverApply() throws Exception {
    alter(topic, "retention.ms", "", AlterConfigOp.OpType.DELETE);

    ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
    assertThat(admin.describeConfigs(List.of(resource)).all().get().values())
        .flatMap(config -> config.entries())
        .map(entry -> entry.name() + "=" + entry.value())
        .contains("retention.ms=-1", "cleanup.policy=delete");
  }

  @Test
  void whatWouldDestroyAJournalIsRefused() {
    Map.of(
            "cleanup.policy",
            "compact",
            "retention.ms",
            "1",
            "retention.bytes",
            "1",
            "unclean.leader.election.enable",
            "true",
            "ritsem.record.ttl.ms",
            "1",
            "errors.deadletterqueue.group.enable",
            "true",
            "ritsem.delayed.delivery.enable",
            "true")
        .forEach((name, value) -> {
          assertThatThrownBy(() -> alter(topic, name, value, AlterConfigOp.OpType.SET))
              .hasMessageContaining(name + " must be");
          NewTopic other =
              new NewTopic("other", 1, (short) 1)
                  .configs(Map.of(KeySequences.TOPIC_CONFIG, "true", name, value));
          assertThatThrownBy(() -> admin.createTopics(List.of(other)).all().get())
              .hasMessageContaining(name + " must be");
        });
    assertThatThrownBy(
            () -> alter(topic, KeySequences.TOPIC_CONFIG, "", AlterConfigOp.OpType.DELETE))
        .hasMessageContaining("cannot be changed");
    assertThatThrownBy(() ->
            alter(
                cluster.createTopic(1),
                KeySequences.TOPIC_CONFIG,
                "true",
                AlterConfigOp.OpType.SET))
        .hasMessageContaining("cannot be changed");
    assertThatThrownBy(
            () -> admin.createPartitions(Map.of(topic, NewPartitions.increaseTo(2))).all().get())
        .hasMessageContaining("key index");
    assertThatThrownBy(() ->
            admin
                .deleteRecords(
                    Map.of(new TopicPartition(topic, 0), RecordsToDelete.beforeOffset(-1)))
                .all()
                .get())
        .hasCauseInstanceOf(PolicyViolationException.class);
  }

  @Test
  void tieringIsRefused() {
    assertThatThrownBy(() ->
            KeyIndexRules.complete(
                topic, Map.of(KeySequences.TOPIC_CONFIG, "true", "remote.storage.enable", " TRUE")))
        .hasMessageContaining("remote.storage.enable must be");
  }

  @Test
  void aRecordWhosePageWouldFillTheHeapIsRefused() throws Exception {
    alter(topic, "max.message.bytes", "20000000", AlterConfigOp.OpType.SET);
    // JSON needs six bytes for each of these characters.
    ProducerRecord<String, String> escaped = record(0, "v");
    escaped.headers().add("\0".repeat(1 << 16), new byte[0]);
    try (KafkaProducer<String, String> producer = producer("max.request.size", "20000000")) {
      for (var record : List.of(escaped, record(0, "x".repeat(8 << 20)))) {
        assertThatThrownBy(() -> producer.send(record).get())
            .hasCauseInstanceOf(RecordBatchTooLargeException.class);
      }
    }
  }

  @Test
  void aResponseNamesABoundedNumberOfConflicts() {
    ByteBuffer conflicts =
        KeyedBatches.of(
            new BatchBuilder(Compression.GZIP),
            0,
            IntStream.range(0, KeySequences.BATCH_RECORDS_MAX)
                .mapToObj(i -> new KeyedBatches.Numbered("k", i + 2L, ""))
                .toList());
    TopicProduceData data = new TopicProduceData().setName(topic);
    for (int i = 0; i < 2; i++) {
      data.partitionData()
          .add(
              new PartitionProduceData()
                  .setRecords(new WireRecords(new MemoryRecordsSlice(conflicts.duplicate()))));
    }
    ProduceRequestData request = new ProduceRequestData().setAcks((short) -1).setTimeoutMs(30_000);
    request.topicData().add(data);

    assertThat(((ProduceResponseData) exchange(topic, request, 12)).responses())
        .flatMap(response -> response.partitionResponses())
        .map(response -> response.recordErrors().size())
        .containsExactly(KeySequences.BATCH_RECORDS_MAX, 1);
  }

  private void alter(String name, String config, String value, AlterConfigOp.OpType type)
      throws Exception {
    admin
        .incrementalAlterConfigs(
            Map.of(
                new ConfigResource(ConfigResource.Type.TOPIC, name),
                List.of(new AlterConfigOp(new ConfigEntry(config, value), type))))
        .all()
        .get();
  }

  private KafkaProducer<String, String> producer(String config, String value) {
    return new KafkaProducer<>(
        Map.of("bootstrap.servers", cluster.bootstrapServers(), config, value),
        new StringSerializer(),
        new StringSerializer());
  }

  private ProducerRecord<String, String> record(long expected, String value) {
    ProducerRecord<String, String> record = new ProducerRecord<>(topic, "cart", value);
    record.headers().add(KeySequences.EXPECTED_HEADER, KeySequences.headerValue(expected));
    return record;
  }

  private KeyPage read(String name) {
    KeyRead read = new KeyRead(name, 0, "cart".getBytes(UTF_8), 1, Long.MAX_VALUE, 10, false);
    return RitsemCalls.READ_KEY.result(
        (EnvelopeResponseData) exchange(name, RitsemCalls.READ_KEY.request(read), 0));
  }

  private ApiMessage exchange(String name, ApiMessage request, int version) {
    BlockingBrokerConnection connection =
        new BlockingBrokerConnection(
            BrokerAddress.parseList(cluster.bootstrapServers()).get(cluster.leader(name, 0) - 1),
            new BlockingBrokerConnection.Limits("test", 30_000, 30_000, 16 << 20),
            SystemClock.INSTANCE);
    try {
      return connection.exchange(ApiKeys.forId(request.apiKey()), request, (short) version);
    } finally {
      connection.close();
    }
  }
}
