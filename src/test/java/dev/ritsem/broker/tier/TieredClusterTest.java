package dev.ritsem.broker.tier;

import static dev.ritsem.testing.Patience.awaitAsserted;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.testkit.ClusterPlan;
import dev.ritsem.testkit.RitsemCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tiered topics with replicas that come and leaders that go. */
@Tag("pre-merge")
@Timeout(180)
class TieredClusterTest {
  private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
  private static final int RECORDS = 500;
  private static final String VALUE = "x".repeat(1_000);
  private static final long LIMIT_S = 30;

  @Test
  void aNewReplicaCopiesTheTailAndLeadsWithAllRecords(@TempDir Path storage) throws Exception {
    try (RitsemCluster cluster =
            RitsemCluster.start(
                ClusterPlan.of(3)
                    .with("ritsem.tier", storage.toString())
                    .with("remote.log.manager.task.interval.ms", "200")
                    .with("log.retention.check.interval.ms", "200"));
        Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrapServers()))) {
      cluster.createTopic(
          "orders",
          1,
          1,
          Map.of(
              "remote.storage.enable", "true",
              "internal.segment.bytes", "50000",
              "file.delete.delay.ms", "1",
              "local.retention.bytes", "200000"));
      produce(cluster, 0, RECORDS);
      awaitAsserted(() -> {
        assertThat(offset(admin, OffsetSpec.latestTiered())).isGreaterThan(RECORDS - 70);
        assertThat(offset(admin, OffsetSpec.earliestLocal())).isGreaterThan(200);
      });
      int first = cluster.leader("orders", 0);
      int second = first % 3 + 1;

      admin
          .alterPartitionReassignments(
              Map.of(ORDERS, Optional.of(new NewPartitionReassignment(List.of(first, second)))))
          .all()
          .get(LIMIT_S, TimeUnit.SECONDS);
      awaitAsserted(() ->
          assertThat(
                  admin
                      .describeTopics(List.of("orders"))
                      .allTopicNames()
                      .get(LIMIT_S, TimeUnit.SECONDS)
                      .values())
              .allSatisfy(topic -> assertThat(topic.partitions().get(0).isr()).hasSize(2)));

      // The leader still has 200 KB, which the new replica does not need.
      assertThat(bytes(admin, second)).isLessThan(60_000).isLessThan(bytes(admin, first) / 2);
      produce(cluster, RECORDS, 10);
      cluster.killNode(first);
      awaitAsserted(() -> assertThat(cluster.leader("orders", 0)).isEqualTo(second));
      assertThat(keys(cluster, RECORDS + 10))
          .isEqualTo(IntStream.range(0, RECORDS + 10).mapToObj(i -> "k" + i).toList());
    }
  }

  @Test
  void aMoveUploadsALostObjectAgainBeforeItDeletesTheLocalRecords(@TempDir Path storage)
      throws Exception {
    try (RitsemCluster cluster =
            RitsemCluster.start(
                ClusterPlan.of(3)
                    .with("ritsem.tier", storage.toString())
                    .with("remote.log.manager.task.interval.ms", "200"));
        Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrapServers()))) {
      cluster.createTopic(
          "orders",
          1,
          1,
          Map.of("remote.storage.enable", "true", "internal.segment.bytes", "50000"));
      produce(cluster, 0, RECORDS);
      awaitAsserted(
          () -> assertThat(offset(admin, OffsetSpec.latestTiered())).isGreaterThan(RECORDS - 70));
      int first = cluster.leader("orders", 0);
      int second = first % 3 + 1;
      // A node trusts the objects that it has just uploaded.
      cluster.stopNode(first);
      cluster.startNode(first);
      awaitAsserted(
          () -> assertThat(offset(admin, OffsetSpec.latestTiered())).isGreaterThan(RECORDS - 70));
      try (Stream<Path> files = Files.walk(storage)) {
        Files.delete(
            files.filter(file -> file.toString().endsWith(".segment")).sorted().toList().get(0));
      }

      admin
          .alterPartitionReassignments(
              Map.of(ORDERS, Optional.of(new NewPartitionReassignment(List.of(second)))))
          .all()
          .get(LIMIT_S, TimeUnit.SECONDS);

      awaitAsserted(() -> assertThat(cluster.leader("orders", 0)).isEqualTo(second));
      assertThat(keys(cluster, RECORDS))
          .isEqualTo(IntStream.range(0, RECORDS).mapToObj(i -> "k" + i).toList());
    }
  }

  private static long bytes(Admin admin, int broker) throws Exception {
    return admin
        .describeLogDirs(List.of(broker))
        .allDescriptions()
        .get(LIMIT_S, TimeUnit.SECONDS)
        .values()
        .stream()
        .flatMap(directories -> directories.values().stream())
        .flatMap(directory -> directory.replicaInfos().entrySet().stream())
        .filter(replica -> replica.getKey().equals(ORDERS))
        .mapToLong(replica -> replica.getValue().size())
        .sum();
  }

  private static long offset(Admin admin, OffsetSpec spec) throws Exception {
    return admin
        .listOffsets(Map.of(ORDERS, spec))
        .partitionResult(ORDERS)
        .get(LIMIT_S, TimeUnit.SECONDS)
        .offset();
  }

  private static void produce(RitsemCluster cluster, int from, int count) {
    Map<String, Object> settings = new HashMap<>();
    settings.put("bootstrap.servers", cluster.bootstrapServers());
    settings.put("batch.size", 2_000);
    try (KafkaProducer<String, String> producer =
        new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
      for (int i = from; i < from + count; i++) {
        var _ = producer.send(new ProducerRecord<>("orders", 0, "k" + i, VALUE));
      }
    }
  }

  private static List<String> keys(RitsemCluster cluster, int count) {
    Map<String, Object> settings = new HashMap<>();
    settings.put("bootstrap.servers", cluster.bootstrapServers());
    settings.put("auto.offset.reset", "none");
    List<String> keys = new ArrayList<>();
    try (KafkaConsumer<String, String> consumer =
        new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
      consumer.assign(List.of(ORDERS));
      consumer.seek(ORDERS, 0);
      awaitAsserted(() -> {
        for (ConsumerRecord<String, String> record : consumer.poll(Duration.ofMillis(100))) {
          keys.add(record.key());
        }
        assertThat(keys).hasSizeGreaterThanOrEqualTo(count);
      });
    }
    return keys;
  }
}
