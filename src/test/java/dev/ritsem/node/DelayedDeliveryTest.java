package dev.ritsem.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.testing.Patience;
import dev.ritsem.testkit.RitsemCluster;
import dev.ritsem.testkit.RitsemTest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Delayed delivery with Kafka's own clients, which know only topics and headers. */
@Tag("pre-merge")
@RitsemTest(nodes = 3)
@Timeout(300)
class DelayedDeliveryTest {
  private static final int RECORDS = 200;
  private static final int DELAY_MS_MAX = 6_000;
  private static final long READ_LIMIT_MS = 90_000;

  @Test
  void eachRecordArrivesOnceWhenItIsDueAlthoughTheLeaderFails(RitsemCluster cluster)
      throws Exception {
    cluster.createTopic("jobs", 1, 3, Map.of("ritsem.delayed.delivery.enable", "true"));
    cluster.createTopic("jobs.delayed", 1, 3, Map.of());
    long firstDueMs = produce(cluster);

    List<ConsumerRecord<String, String>> read = new ArrayList<>();
    boolean killed = false;
    try (KafkaConsumer<String, String> consumer = consumer(cluster)) {
      TopicPartition jobs = new TopicPartition("jobs", 0);
      consumer.assign(List.of(jobs));
      consumer.seekToBeginning(List.of(jobs));
      long endMs = System.currentTimeMillis() + READ_LIMIT_MS;
      while (read.size() < RECORDS && System.currentTimeMillis() < endMs) {
        for (ConsumerRecord<String, String> record : consumer.poll(Duration.ofMillis(100))) {
          assertThat(Long.parseLong(record.value()))
              .as("due time of %s", record.key())
              .isLessThanOrEqualTo(System.currentTimeMillis());
          read.add(record);
        }
        if (!killed && read.size() > RECORDS / 4) {
          cluster.killLeader("jobs", 0);
          killed = true;
        }
      }
      consumer.poll(Duration.ofSeconds(1)).forEach(read::add);
    }

    assertThat(killed).isTrue();
    assertThat(read).extracting(ConsumerRecord::key).doesNotHaveDuplicates().hasSize(RECORDS);
    assertThat(read)
        .filteredOn(record -> Long.parseLong(record.value()) > firstDueMs)
        .extracting(record -> Long.parseLong(record.value()))
        .as("due times in the order of delivery")
        .isSorted();
  }

  @Test
  void aRecordThatFitsOnlyCompressedIsDelivered(RitsemCluster cluster) throws Exception {
    cluster.createTopic(
        "reports",
        1,
        3,
        Map.of("ritsem.delayed.delivery.enable", "true", "max.message.bytes", "20000"));
    cluster.createTopic("reports.delayed", 1, 3, Map.of("max.message.bytes", "20000"));
    String value = "line ".repeat(20_000);
    try (KafkaProducer<String, String> producer =
            new KafkaProducer<>(
                Map.of("bootstrap.servers", cluster.bootstrapServers(), "compression.type", "gzip"),
                new StringSerializer(),
                new StringSerializer());
        KafkaConsumer<String, String> consumer = consumer(cluster)) {
      producer.send(new ProducerRecord<>("reports.delayed", value)).get();

      consumer.assign(List.of(new TopicPartition("reports", 0)));
      consumer.seekToBeginning(consumer.assignment());
      List<String> read = new ArrayList<>();
      Patience.await(
          "the record",
          () -> {
            consumer.poll(Duration.ofMillis(100)).forEach(record -> read.add(record.value()));
            return !read.isEmpty();
          });
      assertThat(read).containsExactly(value);
    }
  }

  @Test
  void aRecordThatCouldNotBeDeliveredIsRefused(RitsemCluster cluster) {
    cluster.createTopic(
        "strict",
        1,
        3,
        Map.of(
            "ritsem.delayed.delivery.enable",
            "true",
            "max.message.bytes",
            "20000",
            "cleanup.policy",
            "compact"));
    String topic = "strict.delayed";
    cluster.createTopic(topic, 1, 3, Map.of());
    List<Header> headers = Collections.nCopies(140_000, new RecordHeader("", null));
    List<Header> longName = List.of(new RecordHeader("x".repeat(3 << 20), null));
    Map<String, ProducerRecord<String, String>> records =
        Map.of(
            "long header name", new ProducerRecord<>(topic, 0, "k", "v", longName),
            "inflates", new ProducerRecord<>(topic, "k", "x".repeat(17 << 20)),
            "many headers", new ProducerRecord<>(topic, 0, "k", "v", headers),
            "too large", new ProducerRecord<>(topic, "k", randomText(30_000)),
            "no key", new ProducerRecord<>(topic, "v"));
    try (KafkaProducer<String, String> producer = zstdProducer(cluster)) {
      assertThat(records)
          .allSatisfy((name, record) ->
              assertThatThrownBy(() -> producer.send(record).get(), "%s", name)
                  .cause()
                  .isInstanceOfAny(InvalidRecordException.class, RecordTooLargeException.class));
    }
  }

  @Test
  void aRecordThatFitsOnlyWithTheCodecOfItsProducerIsDelivered(RitsemCluster cluster)
      throws Exception {
    cluster.createTopic(
        "scans",
        1,
        3,
        Map.of("ritsem.delayed.delivery.enable", "true", "max.message.bytes", "100000"));
    cluster.createTopic("scans.delayed", 1, 3, Map.of());
    // The repetitions are further apart than gzip looks back.
    String value = randomText(40_000).repeat(10);
    try (KafkaProducer<String, String> producer = zstdProducer(cluster);
        KafkaConsumer<String, String> consumer = consumer(cluster)) {
      producer.send(new ProducerRecord<>("scans.delayed", "large", value)).get();
      producer.send(new ProducerRecord<>("scans.delayed", "last", "")).get();

      consumer.assign(List.of(new TopicPartition("scans", 0)));
      consumer.seekToBeginning(consumer.assignment());
      List<String> keys = new ArrayList<>();
      Patience.await(
          "the last record",
          () -> {
            consumer.poll(Duration.ofMillis(100)).forEach(record -> keys.add(record.key()));
            return keys.contains("last");
          });
      assertThat(keys).containsExactly("large", "last");
    }
  }

  private static String randomText(int bytes) {
    byte[] random = new byte[bytes];
    new Random(7).nextBytes(random);
    return Base64.getEncoder().encodeToString(random);
  }

  private static KafkaProducer<String, String> zstdProducer(RitsemCluster cluster) {
    return new KafkaProducer<>(
        Map.of(
            "bootstrap.servers",
            cluster.bootstrapServers(),
            "compression.type",
            "zstd",
            "max.request.size",
            20 << 20),
        new StringSerializer(),
        new StringSerializer());
  }

  @Test
  void expiredRecordsAreNotDelivered(RitsemCluster cluster) throws Exception {
    cluster.createTopic("offers", 1, 3, Map.of("ritsem.record.ttl.ms", "600000"));
    configure(cluster, "readers", "share.auto.offset.reset", "earliest");
    long nowMs = System.currentTimeMillis();
    long oldMs = nowMs - 3_600_000;
    try (KafkaProducer<String, String> producer = producer(cluster);
        KafkaConsumer<String, String> consumer = consumer(cluster);
        KafkaShareConsumer<String, String> member = member(cluster)) {
      for (int i = 0; i < 30; i++) {
        ProducerRecord<String, String> record =
            new ProducerRecord<>("offers", 0, i % 3 == 0 ? oldMs : nowMs, null, "" + i);
        if (i % 3 == 1) {
          record.headers().add("ritsem.expire.at", Long.toString(nowMs).getBytes(UTF_8));
        }
        producer.send(record).get();
      }
      producer.send(new ProducerRecord<>("offers", 0, oldMs, null, "late")).get();

      TopicPartition offers = new TopicPartition("offers", 0);
      consumer.assign(List.of(offers));
      consumer.seekToBeginning(List.of(offers));
      List<String> read = new ArrayList<>();
      Patience.await(
          "the end",
          () -> {
            consumer.poll(Duration.ofMillis(100)).forEach(record -> read.add(record.value()));
            return consumer.position(offers) == 31;
          });
      List<String> valid =
          IntStream.range(0, 30).filter(i -> i % 3 == 2).mapToObj(Integer::toString).toList();
      assertThat(read).isEqualTo(valid);

      member.subscribe(List.of("offers"));
      List<String> shared = new ArrayList<>();
      Patience.await("all valid records", () -> poll(member, shared) == valid.size());
      producer.send(new ProducerRecord<>("offers", "last")).get();
      Patience.await("the last one", () -> poll(member, shared) > valid.size());
      assertThat(shared).hasSize(valid.size() + 1).startsWith(valid.toArray(String[]::new));
    }
  }

  private static int poll(KafkaShareConsumer<String, String> member, List<String> into) {
    member.poll(Duration.ofMillis(100)).forEach(record -> into.add(record.value()));
    return into.size();
  }

  private static void configure(RitsemCluster cluster, String group, String name, String value)
      throws Exception {
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrapServers()))) {
      admin
          .incrementalAlterConfigs(
              Map.of(
                  new ConfigResource(ConfigResource.Type.GROUP, group),
                  List.of(
                      new AlterConfigOp(new ConfigEntry(name, value), AlterConfigOp.OpType.SET))))
          .all()
          .get();
    }
  }

  private static KafkaShareConsumer<String, String> member(RitsemCluster cluster) {
    return new KafkaShareConsumer<>(
        Map.of("bootstrap.servers", cluster.bootstrapServers(), "group.id", "readers"),
        new StringDeserializer(),
        new StringDeserializer());
  }

  private static KafkaConsumer<String, String> consumer(RitsemCluster cluster) {
    return new KafkaConsumer<>(
        Map.of("bootstrap.servers", cluster.bootstrapServers()),
        new StringDeserializer(),
        new StringDeserializer());
  }

  private static KafkaProducer<String, String> producer(RitsemCluster cluster) {
    return new KafkaProducer<>(
        Map.of("bootstrap.servers", cluster.bootstrapServers()),
        new StringSerializer(),
        new StringSerializer());
  }

  /** Produces records with random due times, and returns when all of them were stored. */
  private static long produce(RitsemCluster cluster)
      throws InterruptedException, ExecutionException {
    Random random = new Random(7);
    try (KafkaProducer<String, String> producer = producer(cluster)) {
      long nowMs = System.currentTimeMillis();
      List<Future<RecordMetadata>> sent = new ArrayList<>();
      for (int i = 0; i < RECORDS; i++) {
        String dueMs = Long.toString(nowMs + 2_000 + random.nextInt(DELAY_MS_MAX));
        ProducerRecord<String, String> record =
            new ProducerRecord<>("jobs.delayed", "job-" + i, dueMs);
        record.headers().add("ritsem.deliver.at", dueMs.getBytes(UTF_8));
        if (i % 10 == 0) {
          ProducerRecord<String, String> expired =
              new ProducerRecord<>("jobs.delayed", null, "expired-" + i, dueMs, record.headers());
          expired.headers().add("ritsem.expire.at", dueMs.getBytes(UTF_8));
          sent.add(producer.send(expired));
        }
        sent.add(producer.send(record));
      }
      for (Future<RecordMetadata> one : sent) {
        one.get();
      }
      // What is due sooner may be due before the leader has seen all.
      return System.currentTimeMillis() + 2_000;
    }
  }
}
