package dev.ritsem.multijvm;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** A private disk can be filled, and ends with its process. */
@Tag("pre-merge")
class OwnDiskIT {
  private static final Duration LIMIT = Duration.ofSeconds(90);

  @RegisterExtension final RealNodes nodes = new RealNodes();

  @Test
  void aNodeWithAFullDiskReportsItAndTheDiskEndsWithTheNode(@TempDir Path directory)
      throws Exception {
    assumeTrue(RealNode.canHaveOwnDisk(), "needs mount namespaces, and Ritsem");
    RealNode node = nodes.start(directory, NodeOptions.defaults().withDisk("64m"));
    Clients.createTopic(node, "t", 1, Map.of());
    try (KafkaProducer<byte[], byte[]> patient = Clients.producer(node, Map.of())) {
      Clients.answer(patient.send(record(100)));
    }
    node.fillDisk();
    try (KafkaProducer<byte[], byte[]> producer =
        Clients.producer(node, Map.of("delivery.timeout.ms", 4_000, "request.timeout.ms", 2_000))) {
      Deadline.in(LIMIT)
          .await(
              "the node says that its disk is full",
              () -> {
                var _ = producer.send(record(16_000));
                return node.log().contains("No space left on device");
              },
              node::logTail);
    }
    node.kill();
    try (var left = Files.list(node.dataDirectory())) {
      assertThat(left).as("what lies on the machine's disk").isEmpty();
    }
  }

  private static ProducerRecord<byte[], byte[]> record(int bytes) {
    return new ProducerRecord<>("t", "x".repeat(bytes).getBytes(UTF_8));
  }
}
