package dev.ritsem.tool.cli.node.process;

import dev.ritsem.base.BrokerId;
import dev.ritsem.broker.log.directory.LogDirectories;
import dev.ritsem.broker.log.directory.LogDirectories.Owner;
import dev.ritsem.broker.log.disk.NioDisk;
import dev.ritsem.tool.cli.command.ToolException;
import dev.ritsem.tool.cli.connection.PidFile;
import dev.ritsem.tool.cli.connection.StartedNodes;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The nodes of this machine that leave their cluster. A file in the directory says so: 'cluster up'
 * does not start such a node again, and 'join' can use its directory.
 */
public final class LeavingNodes implements LeaveCommand.LocalNodes {
  private static final String MARK = "ritsem-left";
  private static final int STOP_SECONDS = 60;

  private final Path data;

  /** Finds the nodes below ./data, and those that run and were started from here. */
  public LeavingNodes() {
    this(StartedNodes.DATA);
  }

  LeavingNodes(Path data) {
    this.data = data;
  }

  /** Whether the node of a directory has left. */
  static boolean hasLeft(Path directory) {
    return Files.exists(directory.resolve(MARK));
  }

  /** Lets the directory be that of a member again. */
  static void rejoin(Path directory) throws IOException {
    Files.deleteIfExists(directory.resolve(MARK));
  }

  @Override
  public boolean stop(String clusterId, int node, PrintWriter err) {
    List<PidFile.Entry> found =
        new RunningNodesOption()
            .find().stream()
                .filter(PidFile.Entry::runs)
                .filter(entry -> entry.nodeId() == node && entry.clusterId().equals(clusterId))
                .toList();
    try {
      NodeStop.all(found, STOP_SECONDS, err, err);
    } catch (InterruptedException e) {
      throw ToolException.interrupted(e);
    }
    found.forEach(entry -> mark(entry.directory(), err));
    return !found.isEmpty();
  }

  @Override
  public void forget(String clusterId, int node, PrintWriter err) {
    Optional<Owner> gone = Optional.of(new Owner(clusterId, new BrokerId(node)));
    PidFile.directories(data).stream()
        .filter(directory -> Files.isDirectory(directory) && !hasLeft(directory))
        .filter(directory -> LogDirectories.ownerOf(NioDisk.INSTANCE, directory).equals(gone))
        .filter(directory -> PidFile.read(directory).filter(PidFile.Entry::runs).isEmpty())
        .forEach(directory -> mark(directory, err));
  }

  private static void mark(Path directory, PrintWriter err) {
    try {
      Files.writeString(
          directory.resolve(MARK), "The node of this directory has left its cluster.\n");
      Files.deleteIfExists(directory.resolve(PidFile.NAME));
      new JoinSettingsFile(directory).delete();
    } catch (IOException e) {
      throw new UncheckedIOException(
          "Cannot record in %s that its node has left".formatted(directory), e);
    }
    err.printf("Its directory %s is no longer needed.%n", directory);
    err.flush();
  }
}
