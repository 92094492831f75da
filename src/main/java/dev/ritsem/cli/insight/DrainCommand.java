package dev.ritsem.cli.insight;

import dev.ritsem.cli.tool.AnnouncedWait;
import dev.ritsem.cli.tool.ExitCode;
import dev.ritsem.cli.tool.ToolCluster;
import dev.ritsem.cli.tool.ToolException;
import dev.ritsem.insight.ClusterState;
import dev.ritsem.insight.DrainPlan;
import dev.ritsem.insight.ReplicaMover;
import dev.ritsem.insight.ReplicaMover.Move;
import dev.ritsem.insight.RestartCheck;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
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

  /**
   * What is left on the node.
   *
   * @param moving how many of its replicas are being copied to other nodes
   */
  record Emptied(int node, int replicas, int moving) {}

  @Override
  int run(ToolCluster cluster) {
    if (replicas && undo) {
      throw new ToolException(ExitCode.USAGE, "--replicas cannot be undone");
    }
    return replicas ? empty(cluster) : moveLeaderships(cluster);
  }

  private int empty(ToolCluster cluster) {
    ClusterState state = cluster.state();
    ReplicaMover mover = new ReplicaMover(cluster.reader());
    Set<TopicPartition> moving = cluster.await(mover.movingSince(state));
    Set<Integer> cordoned = cluster.await(cluster.reader().cordoned(state));
    DrainPlan plan = new DrainPlan(state, node);
    List<Move> moves = plan.replicasAway(moving, cordoned);
    cluster.await(mover.move(moves));
    List<TopicPartition> left = plan.replicas();
    if (left.isEmpty() && !state.brokers().containsKey(node)) {
      throw new ToolException(ExitCode.FAILED, "there is no node " + node);
    }
    int begun = (int) left.stream().filter(moving::contains).count();
    Emptied result = new Emptied(node, left.size(), begun + moves.size());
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
    ReplicaMover mover = new ReplicaMover(cluster.reader());
    Set<TopicPartition> moving = cluster.await(mover.movingSince(state));
    // Another order would keep the replicas that a partition is about to lose.
    DrainPlan plan = new DrainPlan(state, node);
    List<Move> moves =
        (undo ? plan.leadershipsBack() : plan.leadershipsAway())
            .stream().filter(move -> !moving.contains(move.partition())).toList();
    cluster.await(mover.move(moves));
    int expected = undo ? plan.led() + moves.size() : 0;
    for (int i = 0; i < CHECKS && !moves.isEmpty(); i++) {
      int leads = new DrainPlan(state, node).led();
      if (undo ? leads >= expected : leads == 0) {
        break;
      }
      AnnouncedWait.pause(INTERVAL);
      state = cluster.state();
    }
    int leads = new DrainPlan(state, node).led();
    RestartCheck restart =
        RestartCheck.of(state, cluster.await(cluster.reader().logDirectories(state)), node);
    Result result = new Result(node, moves.size(), leads, restart);
    if (printsTable()) {
      out()
          .printf(
              "Moved %d leaderships %s node %d; it leads %d now. May it restart? %s: %s%n",
              moves.size(),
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
