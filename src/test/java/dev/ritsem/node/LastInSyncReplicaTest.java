package dev.ritsem.node;

import static dev.ritsem.testing.Patience.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.client.admin.OffsetQuery;
import dev.ritsem.testkit.RitsemCluster;
import dev.ritsem.testkit.RitsemTest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The last in-sync replica of a partition returns, with its records and without. */
@Tag("pre-merge")
@Timeout(300)
class LastInSyncReplicaTest {
  private static final TopicPartition PARTITION = new TopicPartition("orders", 0);
  private static final int RECORDS = 10;

  @Test
  @RitsemTest(nodes = 3, settings = "min.insync.replicas=2")
  void itLeadsOnlyWithAllAcknowledgedRecords(RitsemCluster cluster) throws Exception {
    result(cluster.admin().createTopic(new NewTopic(PARTITION.topic(), Map.of(0, List.of(1, 2)))));
    produce(cluster);
    Path files = cluster.runningNodes().get(0).logDirectories().get(0).resolve("orders-0");
    cluster.stopNode(2);
    await("node 2 has left the ISR", () -> isr(cluster).equals(List.of(1)));

    cluster.stopNode(1);
    cluster.startNode(1);
    assertThat(cluster.leader(PARTITION.topic(), 0)).isEqualTo(1);

    cluster.stopNode(1);
    Files.write(files.resolve("00000000000000000000.log"), new byte[0]);
    cluster.startNode(1);
    await("the partition waits for node 2", () -> isr(cluster).equals(List.of(2)));

    cluster.startNode(2);
    await("node 1 has copied the records", () -> isr(cluster).size() == 2);
    assertThat(
            result(cluster.admin().listOffsets(Map.of(PARTITION, OffsetQuery.latest()))).values())
        .singleElement()
        .satisfies(end -> assertThat(end.offset()).isEqualTo(RECORDS));
  }

  private static void produce(RitsemCluster cluster) throws Exception {
    try (KafkaProducer<String, String> producer =
        new KafkaProducer<>(
            Map.of("bootstrap.servers", cluster.bootstrapServers()),
            new StringSerializer(),
            new StringSerializer())) {
      for (int i = 0; i < RECORDS; i++) {
        producer.send(new ProducerRecord<>(PARTITION.topic(), "order " + i)).get();
      }
    }
  }

  private static List<Integer> isr(RitsemCluster cluster) {
    TopicPartitionInfo partition =
        result(cluster.admin().describeTopic(PARTITION.topic())).partitions().get(0);
    return partition.isr().stream().map(Node::id).toList();
  }

  private static <T> T result(CompletionStage<T> stage) {
    return stage.toCompletableFuture().join();
  }
}
