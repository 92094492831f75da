package dev.ritsem.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.testkit.StartedNode;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.admin.TransactionDescription;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * A data directory that version 0.1.0 wrote in December 2026 opens without loss. The archive holds
 * a snapshot and later events of the metadata; topic {@code rides}, created with two partitions and
 * increased to three; offsets of the group {@code billing}; one committed and one aborted
 * transaction of {@code billing-1}. A test that fails here is right and the change is wrong.
 */
@Timeout(120)
class EarlierDataTest {
  private static final String ARCHIVE = "data-2026-12.zip";
  private static final String TOPIC = "rides";
  private static final String TOPIC_ID = "ArCm3QDERZCcVR25UKFlAg";

  @TempDir Path data;
  private StartedNode node;
  private Admin admin;

  @BeforeEach
  void openTheData() throws Exception {
    unpack();
    // Offsets and transactional ids of the archive must not expire, however late the test runs.
    node =
        StartedNode.with(
            "log.dirs=" + data,
            "offsets.retention.check.interval.ms=86400000",
            "transaction.remove.expired.transaction.cleanup.interval.ms=86400000");
    admin = Admin.create(client());
  }

  @AfterEach
  void stop() {
    admin.close();
    node.close();
  }

  @Test
  void metadataRecordsOffsetsAndTransactionsAreThere() throws Exception {
    assertThat(node.node().clusterId()).isEqualTo("Hv8RfDnOTc2nsLV7_BWyOw");
    assertThat(admin.listTopics().names().get()).containsExactly(TOPIC);
    TopicDescription topic =
        Objects.requireNonNull(
            admin.describeTopics(List.of(TOPIC)).allTopicNames().get().get(TOPIC));
    assertThat(topic.topicId()).hasToString(TOPIC_ID);
    assertThat(topic.partitions())
        .hasSize(3)
        .allSatisfy(partition -> assertThat(partition.leader().id()).isEqualTo(1));
    assertConfigs();
    assertThat(read(0)).hasSize(10).startsWith("0: key-0=ride 0").endsWith("9: key-18=ride 18");
    assertThat(read(1)).hasSize(10).startsWith("0: key-1=ride 1").endsWith("9: key-19=ride 19");
    assertThat(read(2)).containsExactly("0: key=committed");
    assertThat(admin.listConsumerGroupOffsets("billing").partitionsToOffsetAndMetadata().get())
        .isEqualTo(
            Map.of(
                new TopicPartition(TOPIC, 0), new OffsetAndMetadata(7, "seven"),
                new TopicPartition(TOPIC, 1), new OffsetAndMetadata(4)));
    TransactionDescription transaction =
        Objects.requireNonNull(
            admin.describeTransactions(List.of("billing-1")).all().get().get("billing-1"));
    assertThat(transaction.state()).isEqualTo(TransactionState.COMPLETE_ABORT);
    assertThat(transaction.producerId()).isEqualTo(1);
    assertGoesOn();
  }

  private void assertConfigs() throws Exception {
    ConfigResource topic = new ConfigResource(ConfigResource.Type.TOPIC, TOPIC);
    ConfigResource broker = new ConfigResource(ConfigResource.Type.BROKER, "1");
    ConfigResource group = new ConfigResource(ConfigResource.Type.GROUP, "billing");
    Map<ConfigResource, Config> configs =
        admin.describeConfigs(List.of(topic, broker, group)).all().get();
    assertThat(value(configs, topic, "retention.ms")).isEqualTo("-1");
    assertThat(value(configs, topic, "segment.ms")).isEqualTo("86400000");
    assertThat(value(configs, topic, "max.message.bytes")).isEqualTo("1048588");
    assertThat(value(configs, broker, "leader.replication.throttled.rate")).isEqualTo("1000000");
    assertThat(value(configs, broker, "follower.replication.throttled.rate")).isEqualTo("2000000");
    assertThat(value(configs, group, "consumer.session.timeout.ms")).isEqualTo("50000");
  }

  private static String value(
      Map<ConfigResource, Config> configs, ConfigResource resource, String key) {
    return Objects.requireNonNull(configs.get(resource)).get(key).value();
  }

  /** New records follow the old ones, and a new producer gets an id that was not given before. */
  private void assertGoesOn() throws Exception {
    Map<String, Object> settings = client();
    settings.put("key.serializer", StringSerializer.class);
    settings.put("value.serializer", StringSerializer.class);
    try (KafkaProducer<String, String> producer = new KafkaProducer<>(settings)) {
      assertThat(producer.send(new ProducerRecord<>(TOPIC, 0, "key", "new")).get().offset())
          .isEqualTo(10);
    }
    assertThat(
            admin
                .describeProducers(List.of(new TopicPartition(TOPIC, 0)))
                .partitionResult(new TopicPartition(TOPIC, 0))
                .get()
                .activeProducers())
        .allSatisfy(producer ->
            assertThat(producer.producerId())
                .satisfiesAnyOf(
                    id -> assertThat(id).isZero(), id -> assertThat(id).isGreaterThan(999)));
  }

  private List<String> read(int partition) {
    Map<String, Object> settings = client();
    settings.put("key.deserializer", StringDeserializer.class);
    settings.put("value.deserializer", StringDeserializer.class);
    settings.put("isolation.level", "read_committed");
    TopicPartition from = new TopicPartition(TOPIC, partition);
    try (KafkaConsumer<String, String> consumer = new KafkaConsumer<>(settings)) {
      consumer.assign(List.of(from));
      consumer.seekToBeginning(List.of(from));
      long end = Objects.requireNonNull(consumer.endOffsets(List.of(from)).get(from));
      Stream.Builder<ConsumerRecord<String, String>> records = Stream.builder();
      while (consumer.position(from) < end) {
        consumer.poll(Duration.ofSeconds(1)).forEach(records);
      }
      return records
          .build()
          .map(record -> record.offset() + ": " + record.key() + "=" + record.value())
          .toList();
    }
  }

  private Map<String, Object> client() {
    return new LinkedHashMap<>(Map.of("bootstrap.servers", node.bootstrapServers()));
  }

  private void unpack() throws IOException {
    try (InputStream archive =
            Objects.requireNonNull(EarlierDataTest.class.getResourceAsStream(ARCHIVE));
        ZipInputStream in = new ZipInputStream(archive)) {
      for (ZipEntry entry = in.getNextEntry(); entry != null; entry = in.getNextEntry()) {
        Path target = data.resolve(entry.getName());
        if (entry.isDirectory()) {
          Files.createDirectories(target);
        } else {
          Files.createDirectories(Objects.requireNonNull(target.getParent()));
          Files.copy(in, target);
        }
      }
    }
  }
}
