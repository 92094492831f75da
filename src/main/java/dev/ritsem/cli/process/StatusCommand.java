package dev.ritsem.cli.process;

import dev.ritsem.cli.insight.HealthReport;
import dev.ritsem.cli.tool.ExitCode;
import dev.ritsem.cli.tool.FormatOption;
import dev.ritsem.cli.tool.JsonObject;
import dev.ritsem.cli.tool.JsonOutput;
import dev.ritsem.cli.tool.PidFile;
import dev.ritsem.cli.tool.RitsemCommand;
import dev.ritsem.insight.Health;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Shows the nodes of this machine that were started from a data directory. */
@Command(
    name = "status",
    description =
        "Show the nodes with data in this directory: their state and listeners, and the health of"
            + " their cluster.",
    footer = {
      "",
      "Examples:",
      "  ritsem status",
      "  ritsem status --data /var/lib/ritsem --format json",
      "",
      "Exit codes: 0 all of them run and accept connections; 1 one does not, or there is none."
    })
public final class StatusCommand extends RitsemCommand {
  @Mixin private RunningNodesOption nodes = new RunningNodesOption();

  @Mixin private FormatOption format = new FormatOption();

  @Mixin private ClusterHealth cluster = new ClusterHealth();

  @Override
  public Integer call() {
    Map<PidFile.Entry, NodeState> states = NodeState.of(nodes.find());
    PrintWriter out = out();
    if (states.isEmpty()) {
      if (format.json()) {
        JsonOutput.print(out, List.of());
      } else {
        out.println("No node has its data " + nodes.place() + ".");
      }
      return ExitCode.FAILED;
    }
    if (!format.json()) {
      states.forEach((node, state) -> print(out, node, state));
      out.flush();
    }
    Map<String, List<PidFile.Entry>> clusters = new LinkedHashMap<>();
    for (PidFile.Entry node : states.keySet()) {
      if (node.serves()) {
        clusters.computeIfAbsent(node.clusterId(), id -> new ArrayList<>()).add(node);
      }
    }
    Map<String, Health> healths = new HashMap<>();
    clusters.forEach(
        (id, members) -> {
          Health health = cluster.read(members);
          if (health != null) {
            healths.put(id, health);
            if (!format.json()) {
              out.printf("Cluster %s is ", id);
              HealthReport.print(health, out);
            }
          }
        });
    if (format.json()) {
      JsonOutput.print(
          out,
          states.entrySet().stream()
              .map(one -> json(one.getKey(), one.getValue(), healths.get(one.getKey().clusterId())))
              .toList());
    }
    return states.values().stream().allMatch(state -> state == NodeState.RUNNING)
        ? ExitCode.OK
        : ExitCode.FAILED;
  }

  private static void print(PrintWriter out, PidFile.Entry node, NodeState state) {
    out.printf("Node %d: %s%n", node.nodeId(), state.text(node));
    if (!state.next(node).isEmpty()) {
      out.printf("  next      %s%n", state.next(node));
    }
    out.printf(
        "  pid       %d, since %s%n  listens   %s%n  console   %s%n  cluster   %s%n  data      %s%n",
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
