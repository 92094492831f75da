package dev.ritsem.tool.cli.node.process;

import dev.ritsem.tool.cli.connection.StartedNodes;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Which local cluster a command is about: the one that holds its data here. */
final class ClusterDataOption {
  @Option(
      names = "--data",
      paramLabel = "DIR",
      description =
          "Parent of the nodes' data directories (default: ./data, otherwise the directory "
              + "of the cluster started from this working directory).")
  private @Nullable Path data;

  Path directory() {
    return data == null ? defaultDirectory() : data;
  }

  static Path defaultDirectory() {
    if (isCluster(StartedNodes.DATA)) {
      return StartedNodes.DATA;
    }
    return StartedNodes.ofLauncher().fromHere().stream()
        .map(node -> Optional.ofNullable(node.directory().getParent()))
        .flatMap(Optional::stream)
        .filter(ClusterDataOption::isCluster)
        .findFirst()
        .orElse(StartedNodes.DATA);
  }

  private static boolean isCluster(Path data) {
    return Files.exists(data.resolve(LocalClusterFile.NAME));
  }
}
