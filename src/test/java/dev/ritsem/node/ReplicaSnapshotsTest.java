package dev.ritsem.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A real node has only a few of Akka's serializers, unlike the actor systems of unit tests. */
class ReplicaSnapshotsTest {
  private static final Config ALWAYS =
      ConfigFactory.parseString("ritsem.snapshots.events-per-snapshot = 1");

  @Test
  void aReplicaSavesASnapshotAndRecoversFromIt(@TempDir Path data) throws Exception {
    Map<String, String> settings =
        Map.of("listeners", "PLAINTEXT://127.0.0.1:0", "log.dirs", data.toString());
    for (long offset : List.of(0L, 1L)) {
      RitsemNode node = RitsemNode.start(settings, ALWAYS).toCompletableFuture().join();
      Map<String, Object> servers = Map.of("bootstrap.servers", node.bootstrapServers());
      try (var producer =
          new KafkaProducer<>(servers, new StringSerializer(), new StringSerializer())) {
        assertThat(producer.send(new ProducerRecord<>("orders", 0, "key", "value")).get().offset())
            .isEqualTo(offset);
        await()
            .atMost(Duration.ofSeconds(20))
            .ignoreExceptionsInstanceOf(UncheckedIOException.class)
            .until(() -> hasSnapshot(data));
      } finally {
        node.stop().toCompletableFuture().join();
      }
    }
  }

  private static boolean hasSnapshot(Path data) throws IOException {
    try (Stream<Path> files = Files.walk(data)) {
      return files.anyMatch(
          file -> file.toString().matches(".*ritsem-decisions.snapshots.*\\.snapshot"));
    }
  }
}
