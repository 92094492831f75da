package dev.ritsem.cli.insight;

import dev.ritsem.cli.process.LocalNodes;
import dev.ritsem.cli.tool.AnnouncedWait;
import dev.ritsem.cli.tool.ExitCode;
import dev.ritsem.cli.tool.Launcher;
import dev.ritsem.cli.tool.ToolCluster;
import dev.ritsem.cli.tool.ToolException;
import dev.ritsem.insight.ClusterState;
import dev.ritsem.insight.Departure;
import dev.ritsem.insight.DepartureStep;
import dev.ritsem.insight.DepartureStep.AddVoter;
import dev.ritsem.insight.DepartureStep.AwaitCopies;
import dev.ritsem.insight.DepartureStep.Cordon;
import dev.ritsem.insight.DepartureStep.Forget;
import dev.ritsem.insight.DepartureStep.Gone;
import dev.ritsem.insight.DepartureStep.HiddenReplicas;
import dev.ritsem.insight.DepartureStep.LastCopy;
import dev.ritsem.insight.DepartureStep.MoveReplicas;
import dev.ritsem.insight.DepartureStep.OnlyVoter;
import dev.ritsem.insight.DepartureStep.RemoveVoter;
import dev.ritsem.insight.DepartureStep.Stop;
import dev.ritsem.insight.DepartureStep.Stuck;
import java.io.PrintWriter;
import java.time.Duration;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RetriableException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Has a node leave the cluster for good. */
@Command(
    name = "leave",
    description = {
      "Have a node leave the cluster for good: its replicas and its part of the metadata go to",
      "other nodes, and then it is forgotten. Clients continue meanwhile."
    },
    footer = {
      "",
      "It takes as long as copying the replicas. If it is interrupted, call it again: it continues.",
      "A node that was started on this machine is stopped, too.",
      "A node cannot leave while it may have the last good copy of a damaged partition.",
      "",
      "Examples:",
      "  ritsem leave 3",
      "  ritsem leave 3 --cancel    lets the node stay, as long as it has not stopped",
      "",
      "Exit codes: 0 the node is gone; 1 it cannot leave, with the reason; 5 the cluster did not answer."
    })
public final class LeaveCommand extends InsightCommand {
  private static final Duration INTERVAL = Duration.ofMillis(500);

  /** Of one step. A change of the voters takes up to 20 s to fail. */
  private static final int TRIES = 20;

  @Parameters(paramLabel = "NODE", description = "Its node.id.")
  private int node;

  @Option(names = "--cancel", description = "Let the node stay, and give it new replicas again.")
  private boolean cancel;

  private final LocalNodes local;

  /** What was reported last. */
  private String reported = "";

  /** The result. */
  record Result(int node, boolean member) {}

  public LeaveCommand(LocalNodes local) {
    this.local = local;
  }

  /** The nodes of this machine. */
  public interface LocalNodes {
    /** Stops a node and waits for its end; returns false if it does not run here. */
    boolean stop(String clusterId, int node, PrintWriter err);

    /** Notes that a node has left, if its data are here. */
    void forget(String clusterId, int node, PrintWriter err);
  }

  @Override
  int run(ToolCluster cluster) {
    ClusterState before = cluster.state();
    if (!before.brokers().containsKey(node)) {
      throw new ToolException(
          ExitCode.FAILED, "the cluster has no node %d; it may have left already".formatted(node));
    }
    Departure departure = cluster.admin().prepareDeparture(node);
    if (cancel) {
      cluster.await(departure.cancel());
      return end("Node %d stays, and gets new replicas again.".formatted(node), true);
    }
    while (true) {
      DepartureStep step = carryOut(cluster, departure);
      if (step instanceof Gone) {
        local.forget(before.clusterId(), node, connection().err());
        return end("Node %d has left the cluster.".formatted(node), false);
      }
      AnnouncedWait.pause(INTERVAL);
    }
  }

  /** A request may fail while leaders or the controller move. */
  private DepartureStep carryOut(ToolCluster cluster, Departure departure) {
    for (int failures = 1; ; failures++) {
      try {
        ClusterState state = cluster.state();
        DepartureStep step = cluster.awaitAttempt(departure.next(state));
        report(step);
        cluster.awaitAttempt(departure.begin(step));
        if (step instanceof Stop) {
          stop(state.clusterId());
        }
        return step;
      } catch (RetriableException e) {
        if (failures == TRIES) {
          throw e;
        }
        report("Trying again: " + e.getMessage());
        AnnouncedWait.pause(INTERVAL);
      }
    }
  }

  private void stop(String clusterId) {
    if (!local.stop(clusterId, node, connection().err())) {
      report(
          "Node %d has nothing left. Stop it on its machine, and this command goes on: %s"
              .formatted(node, Launcher.commandLine("stop", "--node-id", Integer.toString(node))));
    }
  }

  private int end(String text, boolean member) {
    if (printsTable()) {
      out().println(text);
      out().flush();
    } else {
      print(new Result(node, member));
    }
    return ExitCode.OK;
  }

  private void report(DepartureStep step) {
    if (step instanceof Cordon) {
      report("Node %d gets no new replicas from now on.".formatted(node));
    } else if (step instanceof MoveReplicas replicas) {
      report("%d replicas move to other nodes.".formatted(replicas.moves().size()));
    } else if (step instanceof AwaitCopies copies) {
      TopicPartition blocked = copies.blocked();
      report(
          blocked == null
              ? "%d replicas are still being copied.".formatted(copies.replicas())
              : "%d replicas have yet to move. %s lacks its leader or another replica: '%s' says why."
                  .formatted(
                      copies.replicas(),
                      blocked,
                      Launcher.commandLine("health", blocked.toString())));
    } else if (step instanceof Stuck stuck) {
      throw new ToolException(
          ExitCode.FAILED,
          ("%s cannot move: all other nodes that take new ones have a replica of %s already."
                  + " Add a node first ('%s'). If replicas have moved, '%s' lets this node take new ones again")
              .formatted(
                  stuck.replicas() == 1 ? "1 replica" : stuck.replicas() + " replicas",
                  stuck.example(),
                  Launcher.commandLine("join"),
                  Launcher.commandLine("leave", Integer.toString(node), "--cancel")));
    } else if (step instanceof LastCopy last) {
      throw new ToolException(
          ExitCode.FAILED,
          "node %d may have the last good copy of %s: %s. '%s' has the details. Repeat this command when that is resolved"
              .formatted(
                  node,
                  last.partition(),
                  last.reason(),
                  Launcher.commandLine("health", last.partition().toString())));
    } else if (step instanceof HiddenReplicas) {
      throw new ToolException(
          ExitCode.FAILED,
          "node %d has replicas of topics that you may not see. Repeat this as a user with the Describe permission on all topics"
              .formatted(node));
    } else if (step instanceof AddVoter voter) {
      report("Node %d keeps the metadata in its place.".formatted(voter.node()));
    } else if (step instanceof RemoveVoter) {
      report("Node %d no longer keeps the metadata.".formatted(node));
    } else if (step instanceof OnlyVoter) {
      throw new ToolException(
          ExitCode.FAILED,
          ("node %d is the only one that keeps the metadata, and no other node has"
                  + " process.roles=broker,controller. Add one first ('%s')")
              .formatted(node, Launcher.commandLine("join")));
    } else if (step instanceof Forget) {
      report("Node %d is down, and the cluster forgets it.".formatted(node));
    }
  }

  private void report(String text) {
    if (!text.equals(reported)) {
      reported = text;
      connection().err().println(text);
      connection().err().flush();
    }
  }
}
