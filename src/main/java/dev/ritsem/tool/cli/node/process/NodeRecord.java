package dev.ritsem.tool.cli.node.process;

import dev.ritsem.base.BrokerId;
import dev.ritsem.node.BoundEndpoint;
import dev.ritsem.node.RitsemNode;
import dev.ritsem.node.internal.StartObserver;
import dev.ritsem.node.internal.cluster.MissingNodes;
import dev.ritsem.tool.cli.connection.PidFile;
import dev.ritsem.tool.cli.connection.StartedNodes;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Keeps this process's pid file true, from when the node has locked its directories: until then the
 * file may be another node's.
 */
final class NodeRecord implements StartObserver {
  private final @Nullable Path clientSettings;

  /** The node's first directory; null while it has none. */
  private @Nullable Path directory;

  private int nodeId;

  /** Whether the node has served or the process ends: the progress of the start is ignored then. */
  private boolean settled;

  /** Null before the node serves, and at the end. */
  private @Nullable RitsemNode serving;

  private String console = "";

  /**
   * A record of this process.
   *
   * @param clientSettings what clients on this machine need to reach the node; null for nothing
   */
  NodeRecord(@Nullable Path clientSettings) {
    this.clientSettings = clientSettings;
  }

  @Override
  public synchronized void locked(BrokerId node, List<Path> logDirectories) {
    if (!settled) {
      directory = logDirectories.get(0);
      nodeId = node.value();
      PidFile.writeStarting(directory, nodeId, "");
      StartedNodes.ofLauncher().add(directory);
    }
  }

  @Override
  public synchronized void waitingFor(List<BrokerId> missing) {
    if (!settled && directory != null) {
      PidFile.writeStarting(
          directory, nodeId, missing.isEmpty() ? "" : MissingNodes.named(missing));
    }
  }

  @Override
  public synchronized void waitingForController(String reason) {
    if (!settled && directory != null) {
      PidFile.writeStarting(directory, nodeId, "the controller", reason);
    }
  }

  synchronized void serves(RitsemNode node) {
    if (!settled) {
      settled = true;
      serving = node;
      write(node);
    }
  }

  @Override
  public synchronized void console(String place) {
    console = place;
    if (serving != null) {
      write(serving);
    }
  }

  private void write(RitsemNode node) {
    PidFile.write(
        node.logDirectories().get(0),
        node.nodeId(),
        node.clusterId(),
        node.boundEndpoints().stream().map(BoundEndpoint::toString).toList(),
        console,
        clientSettings);
  }

  /** The process ends. */
  synchronized void remove() {
    settled = true;
    serving = null;
    if (directory != null) {
      PidFile.remove(directory);
      StartedNodes.ofLauncher().remove();
    }
  }
}
