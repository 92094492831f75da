package dev.ritsem.tool.cli.connect;

import dev.ritsem.tool.cli.connection.ClusterSession;
import dev.ritsem.tool.cli.connection.ConnectionOptions;

/** The number of a cluster's nodes, which limits the replicas of new topics. */
final class ClusterSize {
  private ClusterSize() {}

  static int of(ConnectionOptions connection) {
    try (ClusterSession cluster = ClusterSession.openForDiagnostics(connection)) {
      return cluster.await(cluster.admin().describeCluster()).brokers().size();
    }
  }
}
