package dev.ritsem.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Metric;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Kafka's own consumer reads from the replica in its rack (KIP-392). */
@Tag("pre-merge")
@Timeout(180)
class FollowerReadsTest {
  private static final int RECORDS = 2_000;
  private static final int RECORD_BYTES = 1_000;
  private static final long LIMIT_NANOS = Duration.ofMinutes(1).toNanos();

  @Test
  @RitsemTest(
      nodes = 3,
      settings = "replica.selector.class=org.apache.kafka.common.replica.RackAwareReplicaSelector")
  void aConsumerReadsFromTheFollowerInItsRack(RitsemCluster cluster, @TestTopic String topic)
      throws Exception {
    write(cluster, topic);
    int follower = cluster.leader(topic, 0) % 3 + 1;
    TopicPartition partition = new TopicPartition(topic, 0);

    try (KafkaConsumer<byte[], byte[]> consumer = consumerIn("rack-" + follower, cluster)) {
      consumer.assign(List.of(partition));
      long deadline = System.nanoTime() + LIMIT_NANOS;
      // While the follower is not in sync, the leader sends the records.
      while (bytesFrom(follower, consumer) < RECORDS * RECORD_BYTES
          && System.nanoTime() < deadline) {
        consumer.seekToBeginning(List.of(partition));
        int read = 0;
        while (read < RECORDS && System.nanoTime() < deadline) {
          read += consumer.poll(Duration.ofMillis(100)).count();
        }
        assertThat(read).isEqualTo(RECORDS);
      }

      assertThat(bytesFrom(follower, consumer)).isGreaterThanOrEqualTo(RECORDS * RECORD_BYTES);
    }
  }

  private static void write(RitsemCluster cluster, String topic) throws Exception {
    try (KafkaProducer<byte[], byte[]> producer =
        new KafkaProducer<>(
            Map.of("bootstrap.servers", cluster.bootstrapServers(), "acks", "all"),
            new ByteArraySerializer(),
            new ByteArraySerializer())) {
      for (int i = 0; i < RECORDS - 1; i++) {
        var _ = producer.send(new ProducerRecord<>(topic, new byte[RECORD_BYTES]));
      }
      producer.send(new ProducerRecord<>(topic, new byte[RECORD_BYTES])).get();
    }
  }

  private static KafkaConsumer<byte[], byte[]> consumerIn(String rack, RitsemCluster cluster) {
    return new KafkaConsumer<>(
        Map.of(
            "bootstrap.servers",
            cluster.bootstrapServers(),
            "client.rack",
            rack,
            // Needs a second fetch, which goes to the follower.
            "max.partition.fetch.bytes",
            100_000),
        new ByteArrayDeserializer(),
        new ByteArrayDeserializer());
  }

  /** What the consumer has received from one node. */
  private static double bytesFrom(int node, KafkaConsumer<?, ?> consumer) {
    return consumer.metrics().values().stream()
        .filter(metric -> metric.metricName().name().equals("incoming-byte-total"))
        .filter(metric -> ("node-" + node).equals(metric.metricName().tags().get("node-id")))
        .map(Metric::metricValue)
        .mapToDouble(value -> ((Number) value).doubleValue())
        .sum();
  }
}
