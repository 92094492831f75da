package dev.ritsem.multijvm.soak;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.multijvm.Clients;
import dev.ritsem.multijvm.Deadline;
import dev.ritsem.multijvm.Reachable;
import dev.ritsem.multijvm.Stopwatch;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;

/**
 * Applications at a steady rate, on topics whose size is limited: one writes to a tiered topic, one
 * copies that in transactions to a compacted topic, and one reads old records. The last two are
 * restarted again and again.
 */
final class SteadyUse implements AutoCloseable {
  static final TopicPartition TIERED = new TopicPartition("soak-tiered", 0);
  private static final String COMPACTED = "soak-compacted";
  private static final int PARTITIONS = 3;
  private static final int KEYS = 1_000;
  private static final int BURST = 30;
  private static final int VALUE_BYTES = 2_000;
  private static final Duration BEAT = Duration.ofMillis(250);
  private static final int BEATS_PER_RESTART = 40;

  private final Reachable cluster;
  private final Random random;
  private final KafkaProducer<byte[], byte[]> writer;
  private long copied;

  SteadyUse(Reachable cluster, Random random) {
    this.cluster = cluster;
    this.random = random;
    create(
        TIERED.topic(),
        Map.of(
            "remote.storage.enable",
            "true",
            "local.retention.bytes",
            "2000000",
            "retention.bytes",
            "6000000"));
    create(
        COMPACTED,
        Map.of(
            "cleanup.policy",
            "compact",
            "min.cleanable.dirty.ratio",
            "0.1",
            "delete.retention.ms",
            "120000"));
    this.writer = Clients.producer(cluster, Map.of());
  }

  private void create(String topic, Map<String, String> own) {
    Map<String, String> configs = new HashMap<>(own);
    configs.putAll(
        Map.of(
            "segment.bytes",
            "1048576",
            "min.insync.replicas",
            "2",
            "file.delete.delay.ms",
            "1000"));
    Clients.createTopic(cluster, new NewTopic(topic, PARTITIONS, (short) 3).configs(configs));
  }

  void runFor(Duration time) {
    Deadline end = Deadline.in(time);
    long before = copied;
    do {
      runOneLife();
      // The first of them are in the tier.
      Clients.readAll(cluster, TIERED, Map.of("auto.offset.reset", "earliest"));
    } while (!end.isOver());
    assertThat(copied).as("records copied in transactions").isGreaterThan(before);
  }

  private void runOneLife() {
    String protocol = random.nextBoolean() ? "classic" : "consumer";
    try (var consumer =
            Clients.consumer(
                cluster,
                Map.of(
                    "group.id",
                    "soak",
                    "group.protocol",
                    protocol,
                    "auto.offset.reset",
                    "earliest",
                    "enable.auto.commit",
                    "false"));
        var producer =
            Clients.producer(
                cluster, Map.of("transactional.id", "soak", "compression.type", "zstd"))) {
      producer.initTransactions();
      consumer.subscribe(List.of(TIERED.topic()));
      Stopwatch watch = Stopwatch.start();
      for (int beat = 1; beat <= BEATS_PER_RESTART; beat++) {
        Clients.produce(writer, Stream.generate(this::nextRecord).limit(BURST).toList());
        copy(consumer, producer);
        watch.holdUntil(BEAT.multipliedBy(beat));
      }
    }
  }

  private ProducerRecord<byte[], byte[]> nextRecord() {
    byte[] value = new byte[VALUE_BYTES];
    random.nextBytes(value);
    return new ProducerRecord<>(
        TIERED.topic(),
        Integer.toString(random.nextInt(KEYS)).getBytes(StandardCharsets.UTF_8),
        value);
  }

  /** Some attempts are aborted first. */
  private void copy(
      KafkaConsumer<byte[], byte[]> consumer, KafkaProducer<byte[], byte[]> producer) {
    ConsumerRecords<byte[], byte[]> records = consumer.poll(BEAT);
    for (boolean isDone = records.isEmpty(); !isDone; ) {
      producer.beginTransaction();
      Clients.produce(
          producer,
          StreamSupport.stream(records.spliterator(), false)
              .map(one -> new ProducerRecord<>(COMPACTED, one.key(), one.value()))
              .toList());
      producer.sendOffsetsToTransaction(records.nextOffsets(), consumer.groupMetadata());
      isDone = random.nextInt(10) > 0;
      if (isDone) {
        producer.commitTransaction();
      } else {
        producer.abortTransaction();
      }
    }
    copied += records.count();
  }

  @Override
  public void close() {
    writer.close();
  }
}
