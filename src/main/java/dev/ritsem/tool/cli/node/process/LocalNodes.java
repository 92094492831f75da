package dev.ritsem.tool.cli.node.process;

import dev.ritsem.client.admin.Health;
import dev.ritsem.tool.cli.cluster.HealthReport;
import dev.ritsem.tool.cli.connection.PidFile;
import dev.ritsem.tool.cli.output.JsonObject;
import dev.ritsem.tool.cli.output.OutputOption;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;

/** The node processes on this machine, for {@code ritsem health --local}. */
public final class LocalNodes {
  @Mixin private RunningNodesOption nodes = new RunningNodesOption();

  /**
   * Prints the nodes and the health of their clusters.
   *
   * @return whether there are nodes and all of them accept connections
   */
  public boolean report(
      CommandSpec command, Duration timeout, OutputOption output, PrintWriter out) {
    Map<PidFile.Entry, NodeState> states = NodeState.of(nodes.find());
    List<Integer> stopped = nodes.stopped();
    if (output.isTable()) {
      if (states.isEmpty() && stopped.isEmpty()) {
        out.println("No node found " + nodes.place() + ".");
      }
      states.forEach((node, state) -> print(out, node, state));
      stopped.forEach(id -> out.printf("Node %s: stopped%n", id));
      // The cluster may take long to respond.
      out.flush();
    }
    Map<String, Health> healths = byCluster(states.keySet(), new ClusterHealth(command, timeout));
    if (output.isTable()) {
      healths.forEach((id, health) -> {
        out.printf("Cluster %s is ", id);
        HealthReport.print(health, out);
      });
    } else {
      List<JsonObject> all = new ArrayList<>();
      states.forEach((node, state) -> all.add(json(node, state, healths.get(node.clusterId()))));
      stopped.forEach(id -> all.add(new JsonObject().with("nodeId", id).with("state", "STOPPED")));
      output.print(all);
    }
    return !states.isEmpty()
        && stopped.isEmpty()
        && states.values().stream().allMatch(state -> state == NodeState.RUNNING);
  }

  private static Map<String, Health> byCluster(Set<PidFile.Entry> nodes, ClusterHealth cluster) {
    Map<String, List<PidFile.Entry>> clusters = new LinkedHashMap<>();
    for (PidFile.Entry node : nodes) {
      if (node.serves()) {
        clusters.computeIfAbsent(node.clusterId(), id -> new ArrayList<>()).add(node);
      }
    }
    Map<String, Health> healths = new LinkedHashMap<>();
    clusters.forEach((id, members) -> {
      Health health = cluster.read(members);
      if (health != null) {
        healths.put(id, health);
      }
    });
    return healths;
  }

  private static void print(PrintWriter out, PidFile.Entry node, NodeState state) {
    out.printf("Node %s: %s%n", node.nodeId(), state.text(node));
    if (!state.next(node).isEmpty()) {
      out.printf("  next      %s%n", state.next(node));
    }
    out.printf(
        "  pid       %s, since %s%n  listens   %s%n  console   %s%n  cluster   %s%n  data      %s%n",
        node.pid(),
        node.startedAt(),
        node.serves() ? String.join(", ", node.endpoints()) : "not yet",
        node.console().isEmpty() ? "not yet" : node.console(),
        node.serves() ? node.clusterId() : "not known yet",
        node.directory());
  }

  private static JsonObject json(PidFile.Entry node, NodeState state, @Nullable Health health) {
    return new JsonObject()
        .with("nodeId", node.nodeId())
        .with("state", state)
        .with("pid", node.pid())
        .with("startedAt", node.startedAt())
        .with("endpoints", node.endpoints())
        .with("console", node.console())
        .with("clusterId", node.clusterId())
        .with("clusterHealth", health == null ? null : health.status())
        .with("data", node.directory());
  }
}
