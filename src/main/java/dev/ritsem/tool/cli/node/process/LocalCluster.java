package dev.ritsem.tool.cli.node.process;

import dev.ritsem.tool.cli.command.ExitCode;
import dev.ritsem.tool.cli.command.ToolException;
import dev.ritsem.tool.cli.connection.PidFile;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * A cluster on this machine: which node has which ports, directory and settings.
 *
 * @param nodes how many
 * @param port of the first node's listener; the others have the next ones
 * @param clusterPort the first node's among nodes; the others have the next ones
 * @param data below which each node has a directory
 * @param voters how many of them, the first ones, keep the metadata; the same for as long as the
 *     cluster exists, also when nodes are added
 * @param given settings of all nodes, which override those made here
 */
record LocalCluster(
    int nodes, int port, int clusterPort, Path data, int voters, GivenSettings given) {
  static final int NODES_MAX = 9;

  private static final String HOST = "localhost";
  private static final int FACTOR_MAX = 3;
  private static final int VOTERS_MAX = 5;

  /** A cluster that is new. */
  LocalCluster(int nodes, int port, int clusterPort, Path data) {
    this(nodes, port, clusterPort, data, votersOf(nodes), GivenSettings.NONE);
  }

  // An odd number, for an even one survives no more losses.
  private static int votersOf(int nodes) {
    int most = Math.min(nodes, VOTERS_MAX);
    return most % 2 == 0 ? most - 1 : most;
  }

  /** The data directory of a node. */
  Path directory(int node) {
    return data.resolve(PidFile.NODE_DIRECTORY_PREFIX + node);
  }

  /** The numbers of its nodes, without those that have left. */
  List<Integer> members() {
    return IntStream.rangeClosed(1, nodes)
        .filter(node -> !LeavingNodes.hasLeft(directory(node)))
        .boxed()
        .toList();
  }

  String bootstrapServers() {
    return members().stream().map(node -> HOST + ":" + port(node)).collect(Collectors.joining(","));
  }

  /** Copies of each partition that a cluster of this size should have. */
  int replicationFactor() {
    return Math.min(nodes, FACTOR_MAX);
  }

  /** The settings of a node as key=value; of two with the same key the later one counts. */
  List<String> settings(int node) {
    int factor = replicationFactor();
    List<String> settings = new ArrayList<>();
    Collections.addAll(
        settings,
        "node.id=" + node,
        "listeners=PLAINTEXT://" + HOST + ":" + port(node),
        "log.dirs=" + directory(node),
        "ritsem.cluster.address=127.0.0.1:" + clusterPort(node),
        "controller.quorum.voters=" + voterAddresses(),
        "default.replication.factor=" + factor,
        "min.insync.replicas=" + minInSync());
    settings.addAll(given.assignments());
    return settings;
  }

  /**
   * Makes sure that the ports of these nodes are free.
   *
   * @throws ToolException that names those that are not
   */
  void checkPorts(Set<Integer> starting) {
    List<String> taken = new ArrayList<>();
    for (int node : starting) {
      for (int wanted : List.of(port(node), clusterPort(node))) {
        if (!isFree(wanted)) {
          taken.add("%s (node %s)".formatted(wanted, node));
        }
      }
    }
    if (!taken.isEmpty()) {
      throw new ToolException(
          ExitCode.NODE,
          "%s is in use: stop the program that uses it, or choose other ports with --port and --cluster-port"
              .formatted(String.join(", ", taken)));
    }
  }

  private int port(int node) {
    return port + node - 1;
  }

  private int clusterPort(int node) {
    return clusterPort + node - 1;
  }

  private int minInSync() {
    return replicationFactor() / 2 + 1;
  }

  private String voterAddresses() {
    return IntStream.rangeClosed(1, voters)
        .mapToObj(node -> node + "@127.0.0.1:" + clusterPort(node))
        .collect(Collectors.joining(","));
  }

  private static boolean isFree(int port) {
    try (ServerSocket socket = new ServerSocket()) {
      socket.setReuseAddress(true);
      socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
      return true;
    } catch (IOException e) {
      return false;
    }
  }
}
