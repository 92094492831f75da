package dev.ritsem.tool.cli.node.process;

import dev.ritsem.node.RitsemNode;
import dev.ritsem.testkit.RitsemCluster;
import dev.ritsem.tool.cli.connection.PidFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Pid files of nodes in this JVM, as each would leave one as a process of its own. */
public final class PidFiles {
  /** No process has it. */
  private static final String GONE = Integer.toString(Integer.MAX_VALUE);

  private PidFiles() {}

  /** Writes the files of a cluster below a directory; a killed node is a process that has gone. */
  public static void write(Path data, RitsemCluster cluster) {
    Set<Integer> running =
        cluster.runningNodes().stream().map(node -> node.nodeId()).collect(Collectors.toSet());
    RitsemNode any = cluster.runningNodes().get(0);
    String[] addresses = cluster.bootstrapServers().split(",", -1);
    for (int id = 1; id <= addresses.length; id++) {
      write(data, id, any.clusterId(), addresses[id - 1], null);
      if (!running.contains(id)) {
        end(data.resolve("node-" + id));
      }
    }
  }

  /** Writes the file of one node, whose process is this one. */
  public static void write(
      Path data, int id, String clusterId, String address, @Nullable Path clientSettings) {
    try {
      PidFile.write(
          Files.createDirectories(data.resolve("node-" + id)),
          id,
          clusterId,
          List.of("CLIENTS://" + address),
          "",
          clientSettings);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void end(Path directory) {
    Path file = directory.resolve(PidFile.NAME);
    try {
      List<String> lines = new ArrayList<>(Files.readAllLines(file));
      lines.set(0, GONE);
      Files.write(file, lines);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
