package dev.ritsem.multijvm.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import dev.ritsem.multijvm.Checkout;
import dev.ritsem.multijvm.Clients;
import dev.ritsem.multijvm.Deadline;
import dev.ritsem.multijvm.ExternalProgram;
import dev.ritsem.multijvm.RealCluster;
import dev.ritsem.multijvm.RealNode;
import dev.ritsem.multijvm.RealNodes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Nodes that were absent, lost their disk, or have the id of another node. */
@Tag("nightly")
@Timeout(300)
class ClusterRepairIT {
  private static final Duration LIMIT = Duration.ofMinutes(2);

  @RegisterExtension static final RealCluster CLUSTER = RealCluster.of(3);
  @TempDir static Path directory;

  @BeforeAll
  static void startCluster() {
    CLUSTER.start(directory.resolve("cluster"));
  }

  @AfterEach
  void restoreCluster() {
    CLUSTER.restore();
  }

  @Test
  void aTopicDeletedWhileANodeWasDownIsKeptAndReturns() {
    RealNode away = CLUSTER.node(3);
    AuditedTopic.create(CLUSTER, "gone", 2);
    AuditedTopic.create(CLUSTER, "reborn", 2);
    write("gone", "old");
    write("reborn", "old");
    assertThat(directoriesOf("gone", away)).as("before").isNotEmpty();
    away.kill();
    try (Admin admin = Clients.admin(CLUSTER)) {
      Clients.answer(admin.deleteTopics(List.of("gone", "reborn")).all());
      Deadline.in(LIMIT)
          .await(
              "the topics are gone",
              () ->
                  Clients.answer(admin.listTopics().names()).stream().noneMatch("reborn"::equals));
    }
    // Another topic of the same name, while the old one's files lie on the node that is away.
    createWithReplicasOnAll("reborn");
    write("reborn", "new");
    away.start();
    CLUSTER.awaitAll();
    AuditedTopic.awaitAllInSync(CLUSTER, "reborn");

    Deadline.in(LIMIT)
        .await(
            "the deleted topic's files are in the trash of " + away,
            () -> directoriesOf("gone", away).isEmpty());
    ReplicaFiles.mustAgree(CLUSTER, "reborn", 2);
    for (int p = 0; p < 2; p++) {
      assertThat(Clients.readAll(CLUSTER, new TopicPartition("reborn", p)))
          .extracting(record -> new String(record.value(), UTF_8))
          .containsOnly("new");
    }

    ExternalProgram.command(
            "",
            Checkout.root().resolve("scripts/ritsem").toString(),
            "topics",
            "--undelete",
            "--topic",
            "gone",
            "--bootstrap-server",
            away.bootstrap())
        .mustSucceed();
    AuditedTopic.awaitAllInSync(CLUSTER, "gone");
    ReplicaFiles.mustAgree(CLUSTER, "gone", 2);
    assertThat(Clients.readAll(CLUSTER, new TopicPartition("gone", 0)))
        .extracting(record -> new String(record.value(), UTF_8))
        .containsOnly("old");
  }

  @Test
  void aNodeThatLostItsDiskInheritsItsPlaceAndItsReplicas() {
    try (AuditedTopic topic = AuditedTopic.start(CLUSTER, "lost-disk")) {
      RealNode victim = topic.leader(false);
      victim.kill();
      topic.awaitFlow();
      victim.loseDisk();
      victim.start();
      CLUSTER.awaitAll();
      AuditedTopic.awaitAllInSync(CLUSTER, topic.name());
      topic.awaitFlow();
      topic.audit();
    }
  }

  @Test
  void aSecondNodeWithAUsedIdIsRejectedAndChangesNothing() {
    assumeFalse(RealNodes.areKafka(), "Apache Kafka tries for a minute before it gives up");
    try (AuditedTopic topic = AuditedTopic.start(CLUSTER, "imposter")) {
      RealNode imposter = CLUSTER.imposterOf(2, directory.resolve("imposter"));
      imposter.launch();

      assertThat(imposter.awaitEnd()).as("its exit code").isNotZero();
      assertThat(imposter.log()).contains("node.id").contains("2");
      topic.awaitFlow();
      CLUSTER.awaitAll();
      AuditedTopic.awaitAllInSync(CLUSTER, topic.name());
      topic.audit();
    }
  }

  private static void write(String topic, String value) {
    try (KafkaProducer<byte[], byte[]> producer = Clients.producer(CLUSTER, Map.of())) {
      for (int i = 0; i < 10; i++) {
        Clients.answer(
            producer.send(new ProducerRecord<>(topic, i % 2, null, value.getBytes(UTF_8))));
      }
    }
  }

  /** A node that is down can be given replicas if it is named: it is away, not forgotten. */
  private static void createWithReplicasOnAll(String topic) {
    Map<Integer, List<Integer>> assignments = Map.of(0, List.of(1, 2, 3), 1, List.of(2, 1, 3));
    try (Admin admin = Clients.admin(CLUSTER)) {
      Clients.answer(
          admin
              .createTopics(
                  List.of(
                      new NewTopic(topic, assignments).configs(Map.of("min.insync.replicas", "2"))))
              .all());
    }
  }

  private static List<String> directoriesOf(String topic, RealNode node) {
    try (Stream<Path> files = Files.list(node.logDirectory())) {
      return files
          .map(file -> file.getFileName().toString())
          .filter(name -> name.matches(topic + "-\\d+"))
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
