package dev.ritsem.client.persistence;

import akka.actor.ClassicActorSystemProvider;
import akka.annotation.DoNotInherit;
import akka.persistence.query.PersistenceQuery;
import akka.persistence.query.javadsl.CurrentEventsByPersistenceIdQuery;
import akka.persistence.query.javadsl.EventsByPersistenceIdQuery;
import akka.persistence.query.typed.javadsl.CurrentEventsBySliceQuery;
import akka.persistence.query.typed.javadsl.EventsBySliceQuery;

/**
 * The queries of the journal. Not intended to be implemented by applications.
 *
 * <p>Queries by persistence ID omit deleted events. Queries by slices read the topic as a consumer
 * does, so they also emit deleted events until the brokers have removed them. They can start at a
 * {@code TimestampOffset}. Their own offsets are opaque and exclusive, can be stored with Akka
 * Serialization, and make the query fail if the topic has lost events before them. All queries emit
 * the events of an entity in order, and apply the journal's event adapters.
 */
@DoNotInherit
public interface RitsemReadJournal
    extends EventsByPersistenceIdQuery,
        CurrentEventsByPersistenceIdQuery,
        EventsBySliceQuery,
        CurrentEventsBySliceQuery {
  /** The plugin ID, for example for {@code EventSourcedProvider}. */
  String IDENTIFIER = "ritsem.persistence.query";

  /** Returns the actor system's read journal with the ID {@link #IDENTIFIER}. */
  static RitsemReadJournal get(ClassicActorSystemProvider system) {
    return PersistenceQuery.get(system).getReadJournalFor(RitsemReadJournal.class, IDENTIFIER);
  }
}
