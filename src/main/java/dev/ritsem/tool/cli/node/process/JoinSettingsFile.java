package dev.ritsem.tool.cli.node.process;

import dev.ritsem.base.file.PrivateFiles;
import dev.ritsem.broker.log.directory.LogDirectories;
import dev.ritsem.broker.log.directory.LogDirectories.Owner;
import dev.ritsem.broker.log.disk.NioDisk;
import dev.ritsem.tool.cli.command.ExitCode;
import dev.ritsem.tool.cli.command.Launcher;
import dev.ritsem.tool.cli.command.ToolException;
import dev.ritsem.tool.cli.connection.PidFile;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The settings that 'join' has found for a node, kept in its data directory for its next starts.
 *
 * @param directory the first log directory of the node
 */
record JoinSettingsFile(Path directory) {
  /** A node writes this file as soon as it belongs to a cluster. */
  private static final String MEMBERSHIP = "meta.properties";

  Path path() {
    return directory.resolve("node.properties");
  }

  /**
   * Deletes the file of a node that has left the cluster, perhaps while it was down, or by a
   * command on another machine. Its directory can be used again, under its number.
   *
   * @param ids of the cluster's nodes
   * @return the number; empty if the directory is new
   * @throws ToolException if the directory belongs to a node that has not left, or to another
   *     cluster
   */
  Optional<Integer> releaseIfLeft(String clusterId, Set<Integer> ids) throws IOException {
    Optional<Owner> owner = LogDirectories.ownerOf(NioDisk.INSTANCE, directory);
    if (owner.isEmpty()) {
      return Optional.empty();
    }
    int node = owner.get().nodeId().value();
    if (!owner.get().clusterId().equals(clusterId)) {
      throw new ToolException(
          ExitCode.USAGE,
          "%s belongs to node %s of another cluster. Choose a new directory with --data"
              .formatted(directory, node));
    }
    if (ids.contains(node)) {
      throw new ToolException(
          ExitCode.USAGE,
          "%s belongs to node %s, which is in the cluster. Start it%s, or remove it first: %s"
              .formatted(
                  directory,
                  node,
                  Files.exists(path()) ? " with: " + startCommand() : " as before",
                  Launcher.commandLine("leave", Integer.toString(node))));
    }
    if (PidFile.read(directory).filter(PidFile.Entry::runs).isPresent()) {
      throw new ToolException(
          ExitCode.USAGE,
          ("node %s is running there but is not in the cluster: it has just started, or has "
                  + "left. To stop it: %s")
              .formatted(node, Launcher.commandLine("stop", "--data", directory.toString())));
    }
    delete();
    LeavingNodes.rejoin(directory);
    return Optional.of(node);
  }

  private String startCommand() {
    return Launcher.commandLine("start", "--daemon", "--config", path().toString())
        + " (add --secure if it joined with that option)";
  }

  /**
   * Writes the file, completely or not at all.
   *
   * @throws ToolException if the directory has the settings of a node already
   */
  void create(List<String> settings) throws IOException {
    if (!Files.exists(directory)) {
      NioDisk.INSTANCE.createDirectories(directory);
      PrivateFiles.closeToOthers(directory);
    }
    try {
      // The settings may have passwords.
      PrivateFiles.closeToOthers(Files.createFile(path()));
      Files.write(path(), settings);
    } catch (FileAlreadyExistsException e) {
      // An interrupted 'join' leaves a node that starts.
      PidFile.Entry running = PidFile.read(directory).filter(PidFile.Entry::runs).orElse(null);
      if (running != null) {
        throw new ToolException(
            ExitCode.NODE,
            "node %s is already running or starting with its data in %s (pid %s). Check it with: %s"
                .formatted(
                    running.nodeId(),
                    directory,
                    running.pid(),
                    Launcher.commandLine("health", "--local")),
            e);
      }
      throw new ToolException(
          ExitCode.USAGE,
          "%s already contains a node's settings. Start it with: %s"
              .formatted(directory, startCommand()),
          e);
    } catch (IOException e) {
      // For example on a full disk: an empty file would start a node that stands alone.
      Files.deleteIfExists(path());
      throw e;
    }
  }

  /**
   * Deletes the file after a failed start, unless the node has joined the cluster. A node that has
   * not may need other settings, which the next 'join' finds.
   */
  void deleteUnlessJoined() throws IOException {
    if (!Files.exists(directory.resolve(MEMBERSHIP))) {
      delete();
    }
  }

  /** Deletes the file, if there is one, because the node has left its cluster. */
  void delete() throws IOException {
    Files.deleteIfExists(path());
  }
}
