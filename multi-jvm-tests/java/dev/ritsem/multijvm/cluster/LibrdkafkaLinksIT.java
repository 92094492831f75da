package dev.ritsem.multijvm.cluster;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.ritsem.multijvm.RealCluster;
import dev.ritsem.multijvm.RealNode;
import dev.ritsem.multijvm.Stopwatch;
import dev.ritsem.multijvm.link.Party;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * What librdkafka's idempotent producer notices of nodes that stand still or lose each other: it
 * stores every record once and in order, and the longest time without an acknowledgement is
 * printed. Skipped where confluent's Python client is not installed.
 */
@Tag("nightly")
@Timeout(600)
class LibrdkafkaLinksIT {
  private static final Duration BROKEN = Duration.ofSeconds(8);
  private static final Duration PAUSED = Duration.ofSeconds(5);

  @RegisterExtension static final RealCluster CLUSTER = RealCluster.of(3).behindProxies();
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
  void aLeaderIsPaused() {
    try (LibrdkafkaLoad load = LibrdkafkaLoad.start(CLUSTER, "paused-a", "paused-b")) {
      for (RealNode victim : CLUSTER.nodes()) {
        // Its requests to the paused node get no response before the node continues.
        victim.pause();
        Stopwatch.start().holdUntil(PAUSED);
        victim.resume();
        load.reportGap(
            "SIGSTOP of node %d for %d s, that included"
                .formatted(victim.nodeId(), PAUSED.toSeconds()));
        AuditedTopic.awaitAllInSync(CLUSTER, "paused-a");
        AuditedTopic.awaitAllInSync(CLUSTER, "paused-b");
      }
      load.audit();
    }
  }

  @Test
  void theMajorityIsLostAndReturns() {
    try (LibrdkafkaLoad load = LibrdkafkaLoad.start(CLUSTER, "majority-a", "majority-b")) {
      for (RealNode node : CLUSTER.nodes()) {
        CLUSTER.network().cutFromPeers(Party.node(node.nodeId()), CLUSTER.parties());
      }
      Stopwatch cut = Stopwatch.start();
      cut.holdUntil(BROKEN);
      CLUSTER.network().heal();
      load.reportGap("no majority for " + BROKEN.toSeconds() + " s, that included");
      CLUSTER.restore();
      load.audit();
    }
  }

  @Test
  void twoNodesLoseEachOther() {
    try (LibrdkafkaLoad load = LibrdkafkaLoad.start(CLUSTER, "apart-a", "apart-b")) {
      for (int id = 1; id <= 3; id++) {
        CLUSTER.network().separate(Party.node(id), Party.node(1 + id % 3));
        load.reportGap("nodes %d and %d lose each other".formatted(id, 1 + id % 3));
        CLUSTER.restore();
        AuditedTopic.awaitAllInSync(CLUSTER, "apart-a");
        AuditedTopic.awaitAllInSync(CLUSTER, "apart-b");
      }
      load.audit();
    }
  }
}
