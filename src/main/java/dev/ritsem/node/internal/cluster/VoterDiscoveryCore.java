package dev.ritsem.node.internal.cluster;

import dev.ritsem.node.internal.cluster.ClusterSettings.VoterAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * The decisions of {@link VoterDiscovery}. A node that knows the voters tells them. If none does,
 * the cluster is new, and its voters are the nodes at all given addresses. Only one of them may
 * conclude that: another node may have been given a part of the addresses.
 */
final class VoterDiscoveryCore {
  private final List<NodeAddress> servers;
  private final boolean isServer;
  private final Map<NodeAddress, VoterAddress> found = new HashMap<>();
  private List<VoterAddress> reported = List.of();

  /**
   * @param self this node
   * @param servers where to ask first
   */
  VoterDiscoveryCore(VoterAddress self, List<NodeAddress> servers) {
    this.servers = List.copyOf(servers);
    this.isServer = servers.contains(self.address());
    found.put(self.address(), self);
  }

  /**
   * A node has responded.
   *
   * @param voters that it knows; empty if it looks for them, too
   */
  void onAnswer(NodeAnnouncement from, List<VoterAddress> voters) {
    found.put(from.address(), new VoterAddress(from.id(), from.address()));
    // A member of a cluster knows better than a node whose settings may be older.
    if (!voters.isEmpty() && (reported.isEmpty() || from.member())) {
      reported = List.copyOf(voters);
    }
  }

  /** The addresses that have not responded. */
  List<NodeAddress> missing() {
    return servers.stream().filter(server -> !found.containsKey(server)).toList();
  }

  /** The voters, when they are known. */
  Optional<List<VoterAddress>> voters() {
    if (!reported.isEmpty()) {
      return Optional.of(reported);
    }
    return isServer && missing().isEmpty()
        ? Optional.of(servers.stream().map(found::get).map(Objects::requireNonNull).toList())
        : Optional.empty();
  }
}
