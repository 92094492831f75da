package dev.ritsem.cli.insight;

import dev.ritsem.cli.tool.AnnouncedWait;
import dev.ritsem.cli.tool.ExitCode;
import dev.ritsem.cli.tool.ToolCluster;
import dev.ritsem.cli.tool.ToolException;
import dev.ritsem.insight.ClusterState;
import dev.ritsem.insight.DrainPlan;
import dev.ritsem.insight.NodeDrain;
import dev.ritsem.insight.NodeDrain.RemainingReplicas;
import dev.ritsem.insight.RestartCheck;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Moves the leaderships of a node to others, and back. */
@Command(
    name = "drain",
    description = {
      "Move all leaderships of a node to other in-sync replicas, and keep them there.",
      "A node that stops does so by itself; drain it before longer work, or to spare a slow node."
    },
    footer = {
      "",
      "Examples:",
      "  ritsem drain 2",
      "  ritsem drain 2 --undo      lets it lead its share again",
      "  ritsem drain 2 --replicas  empties it for good; again: shows what is left",
      "",
      "Exit codes: 0 done; 1 some partitions have no other replica in sync, or no other node."
    })
public final class DrainCommand extends InsightCommand {
  private static final int CHECKS = 20;
  private static final Duration INTERVAL = Duration.ofMillis(500);

  @Parameters(paramLabel = "NODE", description = "Its node.id.")
  private int node;

  @Option(names = "--undo", description = "Move leaderships back to the node, up to its share.")
  private boolean undo;

  @Option(
      names = "--replicas",
      description =
          "Move its replicas to other nodes too, except to cordoned ones. Takes as long as copying"
              + " them.")
  private boolean replicas;

  /** The result. */
  record Result(int node, int moved, int leads, RestartCheck restart) {}

  @Override
  int run(ToolCluster cluster) {
    if (replicas && undo) {
      throw new ToolException(ExitCode.USAGE, "--replicas cannot be undone");
    }
    return replicas ? empty(cluster) : moveLeaderships(cluster);
  }

  private int empty(ToolCluster cluster) {
    ClusterState state = cluster.state();
    RemainingReplicas result =
        cluster.await(cluster.admin().prepareDrain(node).moveReplicas(state));
    if (result.replicas() == 0 && !state.brokers().containsKey(node)) {
      throw new ToolException(ExitCode.FAILED, "there is no node " + node);
    }
    if (printsTable()) {
      out()
          .printf(
              "Node %d has %d replicas; %d of them move to other nodes.%n",
              node, result.replicas(), result.moving());
    } else {
      print(result);
    }
    return result.moving() == result.replicas() ? ExitCode.OK : ExitCode.FAILED;
  }

  private int moveLeaderships(ToolCluster cluster) {
    ClusterState state = cluster.state();
    NodeDrain drain = cluster.admin().prepareDrain(node);
    int moved =
        cluster.await(undo ? drain.restoreLeaderships(state) : drain.moveLeaderships(state));
    int expected = undo ? new DrainPlan(state, node).led() + moved : 0;
    for (int i = 0; i < CHECKS && moved > 0; i++) {
      int leads = new DrainPlan(state, node).led();
      if (undo ? leads >= expected : leads == 0) {
        break;
      }
      AnnouncedWait.pause(INTERVAL);
      state = cluster.state();
    }
    int leads = new DrainPlan(state, node).led();
    RestartCheck restart = cluster.await(cluster.monitor().canRestart(state, node));
    Result result = new Result(node, moved, leads, restart);
    if (printsTable()) {
      out()
          .printf(
              "Moved %d leaderships %s node %d; it leads %d now. May it restart? %s: %s%n",
              moved,
              undo ? "to" : "from",
              node,
              leads,
              result.restart().allowed() ? "yes" : "no",
              result.restart().reason());
    } else {
      print(result);
    }
    return undo || leads == 0 ? ExitCode.OK : ExitCode.FAILED;
  }
}
