package dev.ritsem.tool.cli.node.process;

import dev.ritsem.client.admin.DeletedTopicListing;
import dev.ritsem.client.internal.diagnostics.ClusterState;
import dev.ritsem.client.internal.diagnostics.Decommission;
import dev.ritsem.client.internal.diagnostics.DecommissionStep;
import dev.ritsem.client.internal.diagnostics.DecommissionStep.AddVoter;
import dev.ritsem.client.internal.diagnostics.DecommissionStep.AwaitCopies;
import dev.ritsem.client.internal.diagnostics.DecommissionStep.Cordon;
import dev.ritsem.client.internal.diagnostics.DecommissionStep.Forget;
import dev.ritsem.client.internal.diagnostics.DecommissionStep.Gone;
import dev.ritsem.client.internal.diagnostics.DecommissionStep.HiddenReplicas;
import dev.ritsem.client.internal.diagnostics.DecommissionStep.LastCopy;
import dev.ritsem.client.internal.diagnostics.DecommissionStep.MoveReplicas;
import dev.ritsem.client.internal.diagnostics.DecommissionStep.OnlyVoter;
import dev.ritsem.client.internal.diagnostics.DecommissionStep.RemoveVoter;
import dev.ritsem.client.internal.diagnostics.DecommissionStep.Stop;
import dev.ritsem.client.internal.diagnostics.DecommissionStep.Stuck;
import dev.ritsem.tool.cli.cluster.DiagnosticCommand;
import dev.ritsem.tool.cli.command.ExitCode;
import dev.ritsem.tool.cli.command.Launcher;
import dev.ritsem.tool.cli.command.ToolException;
import dev.ritsem.tool.cli.connection.ClusterSession;
import dev.ritsem.tool.cli.output.AnnouncedWait;
import dev.ritsem.tool.cli.output.Plural;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RetriableException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Has a node leave the cluster for good. */
@Command(
    name = "leave",
    description = {
      "Decommission a node without interrupting clients.",
      "Its replicas and its voter role move to other nodes, and then it is unregistered."
    },
    footer = {
      "",
      "The command waits until the replicas are copied. If it is interrupted, run it again to resume.",
      "If the node was started on this machine, the command also stops it.",
      "A node cannot leave while it may have the last good copy of a damaged partition.",
      "",
      "Examples:",
      "  ritsem leave 3",
      "  ritsem leave 3 --cancel    keep the node, provided that it has not stopped yet",
      "",
      "Exit codes: 0 the node was removed; 1 it cannot be removed; 5 no broker responded."
    })
public final class LeaveCommand extends DiagnosticCommand {
  private static final Duration INTERVAL = Duration.ofMillis(500);

  /** The attempts at one step. A change of the voters takes up to 20 s to fail. */
  private static final int TRIES = 20;

  @Parameters(paramLabel = "NODE", description = "The node ID.")
  private int node;

  @Option(
      names = "--cancel",
      description = "Cancel the decommissioning and allow new replicas on the node again.")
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
  protected int run(ClusterSession cluster) {
    ClusterState before = cluster.state();
    if (!before.brokers().containsKey(node)) {
      throw new ToolException(
          ExitCode.FAILED, "the cluster has no node %s; it may have left already".formatted(node));
    }
    Decommission decommission = cluster.operations().decommission(node);
    if (cancel) {
      cluster.await(decommission.cancel());
      return end(
          "Node %s remains in the cluster and accepts new replicas again.".formatted(node), true);
    }
    warnOfDeletedTopics(cluster);
    while (true) {
      DecommissionStep step = carryOut(cluster, decommission);
      if (step instanceof Gone) {
        local.forget(before.clusterId(), node, connection().err());
        return end("Node %s has left the cluster.".formatted(node), false);
      }
      AnnouncedWait.pause(INTERVAL);
    }
  }

  /** Their replicas do not move. The warning comes first, while they can still be undeleted. */
  private void warnOfDeletedTopics(ClusterSession cluster) {
    List<String> endangered =
        cluster.deletedTopics().stream()
            .filter(topic -> topic.lastCopiesOn().contains(node))
            .map(DeletedTopicListing::name)
            .distinct()
            .toList();
    if (!endangered.isEmpty()) {
      report(
          "Warning: node %s has the last copy of partitions of deleted topics: %s. To keep their records, undelete them before the node stops."
              .formatted(node, String.join(", ", endangered)));
    }
  }

  /** A request may fail while leaders or the controller move. */
  private DecommissionStep carryOut(ClusterSession cluster, Decommission decommission) {
    for (int failures = 1; ; failures++) {
      try {
        ClusterState state = cluster.state();
        DecommissionStep step = cluster.awaitAttempt(decommission.next(state));
        report(step);
        cluster.awaitAttempt(decommission.begin(step));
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
          "Node %s is empty. To continue, stop it on its machine: stop its service, or run '%s'"
              .formatted(node, Launcher.commandLine("stop", "--data", "DIRECTORY")));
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

  private void report(DecommissionStep step) {
    if (step instanceof Cordon) {
      report("Node %s no longer accepts new replicas.".formatted(node));
    } else if (step instanceof MoveReplicas replicas) {
      report("Moving %s to other nodes.".formatted(Plural.of(replicas.moves().size(), "replica")));
    } else if (step instanceof AwaitCopies copies) {
      TopicPartition blocked = copies.blocked();
      report(
          blocked == null
              ? "Still copying %s.".formatted(Plural.of(copies.replicas(), "replica"))
              : "%s left to move. The leader or another replica of %s is unavailable; see '%s'."
                  .formatted(
                      Plural.of(copies.replicas(), "replica"),
                      blocked,
                      Launcher.commandLine("health", blocked.toString())));
    } else if (step instanceof Stuck stuck) {
      throw new ToolException(
          ExitCode.FAILED,
          ("%s cannot move: every other eligible node already has a replica of %s. Add a "
                  + "node first ('%s'). If some replicas have already moved, '%s' lets this node "
                  + "accept replicas again")
              .formatted(
                  stuck.replicas() == 1 ? "1 replica" : stuck.replicas() + " replicas",
                  stuck.example(),
                  Launcher.commandLine("join"),
                  Launcher.commandLine("leave", Integer.toString(node), "--cancel")));
    } else if (step instanceof LastCopy last) {
      throw new ToolException(
          ExitCode.FAILED,
          "node %s may have the last good copy of %s: %s. '%s' has the details. Repeat this command when that is resolved"
              .formatted(
                  node,
                  last.partition(),
                  last.reason(),
                  Launcher.commandLine("health", last.partition().toString())));
    } else if (step instanceof HiddenReplicas) {
      throw new ToolException(
          ExitCode.FAILED,
          ("node %s has replicas of topics that you are not authorized to see. Retry as a "
                  + "user with the Describe permission on all topics")
              .formatted(node));
    } else if (step instanceof AddVoter voter) {
      report("Node %s replaces it as a voter.".formatted(voter.node()));
    } else if (step instanceof RemoveVoter) {
      report("Node %s is no longer a voter.".formatted(node));
    } else if (step instanceof OnlyVoter) {
      throw new ToolException(
          ExitCode.FAILED,
          ("node %s is the only voter, and no other node has "
                  + "process.roles=broker,controller. Add one first ('%s')")
              .formatted(node, Launcher.commandLine("join")));
    } else if (step instanceof Forget) {
      report("Node %s is down; unregistering it.".formatted(node));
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
