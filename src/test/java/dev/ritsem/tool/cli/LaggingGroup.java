package dev.ritsem.tool.cli;

import java.time.Duration;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Test data for commands: the topic "orders", which the group "billing" has partly consumed. */
final class LaggingGroup {
  static final int RECORDS = 20;
  private static final int READ = 5;

  private LaggingGroup() {}

  static void create(String servers) throws Exception {
    try (KafkaProducer<String, String> producer =
        new KafkaProducer<>(
            Map.of("bootstrap.servers", servers), new StringSerializer(), new StringSerializer())) {
      for (int i = 0; i < RECORDS; i++) {
        producer.send(new ProducerRecord<>("orders", "k" + i, "{\"total\":" + i + "}")).get();
      }
    }
    try (KafkaConsumer<String, String> consumer =
        new KafkaConsumer<>(
            Map.of("bootstrap.servers", servers, "group.id", "billing"),
            new StringDeserializer(),
            new StringDeserializer())) {
      consumer.commitSync(
          Map.of(new TopicPartition("orders", 0), new OffsetAndMetadata(READ)),
          Duration.ofSeconds(60));
    }
  }
}
