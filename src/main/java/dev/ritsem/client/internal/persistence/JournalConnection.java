package dev.ritsem.client.internal.persistence;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import akka.Done;
import akka.NotUsed;
import akka.actor.ActorSystem;
import akka.persistence.PersistentRepr;
import akka.serialization.SerializationExtension;
import akka.stream.javadsl.Source;
import dev.ritsem.base.concurrent.CompletionCause;
import dev.ritsem.client.Admin;
import dev.ritsem.client.KeyedTopic;
import dev.ritsem.client.KeyedTopic.Entry;
import dev.ritsem.client.KeyedTopic.Stored;
import dev.ritsem.client.Partitioner;
import dev.ritsem.client.SequenceConflictException;
import dev.ritsem.client.internal.akkainternal.persistence.JournalAdapters;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.jspecify.annotations.Nullable;

/** The access to one journal's events and metadata. Its clients stop with the actor system. */
@SuppressWarnings("serial") // Akka's function types are serializable, but never serialized.
final class JournalConnection {
  /** Only two instances of one entity compete for a key. */
  private static final int UPDATE_RETRIES = 10;

  private final ActorSystem system;
  private final JournalConfig config;
  private final PayloadFormat format;
  private final JournalAdapters adapters;
  private final KeyedTopic<String, byte[]> events;
  private final KeyedTopic<String, byte[]> metadata;
  private final AtomicReference<@Nullable CompletableFuture<Integer>> prepared =
      new AtomicReference<>();

  JournalConnection(ActorSystem system, JournalConfig config, JournalAdapters adapters) {
    this.adapters = adapters;
    this.system = system;
    this.config = config;
    this.format =
        new PayloadFormat(
            SerializationExtension.get(system),
            new TrustedSerializers(system, config.trustedSerializers()));
    Partitioner bySlice =
        (topic, key, value, count) ->
            Slices.partitionOf(Slices.of(new String(Objects.requireNonNull(key), UTF_8)), count);
    this.events =
        KeyedTopic.create(
            config.topics().events(),
            config.producer().withPartitioner(bySlice),
            new ByteArrayDeserializer(),
            system);
    this.metadata =
        KeyedTopic.create(
            config.topics().metadata(), config.producer(), new ByteArrayDeserializer(), system);
  }

  JournalConfig config() {
    return config;
  }

  JournalAdapters adapters() {
    return adapters;
  }

  PayloadFormat format() {
    return format;
  }

  /**
   * Completes with the partition count when the topics are usable. A later call retries a failure.
   */
  CompletionStage<Integer> ready() {
    CompletableFuture<Integer> last = prepared.get();
    if (last != null && !last.isCompletedExceptionally()) {
      return last;
    }
    CompletableFuture<Done> start = new CompletableFuture<>();
    if (prepared.compareAndSet(last, start.thenCompose(started -> prepare()))) {
      start.complete(Done.getInstance());
    }
    return Objects.requireNonNull(prepared.get());
  }

  private CompletionStage<Integer> prepare() {
    Admin admin = Admin.create(config.admin(), system);
    return config.topics().prepare(admin, system).whenComplete((count, failure) -> admin.close());
  }

  CompletionStage<?> append(String persistenceId, long expected, List<Entry<byte[]>> entries) {
    return ready().thenCompose(count -> events.appendEntries(persistenceId, expected, entries));
  }

  CompletionStage<Long> highestSequenceNr(String persistenceId) {
    return ready().thenCompose(count -> events.lastSequence(persistenceId));
  }

  CompletionStage<Long> erasedTo(String persistenceId) {
    return ready().thenCompose(count -> events.erasedTo(persistenceId));
  }

  /** The events in an inclusive range that are not deleted. */
  Source<PersistentRepr, NotUsed> events(String persistenceId, long from, long to) {
    return Source.lazyCompletionStage(this::ready)
        .flatMapConcat(count -> events.read(persistenceId, from, to))
        .map(stored ->
            format.event(persistenceId, stored.timestampMs(), stored.value(), stored.headers()));
  }

  /**
   * Like {@link #events}, for an entity that has the state before {@code from}. Fails if deleted
   * events would be skipped although a newer snapshot exists, as happens when another instance
   * saves a snapshot and deletes events during this recovery.
   *
   * @param to at most the highest sequence number
   */
  Source<PersistentRepr, NotUsed> replay(String persistenceId, long from, long to) {
    return Source.lazyCompletionStage(() -> firstRetained(persistenceId, from))
        .mapAsync(1, first -> checkSkipped(persistenceId, from, first).thenApply(safe -> first))
        .flatMapConcat(first -> withoutGaps(persistenceId, first, to));
  }

  private Source<PersistentRepr, NotUsed> withoutGaps(String persistenceId, long from, long to) {
    AtomicLong next = new AtomicLong(from);
    LongConsumer expect =
        sequenceNr -> {
          if (next.getAndIncrement() < sequenceNr) {
            throw new IllegalStateException(
                "Events of %s were deleted during its recovery. Restart the entity"
                    .formatted(persistenceId));
          }
        };
    return events(persistenceId, from, to)
        .map(event -> {
          expect.accept(event.sequenceNr());
          return event;
        })
        .concatLazy(
            Source.lazySource(() -> {
              expect.accept(to + 1);
              return Source.empty();
            }));
  }

  private CompletionStage<Long> firstRetained(String persistenceId, long from) {
    return erasedTo(persistenceId).thenApply(erasedTo -> Math.max(from, erasedTo + 1));
  }

  private CompletionStage<?> checkSkipped(String persistenceId, long from, long firstRetained) {
    if (firstRetained == from) {
      return completedFuture(Done.getInstance());
    }
    return snapshots(persistenceId)
        .thenAccept(catalog -> {
          if (catalog.snapshots().stream().anyMatch(snapshot -> snapshot.sequenceNr() >= from)) {
            throw new IllegalStateException(
                "Cannot recover %s: events %s to %s are deleted, and the recovery did not start from the latest snapshot. Restart the entity, and let it load that snapshot"
                    .formatted(persistenceId, from, firstRetained - 1));
          }
        });
  }

  CompletionStage<SnapshotCatalog> snapshots(String persistenceId) {
    return readMetadata(SnapshotCatalog.key(persistenceId)).thenApply(SnapshotCatalog::parse);
  }

  /** Erases events, but never beyond the last one, which would skip sequence numbers. */
  CompletionStage<?> deleteEvents(String persistenceId, long to) {
    return untilUncontested(
        () ->
            highestSequenceNr(persistenceId)
                .thenCompose(highest ->
                    Math.min(to, highest) < 1
                        ? completedFuture(Done.getInstance())
                        : events.erase(persistenceId, highest, Math.min(to, highest))),
        UPDATE_RETRIES);
  }

  /** Erases all events, and makes a higher sequence number the last one. */
  CompletionStage<Done> skipTo(String persistenceId, long expected, long sequenceNr) {
    return ready().thenCompose(count -> events.erase(persistenceId, expected, sequenceNr));
  }

  /** The current value of a key, which is initially empty. */
  private CompletionStage<String> readMetadata(String key) {
    return ready().thenCompose(count -> metadata.last(key)).thenApply(JournalConnection::text);
  }

  /** Changes the value of a key atomically, and returns the previous value. */
  CompletionStage<String> updateMetadata(String key, UnaryOperator<String> change) {
    return ready()
        .thenCompose(count -> untilUncontested(() -> update(key, change), UPDATE_RETRIES));
  }

  private CompletionStage<String> update(String key, UnaryOperator<String> change) {
    return metadata
        .last(key)
        .thenCompose(last -> {
          String before = text(last);
          String after = change.apply(before);
          return after.equals(before)
              ? completedFuture(before)
              : metadata
                  .append(
                      key, last.map(Stored::sequence).orElse(0L), List.of(after.getBytes(UTF_8)))
                  .thenApply(appended -> before);
        });
  }

  private static <T> CompletionStage<T> untilUncontested(
      Supplier<CompletionStage<T>> attempt, int retries) {
    return attempt
        .get()
        .exceptionallyCompose(failure ->
            retries > 0 && CompletionCause.of(failure) instanceof SequenceConflictException
                ? untilUncontested(attempt, retries - 1)
                : failedFuture(failure));
  }

  private static String text(Optional<Stored<byte[]>> record) {
    return record.map(stored -> new String(stored.value(), UTF_8)).orElse("");
  }
}
