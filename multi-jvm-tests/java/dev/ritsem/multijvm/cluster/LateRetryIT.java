package dev.ritsem.multijvm.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.multijvm.Clients;
import dev.ritsem.multijvm.Deadline;
import dev.ritsem.multijvm.RealCluster;
import dev.ritsem.multijvm.link.Party;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * Kafka's Java producer limits its requests in flight per connection, not per partition. It keeps
 * writing to a new leader while it waits for the old leader's response, and then retries a batch
 * that is no longer among its last five.
 */
@Tag("nightly")
@Timeout(300)
class LateRetryIT {
  private static final TopicPartition PARTITION = new TopicPartition("orders", 0);
  private static final int OLD_LEADER = 3;
  private static final int LATER_BATCHES = 8;

  @RegisterExtension final RealCluster cluster = RealCluster.of(3).behindProxies();

  @Test
  void aBatchOfTheOldLeaderIsAcknowledgedAfterManyLaterOnes(@TempDir Path directory)
      throws Exception {
    cluster.start(directory);
    Clients.createTopic(
        cluster,
        new NewTopic(
            PARTITION.topic(), Map.of(0, List.of(OLD_LEADER, 1, 2), 1, List.of(1, 2, OLD_LEADER))));
    try (KafkaProducer<byte[], byte[]> producer =
        Clients.producer(cluster, Map.of("metadata.max.age.ms", 1_000))) {
      Clients.answer(send(producer));
      // The producer needs a second connection for its metadata requests.
      Clients.answer(producer.send(new ProducerRecord<>(PARTITION.topic(), 1, null, new byte[1])));
      Path copy = cluster.node(1).logDirectory().resolve(PARTITION + "/00000000000000000000.log");
      long bytes = Files.size(copy);
      cluster.network().drop(Party.node(2), Party.node(OLD_LEADER));
      Future<RecordMetadata> late = send(producer);
      Deadline deadline = Deadline.in(Duration.ofMinutes(1));
      deadline.await("the next leader has the batch", () -> Files.size(copy) > bytes);
      cluster.node(OLD_LEADER).pause();
      deadline.await("the producer knows the new leader", () -> knowsNewLeader(producer));
      for (int i = 0; i < LATER_BATCHES; i++) {
        Clients.answer(send(producer));
      }

      assertThat(Clients.answer(late).offset()).isEqualTo(1);
    }
    cluster.restore();
    assertThat(Clients.readAll(cluster, PARTITION)).hasSize(2 + LATER_BATCHES);
  }

  private static Future<RecordMetadata> send(KafkaProducer<byte[], byte[]> producer) {
    return producer.send(new ProducerRecord<>(PARTITION.topic(), 0, null, new byte[1]));
  }

  private static boolean knowsNewLeader(KafkaProducer<byte[], byte[]> producer) {
    return producer.partitionsFor(PARTITION.topic()).stream()
        .allMatch(partition -> partition.leader() != null && partition.leader().id() != OLD_LEADER);
  }
}
