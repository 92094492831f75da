package dev.ritsem.client.persistence;

import akka.NotUsed;
import akka.actor.ClassicActorSystemProvider;
import akka.persistence.query.javadsl.CurrentEventsByPersistenceIdQuery;
import akka.stream.javadsl.Flow;
import dev.ritsem.client.internal.persistence.EntityImport;

/**
 * A copy of entities from another Akka Persistence journal into Ritsem's: their events, their
 * latest snapshot and their highest sequence number. Repeating it copies only the events that are
 * missing.
 *
 * @param queries the read journal of the source
 * @param journal the plugin ID of the source's journal
 * @param snapshotStore the plugin ID of its snapshot store
 * @param target the plugin ID of Ritsem's journal
 */
@SuppressWarnings("serial") // Akka's function types are serializable, but never serialized.
public record JournalImport(
    CurrentEventsByPersistenceIdQuery queries,
    String journal,
    String snapshotStore,
    String target) {
  private static final int PARALLEL_ENTITIES = 16;

  /** An entity that is complete in Ritsem's journal. */
  public record Imported(String persistenceId, long highestSequenceNr) {}

  /** An import into {@code ritsem.persistence.journal}. */
  public JournalImport(
      CurrentEventsByPersistenceIdQuery queries, String journal, String snapshotStore) {
    this(queries, journal, snapshotStore, RitsemPersistence.JOURNAL);
  }

  /**
   * Imports the entities with the given persistence IDs. It fails, naming the entity, if a history
   * has a gap after its first event, or if the entity has already written to Ritsem's journal.
   */
  public Flow<String, Imported, NotUsed> flow(ClassicActorSystemProvider system) {
    return Flow.fromMaterializer(
            (materializer, attributes) -> {
              var entities =
                  new EntityImport(system.classicSystem(), queries, journal, snapshotStore, target);
              return Flow.of(String.class)
                  .mapAsyncUnordered(
                      PARALLEL_ENTITIES,
                      id -> entities.copy(id).thenApply(highest -> new Imported(id, highest)))
                  .watchTermination(
                      (_, ended) -> ended.whenComplete((done, failure) -> entities.close()));
            })
        .mapMaterializedValue(_ -> NotUsed.getInstance());
  }
}
