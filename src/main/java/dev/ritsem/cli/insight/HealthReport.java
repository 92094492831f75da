package dev.ritsem.cli.insight;

import dev.ritsem.calls.BalanceReport;
import dev.ritsem.cli.tool.ConnectionOptions;
import dev.ritsem.cli.tool.ToolCluster;
import dev.ritsem.insight.Balancing;
import dev.ritsem.insight.ClusterState;
import dev.ritsem.insight.ConnectorReader;
import dev.ritsem.insight.Connectors;
import dev.ritsem.insight.GroupLags;
import dev.ritsem.insight.GroupReader;
import dev.ritsem.insight.Health;
import dev.ritsem.insight.Health.Problem;
import dev.ritsem.insight.LogDirectoryReader.LogDirectories;
import dev.ritsem.model.SystemClock;
import java.io.PrintWriter;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/** The health of a cluster with its problems, for all commands that show it. */
public final class HealthReport {
  /** Kinds of problems whose text has the examples. */
  private static final Set<String> IN_TEXT = Set.of("nodes-down", "unknown");

  private HealthReport() {}

  /**
   * Reads the health of a cluster.
   *
   * @throws RuntimeException if no node responds
   */
  public static Health read(ConnectionOptions connection) {
    try (ToolCluster cluster = ToolCluster.open(connection)) {
      return read(cluster, new GroupReader(cluster.reader(), SystemClock.INSTANCE));
    }
  }

  /**
   * The same through open connections.
   *
   * @param groups keeps the reading before this one
   */
  static Health read(ToolCluster cluster, GroupReader groups) {
    ClusterState state = cluster.state();
    CompletionStage<LogDirectories> disks = cluster.reader().logDirectories(state);
    CompletionStage<GroupLags> lags = groups.read(state);
    CompletionStage<Connectors> connectors = new ConnectorReader(cluster.reader()).read(state);
    CompletionStage<BalanceReport> balancer = new Balancing(cluster.reader()).status(state);
    return Health.of(state, cluster.await(disks), cluster.await(lags))
        .with(cluster.await(connectors))
        .with(cluster.await(balancer));
  }

  /** Prints the summary, and each problem with the next step. */
  public static void print(Health health, PrintWriter out) {
    out.printf("%s: %s%n", health.status(), health.summary());
    for (Problem problem : health.problems()) {
      out.printf("  %s. %s.%n", problem.text(), problem.next());
      if (!problem.examples().isEmpty() && !IN_TEXT.contains(problem.kind())) {
        boolean sentences = problem.examples().get(0).contains(": ");
        out.printf(
            "    %s%s%n",
            String.join(sentences ? System.lineSeparator() + "    " : " ", problem.examples()),
            problem.count() > problem.examples().size() ? " …" : "");
      }
    }
  }
}
