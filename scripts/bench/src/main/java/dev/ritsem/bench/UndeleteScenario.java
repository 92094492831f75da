package dev.ritsem.bench;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/**
 * A topic with a record in each partition is deleted: the time from the start of {@code ritsem
 * topics --undelete} until a new consumer has read from every partition.
 */
final class UndeleteScenario {
  private static final double LIMIT_S = 120;

  private UndeleteScenario() {}

  static void run(Parameters parameters, Measurement measurement) throws Exception {
    int partitions = parameters.number("partitions", 1000);
    int replicas = parameters.replicationFactor();
    int deleted = parameters.number("deleted_s", 10);
    parameters.refuseUnused();
    String topic = Topics.fresh("undelete");
    Topics.create(topic, partitions, replicas);
    Writability.await(topic, partitions, System.nanoTime(), LIMIT_S);
    Topics.command("--delete", "--topic", topic);
    Thread.sleep(deleted * 1000L);

    long start = System.nanoTime();
    Topics.command("--undelete", "--topic", topic);
    measurement.put("command_s", (System.nanoTime() - start) / 1e9);
    readAll(topic, partitions, start);
    measurement.put("all_readable_s", (System.nanoTime() - start) / 1e9);
    Topics.delete(topic);
  }

  private static void readAll(String topic, int partitions, long startNanos) {
    List<TopicPartition> all =
        IntStream.range(0, partitions).mapToObj(one -> new TopicPartition(topic, one)).toList();
    try (KafkaConsumer<byte[], byte[]> consumer =
        new KafkaConsumer<>(
            Map.of("bootstrap.servers", Parameters.environment("BOOTSTRAP", "")),
            new ByteArrayDeserializer(),
            new ByteArrayDeserializer())) {
      consumer.assign(all);
      all.forEach(partition -> consumer.seek(partition, 0));
      while (consumer.paused().size() < partitions) {
        consumer.pause(consumer.poll(Duration.ofMillis(100)).partitions());
        if (System.nanoTime() - startNanos > LIMIT_S * 1e9) {
          throw new IllegalStateException(
              "only %s partitions of %s are readable".formatted(consumer.paused().size(), topic));
        }
      }
    }
  }
}
