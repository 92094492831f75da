package dev.ritsem.bench;

import java.time.Duration;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * How long a producer waits for acknowledgements, alone and while a consumer reads old records. The
 * consumer has a fixed rate: at full speed it would take the processors from the producer.
 */
final class AcksBesideReader {
  private static final int RATE = 1000;
  private static final int SIZE = 1024;
  private static final int READER_START_S = 1;
  private static final int PHASE_S = 3;

  private final Map<TopicPartition, Long> ends;
  private final int readMbPerS;
  private final int seconds;
  private final AtomicBoolean isStopping = new AtomicBoolean();

  /**
   * @param ends of the old records
   */
  AcksBesideReader(Map<TopicPartition, Long> ends, int readMbPerS, int seconds) {
    this.ends = ends;
    this.readMbPerS = readMbPerS;
    this.seconds = seconds;
  }

  void run(Properties settings, int replicas, Measurement measurement) throws Exception {
    settings.putIfAbsent("linger.ms", "0");
    String topic = Topics.fresh("live");
    Topics.create(topic, 6, replicas);
    try (KafkaProducer<byte[], byte[]> producer =
        new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer())) {
      // The first reader loads and compiles its code, here and in the broker.
      produceBesideReader(producer, topic, seconds, new LatencyHistogram());
      LatencyHistogram quiet = new LatencyHistogram();
      LatencyHistogram beside = new LatencyHistogram();
      // In turns, so that both get the same share of what else happens on the machine.
      for (int elapsed = 0; elapsed < seconds; elapsed += PHASE_S) {
        produce(producer, topic, PHASE_S, quiet);
        produceBesideReader(producer, topic, PHASE_S, beside);
      }
      quiet.into(measurement, "quiet_ack_");
      beside.into(measurement, "ack_");
      measurement.put("ack_p99_growth", beside.quantileMs(0.99) / quiet.quantileMs(0.99));
    } finally {
      Topics.delete(topic);
    }
  }

  private void produceBesideReader(
      KafkaProducer<byte[], byte[]> producer, String topic, int forSeconds, LatencyHistogram acks)
      throws Exception {
    isStopping.set(false);
    CompletableFuture<Void> reader = CompletableFuture.runAsync(this::read);
    produce(producer, topic, READER_START_S, new LatencyHistogram());
    produce(producer, topic, forSeconds, acks);
    isStopping.set(true);
    reader.get(); // a reader that failed leaves nothing to compare
  }

  private static void produce(
      KafkaProducer<byte[], byte[]> producer, String topic, int seconds, LatencyHistogram acks) {
    byte[] value = Topics.payloads(SIZE, 1)[0];
    OpenLoop loop = new OpenLoop(RATE);
    for (int i = 0; i < seconds * RATE; i++) {
      long due = loop.next();
      producer.send(
          new ProducerRecord<>(topic, value),
          (metadata, error) -> {
            if (error == null) {
              acks.add((System.nanoTime() - due) / 1000);
            }
          });
    }
    producer.flush();
  }

  private void read() {
    try (KafkaConsumer<byte[], byte[]> consumer =
        new KafkaConsumer<>(
            Parameters.consumer(), new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
      consumer.assign(ends.keySet());
      consumer.seekToBeginning(ends.keySet());
      long start = System.nanoTime();
      long bytes = 0;
      while (!isStopping.get()) {
        if (ends.entrySet().stream()
            .allMatch(one -> consumer.position(one.getKey()) >= one.getValue())) {
          consumer.seekToBeginning(ends.keySet());
        }
        for (ConsumerRecord<byte[], byte[]> record : consumer.poll(Duration.ofMillis(100))) {
          bytes += record.value().length;
        }
        LockSupport.parkNanos(start + bytes * 1_000 / readMbPerS - System.nanoTime());
      }
    }
  }
}
