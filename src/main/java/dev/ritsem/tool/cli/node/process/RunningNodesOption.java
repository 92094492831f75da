package dev.ritsem.tool.cli.node.process;

import dev.ritsem.tool.cli.connection.PidFile;
import dev.ritsem.tool.cli.connection.StartedNodes;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Which of this machine's nodes a command is about. */
final class RunningNodesOption {
  @Option(
      names = "--data",
      paramLabel = "DIR",
      description =
          "A data directory, or the parent of several (default: ./data and the directories "
              + "of all nodes started from this working directory).")
  private @Nullable Path data;

  @Option(names = "--node-id", paramLabel = "N", description = "Select only the node with this ID.")
  private @Nullable Integer nodeId;

  /** Where it looks, for messages. */
  String place() {
    return data == null
        ? "under %s or started from this directory".formatted(StartedNodes.DATA)
        : "under " + data;
  }

  /** The members of a local cluster that have shut down, and therefore have no pid file. */
  List<Integer> stopped() {
    Path directory = data == null ? ClusterDataOption.defaultDirectory() : data;
    List<Integer> present =
        PidFile.findCluster(directory).stream().map(PidFile.Entry::nodeId).toList();
    if (present.isEmpty() && !find().isEmpty()) {
      // A single node is in use, next to the data of a cluster that is not.
      return List.of();
    }
    return LocalClusterFile.read(directory).map(LocalCluster::members).orElse(List.of()).stream()
        .filter(id -> !present.contains(id) && (nodeId == null || id.equals(nodeId)))
        .toList();
  }

  /** The nodes that have left a pid file, running or not. */
  List<PidFile.Entry> find() {
    Map<Path, PidFile.Entry> found = new LinkedHashMap<>();
    Path given = data;
    for (PidFile.Entry node : PidFile.find(given == null ? StartedNodes.DATA : given)) {
      found.put(node.directory().toAbsolutePath().normalize(), node);
    }
    if (given == null) {
      for (PidFile.Entry node : StartedNodes.ofLauncher().fromHere()) {
        found.putIfAbsent(node.directory().toAbsolutePath().normalize(), node);
      }
    }
    Integer wanted = nodeId;
    return found.values().stream()
        .filter(entry -> wanted == null || entry.nodeId() == wanted)
        .toList();
  }
}
