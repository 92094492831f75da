package dev.ritsem.tool.cli.cluster;

import dev.ritsem.client.internal.diagnostics.ClusterState;
import dev.ritsem.client.internal.diagnostics.ClusterState.Broker;
import dev.ritsem.client.internal.diagnostics.CommonSettings;
import dev.ritsem.tool.cli.command.ExitCode;
import dev.ritsem.tool.cli.command.ToolException;
import dev.ritsem.tool.cli.connection.ClusterSession;
import dev.ritsem.tool.cli.connection.ConnectionOptions;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * What a node needs to know of the cluster that it joins.
 *
 * @param brokers all that are registered
 * @param ids of all nodes, also of those that are down or only controllers
 * @param voters where those that keep the metadata listen for other nodes
 * @param settings of the first node that runs
 */
public record ClusterNodes(
    String clusterId,
    Collection<Broker> brokers,
    Set<Integer> ids,
    List<String> voters,
    CommonSettings settings) {
  public ClusterNodes {
    brokers = List.copyOf(brokers);
    ids = Set.copyOf(ids);
    voters = List.copyOf(voters);
  }

  /**
   * Asks a cluster.
   *
   * @throws ToolException if its only node has no address for others
   */
  public static ClusterNodes read(ConnectionOptions connection) {
    try (ClusterSession cluster = ClusterSession.openForDiagnostics(connection)) {
      ClusterState state = cluster.state();
      List<String> voters = cluster.await(cluster.monitor().voterAddresses());
      if (voters.isEmpty()) {
        Broker alone = state.brokers().values().iterator().next();
        throw new ToolException(
            ExitCode.FAILED,
            ("that node is running standalone. Restart it with an inter-node address, and keep"
                    + " these settings for every later start: --set ritsem.cluster.address=%2$s:25521 "
                    + "--set controller.quorum.voters=%1$s@%2$s:25521")
                .formatted(alone.id(), alone.host()));
      }
      Set<Integer> ids = new HashSet<>(state.brokers().keySet());
      cluster.await(cluster.monitor().quorumMembers()).forEach(member -> ids.add(member.id()));
      int first =
          state.brokers().values().stream()
              .filter(Broker::up)
              .mapToInt(Broker::id)
              .min()
              .orElseThrow(() ->
                  new ToolException(ExitCode.UNREACHABLE, "no node in the cluster is available"));
      CommonSettings settings = cluster.await(cluster.monitor().commonSettings(first));
      return new ClusterNodes(state.clusterId(), state.brokers().values(), ids, voters, settings);
    }
  }
}
