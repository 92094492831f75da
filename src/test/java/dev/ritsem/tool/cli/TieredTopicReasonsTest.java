package dev.ritsem.tool.cli;

import static dev.ritsem.testing.Patience.awaitAsserted;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.testkit.StartedNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The command {@code health NAME} names the cause if a topic is not copied to the remote storage.
 */
@Tag("pre-merge")
class TieredTopicReasonsTest {
  @Test
  void aStorageThatIsGoneAndOneThatIsBack(@TempDir Path directory) throws Exception {
    Path storage = directory.resolve("tier");
    try (StartedNode node =
            StartedNode.with(
                "log.dirs=" + directory.resolve("data"),
                "ritsem.tier=" + storage,
                "remote.log.manager.task.interval.ms=100",
                "remote.log.manager.task.retry.backoff.max.ms=100");
        Admin admin = Admin.create(Map.of("bootstrap.servers", node.bootstrapServers()))) {
      admin
          .createTopics(
              List.of(
                  new NewTopic("orders", 1, (short) 1)
                      .configs(
                          Map.of(
                              "remote.storage.enable", "true", "internal.segment.bytes", "5000"))))
          .all()
          .get(30, TimeUnit.SECONDS);
      produce(node);
      awaitAsserted(() ->
          assertThat(why(node))
              .contains("All replicas are in sync")
              .contains("because the remote storage failed: ")
              .contains(storage.toString()));

      Files.createDirectory(storage);
      awaitAsserted(() ->
          assertThat(why(node))
              .containsPattern("Remote storage holds [1-9].* with 0 B waiting for upload\\.\\R"));
    }
  }

  private static String why(StartedNode node) {
    return ToolRun.of("health", "orders-0", "--bootstrap-server", node.bootstrapServers()).out();
  }

  private static void produce(StartedNode node) throws Exception {
    try (KafkaProducer<byte[], byte[]> producer =
        new KafkaProducer<>(
            Map.of("bootstrap.servers", node.bootstrapServers()),
            new ByteArraySerializer(),
            new ByteArraySerializer())) {
      for (int i = 0; i < 30; i++) {
        producer.send(new ProducerRecord<>("orders", new byte[1_000])).get(30, TimeUnit.SECONDS);
      }
    }
  }
}
