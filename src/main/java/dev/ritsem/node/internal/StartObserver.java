package dev.ritsem.node.internal;

import dev.ritsem.base.BrokerId;
import java.nio.file.Path;
import java.util.List;

/** Receives the progress of a starting node, on threads of the node: must not block. */
public interface StartObserver {
  /** Ignores the progress. */
  StartObserver NONE = new StartObserver() {};

  /** The node has locked its log directories. */
  default void locked(BrokerId node, List<Path> logDirectories) {}

  /** The start waits for these nodes; called again when they change, with none at the end. */
  default void waitingFor(List<BrokerId> missing) {}

  /**
   * The voters are there, but have elected no controller.
   *
   * @param reason the cause and its remedy; empty if this node does not know them
   */
  default void waitingForController(String reason) {}

  /**
   * The console can be opened, or not. Comes soon after the node serves, and again if a node of a
   * cluster restarts in its process.
   *
   * @param place its address, or {@code none} and the reason
   */
  default void console(String place) {}
}
