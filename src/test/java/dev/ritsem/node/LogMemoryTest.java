package dev.ritsem.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.testkit.ClusterPlan;
import dev.ritsem.testkit.RitsemCluster;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A topic's configs cannot make its log, or its readers, take much memory for few records. */
@Tag("pre-merge")
class LogMemoryTest {
  @Test
  void aLogThatRollsWithEveryAppendIsStoppedByTheBudget() throws Exception {
    ClusterPlan small = ClusterPlan.of(1).with("ritsem.memory.budget.bytes", "3000000");
    try (RitsemCluster cluster = RitsemCluster.start(small);
        KafkaProducer<byte[], byte[]> producer = producer(cluster)) {
      cluster.createTopic("rolling", 1, 1, Map.of("segment.index.bytes", "4"));
      cluster.createTopic("ordinary", 1, 1, Map.of());

      assertThatThrownBy(() -> send(producer, "rolling", 2_000, 1))
          .hasMessageContaining("no memory for more log segments");

      send(producer, "ordinary", 100, 1);
    }
  }

  @Test
  void aResponseFromATopicWithATimeToLiveIsSmallAndPrompt() throws Exception {
    try (RitsemCluster cluster = RitsemCluster.start(ClusterPlan.of(1));
        KafkaProducer<byte[], byte[]> producer = producer(cluster);
        KafkaConsumer<byte[], byte[]> consumer =
            new KafkaConsumer<>(
                Map.of(
                    "bootstrap.servers", cluster.bootstrapServers(),
                    "max.partition.fetch.bytes", 50_000_000,
                    "fetch.min.bytes", 5_000_000,
                    "fetch.max.wait.ms", 25_000),
                new ByteArrayDeserializer(),
                new ByteArrayDeserializer())) {
      cluster.createTopic("offers", 1, 1, Map.of("ritsem.record.ttl.ms", "600000"));
      send(producer, "offers", 8, 1_000_000);
      consumer.assign(List.of(new TopicPartition("offers", 0)));
      consumer.seekToBeginning(consumer.assignment());

      assertThat(consumer.poll(Duration.ofSeconds(20)).count()).isEqualTo(4);
    }
  }

  private static void send(
      KafkaProducer<byte[], byte[]> producer, String topic, int count, int bytes)
      throws InterruptedException, ExecutionException {
    for (int i = 0; i < count; i++) {
      producer.send(new ProducerRecord<>(topic, new byte[bytes])).get();
    }
  }

  private static KafkaProducer<byte[], byte[]> producer(RitsemCluster cluster) {
    return new KafkaProducer<>(
        Map.of("bootstrap.servers", cluster.bootstrapServers(), "retries", 0, "linger.ms", 0),
        new ByteArraySerializer(),
        new ByteArraySerializer());
  }
}
