package dev.ritsem.broker.link;

import dev.ritsem.wire.calls.LinkDefinition;
import dev.ritsem.wire.routing.ClusterClient;

/** Opens connections to the sources of links. */
@FunctionalInterface
public interface LinkSources {
  /**
   * Prepares connections of its own for the caller. Blocks, to read a profile.
   *
   * @throws RuntimeException with a message for operators
   */
  Connections open(LinkDefinition link);

  /** The way to one source. */
  record Connections(ClusterClient cluster, Runnable close) {}
}
