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
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.jspecify.annotations.Nullable;

/** The access to one journal's events and metadata. Its clients stop with the actor system. */
@SuppressWarnings("serial") // Akka's function types are serializable, but never serialized.
final class JournalConnection {
  /** Only two instances of one entity compete for a metadata key. */
  private static final int UPDATE_RETRIES = 10;

  private final ActorSystem system;
  private final JournalConfig config;
  private final PayloadFormat format;
  private final KeyedTopic<String, byte[]> events;
  private final KeyedTopic<String, byte[]> metadata;
  private final AtomicReference<@Nullable CompletableFuture<Integer>> prepared =
      new AtomicReference<>();

  JournalConnection(ActorSystem system, JournalConfig config) {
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

  /** The events in an inclusive range that are not deleted. */
  Source<PersistentRepr, NotUsed> events(String persistenceId, long from, long to) {
    if (from > to) {
      return Source.empty();
    }
    return Source.lazyCompletionStage(() -> firstRetained(persistenceId, from))
        .flatMapConcat(first -> storedEvents(persistenceId, first, to));
  }

  /**
   * Like {@link #events}, for an entity that has the state before {@code from}. Fails if deleted
   * events would be skipped although a newer snapshot exists, as happens when another instance
   * saves a snapshot and deletes events during this recovery.
   */
  Source<PersistentRepr, NotUsed> replay(String persistenceId, long from, long to) {
    return Source.lazyCompletionStage(() -> firstRetained(persistenceId, from))
        .mapAsync(1, first -> checkSkipped(persistenceId, from, first).thenApply(safe -> first))
        .flatMapConcat(first -> storedEvents(persistenceId, first, to));
  }

  private CompletionStage<Long> firstRetained(String persistenceId, long from) {
    return readMetadata(deletionKey(persistenceId))
        .thenApply(mark -> Math.max(from, deletedTo(mark) + 1));
  }

  private CompletionStage<?> checkSkipped(String persistenceId, long from, long firstRetained) {
    if (firstRetained == from) {
      return completedFuture(Done.getInstance());
    }
    return snapshots(persistenceId)
        .thenAccept(
            catalog -> {
              if (catalog.snapshots().stream()
                  .anyMatch(snapshot -> snapshot.sequenceNr() >= from)) {
                throw new IllegalStateException(
                    "Cannot recover %s: events %s to %s are deleted, and the recovery did not start from the latest snapshot. Restart the entity, and let it load that snapshot"
                        .formatted(persistenceId, from, firstRetained - 1));
              }
            });
  }

  CompletionStage<SnapshotCatalog> snapshots(String persistenceId) {
    return readMetadata(SnapshotCatalog.key(persistenceId)).thenApply(SnapshotCatalog::parse);
  }

  private Source<PersistentRepr, NotUsed> storedEvents(String persistenceId, long from, long to) {
    return events
        .read(persistenceId, from, to)
        .map(
            stored ->
                format.event(
                    persistenceId, stored.timestampMs(), stored.value(), stored.headers()));
  }

  /**
   * Raises the deletion mark, but never above the last event, where it would hide future events.
   */
  CompletionStage<?> deleteEvents(String persistenceId, long to) {
    return highestSequenceNr(persistenceId)
        .thenCompose(
            highest ->
                updateMetadata(
                    deletionKey(persistenceId),
                    mark -> Long.toString(Math.max(deletedTo(mark), Math.min(to, highest)))));
  }

  private static String deletionKey(String persistenceId) {
    return "deleted:" + persistenceId;
  }

  private static long deletedTo(String mark) {
    return mark.isEmpty() ? 0 : Long.parseLong(mark);
  }

  /** The current value of a key, which is initially empty. */
  private CompletionStage<String> readMetadata(String key) {
    return ready().thenCompose(count -> metadata.last(key)).thenApply(JournalConnection::text);
  }

  /** Changes the value of a key atomically, and returns the previous value. */
  CompletionStage<String> updateMetadata(String key, UnaryOperator<String> change) {
    return ready().thenCompose(count -> update(key, change, UPDATE_RETRIES));
  }

  private CompletionStage<String> update(String key, UnaryOperator<String> change, int retries) {
    return metadata
        .last(key)
        .thenCompose(
            last -> {
              String before = text(last);
              String after = change.apply(before);
              return after.equals(before)
                  ? completedFuture(before)
                  : metadata
                      .append(
                          key,
                          last.map(Stored::sequence).orElse(0L),
                          List.of(after.getBytes(UTF_8)))
                      .thenApply(appended -> before);
            })
        .exceptionallyCompose(
            failure ->
                retries > 0 && CompletionCause.of(failure) instanceof SequenceConflictException
                    ? update(key, change, retries - 1)
                    : failedFuture(failure));
  }

  private static String text(Optional<Stored<byte[]>> record) {
    return record.map(stored -> new String(stored.value(), UTF_8)).orElse("");
  }
}
