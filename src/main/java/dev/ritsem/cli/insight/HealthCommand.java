package dev.ritsem.cli.insight;

import dev.ritsem.cli.tool.AnnouncedWait;
import dev.ritsem.cli.tool.ExitCode;
import dev.ritsem.cli.tool.TextTable;
import dev.ritsem.cli.tool.ToolCluster;
import dev.ritsem.insight.ClusterState;
import dev.ritsem.insight.Health;
import dev.ritsem.insight.Health.Node;
import dev.ritsem.insight.Health.Status;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Shows whether a cluster does its work. */
@Command(
    name = "health",
    description = "Show whether the cluster does its work, and if not, what to look at first.",
    footer = {
      "",
      "Examples:",
      "  ritsem health",
      "  ritsem health --watch --exit-when-healthy     in a script, after a restart",
      "",
      "Exit codes: 0 healthy; 1 not; 5 no broker answered."
    })
public final class HealthCommand extends InsightCommand {
  private static final Duration INTERVAL = Duration.ofSeconds(2);

  @Option(names = "--watch", description = "Stay, and print each change.")
  private boolean watch;

  @Option(
      names = "--exit-when-healthy",
      description = "With --watch: leave when nodes and partitions are well. Groups may be behind.")
  private boolean exitWhenHealthy;

  @Override
  int run(ToolCluster cluster) {
    Health last = print(cluster, null);
    while (watch && !(exitWhenHealthy && last.isServing())) {
      AnnouncedWait.pause(INTERVAL);
      last = print(cluster, last);
    }
    return (watch && exitWhenHealthy) || last.status() == Status.HEALTHY
        ? ExitCode.OK
        : ExitCode.FAILED;
  }

  private Health print(ToolCluster cluster, @Nullable Health last) {
    Health health = cluster.await(cluster.monitor().health(cluster.state()));
    if (!health.equals(last)) {
      if (printsTable()) {
        table(health);
      } else {
        print(health);
      }
    }
    return health;
  }

  private void table(Health health) {
    HealthReport.print(health, out());
    TextTable nodes =
        new TextTable(List.of("NODE", "ADDRESS", "STATE", "LEADS", "REPLICAS", "RESTART"));
    // Only a controller notices that a node has gone.
    String up = health.controller() == ClusterState.NONE ? "unknown" : "up";
    for (Node node : health.nodes()) {
      nodes.add(
          List.of(
              node.controller() ? node.id() + " (controller)" : node.id(),
              node.address(),
              node.up() ? up : "down",
              node.leads(),
              node.replicas(),
              (node.restart().allowed() ? "yes: " : "no: ") + node.restart().reason()));
    }
    nodes.print(out());
    out().flush();
  }
}
