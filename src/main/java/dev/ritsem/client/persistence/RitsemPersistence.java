package dev.ritsem.client.persistence;

import akka.Done;
import akka.actor.ClassicActorSystemProvider;
import dev.ritsem.client.Connector;
import dev.ritsem.client.internal.persistence.EntityErasure;
import dev.ritsem.client.internal.persistence.JournalConnections;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/** What the persistence plugins offer beyond Akka's interfaces. */
public final class RitsemPersistence {
  /** The plugin ID of the journal. */
  public static final String JOURNAL = "ritsem.persistence.journal";

  private RitsemPersistence() {}

  /**
   * Erases all events and snapshots of stopped entities. They are unreadable at once, and the
   * brokers remove them from their disks within the topics' erasure lag. The persistence IDs and
   * the highest sequence numbers remain. Each call reads all snapshots once, so pass many IDs
   * together.
   *
   * @param pluginId usually {@link #JOURNAL}
   * @return if it fails, repeat the call
   */
  public static CompletionStage<Done> erase(
      ClassicActorSystemProvider system, String pluginId, Set<String> persistenceIds) {
    return EntityErasure.erase(system.classicSystem(), pluginId, Set.copyOf(persistenceIds));
  }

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
