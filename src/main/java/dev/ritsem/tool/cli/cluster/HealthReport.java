package dev.ritsem.tool.cli.cluster;

import dev.ritsem.client.admin.Health;
import dev.ritsem.client.admin.Health.Problem;
import dev.ritsem.tool.cli.connection.ClusterSession;
import dev.ritsem.tool.cli.connection.ConnectionOptions;
import java.io.PrintWriter;
import java.util.Set;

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
    try (ClusterSession cluster = ClusterSession.openForDiagnostics(connection)) {
      return cluster.await(cluster.monitor().health(cluster.state()));
    }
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
