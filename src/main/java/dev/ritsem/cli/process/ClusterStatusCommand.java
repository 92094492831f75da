package dev.ritsem.cli.process;

import dev.ritsem.cli.insight.HealthReport;
import dev.ritsem.cli.tool.ExitCode;
import dev.ritsem.cli.tool.FormatOption;
import dev.ritsem.cli.tool.JsonObject;
import dev.ritsem.cli.tool.JsonOutput;
import dev.ritsem.cli.tool.PidFile;
import dev.ritsem.cli.tool.RitsemCommand;
import dev.ritsem.insight.ClusterState;
import dev.ritsem.insight.Health;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Shows the nodes of a local cluster, its controller and its health. */
@Command(
    name = "status",
    description = "Show the nodes, the controller, and what is wrong with the cluster.",
    footer = {"", "Exit codes: 0 all nodes run and the cluster does its work; 1 otherwise."})
final class ClusterStatusCommand extends RitsemCommand {
  @Mixin private ClusterDataOption where = new ClusterDataOption();

  @Mixin private ClusterHealth cluster = new ClusterHealth();

  @Mixin private FormatOption format = new FormatOption();

  /**
   * The state of a cluster.
   *
   * @param nodes those with a pid file
   * @param stopped numbers of nodes that have stopped and left no pid file
   * @param health null if it is not known
   */
  private record Report(
      Map<PidFile.Entry, NodeState> nodes, List<Integer> stopped, @Nullable Health health) {
    /** Without a controller, what the metadata say about nodes may be old. */
    private @Nullable Health current() {
      return health == null || health.controller() == ClusterState.NONE ? null : health;
    }

    /** Whether the cluster has the node, too. */
    boolean serves(PidFile.Entry node) {
      Health current = current();
      return nodes.get(node) == NodeState.RUNNING
          && current != null
          && current.nodes().stream().anyMatch(one -> one.id() == node.nodeId() && one.up());
    }

    String text(PidFile.Entry node, NodeState state) {
      if (state != NodeState.RUNNING || current() == null) {
        return state.text(node);
      }
      return serves(node) ? "serving" : "running, but not serving";
    }

    boolean controls(PidFile.Entry node) {
      return health != null && health.controller() == node.nodeId();
    }

    boolean good() {
      return !nodes.isEmpty()
          && stopped.isEmpty()
          && health != null
          && health.isServing()
          && nodes.keySet().stream().allMatch(this::serves);
    }
  }

  @Override
  public Integer call() {
    Path data = where.directory();
    Map<PidFile.Entry, NodeState> nodes = NodeState.of(PidFile.findCluster(data));
    Report report = new Report(nodes, stopped(data, nodes.keySet()), cluster.read(nodes.keySet()));
    if (format.json()) {
      JsonOutput.print(out(), json(report));
    } else if (nodes.isEmpty() && report.stopped().isEmpty()) {
      out().println("No node has its data under " + data + ".");
    } else {
      print(out(), report);
    }
    return report.good() ? ExitCode.OK : ExitCode.FAILED;
  }

  private static List<Integer> stopped(Path data, Set<PidFile.Entry> nodes) {
    Set<Integer> found = nodes.stream().map(PidFile.Entry::nodeId).collect(Collectors.toSet());
    return LocalClusterFile.read(data).map(LocalCluster::members).orElse(List.of()).stream()
        .filter(id -> !found.contains(id))
        .toList();
  }

  private static void print(PrintWriter out, Report report) {
    report
        .nodes()
        .forEach(
            (node, state) -> {
              out.printf(
                  "Node %d: %s%s  pid %d  %s  %s%n",
                  node.nodeId(),
                  report.text(node, state),
                  report.controls(node) ? ", controller" : "",
                  node.pid(),
                  String.join(", ", node.endpoints()),
                  node.directory());
              if (!state.next(node).isEmpty()) {
                out.printf("  next: %s%n", state.next(node));
              }
            });
    report.stopped().forEach(id -> out.printf("Node %d: stopped%n", id));
    Health health = report.health();
    if (health != null) {
      HealthReport.print(health, out);
    }
  }

  private static List<JsonObject> json(Report report) {
    List<JsonObject> nodes = new ArrayList<>();
    for (int id : report.stopped()) {
      nodes.add(new JsonObject().with("nodeId", id).with("running", false).with("serving", false));
    }
    Health health = report.health();
    report
        .nodes()
        .forEach(
            (node, state) ->
                nodes.add(
                    new JsonObject()
                        .with("nodeId", node.nodeId())
                        .with("pid", node.pid())
                        .with("state", state)
                        .with("running", node.runs())
                        .with("serving", report.serves(node))
                        .with("controller", report.controls(node))
                        .with("clusterHealth", health == null ? null : health.status())
                        .with("endpoints", String.join(",", node.endpoints()))
                        .with("data", node.directory())));
    return nodes;
  }
}
