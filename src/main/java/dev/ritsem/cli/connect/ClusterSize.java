package dev.ritsem.cli.connect;

import dev.ritsem.cli.tool.ConnectionOptions;
import dev.ritsem.cli.tool.ToolCluster;

/** The number of a cluster's nodes, which limits the replicas of new topics. */
final class ClusterSize {
  private ClusterSize() {}

  static int of(ConnectionOptions connection) {
    try (ToolCluster cluster = ToolCluster.open(connection)) {
      return cluster.await(cluster.admin().describeCluster()).brokers().size();
    }
  }
}
