package dev.ritsem.client.internal.persistence;

import static java.util.concurrent.CompletableFuture.completedFuture;

import akka.NotUsed;
import akka.actor.ActorSystem;
import akka.japi.Pair;
import akka.pattern.Patterns;
import akka.persistence.Persistence;
import akka.persistence.PersistentRepr;
import akka.persistence.query.Offset;
import akka.persistence.query.typed.EventEnvelope;
import akka.stream.javadsl.Source;
import dev.ritsem.client.Consumer;
import dev.ritsem.client.Control;
import dev.ritsem.client.StopAt;
import dev.ritsem.client.Subscriptions;
import dev.ritsem.client.persistence.RitsemReadJournal;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import scala.Option;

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
        .map(
            event ->
                new akka.persistence.query.EventEnvelope(
                    Offset.sequence(event.sequenceNr()),
                    persistenceId,
                    event.sequenceNr(),
                    event.payload(),
                    event.timestamp(),
                    event.metadata()));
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
        .thenCompose(
            highest ->
                highest >= from
                    ? completedFuture(Math.min(highest, to))
                    : Patterns.after(refreshInterval, system, () -> completedFuture(from - 1)))
        .thenApply(last -> Optional.of(Pair.create(last + 1, new SequenceRange(from, last))));
  }

  @Override
  public <E> Source<EventEnvelope<E>, NotUsed> eventsBySlices(
      String entityType, int minSlice, int maxSlice, Offset offset) {
    return bySlices(new Selection(entityType, minSlice, maxSlice), offset, StopAt.never());
  }

  @Override
  public <E> Source<EventEnvelope<E>, NotUsed> currentEventsBySlices(
      String entityType, int minSlice, int maxSlice, Offset offset) {
    return bySlices(new Selection(entityType, minSlice, maxSlice), offset, StopAt.endAsOfNow());
  }

  private record Selection(String entityType, int minSlice, int maxSlice) {
    Selection {
      if (minSlice < 0 || minSlice > maxSlice || maxSlice >= Slices.COUNT) {
        throw new IllegalArgumentException(
            "%s to %s is not a range within the slices 0 to %s"
                .formatted(minSlice, maxSlice, Slices.COUNT - 1));
      }
    }

    boolean contains(String persistenceId) {
      int slice = Slices.of(persistenceId);
      return slice >= minSlice
          && slice <= maxSlice
          && Slices.entityType(persistenceId).equals(entityType);
    }
  }

  private <E> Source<EventEnvelope<E>, NotUsed> bySlices(
      Selection selection, Offset offset, StopAt stop) {
    return Source.lazyCompletionStage(journal::ready)
        .map(
            count ->
                SliceOffset.start(
                    offset,
                    Slices.partitionOf(selection.minSlice(), count),
                    Slices.partitionOf(selection.maxSlice(), count)))
        .flatMapConcat(start -> consume(start, stop))
        .filter(read -> selection.contains(read.first().key()))
        .map(read -> envelope(read.first(), read.second()));
  }

  /**
   * The offset also advances over the records of other entities, so a restart does not reread them.
   */
  private Source<Pair<ConsumerRecord<String, byte[]>, SliceOffset>, Control> consume(
      SliceOffset start, StopAt stop) {
    JournalConfig config = journal.config();
    return Consumer.plainSource(
            config.consumer(),
            Subscriptions.assignmentWithOffset(start.in(config.topics().events())).stoppingAt(stop))
        .statefulMap(
            () -> start,
            (before, record) -> {
              SliceOffset after = before.after(record.partition(), record.offset());
              return Pair.create(after, Pair.create(record, after));
            },
            last -> Optional.empty());
  }

  // Akka's interface lets the caller choose the event type, without a class to check.
  @SuppressWarnings("unchecked")
  private <E> EventEnvelope<E> envelope(ConsumerRecord<String, byte[]> record, Offset offset) {
    String id = record.key();
    PersistentRepr event =
        journal.format().event(id, record.timestamp(), record.value(), record.headers());
    return new EventEnvelope<>(
        offset,
        id,
        event.sequenceNr(),
        Option.apply((E) event.payload()),
        event.timestamp(),
        event.metadata(),
        Slices.entityType(id),
        Slices.of(id));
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
