package dev.ritsem.client.internal.persistence;

import akka.NotUsed;
import akka.actor.ActorSystem;
import akka.actor.ExtendedActorSystem;
import akka.persistence.Persistence;
import akka.persistence.query.Offset;
import akka.persistence.query.ReadJournalProvider;
import akka.persistence.query.scaladsl.CurrentEventsByPersistenceIdQuery;
import akka.persistence.query.scaladsl.EventsByPersistenceIdQuery;
import akka.persistence.query.scaladsl.ReadJournal;
import akka.persistence.query.typed.EventEnvelope;
import akka.persistence.query.typed.scaladsl.CurrentEventsBySliceQuery;
import akka.persistence.query.typed.scaladsl.EventsBySliceQuery;
import akka.stream.scaladsl.Source;
import com.typesafe.config.Config;
import dev.ritsem.client.persistence.RitsemReadJournal;
import scala.collection.immutable.Range;
import scala.collection.immutable.Seq;

/** The read journal plugin. Akka requires it to provide both a Java and a Scala API. */
public final class TopicReadJournalProvider implements ReadJournalProvider {
  private final ActorSystem system;
  private final RitsemReadJournal queries;

  public TopicReadJournalProvider(ExtendedActorSystem system, Config config, String pluginId) {
    this.system = system;
    this.queries =
        new TopicReadJournal(
            system,
            JournalConnections.of(system).forPlugin(pluginId),
            config.getDuration("refresh-interval"));
  }

  @Override
  public RitsemReadJournal javadslReadJournal() {
    return queries;
  }

  @Override
  public ReadJournal scaladslReadJournal() {
    return new ScalaQueries();
  }

  private final class ScalaQueries
      implements EventsByPersistenceIdQuery,
          CurrentEventsByPersistenceIdQuery,
          EventsBySliceQuery,
          CurrentEventsBySliceQuery {
    @Override
    public Source<akka.persistence.query.EventEnvelope, NotUsed> eventsByPersistenceId(
        String persistenceId, long from, long to) {
      return queries.eventsByPersistenceId(persistenceId, from, to).asScala();
    }

    @Override
    public Source<akka.persistence.query.EventEnvelope, NotUsed> currentEventsByPersistenceId(
        String persistenceId, long from, long to) {
      return queries.currentEventsByPersistenceId(persistenceId, from, to).asScala();
    }

    @Override
    public <E> Source<EventEnvelope<E>, NotUsed> eventsBySlices(
        String entityType, int minSlice, int maxSlice, Offset offset) {
      return queries.<E>eventsBySlices(entityType, minSlice, maxSlice, offset).asScala();
    }

    @Override
    public <E> Source<EventEnvelope<E>, NotUsed> currentEventsBySlices(
        String entityType, int minSlice, int maxSlice, Offset offset) {
      return queries.<E>currentEventsBySlices(entityType, minSlice, maxSlice, offset).asScala();
    }

    @Override
    public int sliceForPersistenceId(String persistenceId) {
      return queries.sliceForPersistenceId(persistenceId);
    }

    @Override
    public Seq<Range> sliceRanges(int numberOfRanges) {
      return Persistence.get(system).sliceRanges(numberOfRanges);
    }
  }
}
