package dev.ritsem.client.internal.persistence;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import akka.actor.ActorSystem;
import akka.japi.pf.ReceiveBuilder;
import akka.persistence.SaveSnapshotFailure;
import akka.persistence.SelectedSnapshot;
import akka.persistence.SnapshotMetadata;
import akka.persistence.SnapshotSelectionCriteria;
import akka.persistence.snapshot.japi.SnapshotStore;
import com.typesafe.config.Config;
import dev.ritsem.base.concurrent.CompletionCause;
import dev.ritsem.base.config.SettingsException;
import dev.ritsem.client.KeyedTopic.Entry;
import dev.ritsem.client.UnknownOutcomeException;
import dev.ritsem.client.internal.persistence.SnapshotCatalog.Item;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import scala.PartialFunction;
import scala.concurrent.Future;
import scala.runtime.BoxedUnit;

/**
 * The snapshot store plugin. It writes a snapshot before listing it in the catalog, and unlists it
 * before writing its tombstone. A crash in between only leaves an unreferenced record.
 */
public final class TopicSnapshotStore extends SnapshotStore {
  private static final Logger LOG = LoggerFactory.getLogger(TopicSnapshotStore.class);

  private final ActorSystem system = context().system();
  private final EntityCalls calls = new EntityCalls();
  private final int keep;
  private final JournalConnection journal;
  private final SnapshotRecords records;
  private @Nullable SnapshotMetadata failedSave;

  public TopicSnapshotStore(Config config, String pluginId) {
    // With this setting, Akka leaves the deletion of older snapshots to the store.
    this.keep = config.getBoolean("only-one-snapshot") ? 1 : config.getInt("keep");
    if (keep < 1) {
      throw new SettingsException(pluginId + ".keep must be at least 1, but is " + keep);
    }
    this.journal = JournalConnections.of(system).forPlugin(pluginId);
    this.records = new SnapshotRecords(system, journal.config());
  }

  @Override
  public Future<Optional<SelectedSnapshot>> doLoadAsync(
      String persistenceId, SnapshotSelectionCriteria criteria) {
    return calls.run(
        persistenceId,
        () ->
            journal
                .snapshots(persistenceId)
                .thenApply(catalog -> catalog.newest(criteria))
                .thenCompose(
                    item ->
                        item.isEmpty()
                            ? completedFuture(Optional.empty())
                            : load(persistenceId, item.get())));
  }

  private CompletionStage<Optional<SelectedSnapshot>> load(String persistenceId, Item item) {
    return records
        .read(persistenceId, item)
        .thenApplyAsync(
            content -> {
              Headers headers = new RecordHeaders(content.headers());
              SnapshotMetadata plain =
                  new SnapshotMetadata(persistenceId, item.sequenceNr(), item.timestamp());
              return Optional.of(
                  SelectedSnapshot.create(
                      journal.format().metadata(headers).map(plain::withMetadata).orElse(plain),
                      journal.format().payload(persistenceId, content.value(), headers)));
            },
            system.dispatcher());
  }

  @Override
  public Future<Void> doSaveAsync(SnapshotMetadata metadata, Object snapshot) {
    String persistenceId = metadata.persistenceId();
    Entry<byte[]> content = journal.format().ofSnapshot(snapshot, metadata.metadata());
    return calls.run(
        persistenceId,
        () ->
            journal
                .ready()
                .thenCompose(ready -> records.write(metadata, content))
                .thenCompose(
                    item ->
                        update(persistenceId, List.of(item), catalog -> catalog.with(item, keep))));
  }

  /** Akka passes a failure here just before it deletes the snapshot that it could not save. */
  @Override
  public PartialFunction<Object, BoxedUnit> receivePluginInternal() {
    return ReceiveBuilder.create()
        .match(SaveSnapshotFailure.class, failure -> failedSave = failure.metadata())
        .build()
        .onMessage();
  }

  /**
   * Skips Akka's cleanup after a failed save. A listed snapshot is always complete, and it may be
   * an acknowledged one with the same number, or have replaced the entity's only other snapshot.
   */
  @Override
  @SuppressWarnings("ReferenceEquality") // An entity's own deletion can have equal metadata.
  public Future<Void> doDeleteAsync(SnapshotMetadata metadata) {
    if (metadata == failedSave) {
      return EntityCalls.toScala(completedFuture(null));
    }
    return delete(metadata.persistenceId(), item -> item.sequenceNr() == metadata.sequenceNr());
  }

  @Override
  public Future<Void> doDeleteAsync(String persistenceId, SnapshotSelectionCriteria criteria) {
    return delete(persistenceId, item -> item.matches(criteria));
  }

  private Future<Void> delete(String persistenceId, Predicate<Item> deleted) {
    return calls.run(
        persistenceId, () -> update(persistenceId, List.of(), catalog -> catalog.without(deleted)));
  }

  /**
   * Changes the catalog, and discards the old and the just written records that it does not list.
   */
  private CompletionStage<Void> update(
      String persistenceId, List<Item> written, UnaryOperator<SnapshotCatalog> change) {
    return journal
        .updateMetadata(
            SnapshotCatalog.key(persistenceId),
            text -> change.apply(SnapshotCatalog.parse(text)).text())
        .exceptionallyCompose(
            failure ->
                CompletionCause.of(failure) instanceof UnknownOutcomeException
                    ? failedFuture(failure)
                    : discard(persistenceId, written).thenCompose(done -> failedFuture(failure)))
        .thenApply(SnapshotCatalog::parse)
        .thenCompose(
            before -> {
              List<Item> unlisted = new ArrayList<>(before.snapshots());
              unlisted.addAll(written);
              unlisted.removeAll(change.apply(before).snapshots());
              return discard(persistenceId, unlisted);
            });
  }

  /** A failure does not change the outcome of the call, which the catalog has already decided. */
  private CompletionStage<Void> discard(String persistenceId, List<Item> items) {
    return CompletableFuture.allOf(
            items.stream()
                .map(item -> records.delete(persistenceId, item).toCompletableFuture())
                .toArray(CompletableFuture<?>[]::new))
        .exceptionally(
            failure -> {
              LOG.warn(
                  "Deleted snapshots of {} may still occupy disk space, because their tombstones were not written: {}",
                  persistenceId,
                  items,
                  failure);
              return null;
            });
  }

  @Override
  public void postStop() {
    records.close();
  }
}
