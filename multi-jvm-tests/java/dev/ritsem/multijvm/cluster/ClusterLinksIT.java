package dev.ritsem.multijvm.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.multijvm.RealCluster;
import dev.ritsem.multijvm.RealNode;
import dev.ritsem.multijvm.Stopwatch;
import dev.ritsem.multijvm.link.Network;
import dev.ritsem.multijvm.link.Party;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Links between nodes that lose everything, in both directions or in one. */
@Tag("pre-merge")
@Timeout(600)
class ClusterLinksIT {
  private static final Duration WITHOUT_MAJORITY = Duration.ofSeconds(8);
  private static final Set<Integer> ALL = Set.of(0, 1, 2, 3, 4, 5);

  @RegisterExtension static final RealCluster CLUSTER = RealCluster.of(3).behindProxies();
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
  void anIsolatedLeaderLosesNoRecords() {
    try (AuditedTopic topic = AuditedTopic.start(CLUSTER, "isolated")) {
      breakUnderLoad(topic, topic.leader(false), "isolated leader", Network::isolate);
    }
  }

  @Test
  @Tag("nightly")
  void anIsolatedControllerLosesNoRecords() {
    try (AuditedTopic topic = AuditedTopic.start(CLUSTER, "controller-isolated")) {
      breakUnderLoad(topic, topic.leader(true), "isolated controller", Network::isolate);
    }
  }

  @Test
  @Tag("nightly")
  void aLeaderReachableOnlyByClientsLosesNoRecords() {
    try (AuditedTopic topic = AuditedTopic.start(CLUSTER, "cut-from-peers")) {
      breakUnderLoad(
          topic, topic.leader(false), "leader cut from its peers", Network::cutFromPeers);
    }
  }

  @Test
  @Tag("nightly")
  void aLeaderThatCannotSendToOtherNodesLosesNoRecords() {
    try (AuditedTopic topic = AuditedTopic.start(CLUSTER, "unheard")) {
      breakUnderLoad(
          topic,
          topic.leader(false),
          "what a leader says to its peers is lost",
          (network, leader, all) -> peers(leader, all).forEach(peer -> network.drop(leader, peer)));
    }
  }

  @Test
  @Tag("nightly")
  void aLeaderThatCannotReceiveFromOtherNodesLosesNoRecords() {
    try (AuditedTopic topic = AuditedTopic.start(CLUSTER, "deaf")) {
      breakUnderLoad(
          topic,
          topic.leader(false),
          "what its peers say to a leader is lost",
          (network, leader, all) -> peers(leader, all).forEach(peer -> network.drop(peer, leader)));
    }
  }

  @Test
  @Tag("nightly")
  void aBrokenLinkBetweenTwoNodesLosesNoRecordsAndRemovesNoNode() {
    long before = newBeginnings();
    try (AuditedTopic topic = AuditedTopic.start(CLUSTER, "two-apart")) {
      breakUnderLoad(
          topic,
          topic.leader(false),
          "a leader and one peer lose each other",
          (network, leader, all) -> network.separate(leader, peers(leader, all).get(0)));
    }
    assertThat(newBeginnings()).as("nodes that were shut out").isEqualTo(before);
  }

  @Test
  @Tag("nightly")
  void withoutAMajorityNothingIsAcknowledgedAndAllPartitionsReturnWithIt() {
    try (AuditedTopic topic = AuditedTopic.start(CLUSTER, "no-majority")) {
      for (RealNode node : CLUSTER.nodes()) {
        CLUSTER.network().cutFromPeers(party(node), CLUSTER.parties());
      }
      topic.awaitQuiet();
      long acknowledged = topic.load().acknowledged();
      Stopwatch.start().holdUntil(WITHOUT_MAJORITY);
      assertThat(topic.load().acknowledged())
          .as("acknowledged by nodes that hear of nobody")
          .isEqualTo(acknowledged);

      topic.watchGaps();
      CLUSTER.network().heal();
      topic.awaitFlow();
      topic.reportGaps("lost majority, from its return on", ALL);
      CLUSTER.restore();
      AuditedTopic.awaitAllInSync(CLUSTER, topic.name());
      topic.awaitFlow();
      topic.audit();
    }
  }

  /** A fault of the links around one node. */
  private interface Fault {
    void begin(Network network, Party node, List<Party> all);
  }

  private static void breakUnderLoad(
      AuditedTopic topic, RealNode victim, String event, Fault fault) {
    Set<Integer> led = topic.ledBy(victim);
    topic.watchGaps();
    fault.begin(CLUSTER.network(), party(victim), CLUSTER.parties());
    topic.awaitFlow();
    topic.reportGaps(event, led);
    CLUSTER.restore();
    AuditedTopic.awaitAllInSync(CLUSTER, topic.name());
    topic.awaitFlow();
    topic.audit();
  }

  /** How often nodes have logged a restart within their process. */
  private static long newBeginnings() {
    return CLUSTER.nodes().stream()
        .flatMap(node -> node.log().lines())
        .filter(line -> line.contains("restarting it"))
        .count();
  }

  private static Party party(RealNode node) {
    return Party.node(node.nodeId());
  }

  private static List<Party> peers(Party node, List<Party> all) {
    return all.stream().filter(party -> !party.equals(node)).toList();
  }
}
