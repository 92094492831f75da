package dev.ritsem.broker.tier;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.ritsem.testing.Patience;
import dev.ritsem.testing.Purges;
import dev.ritsem.testkit.StartedNode;
import dev.ritsem.tool.cli.ToolRun;
import java.io.File;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import javax.management.InstanceNotFoundException;
import javax.management.ObjectName;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A tiered topic of one node, as Kafka's clients see it. */
@Tag("pre-merge")
class TieredTopicTest {
  private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
  private static final Duration LIMIT = Duration.ofSeconds(30);
  private static final int RECORDS = 400;
  private static final long NOW_MS = System.currentTimeMillis();
  private static final String VALUE = "x".repeat(1_000);

  @TempDir Path directory;

  private Path storage;
  private StartedNode node;
  private Admin admin;

  @BeforeEach
  void start() throws Exception {
    storage = Files.createDirectory(directory.resolve("tier"));
    startNode();
    admin
        .createTopics(
            List.of(
                new NewTopic("orders", 1, (short) 1)
                    .configs(
                        Map.of(
                            "remote.storage.enable", "true",
                            "internal.segment.bytes", "50000",
                            "file.delete.delay.ms", "1",
                            "local.retention.bytes", "1"))))
        .all()
        .get(LIMIT.toSeconds(), TimeUnit.SECONDS);
  }

  private void startNode() {
    node =
        StartedNode.with(
            "log.dirs=" + directory.resolve("data"),
            "ritsem.tier=" + storage,
            "rlmm.config.remote.log.metadata.topic.num.partitions=4",
            "share.coordinator.state.topic.num.partitions=4",
            "transaction.state.log.num.partitions=4",
            "remote.log.manager.task.interval.ms=100",
            "log.retention.check.interval.ms=100");
    admin = Admin.create(Map.of("bootstrap.servers", node.bootstrapServers()));
  }

  @AfterEach
  void stop() {
    admin.close();
    node.close();
  }

  private long offset(OffsetSpec spec) throws Exception {
    return admin
        .listOffsets(Map.of(ORDERS, spec))
        .partitionResult(ORDERS)
        .get(LIMIT.toSeconds(), TimeUnit.SECONDS)
        .offset();
  }

  /** Unlike {@link Patience}, this fails at the first exception. */
  private static ConditionFactory waiting() {
    return await().atMost(LIMIT).pollDelay(Duration.ZERO).pollInterval(Duration.ofMillis(20));
  }

  private void awaitLocalStart(long offset) {
    waiting()
        .untilAsserted(
            () -> assertThat(offset(OffsetSpec.earliestLocal())).isGreaterThanOrEqualTo(offset));
  }

  private void produce(int from, int count, Optional<String> transactionalId) {
    Properties settings = new Properties();
    settings.put("bootstrap.servers", node.bootstrapServers());
    settings.put("batch.size", "2000");
    transactionalId.ifPresent(id -> settings.put("transactional.id", id));
    try (KafkaProducer<String, String> producer =
        new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
      if (transactionalId.isPresent()) {
        producer.initTransactions();
        producer.beginTransaction();
      }
      for (int i = from; i < from + count; i++) {
        var _ = producer.send(new ProducerRecord<>("orders", 0, NOW_MS + i, "k" + i, VALUE));
      }
      producer.flush();
      if (transactionalId.isPresent()) {
        producer.abortTransaction();
      }
    }
  }

  private List<String> keysFrom(long offset, int count, String isolation) {
    Properties settings = new Properties();
    settings.put("bootstrap.servers", node.bootstrapServers());
    settings.put("isolation.level", isolation);
    settings.put("auto.offset.reset", "none");
    // Closing the consumer waits for its last fetch.
    settings.put("fetch.max.wait.ms", "50");
    List<String> keys = new ArrayList<>();
    try (KafkaConsumer<String, String> consumer =
        new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
      consumer.assign(List.of(ORDERS));
      consumer.seek(ORDERS, offset);
      waiting()
          .until(() -> {
            for (ConsumerRecord<String, String> record : consumer.poll(Duration.ofMillis(100))) {
              keys.add(record.key());
            }
            return keys.size() >= count;
          });
    }
    return keys;
  }

  private static List<String> keys(int from, int upTo) {
    return Stream.iterate(from, i -> i < upTo, i -> i + 1).map(i -> "k" + i).toList();
  }

  private long files() {
    return filesIn(storage.toFile());
  }

  /** {@link Files#walk} would fail at a file that the node deletes meanwhile. */
  private static long filesIn(File place) {
    File[] entries = place.listFiles();
    if (entries == null) {
      return place.isFile() ? 1 : 0;
    }
    return Stream.of(entries).mapToLong(TieredTopicTest::filesIn).sum();
  }

  @Test
  void consumersReadWhatOnlyTheStorageHas() throws Exception {
    assertThat(offset(OffsetSpec.earliestPendingUpload())).as("no records").isEqualTo(-1);
    produce(0, RECORDS, Optional.empty());
    awaitLocalStart(RECORDS - 60);

    assertThat(offset(OffsetSpec.earliest())).isZero();
    assertThat(offset(OffsetSpec.latest())).isEqualTo(RECORDS);
    assertThat(offset(OffsetSpec.latestTiered())).isGreaterThanOrEqualTo(RECORDS - 61);
    assertThat(offset(OffsetSpec.forTimestamp(NOW_MS + 123))).isEqualTo(123);
    assertThat(keysFrom(0, RECORDS, "read_uncommitted")).isEqualTo(keys(0, RECORDS));
    assertThat(keysFrom(77, RECORDS - 77, "read_committed")).isEqualTo(keys(77, RECORDS));

    admin.close();
    node.close();
    startNode();
    assertThat(offset(OffsetSpec.earliest())).isZero();
    assertThat(keysFrom(0, RECORDS, "read_uncommitted")).isEqualTo(keys(0, RECORDS));
  }

  @Test
  void aNodeWithoutTheStorageIsNotHealthy() {
    stop();
    node = StartedNode.with("log.dirs=" + directory.resolve("data"));
    admin = Admin.create(Map.of("bootstrap.servers", node.bootstrapServers()));

    Patience.awaitAsserted(() ->
        assertThat(ToolRun.of("health", "--bootstrap-server", node.bootstrapServers()).out())
            .contains("DEGRADED", "1 topic is tiered, but node 1 has no remote storage"));
    assertThat(
            ToolRun.of("health", "orders-0", "--bootstrap-server", node.bootstrapServers()).out())
        .contains("such as ritsem.tier");
  }

  @Test
  void abortedTransactionsStayInvisible() throws Exception {
    produce(0, 50, Optional.empty());
    produce(1_000, 100, Optional.of("aborted"));
    produce(50, RECORDS, Optional.empty());
    awaitLocalStart(RECORDS);

    assertThat(keysFrom(0, RECORDS + 50, "read_committed")).isEqualTo(keys(0, RECORDS + 50));
  }

  @Test
  void deletedRecordsAndTopicsLeaveTheStorage() throws Exception {
    produce(0, RECORDS, Optional.empty());
    awaitLocalStart(RECORDS - 60);
    long before = files();

    admin
        .deleteRecords(Map.of(ORDERS, RecordsToDelete.beforeOffset(RECORDS / 2)))
        .all()
        .get(LIMIT.toSeconds(), TimeUnit.SECONDS);
    assertThat(offset(OffsetSpec.earliest())).isEqualTo(RECORDS / 2);
    waiting().until(() -> files() <= before * 2 / 3);
    assertThat(keysFrom(RECORDS / 2, RECORDS / 2, "read_uncommitted"))
        .isEqualTo(keys(RECORDS / 2, RECORDS));

    admin.deleteTopics(List.of("orders")).all().get(LIMIT.toSeconds(), TimeUnit.SECONDS);
    Purges.ofAllDeletedTopics(node.bootstrapServers());
    waiting().until(() -> files() == 0);
  }

  private static double metric(String bean, String attribute) throws Exception {
    Object value =
        ManagementFactory.getPlatformMBeanServer().getAttribute(new ObjectName(bean), attribute);
    return ((Number) value).doubleValue();
  }

  @Test
  void metricsHaveKafkasNamesAndNoLagRemains() throws Exception {
    produce(0, RECORDS, Optional.empty());
    awaitLocalStart(RECORDS - 60);
    assertThat(keysFrom(0, 10, "read_uncommitted")).startsWith("k0");

    String topic = "kafka.server:type=BrokerTopicMetrics,topic=orders,name=";
    waiting()
        .ignoreException(InstanceNotFoundException.class)
        .untilAsserted(() -> {
          assertThat(metric(topic + "RemoteCopyBytesPerSec", "Count"))
              .isGreaterThan(RECORDS / 2 * VALUE.length());
          assertThat(metric(topic + "RemoteFetchBytesPerSec", "Count")).isPositive();
          assertThat(metric(topic + "RemoteCopyErrorsPerSec", "Count")).isZero();
          assertThat(metric(topic + "RemoteCopyLagSegments", "Value")).isZero();
          assertThat(metric(topic + "RemoteLogSizeBytes", "Value")).isPositive();
          assertThat(
                  metric(
                      "kafka.log.remote:type=RemoteLogManager,name="
                          + "RemoteLogManagerTasksAvgIdlePercent",
                      "Value"))
              .isBetween(0.0, 1.0);
          assertThat(metric("kafka.server:type=RLMCopy", "byte-rate")).isNotNegative();
        });
  }

  /** Records that are deleted while a group reads them are no failure either. */
  @Test
  void shareGroupsReadWhatOnlyTheStorageHas() throws Exception {
    produce(0, RECORDS, Optional.empty());
    awaitLocalStart(RECORDS - 60);
    configureWorkers(Map.of("share.auto.offset.reset", "earliest"));
    Set<String> keys = new TreeSet<>();
    try (KafkaShareConsumer<String, String> consumer =
        new KafkaShareConsumer<>(
            Map.of(
                "bootstrap.servers",
                node.bootstrapServers(),
                "group.id",
                "workers",
                "max.poll.records",
                20),
            new StringDeserializer(),
            new StringDeserializer())) {
      consumer.subscribe(List.of("orders"));
      waiting()
          .until(() -> {
            consumer.poll(Duration.ofMillis(100)).forEach(record -> keys.add(record.key()));
            return keys.size() >= 100;
          });
      admin
          .deleteRecords(Map.of(ORDERS, RecordsToDelete.beforeOffset(RECORDS / 2)))
          .all()
          .get(LIMIT.toSeconds(), TimeUnit.SECONDS);
      waiting()
          .until(() -> {
            consumer.poll(Duration.ofMillis(100)).forEach(record -> keys.add(record.key()));
            return keys.containsAll(keys(RECORDS / 2, RECORDS));
          });
    }
  }

  private void tier(boolean tiered) throws Exception {
    List<AlterConfigOp> changes = new ArrayList<>();
    for (Map.Entry<String, Boolean> one :
        Map.of("remote.storage.enable", tiered, "remote.log.delete.on.disable", !tiered)
            .entrySet()) {
      changes.add(
          new AlterConfigOp(
              new ConfigEntry(one.getKey(), one.getValue().toString()), AlterConfigOp.OpType.SET));
    }
    admin
        .incrementalAlterConfigs(
            Map.of(new ConfigResource(ConfigResource.Type.TOPIC, "orders"), changes))
        .all()
        .get(LIMIT.toSeconds(), TimeUnit.SECONDS);
  }

  /** Without tiers, the settings of the test delete all but the active segment. */
  @Test
  void tieringCanBeSwitchedOffAndOnAgainAndAgain() throws Exception {
    int written = 0;
    for (int round = 0; round < 12; round++) {
      produce(written, 60, Optional.empty());
      written += 60;
      tier(false);
      if (round % 3 == 0) {
        waiting().until(() -> files() == 0);
      }
      tier(true);
    }
    long start = offset(OffsetSpec.earliest());
    produce(written, 200, Optional.empty());
    written += 200;
    awaitLocalStart(written - 60);

    assertThat(offset(OffsetSpec.earliest())).isEqualTo(start);
    assertThat(keysFrom(start, written - (int) start, "read_uncommitted"))
        .isEqualTo(keys((int) start, written));
  }

  @Test
  void segmentsOfADeletedTopicAreDeletedThoughItsLeaderHasEnded() throws Exception {
    produce(0, RECORDS, Optional.empty());
    awaitLocalStart(RECORDS - 60);
    Path away = Files.move(storage, directory.resolve("away"));
    admin.deleteTopics(List.of("orders")).all().get(LIMIT.toSeconds(), TimeUnit.SECONDS);
    Purges.ofAllDeletedTopics(node.bootstrapServers());
    admin.close();
    node.close();
    Files.move(away, storage);
    assertThat(files()).isPositive();

    startNode();
    waiting().until(() -> files() == 0);
  }

  @Test
  void aDeadLetterHasTheRecordThatWentToTheStorageMeanwhile() throws Exception {
    TopicPartition letters = new TopicPartition("dlq.orders", 0);
    admin
        .createTopics(
            List.of(
                new NewTopic(letters.topic(), 1, (short) 1)
                    .configs(Map.of("errors.deadletterqueue.group.enable", "true"))))
        .all()
        .get(LIMIT.toSeconds(), TimeUnit.SECONDS);
    configureWorkers(
        Map.of(
            "share.auto.offset.reset",
            "earliest",
            "errors.deadletterqueue.topic.name",
            letters.topic(),
            "errors.deadletterqueue.copy.record.enable",
            "true"));
    produce(0, 1, Optional.empty());
    Map<String, Object> server = Map.of("bootstrap.servers", node.bootstrapServers());
    Map<String, Object> ofWorker = new HashMap<>(server);
    ofWorker.putAll(Map.of("group.id", "workers", "share.acknowledgement.mode", "explicit"));

    try (KafkaShareConsumer<String, String> worker =
            new KafkaShareConsumer<>(ofWorker, new StringDeserializer(), new StringDeserializer());
        KafkaConsumer<String, String> reader =
            new KafkaConsumer<>(server, new StringDeserializer(), new StringDeserializer())) {
      worker.subscribe(List.of("orders"));
      ConsumerRecord<String, String> held = worker.poll(LIMIT).iterator().next();
      produce(1, RECORDS, Optional.empty());
      awaitLocalStart(1);
      worker.acknowledge(held, AcknowledgeType.REJECT);
      worker.commitSync();

      reader.assign(List.of(letters));
      reader.seek(letters, 0);
      assertThat(reader.poll(LIMIT))
          .extracting(ConsumerRecord::value)
          .containsExactly(held.value());
    }
  }

  private void configureWorkers(Map<String, String> configs) throws Exception {
    List<AlterConfigOp> changes =
        configs.entrySet().stream()
            .map(one ->
                new AlterConfigOp(
                    new ConfigEntry(one.getKey(), one.getValue()), AlterConfigOp.OpType.SET))
            .toList();
    admin
        .incrementalAlterConfigs(
            Map.of(new ConfigResource(ConfigResource.Type.GROUP, "workers"), changes))
        .all()
        .get(LIMIT.toSeconds(), TimeUnit.SECONDS);
  }

  @Test
  void abortedRecordsStayHiddenAfterTheLossOfAllProducerSnapshots() throws Exception {
    produce(0, RECORDS, Optional.of("aborts"));
    awaitLocalStart(RECORDS - 60);
    produce(RECORDS, 1, Optional.empty());
    stop();
    for (File file :
        Objects.requireNonNull(directory.resolve("data/orders-0").toFile().listFiles())) {
      if (file.getName().matches(".*\\.(snapshot|producers|txnindex)")) {
        Files.delete(file.toPath());
      }
    }

    startNode();

    assertThat(keysFrom(0, 1, "read_committed")).isEqualTo(keys(RECORDS, RECORDS + 1));
  }
}
