package dev.ritsem.client.internal.persistence;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import akka.Done;
import akka.actor.ActorRef;
import akka.actor.ActorSystem;
import akka.actor.ExtendedActorSystem;
import akka.actor.Props;
import akka.persistence.PersistentRepr;
import akka.persistence.SnapshotOffer;
import akka.persistence.query.EventEnvelope;
import akka.persistence.query.javadsl.CurrentEventsByPersistenceIdQuery;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import dev.ritsem.base.concurrent.CompletionCause;
import dev.ritsem.client.KeyedTopic.Entry;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** Copies entities from another journal. Each step can be repeated, so an import can be resumed. */
@SuppressWarnings("serial") // Akka's function types are serializable, but never serialized.
public final class EntityImport implements AutoCloseable {
  private static final String WRITER = "import";
  private static final long APPEND_BYTES = 256 * 1024;
  private static final int EVENT_OVERHEAD_BYTES = 512;

  private final ActorSystem system;
  private final CurrentEventsByPersistenceIdQuery source;
  private final Function<String, CompletionStage<EntityProbe.Found>> probe;
  private final JournalConnection journal;
  private final Snapshots snapshots;

  private record Event(long sequenceNr, Entry<byte[]> entry) {}

  public EntityImport(
      ActorSystem system,
      CurrentEventsByPersistenceIdQuery source,
      String sourceJournal,
      String sourceSnapshotStore,
      String targetJournal) {
    this.system = system;
    this.source = source;
    this.probe = id -> probe(id, sourceJournal, sourceSnapshotStore);
    this.journal = JournalConnections.of(system).forPlugin(targetJournal);
    this.snapshots = new Snapshots(system, journal);
  }

  private CompletionStage<EntityProbe.Found> probe(String id, String from, String snapshotStore) {
    CompletableFuture<EntityProbe.Found> found = new CompletableFuture<>();
    ExtendedActorSystem extended = (ExtendedActorSystem) system;
    extended.systemActorOf(
        Props.create(EntityProbe.class, () -> EntityProbe.of(id, from, snapshotStore, found)),
        "ritsem-import-" + extended.provider().tempPath().name());
    return found;
  }

  /** Completes with the entity's highest sequence number. */
  public CompletionStage<Long> copy(String id) {
    return probe
        .apply(id)
        .thenCompose(found ->
            importedSoFar(id, found.highestSequenceNr())
                .thenCompose(last -> copyUnlessErased(id, last, found))
                .thenApply(done -> found.highestSequenceNr()))
        .exceptionallyCompose(failure -> {
          Throwable cause = CompletionCause.of(failure);
          return failedFuture(
              new IllegalStateException(
                  "Cannot import %s: %s".formatted(id, cause.getMessage()), cause));
        });
  }

  /** The snapshot comes first, so that an interrupted import never looks like an erased entity. */
  private CompletionStage<Done> copyUnlessErased(String id, long last, EntityProbe.Found found) {
    return journal
        .erasedTo(id)
        .thenCombine(
            journal.snapshots(id),
            (erasedTo, catalog) ->
                erasedTo > 0
                    && erasedTo == found.highestSequenceNr()
                    && catalog.snapshots().isEmpty())
        .thenCompose(isErased ->
            isErased
                ? completedFuture(Done.getInstance())
                : copySnapshot(id, found.snapshot())
                    .thenCompose(done -> copyEvents(id, last, found.highestSequenceNr())));
  }

  private CompletionStage<Long> importedSoFar(String id, long highest) {
    return journal
        .highestSequenceNr(id)
        .thenCompose(last ->
            journal
                .events(id, last, last)
                .runWith(Sink.seq(), system)
                .thenApply(newest -> {
                  if (last > highest
                      || newest.stream().anyMatch(event -> !event.writerUuid().equals(WRITER))) {
                    throw new IllegalStateException("Ritsem's journal has other events of it");
                  }
                  return last;
                }));
  }

  private CompletionStage<Done> copyEvents(String id, long imported, long highest) {
    return (imported == highest
            ? Source.<EventEnvelope>empty()
            : source.currentEventsByPersistenceId(id, imported + 1, highest))
        .map(this::convert)
        .batchWeighted(
            APPEND_BYTES,
            event -> (long) EVENT_OVERHEAD_BYTES + event.entry().value().length,
            first -> new ArrayList<>(List.of(first)),
            (events, next) -> {
              events.add(next);
              return events;
            })
        .runFoldAsync(
            imported, (last, events) -> append(id, last, last == imported, events), system)
        .thenCompose(last -> {
          if (last != imported && last < highest) {
            throw new IllegalStateException(
                "the query ends at event %s of %s".formatted(last, highest));
          }
          return skipDeleted(id, last, highest);
        });
  }

  private Event convert(EventEnvelope envelope) {
    PersistentRepr event =
        PersistentRepr.apply(
                envelope.event(),
                envelope.sequenceNr(),
                envelope.persistenceId(),
                "",
                false,
                ActorRef.noSender(),
                WRITER)
            .withTimestamp(envelope.timestamp());
    PersistentRepr complete = envelope.getEventMetaData().map(event::withMetadata).orElse(event);
    return new Event(
        envelope.sequenceNr(), journal.format().ofImported(journal.adapters().toJournal(complete)));
  }

  private CompletionStage<Long> append(String id, long last, boolean isFirst, List<Event> events) {
    long before = isFirst ? Math.max(last, events.get(0).sequenceNr() - 1) : last;
    for (int i = 0; i < events.size(); i++) {
      if (events.get(i).sequenceNr() != before + i + 1) {
        throw new IllegalStateException(
            "event %s follows event %s. Remove event adapters that drop or split events from the source's configuration"
                .formatted(events.get(i).sequenceNr(), before + i));
      }
    }
    return skipDeleted(id, last, before)
        .thenCompose(done -> journal.append(id, before, events.stream().map(Event::entry).toList()))
        .thenApply(stored -> before + events.size());
  }

  /** Events are deleted from the beginning, so a gap behind a remaining event is no deletion. */
  private CompletionStage<Done> skipDeleted(String id, long last, long deletedTo) {
    if (deletedTo <= last) {
      return completedFuture(Done.getInstance());
    }
    return source
        .currentEventsByPersistenceId(id, 1, deletedTo)
        .runWith(Sink.headOption(), system)
        .thenCompose(remaining ->
            remaining.isEmpty()
                ? journal.skipTo(id, last, deletedTo)
                : failedFuture(
                    new IllegalStateException(
                        "the query lacks events %s to %s".formatted(last + 1, deletedTo))));
  }

  private CompletionStage<?> copySnapshot(String id, Optional<SnapshotOffer> offer) {
    return offer.isEmpty()
        ? snapshots.delete(id, all -> true)
        : snapshots.save(
            offer.get().metadata(),
            journal.format().ofSnapshot(offer.get().snapshot(), offer.get().metadata().metadata()),
            /* keep= */ 1);
  }

  @Override
  public void close() {
    snapshots.close();
  }
}
