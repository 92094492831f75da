package dev.ritsem.multijvm.cluster;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.ritsem.multijvm.Clients;
import dev.ritsem.multijvm.RealCluster;
import dev.ritsem.multijvm.RealNode;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * Leaders change while librdkafka's idempotent producer has several batches in flight: no record
 * may be stored twice or out of order, and the producer must not fail. Skipped where confluent's
 * Python client is not installed.
 */
@Tag("pre-merge")
@Timeout(600)
class LibrdkafkaLeadersIT {
  private static final String[] TOPICS = {"pipelined-a", "pipelined-b"};
  private static final int CHANGES = 15;
  private static final int MANY_CHANGES = 200;
  private static final int KILLS = 6;

  @RegisterExtension static final RealCluster CLUSTER = RealCluster.of(3);
  @TempDir static Path directory;

  @BeforeAll
  static void startCluster() {
    assumeTrue(LibrdkafkaLoad.isInstalled(), "confluent's client is not installed");
    CLUSTER.start(directory);
  }

  @AfterEach
  void restoreCluster() {
    CLUSTER.restore();
  }

  @Test
  void everyPartitionChangesItsLeaderRepeatedly() {
    changeLeaders("moved", CHANGES);
  }

  @Tag("nightly")
  @Test
  void everyPartitionChangesItsLeaderHundredsOfTimes() {
    changeLeaders("often-moved", MANY_CHANGES);
  }

  private static void changeLeaders(String prefix, int rounds) {
    try (LibrdkafkaLoad load = start(prefix);
        Admin admin = Clients.admin(CLUSTER)) {
      for (int round = 1; round <= rounds; round++) {
        preferInTurn(admin, prefix, round);
      }
      load.reportGap(rounds + " times another leader everywhere");
      load.audit();
    }
  }

  /** Has each partition led by the next of its replicas. */
  private static void preferInTurn(Admin admin, String prefix, int round) {
    Map<TopicPartition, Optional<NewPartitionReassignment>> order = new HashMap<>();
    for (String topic : TOPICS) {
      for (int partition = 0; partition < LibrdkafkaLoad.PARTITIONS; partition++) {
        int first = (round + partition) % 3;
        order.put(
            new TopicPartition(prefix + "-" + topic, partition),
            Optional.of(
                new NewPartitionReassignment(
                    List.of(1 + first, 1 + (first + 1) % 3, 1 + (first + 2) % 3))));
      }
    }
    Clients.answer(admin.alterPartitionReassignments(order).all());
    // One that has just left the in-sync replicas is not elected; the next round has another one.
    Clients.answer(admin.electLeaders(ElectionType.PREFERRED, order.keySet()).partitions());
  }

  @Tag("nightly")
  @Test
  void leadersAreKilledWithinSeconds() {
    try (LibrdkafkaLoad load = LibrdkafkaLoad.start(CLUSTER, "killed-a", "killed-b")) {
      for (int kill = 0; kill < KILLS; kill++) {
        RealNode victim = CLUSTER.node(1 + kill % 3);
        victim.kill();
        load.reportGap("kill -9 of node " + victim.nodeId());
        victim.launch();
        victim.awaitReady();
      }
      CLUSTER.awaitAll();
      load.audit();
    }
  }

  @Tag("nightly")
  @Test
  void allNodesAreKilledAndRestarted() {
    try (LibrdkafkaLoad load = LibrdkafkaLoad.start(CLUSTER, "all-a", "all-b")) {
      CLUSTER.nodes().forEach(RealNode::kill);
      CLUSTER.nodes().forEach(RealNode::launch);
      load.reportGap("kill -9 of all nodes");
      CLUSTER.awaitAll();
      load.audit();
    }
  }

  @Tag("nightly")
  @Test
  void nodeAfterNodeIsRestarted() {
    try (LibrdkafkaLoad load = LibrdkafkaLoad.start(CLUSTER, "rolling-a", "rolling-b");
        LibrdkafkaMixedLoad mixed = LibrdkafkaMixedLoad.start(CLUSTER, "rolling-mixed")) {
      for (RealNode node : CLUSTER.nodes()) {
        node.stop();
        node.start();
        AuditedTopic.awaitAllInSync(CLUSTER, "rolling-a");
        AuditedTopic.awaitAllInSync(CLUSTER, "rolling-b");
        load.reportGap("restart of node " + node.nodeId());
        mixed.reportGaps("restart of node " + node.nodeId());
      }
      mixed.finish();
      load.audit();
    }
  }

  private static LibrdkafkaLoad start(String prefix) {
    return LibrdkafkaLoad.start(CLUSTER, prefix + "-" + TOPICS[0], prefix + "-" + TOPICS[1]);
  }
}
