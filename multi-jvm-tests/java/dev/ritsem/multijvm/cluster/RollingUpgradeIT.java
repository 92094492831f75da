package dev.ritsem.multijvm.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.multijvm.Checkout;
import dev.ritsem.multijvm.Clients;
import dev.ritsem.multijvm.LastRelease;
import dev.ritsem.multijvm.RealCluster;
import dev.ritsem.multijvm.RealNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsOptions;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * A rolling upgrade from the last release to this version and a rolling downgrade back, under load.
 * Every acknowledged record and committed offset survives, as docs/reference/versioning.md
 * promises.
 */
@Tag("nightly")
@Timeout(900)
class RollingUpgradeIT {
  private static final String GROUP = "upgraded";

  @RegisterExtension final RealCluster cluster = RealCluster.of(3);

  private long committed;

  @Test
  void nothingIsLostWhileNodesAreUpgradedAndDowngraded(@TempDir Path directory) throws IOException {
    Path released = LastRelease.build();
    cluster.prepare(directory);
    cluster.nodes().forEach(node -> node.install(released));
    cluster.launchAll();

    // Each topic is created and first written by one version, and then served by the other.
    try (AuditedTopic older = AuditedTopic.start(cluster, "upgraded")) {
      rollTo(Checkout.root(), List.of(older));
      try (AuditedTopic newer = AuditedTopic.start(cluster, "downgraded")) {
        rollTo(released, List.of(older, newer));
        newer.audit();
      }
      older.audit();
    }
  }

  private void rollTo(Path installation, List<AuditedTopic> topics) {
    topics.forEach(AuditedTopic::awaitFlow);
    TopicPartition partition = new TopicPartition(topics.get(0).name(), 0);
    for (RealNode node : cluster.nodes()) {
      commitNextOffset(partition);
      node.stop();
      node.install(installation);
      node.start();
      for (AuditedTopic topic : topics) {
        AuditedTopic.awaitAllInSync(cluster, topic.name());
        topic.awaitFlow();
      }
      try (Admin admin = Clients.admin(cluster)) {
        assertThat(
                Clients.answerFor(
                        partition,
                        admin
                            .listConsumerGroupOffsets(
                                GROUP, new ListConsumerGroupOffsetsOptions().requireStable(true))
                            .partitionsToOffsetAndMetadata())
                    .offset())
            .isEqualTo(committed);
      }
    }
  }

  /**
   * Commits in a transaction, so that both coordinators load state that the other version wrote.
   */
  private void commitNextOffset(TopicPartition partition) {
    try (var producer = Clients.producer(cluster, Map.of("transactional.id", GROUP));
        var consumer = Clients.consumer(cluster, Map.of("group.id", GROUP))) {
      producer.initTransactions();
      producer.beginTransaction();
      committed++;
      producer.sendOffsetsToTransaction(
          Map.of(partition, new OffsetAndMetadata(committed)), consumer.groupMetadata());
      producer.commitTransaction();
    }
  }
}
