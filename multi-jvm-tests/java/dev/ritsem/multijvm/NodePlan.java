package dev.ritsem.multijvm;

import dev.ritsem.testkit.FreePorts;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Everything about a node that stays the same from one start to the next.
 *
 * @param nodeId id of the node, from 1
 * @param clients where clients reach it
 * @param brokers where other brokers reach it by TLS; null if they use the port of clients
 * @param peers where the other nodes' control messages reach it; null for a node that stands alone
 * @param voters the nodes that keep the metadata, this one included; empty for a node that stands
 *     alone
 * @param dataDirectory the directory that holds the node's state
 */
record NodePlan(
    int nodeId,
    Port clients,
    @Nullable Port brokers,
    @Nullable Port peers,
    List<Voter> voters,
    Path dataDirectory,
    NodeOptions options) {
  private static final String LOOPBACK = "127.0.0.1";

  /**
   * A port, possibly with a proxy.
   *
   * @param bound the port of the node
   * @param advertised the port that others use: the same, or the proxy's
   */
  record Port(String host, int bound, int advertised) {
    Port(int bound, int advertised) {
      this(LOOPBACK, bound, advertised);
    }

    static Port direct() {
      return at(LOOPBACK);
    }

    static Port at(String host) {
      int port = FreePorts.next();
      return new Port(host, port, port);
    }

    static Port behindProxy() {
      return new Port(FreePorts.next(), FreePorts.next());
    }
  }

  /**
   * A node that keeps the metadata.
   *
   * @param port where its peers reach it
   */
  record Voter(int nodeId, String host, int port) {}

  NodePlan {
    voters = List.copyOf(voters);
    if (voters.isEmpty() != (peers == null)) {
      throw new IllegalArgumentException(
          "a node of a cluster has a port for its peers, and voters");
    }
  }

  static NodePlan alone(int nodeId, Path dataDirectory, NodeOptions options) {
    return new NodePlan(nodeId, Port.direct(), null, null, List.of(), dataDirectory, options);
  }

  List<Port> ports() {
    return Stream.of(clients, brokers, peers).filter(Objects::nonNull).toList();
  }

  boolean isClustered() {
    return !voters.isEmpty();
  }
}
