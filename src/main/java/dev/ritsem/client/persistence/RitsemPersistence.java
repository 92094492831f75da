package dev.ritsem.client.persistence;

import akka.actor.ClassicActorSystemProvider;
import dev.ritsem.client.Connector;
import dev.ritsem.client.internal.persistence.JournalConnections;

/** Programmatic setup of the persistence plugins, for applications that embed a node. */
public final class RitsemPersistence {
  private RitsemPersistence() {}

  /**
   * Connects all persistence plugins of an actor system through a connector, such as {@code
   * node.inProcess()}, instead of {@code bootstrap.servers}. Call it before the first entity or
   * query starts.
   *
   * @throws IllegalStateException if a plugin has already started, or a connector is already set
   */
  public static void useConnector(ClassicActorSystemProvider system, Connector connector) {
    JournalConnections.of(system).useConnector(connector);
  }
}
