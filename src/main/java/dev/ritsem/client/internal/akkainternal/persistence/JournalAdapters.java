package dev.ritsem.client.internal.akkainternal.persistence;

import akka.actor.ActorSystem;
import akka.persistence.Persistence;
import akka.persistence.PersistentRepr;
import akka.persistence.journal.EventAdapter;
import java.util.List;
import scala.jdk.javaapi.CollectionConverters;

/** The event adapters of a journal plugin, which Akka applies only to the calls of entities. */
public record JournalAdapters(ActorSystem system, String pluginId) {
  /** The events that an entity would receive for a stored one. */
  public List<Object> fromJournal(PersistentRepr stored) {
    return CollectionConverters.asJava(
        adapterOf(stored.payload()).fromJournal(stored.payload(), stored.manifest()).events());
  }

  /** What the journal would receive for an entity's event. */
  public PersistentRepr toJournal(PersistentRepr event) {
    EventAdapter adapter = adapterOf(event.payload());
    return event
        .withPayload(adapter.toJournal(event.payload()))
        .withManifest(adapter.manifest(event.payload()));
  }

  private EventAdapter adapterOf(Object payload) {
    return Persistence.get(system).adaptersFor(pluginId).get(payload.getClass());
  }
}
