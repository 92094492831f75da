package dev.ritsem.tool.cli.cluster;

import dev.ritsem.client.admin.RestartCheck;
import dev.ritsem.client.internal.diagnostics.ClusterState;
import dev.ritsem.client.internal.diagnostics.DrainPlan;
import dev.ritsem.client.internal.diagnostics.NodeDrain;
import dev.ritsem.client.internal.diagnostics.NodeDrain.RemainingReplicas;
import dev.ritsem.tool.cli.command.ExitCode;
import dev.ritsem.tool.cli.command.ToolException;
import dev.ritsem.tool.cli.connection.ClusterSession;
import dev.ritsem.tool.cli.output.AnnouncedWait;
import dev.ritsem.tool.cli.output.Plural;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Moves the leaderships of a node to others, and back. */
@Command(
    name = "drain",
    description = {
      "Move all partition leadership from a node to other in-sync replicas, and keep it there.",
      "A node hands over leadership when it shuts down. Drain it for long maintenance or if it is slow."
    },
    footer = {
      "",
      "Examples:",
      "  ritsem drain 2",
      "  ritsem drain 2 --undo      let the node lead partitions again",
      "  ritsem drain 2 --replicas  also move its replicas away; repeat to see the progress",
      "",
      "Exit codes: 0 success; 1 some partitions have no other in-sync replica or no node to move to."
    })
public final class DrainCommand extends DiagnosticCommand {
  private static final int CHECKS = 20;
  private static final Duration INTERVAL = Duration.ofMillis(500);

  @Parameters(paramLabel = "NODE", description = "The node ID.")
  private int node;

  @Option(names = "--undo", description = "Move the node's share of leadership back to it.")
  private boolean undo;

  @Option(
      names = "--replicas",
      description =
          "Also move the node's replicas to other nodes that are not cordoned. This copies their data.")
  private boolean replicas;

  /** The result. */
  record Result(int node, int moved, int leads, RestartCheck restart) {}

  @Override
  protected int run(ClusterSession cluster) {
    if (replicas && undo) {
      throw new ToolException(ExitCode.USAGE, "--replicas cannot be undone");
    }
    return replicas ? empty(cluster) : moveLeaderships(cluster);
  }

  private int empty(ClusterSession cluster) {
    ClusterState state = cluster.state();
    RemainingReplicas result = cluster.await(cluster.operations().drain(node).moveReplicas(state));
    if (result.replicas() == 0 && !state.brokers().containsKey(node)) {
      throw new ToolException(ExitCode.FAILED, "there is no node " + node);
    }
    if (printsTable()) {
      out()
          .printf(
              "Node %s has %s; moving %s to other nodes.%n",
              node, Plural.of(result.replicas(), "replica"), result.moving());
    } else {
      print(result);
    }
    return result.moving() == result.replicas() ? ExitCode.OK : ExitCode.FAILED;
  }

  private int moveLeaderships(ClusterSession cluster) {
    ClusterState state = cluster.state();
    NodeDrain drain = cluster.operations().drain(node);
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
              "Moved %s %s node %s; it now leads %s. Safe to restart? %s: %s%n",
              Plural.of(moved, "leadership"),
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
