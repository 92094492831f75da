package dev.ritsem.multijvm.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.multijvm.RealCluster;
import dev.ritsem.multijvm.RealNode;
import dev.ritsem.multijvm.Stopwatch;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Nodes that are killed or stopped while clients write: nothing acknowledged may suffer. */
@Timeout(600)
class ClusterFailoverIT {
  private static final Duration WITHOUT_MAJORITY = Duration.ofSeconds(6);
  private static final Set<Integer> ALL = Set.of(0, 1, 2, 3, 4, 5);

  @RegisterExtension static final RealCluster CLUSTER = RealCluster.of(3);
  @TempDir static Path directory;

  @BeforeAll
  static void startCluster() {
    CLUSTER.start(directory);
  }

  @AfterEach
  void restoreCluster() {
    CLUSTER.restore();
  }

  @Test
  @Tag("nightly")
  void aKilledLeaderLosesNoRecords() {
    try (AuditedTopic topic = AuditedTopic.start(CLUSTER, "leader-killed")) {
      killUnderLoad(topic, topic.leader(false), "kill -9 of a leader");
    }
  }

  @Test
  void aKilledControllerLosesNoRecords() {
    try (AuditedTopic topic = AuditedTopic.start(CLUSTER, "controller-killed")) {
      killUnderLoad(topic, topic.leader(true), "kill -9 of the controller");
    }
  }

  private static void killUnderLoad(AuditedTopic topic, RealNode victim, String event) {
    Set<Integer> led = topic.ledBy(victim);
    try (Bystander bystander = Bystander.of(CLUSTER, victim, topic.name() + "-bystander")) {
      topic.awaitFlow();
      topic.watchGaps();
      bystander.watchGaps();
      victim.kill();
      topic.awaitFlow();
      topic.reportGaps(event, led);
      bystander.reportGap(event);
      CLUSTER.restore();
      AuditedTopic.awaitAllInSync(CLUSTER, topic.name());
      topic.awaitFlow();
      topic.audit();
      bystander.audit();
    }
  }

  @Test
  @Tag("pre-merge")
  void noRequestFailsWhenNodeAfterNodeIsRestarted() {
    try (AuditedTopic topic = AuditedTopic.start(CLUSTER, "rolling")) {
      topic.watchGaps();
      for (RealNode node : CLUSTER.nodes()) {
        node.stop();
        node.start();
        AuditedTopic.awaitAllInSync(CLUSTER, topic.name());
      }
      topic.awaitFlow();
      topic.reportGaps("rolling restart by SIGTERM", ALL);
      topic.audit();
    }
  }

  @Test
  @Tag("pre-merge")
  void killingAllNodesLosesNoRecords() {
    try (AuditedTopic topic = AuditedTopic.start(CLUSTER, "all-killed")) {
      CLUSTER.nodes().forEach(RealNode::kill);
      topic.watchGaps();
      CLUSTER.nodes().forEach(RealNode::launch);
      topic.awaitFlow();
      topic.reportGaps("kill -9 of all nodes, from their start on", ALL);
      CLUSTER.awaitAll();
      topic.audit();
    }
  }

  @Test
  @Tag("pre-merge")
  void withoutAMajorityNothingIsAcknowledgedAndAllPartitionsReturnWithIt() {
    try (AuditedTopic topic = AuditedTopic.start(CLUSTER, "majority-killed")) {
      RealNode survivor = CLUSTER.node(1);
      int logged = survivor.log().length();
      CLUSTER.others(survivor).forEach(RealNode::kill);
      topic.awaitQuiet();
      long acknowledged = topic.load().acknowledged();
      Stopwatch.start().holdUntil(WITHOUT_MAJORITY);
      assertThat(topic.load().acknowledged())
          .as("acknowledged by the last of three nodes")
          .isEqualTo(acknowledged);

      topic.watchGaps();
      CLUSTER.others(survivor).forEach(RealNode::launch);
      topic.awaitFlow();
      topic.reportGaps("killed majority, from its start on", ALL);
      CLUSTER.awaitAll();
      AuditedTopic.awaitAllInSync(CLUSTER, topic.name());
      topic.audit();
      assertThat(survivor.log().substring(logged)).doesNotContain("restarting it");
    }
  }
}
