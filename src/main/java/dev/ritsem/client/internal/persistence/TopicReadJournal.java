package dev.ritsem.client.internal.persistence;

import static java.util.concurrent.CompletableFuture.completedFuture;

import akka.NotUsed;
import akka.actor.ActorSystem;
import akka.japi.Pair;
import akka.pattern.Patterns;
import akka.persistence.Persistence;
import akka.persistence.query.Offset;
import akka.persistence.query.typed.EventEnvelope;
import akka.stream.javadsl.Source;
import dev.ritsem.client.StopAt;
import dev.ritsem.client.persistence.RitsemReadJournal;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** The read journal: it reads one entity by key, and a range of slices with a consumer. */
@SuppressWarnings("serial") // Akka's function types are serializable, but never serialized.
final class TopicReadJournal implements RitsemReadJournal {
  private final ActorSystem system;
  private final JournalConnection journal;
  private final Duration refreshInterval;

  TopicReadJournal(ActorSystem system, JournalConnection journal, Duration refreshInterval) {
    this.system = system;
    this.journal = journal;
    this.refreshInterval = refreshInterval;
  }

  @Override
  public Source<akka.persistence.query.EventEnvelope, NotUsed> currentEventsByPersistenceId(
      String persistenceId, long fromSequenceNr, long toSequenceNr) {
    return journal
        .events(persistenceId, fromSequenceNr, toSequenceNr)
        .mapConcat(stored ->
            journal.adapters().fromJournal(stored).stream()
                .map(event ->
                    new akka.persistence.query.EventEnvelope(
                        Offset.sequence(stored.sequenceNr()),
                        persistenceId,
                        stored.sequenceNr(),
                        event,
                        stored.timestamp(),
                        stored.metadata()))
                .toList());
  }

  /**
   * Polls by key, because following the partition would transfer the events of all its entities.
   */
  @Override
  public Source<akka.persistence.query.EventEnvelope, NotUsed> eventsByPersistenceId(
      String persistenceId, long fromSequenceNr, long toSequenceNr) {
    return Source.unfoldAsync(
            Math.max(1, fromSequenceNr), from -> nextRange(persistenceId, from, toSequenceNr))
        .flatMapConcat(
            range -> currentEventsByPersistenceId(persistenceId, range.from(), range.to()));
  }

  private record SequenceRange(long from, long to) {}

  /** The range of the new events or, after a pause, an empty range. */
  private CompletionStage<Optional<Pair<Long, SequenceRange>>> nextRange(
      String persistenceId, long from, long to) {
    if (from > to) {
      return completedFuture(Optional.empty());
    }
    return journal
        .highestSequenceNr(persistenceId)
        .thenCompose(highest ->
            highest >= from
                ? completedFuture(Math.min(highest, to))
                : Patterns.after(refreshInterval, system, () -> completedFuture(from - 1)))
        .thenApply(last -> Optional.of(Pair.create(last + 1, new SequenceRange(from, last))));
  }

  @Override
  public <E> Source<EventEnvelope<E>, NotUsed> eventsBySlices(
      String entityType, int minSlice, int maxSlice, Offset offset) {
    return new SliceQuery(system, journal, entityType, minSlice, maxSlice)
        .events(offset, StopAt.never());
  }

  @Override
  public <E> Source<EventEnvelope<E>, NotUsed> currentEventsBySlices(
      String entityType, int minSlice, int maxSlice, Offset offset) {
    return new SliceQuery(system, journal, entityType, minSlice, maxSlice)
        .events(offset, StopAt.endAsOfNow());
  }

  @Override
  public int sliceForPersistenceId(String persistenceId) {
    return Slices.of(persistenceId);
  }

  @Override
  public List<Pair<Integer, Integer>> sliceRanges(int numberOfRanges) {
    return Persistence.get(system).getSliceRanges(numberOfRanges);
  }
}
