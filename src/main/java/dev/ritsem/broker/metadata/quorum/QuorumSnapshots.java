package dev.ritsem.broker.metadata.quorum;

import akka.actor.Terminated;
import akka.japi.pf.ReceiveBuilder;
import akka.persistence.SelectedSnapshot;
import akka.persistence.SnapshotMetadata;
import akka.persistence.SnapshotSelectionCriteria;
import akka.persistence.snapshot.japi.SnapshotStore;
import dev.ritsem.broker.metadata.quorum.JournalCommand.DeleteSnapshots;
import dev.ritsem.broker.metadata.quorum.JournalCommand.SaveSnapshot;
import dev.ritsem.broker.metadata.quorum.JournalCommand.SnapshotKey;
import dev.ritsem.broker.metadata.quorum.JournalContents.Place;
import dev.ritsem.broker.supervision.SupervisionTree;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import scala.PartialFunction;
import scala.concurrent.Future;
import scala.jdk.javaapi.FutureConverters;
import scala.runtime.BoxedUnit;

/**
 * The Akka Persistence snapshot store that keeps snapshots in the quorum. Snapshots are entries of
 * the same log as the events, so they are replicated and fetched in the same way.
 */
public final class QuorumSnapshots extends SnapshotStore {
  /** Leaves room for the other fields of the command. */
  static final int SNAPSHOT_BYTES_MAX = JournalCommand.BYTES_MAX - 1024 * 1024;

  private final QuorumNode quorum;
  private final EventSerialization serialization;
  private final Executor executor;

  public QuorumSnapshots() {
    SupervisionTree.watchSelf(context());
    this.quorum = QuorumNode.of(context().system());
    this.serialization = new EventSerialization(context().system());
    this.executor = context().dispatcher();
  }

  @Override
  public PartialFunction<Object, BoxedUnit> receivePluginInternal() {
    return ReceiveBuilder.create()
        .match(Terminated.class, terminated -> quorum.removeUser(terminated.actor()))
        .build()
        .onMessage();
  }

  /**
   * Starts a recovery; the sender is the persistent actor. This node first becomes the writer, so
   * that no newer snapshot can exist.
   */
  @Override
  public Future<Optional<SelectedSnapshot>> doLoadAsync(
      String persistenceId, SnapshotSelectionCriteria criteria) {
    quorum.addUser(context().watch(sender()));
    return FutureConverters.asScala(
        quorum
            .confirm()
            .thenCompose(confirmed ->
                quorum.read(
                    confirmed.committed(),
                    core -> keys(core, persistenceId, matching(persistenceId, criteria))))
            .thenComposeAsync(keys -> loadFirst(persistenceId, keys), executor));
  }

  @Override
  public Future<Void> doSaveAsync(SnapshotMetadata metadata, Object snapshot) {
    byte[] bytes;
    try {
      bytes = serialization.serializeSnapshot(snapshot);
    } catch (Exception e) {
      // Serializers also throw undeclared exceptions.
      return FutureConverters.asScala(CompletableFuture.failedFuture(e));
    }
    if (bytes.length > SNAPSHOT_BYTES_MAX) {
      return FutureConverters.asScala(
          CompletableFuture.failedFuture(
              new IllegalArgumentException(
                  "a snapshot has %s bytes; the limit is %s"
                      .formatted(bytes.length, SNAPSHOT_BYTES_MAX))));
    }
    SnapshotKey key = new SnapshotKey(metadata.sequenceNr(), metadata.timestamp());
    SaveSnapshot save = new SaveSnapshot(metadata.persistenceId(), key, ByteBuffer.wrap(bytes));
    return FutureConverters.asScala(
        quorum
            .confirm()
            .thenCompose(confirmed -> quorum.append(confirmed.epoch(), save))
            .thenAccept(index -> {}));
  }

  @Override
  public Future<Void> doDeleteAsync(SnapshotMetadata metadata) {
    return FutureConverters.asScala(
        delete(metadata.persistenceId(), key -> key.sequenceNr() == metadata.sequenceNr()));
  }

  @Override
  public Future<Void> doDeleteAsync(String persistenceId, SnapshotSelectionCriteria criteria) {
    return FutureConverters.asScala(delete(persistenceId, matching(persistenceId, criteria)));
  }

  private CompletableFuture<Void> delete(String persistenceId, Predicate<SnapshotKey> which) {
    return quorum
        .confirm()
        .thenCompose(confirmed ->
            quorum
                .read(confirmed.committed(), core -> keys(core, persistenceId, which))
                .thenCompose(keys ->
                    keys.isEmpty()
                        ? CompletableFuture.completedFuture(null)
                        : quorum
                            .append(confirmed.epoch(), new DeleteSnapshots(persistenceId, keys))
                            .thenAccept(index -> {})));
  }

  /** Loads the newest readable snapshot. Fails if snapshots exist but none is readable. */
  private CompletableFuture<Optional<SelectedSnapshot>> loadFirst(
      String persistenceId, List<SnapshotKey> keys) {
    if (keys.isEmpty()) {
      return CompletableFuture.completedFuture(Optional.empty());
    }
    SnapshotKey first = keys.get(0);
    List<SnapshotKey> older = keys.subList(1, keys.size());
    CompletableFuture<Optional<SelectedSnapshot>> loaded =
        quorum
            .read(0, core -> read(core, persistenceId, first))
            .thenApplyAsync(
                bytes ->
                    Optional.of(
                        SelectedSnapshot.create(
                            metadata(persistenceId, first),
                            serialization.deserializeSnapshot(bytes))),
                executor);
    return older.isEmpty()
        ? loaded
        : loaded.exceptionallyCompose(unreadable -> loadFirst(persistenceId, older));
  }

  private static ByteBuffer read(VoterCore core, String persistenceId, SnapshotKey key)
      throws IOException {
    Place place = core.contents().snapshot(persistenceId, key);
    if (place == null) {
      throw new IOException("snapshot %s of %s was deleted".formatted(key, persistenceId));
    }
    return ((SaveSnapshot) JournalCommand.decode(core.command(place))).bytes();
  }

  private static List<SnapshotKey> keys(
      VoterCore core, String persistenceId, Predicate<SnapshotKey> which) {
    return core.contents().snapshots(persistenceId).stream()
        .map(JournalContents.Snapshot::key)
        .filter(which)
        .toList();
  }

  private static Predicate<SnapshotKey> matching(
      String persistenceId, SnapshotSelectionCriteria criteria) {
    return key -> criteria.matches(metadata(persistenceId, key));
  }

  private static SnapshotMetadata metadata(String persistenceId, SnapshotKey key) {
    return new SnapshotMetadata(persistenceId, key.sequenceNr(), key.timestampMs());
  }
}
