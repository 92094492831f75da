package dev.ritsem.client.internal.persistence;

import akka.Done;
import akka.actor.ActorSystem;
import akka.stream.javadsl.Source;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/** Erases the events and the snapshots of entities. */
@SuppressWarnings("serial") // Akka's function types are serializable, but never serialized.
public final class EntityErasure {
  private static final int PARALLEL_ENTITIES = 64;

  private EntityErasure() {}

  /** The events go first: without its snapshot, an entity could recover a part of its state. */
  public static CompletionStage<Done> erase(ActorSystem system, String pluginId, Set<String> ids) {
    JournalConnection journal = JournalConnections.of(system).forPlugin(pluginId);
    Snapshots snapshots = new Snapshots(system, journal);
    return Source.from(ids)
        .mapAsyncUnordered(
            PARALLEL_ENTITIES,
            id ->
                journal
                    .deleteEvents(id, Long.MAX_VALUE)
                    .thenCompose(erased -> snapshots.delete(id, all -> true))
                    .thenApply(deleted -> id))
        .run(system)
        .thenCompose(done -> snapshots.sweep(ids))
        .whenComplete((done, failure) -> snapshots.close());
  }
}
