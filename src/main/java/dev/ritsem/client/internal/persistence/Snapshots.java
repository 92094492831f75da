package dev.ritsem.client.internal.persistence;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import akka.Done;
import akka.actor.ActorSystem;
import akka.persistence.SelectedSnapshot;
import akka.persistence.SnapshotMetadata;
import akka.persistence.SnapshotSelectionCriteria;
import dev.ritsem.base.concurrent.CompletionCause;
import dev.ritsem.client.KeyedTopic.Entry;
import dev.ritsem.client.UnknownOutcomeException;
import dev.ritsem.client.internal.persistence.SnapshotCatalog.Item;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The snapshots of a journal. A snapshot is written before it is listed in the catalog, and
 * unlisted before its tombstone is written. A crash in between only leaves an unreferenced record.
 */
final class Snapshots implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Snapshots.class);

  private final ActorSystem system;
  private final JournalConnection journal;
  private final SnapshotRecords records;

  Snapshots(ActorSystem system, JournalConnection journal) {
    this.system = system;
    this.journal = journal;
    this.records = new SnapshotRecords(system, journal.config());
  }

  CompletionStage<Optional<SelectedSnapshot>> load(
      String persistenceId, SnapshotSelectionCriteria criteria) {
    return journal
        .snapshots(persistenceId)
        .thenApply(catalog -> catalog.newest(criteria))
        .thenCompose(item ->
            item.isEmpty() ? completedFuture(Optional.empty()) : load(persistenceId, item.get()));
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

  CompletionStage<Void> save(SnapshotMetadata metadata, Entry<byte[]> content, int keep) {
    return journal
        .ready()
        .thenCompose(ready -> records.write(metadata, content))
        .thenCompose(item ->
            update(metadata.persistenceId(), List.of(item), catalog -> catalog.with(item, keep)));
  }

  CompletionStage<Void> delete(String persistenceId, Predicate<Item> deleted) {
    return update(persistenceId, List.of(), catalog -> catalog.without(deleted));
  }

  /**
   * Writes tombstones for all records of entities whose catalogs are empty, listed before or not.
   */
  CompletionStage<Done> sweep(Set<String> persistenceIds) {
    return records.deleteAll(persistenceIds);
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
        .exceptionallyCompose(failure ->
            CompletionCause.of(failure) instanceof UnknownOutcomeException
                ? failedFuture(failure)
                : discard(persistenceId, written).thenCompose(done -> failedFuture(failure)))
        .thenApply(SnapshotCatalog::parse)
        .thenCompose(before -> {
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
        .exceptionally(failure -> {
          LOG.warn(
              "Deleted snapshots of {} may still occupy disk space, because their tombstones were not written: {}",
              persistenceId,
              items,
              failure);
          return null;
        });
  }

  @Override
  public void close() {
    records.close();
  }
}
