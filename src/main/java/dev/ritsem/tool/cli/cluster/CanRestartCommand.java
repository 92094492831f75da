package dev.ritsem.tool.cli.cluster;

import dev.ritsem.client.admin.RestartCheck;
import dev.ritsem.tool.cli.command.ExitCode;
import dev.ritsem.tool.cli.connection.ClusterSession;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Tells whether a node may be restarted. */
@Command(
    name = "can-restart",
    description = "Check whether a node can be restarted now without interrupting clients.",
    footer = {
      "",
      "The answer is no if a partition has no other replica, or the cluster has fewer than three",
      "voters. Waiting does not help in those cases: add replicas or nodes, or use --accept-outage.",
      "The answer is also no while the node may have the last good copy of a damaged partition.",
      "",
      "Example:",
      "  until ritsem can-restart 2; do sleep 5; done; systemctl restart ritsem",
      "",
      "Exit codes: 0 yes; 1 no; 5 no broker responded."
    })
public final class CanRestartCommand extends DiagnosticCommand {
  @Parameters(paramLabel = "NODE", description = "The node ID.")
  private int node;

  @Option(
      names = "--accept-outage",
      description = "Answer yes if an outage is unavoidable no matter when this node restarts.")
  private boolean acceptsOutage;

  @Override
  protected int run(ClusterSession cluster) {
    RestartCheck check = cluster.await(cluster.monitor().canRestart(cluster.state(), node));
    if (acceptsOutage && check.isOutageInevitable()) {
      check = new RestartCheck(true, true, "you accept that " + check.reason());
    }
    if (printsTable()) {
      out().printf("%s: %s%n", check.allowed() ? "yes" : "no", check.reason());
      if (!check.allowed() && check.isOutageInevitable()) {
        out()
            .println(
                "Waiting does not help. Add replicas (topics --alter --replication-factor) or nodes, or use --accept-outage.");
      }
    } else {
      print(check);
    }
    return check.allowed() ? ExitCode.OK : ExitCode.FAILED;
  }
}
