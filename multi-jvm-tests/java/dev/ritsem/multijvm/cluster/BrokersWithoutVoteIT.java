package dev.ritsem.multijvm.cluster;

import static dev.ritsem.testing.Patience.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.multijvm.RealCluster;
import dev.ritsem.multijvm.RealNode;
import dev.ritsem.multijvm.link.Party;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Three voters, and three brokers that monitor only them. */
@Tag("nightly")
@Tag("alone")
@Timeout(600)
class BrokersWithoutVoteIT {
  private static final int VOTERS = 3;

  @RegisterExtension
  final RealCluster cluster = RealCluster.of(6).withVoters(VOTERS).behindProxies();

  @TempDir private Path directory;

  @Test
  void noNodeRestartsWhenAllStartTogetherAndOthersComeAndGo() {
    cluster.start(directory);
    try (AuditedTopic topic = AuditedTopic.start(cluster, "come-and-go")) {
      cluster.node(1).kill();
      cluster.node(4).kill();
      cluster.restore();
      cluster.node(5).stop();
      cluster.restore();

      topic.awaitFlow();
      topic.audit();
    }
    assertThat(cluster.nodes()).noneMatch(node -> node.log().contains("restarting it"));
  }

  @Test
  void anIsolatedBrokerRestartsAloneAndRejoinsWithoutALinkToAnother() {
    cluster.start(directory);
    // Akka's leader, which decides about downing, is the member with the lowest address.
    List<RealNode> brokers =
        cluster.nodes().stream()
            .skip(VOTERS)
            .sorted(Comparator.comparingInt(node -> cluster.remotingOf(node).getPort()))
            .toList();
    RealNode isolated = brokers.get(0);
    cluster.network().isolate(Party.node(isolated.nodeId()), cluster.parties());
    await("the isolated broker restarts", () -> isolated.log().contains("restarting it"));

    cluster.network().heal();
    cluster.network().separate(Party.node(isolated.nodeId()), Party.node(brokers.get(1).nodeId()));

    cluster.awaitAll();
    assertThat(cluster.others(isolated)).noneMatch(node -> node.log().contains("restarting it"));
  }

  @Test
  void brokersFindVotersThatHaveFormedAnotherCluster() {
    cluster.start(directory);
    List<RealNode> voters = cluster.nodes().subList(0, VOTERS);
    List<RealNode> brokers = cluster.nodes().subList(VOTERS, cluster.nodes().size());
    try (AuditedTopic topic = AuditedTopic.start(cluster, "new-voters")) {
      voters.forEach(RealNode::kill);
      brokers.forEach(RealNode::pause);
      voters.forEach(RealNode::launch);
      voters.forEach(RealNode::awaitReady);
      brokers.forEach(RealNode::resume);

      cluster.awaitAll();
      AuditedTopic.awaitAllInSync(cluster, topic.name());
      topic.awaitFlow();
      topic.audit();
    }
  }
}
