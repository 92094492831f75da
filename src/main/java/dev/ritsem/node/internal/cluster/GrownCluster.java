package dev.ritsem.node.internal.cluster;

import dev.ritsem.base.config.Settings;
import dev.ritsem.node.internal.cluster.ClusterSettings.VoterAddress;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The first node of a cluster keeps settings that name it as the only voter. On an empty disk it
 * would form a second cluster, so it listens for a moment whether its own one greets it.
 */
final class GrownCluster {
  private static final Logger logger = LoggerFactory.getLogger("Cluster");

  /** The others may need three seconds to miss this node, and one to connect again. */
  private static final long LISTEN_MS = 5_000;

  private GrownCluster() {}

  /**
   * Nodes on loopback with Kafka's default settings, which tests start in large numbers, do not
   * wait.
   */
  static long listenMs(Settings settings, ClusterSettings cluster, Optional<String> clusterId) {
    boolean isMeantToGrow =
        settings.optional(ClusterSettings.ADDRESS).isPresent()
            || !NodeAddresses.isLoopback(cluster.address());
    return clusterId.isEmpty() && cluster.voter() && cluster.voters().size() == 1 && isMeantToGrow
        ? LISTEN_MS
        : 0;
  }

  /**
   * Keeps the voters of the running cluster, and restarts the node with them. If it has formed a
   * cluster of its own by now, its next start is refused for that cluster's id.
   */
  static void rejoin(List<VoterAddress> voters, KnownVoters known, Runnable restart) {
    logger.warn(
        "This node is configured as the only voter, but it is one of the voters {} of a running"
            + " cluster. Restarting to rejoin that cluster",
        voters.stream().map(voter -> voter.id() + "@" + voter.address()).toList());
    try {
      known.write(voters);
    } catch (IOException e) {
      logger.error("Cannot keep the voters; set {} to them", ClusterSettings.VOTERS.name(), e);
    }
    restart.run();
  }
}
