package dev.ritsem.broker.replication.journal;

import akka.actor.ActorRef;
import akka.actor.NoSerializationVerificationNeeded;
import akka.actor.typed.ActorSystem;
import akka.japi.pf.ReceiveBuilder;
import akka.persistence.Persistence;
import akka.persistence.SelectedSnapshot;
import akka.persistence.SnapshotMetadata;
import akka.persistence.SnapshotSelectionCriteria;
import akka.persistence.snapshot.japi.SnapshotStore;
import com.typesafe.config.ConfigFactory;
import dev.ritsem.broker.metadata.quorum.EventSerialization;
import dev.ritsem.broker.supervision.SupervisionTree;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import scala.PartialFunction;
import scala.concurrent.Future;
import scala.jdk.javaapi.FutureConverters;
import scala.runtime.BoxedUnit;

/**
 * The Akka Persistence snapshot plugin of this node, with its files in {@link SnapshotFiles}. An
 * actor on a dispatcher for blocking I/O, and the files' only user.
 */
public final class LocalSnapshots extends SnapshotStore {
  private final OpenedFiles<SnapshotFiles> files;
  private final EventSerialization serialization;

  /** From {@link #drop}. */
  private record Drop(Predicate<String> isOver) implements NoSerializationVerificationNeeded {}

  public LocalSnapshots() {
    SupervisionTree.watchSelf(context());
    LocalJournalSetup setup = LocalJournalSetup.of(context().system());
    setup.started(self());
    this.serialization = new EventSerialization(context().system());
    this.files =
        OpenedFiles.attempt(
            "the snapshot store",
            () -> SnapshotFiles.open(setup.disk(), setup.snapshotsDirectory(), setup.repairs()));
    if (files.failure() != null) {
      log().error(files.failure(), "The snapshot store cannot be opened");
    }
  }

  /**
   * Has a snapshot store delete the snapshots of persistence ids that are never used again.
   *
   * @param pluginId of a store of this class
   * @param isOver called on the store's thread
   */
  public static void drop(ActorSystem<?> system, String pluginId, Predicate<String> isOver) {
    Persistence.get(system)
        .snapshotStoreFor(pluginId, ConfigFactory.empty())
        .tell(new Drop(isOver), ActorRef.noSender());
  }

  @Override
  public PartialFunction<Object, BoxedUnit> receivePluginInternal() {
    return ReceiveBuilder.create().match(Drop.class, this::onDrop).build().onMessage();
  }

  @Override
  public Future<Optional<SelectedSnapshot>> doLoadAsync(
      String persistenceId, SnapshotSelectionCriteria criteria) {
    return run(() -> load(persistenceId, criteria));
  }

  @Override
  public Future<Void> doSaveAsync(SnapshotMetadata metadata, Object snapshot) {
    return runVoid(() ->
        files
            .get()
            .save(
                metadata.persistenceId(),
                metadata.sequenceNr(),
                metadata.timestamp(),
                serialization.serializeSnapshot(snapshot)));
  }

  @Override
  public Future<Void> doDeleteAsync(SnapshotMetadata metadata) {
    return runVoid(() ->
        files
            .get()
            .delete(
                files.get().list(metadata.persistenceId()).stream()
                    .filter(file -> file.sequenceNr() == metadata.sequenceNr())
                    .toList()));
  }

  @Override
  public Future<Void> doDeleteAsync(String persistenceId, SnapshotSelectionCriteria criteria) {
    return runVoid(() -> files.get().delete(matching(persistenceId, criteria)));
  }

  private void onDrop(Drop drop) {
    try {
      files.get().drop(drop.isOver());
    } catch (IOException e) {
      log().warning("Obsolete snapshots were not deleted; retrying at the next startup: {}", e);
    }
  }

  /** The newest intact one. The replay of events shows whether a missing one was needed. */
  private Optional<SelectedSnapshot> load(String persistenceId, SnapshotSelectionCriteria criteria)
      throws IOException {
    for (SnapshotFiles.Entry file : matching(persistenceId, criteria)) {
      Optional<byte[]> bytes = files.get().read(file);
      if (bytes.isPresent()) {
        return Optional.of(
            SelectedSnapshot.create(
                metadata(file), serialization.deserializeSnapshot(ByteBuffer.wrap(bytes.get()))));
      }
    }
    return Optional.empty();
  }

  private List<SnapshotFiles.Entry> matching(
      String persistenceId, SnapshotSelectionCriteria criteria) throws IOException {
    return files.get().list(persistenceId).stream()
        .filter(file -> criteria.matches(metadata(file)))
        .toList();
  }

  private static SnapshotMetadata metadata(SnapshotFiles.Entry file) {
    return new SnapshotMetadata(file.persistenceId(), file.sequenceNr(), file.timestampMs());
  }

  /** Work that is allowed to fail. */
  private interface DiskWork {
    void run() throws IOException;
  }

  private static Future<Void> runVoid(DiskWork work) {
    CompletableFuture<Void> done = new CompletableFuture<>();
    try {
      work.run();
      done.complete(null);
    } catch (IOException | RuntimeException e) {
      done.completeExceptionally(e);
    }
    return FutureConverters.asScala(done);
  }

  private static <T> Future<T> run(Callable<T> work) {
    CompletableFuture<T> done = new CompletableFuture<>();
    try {
      done.complete(work.call());
    } catch (Exception e) {
      done.completeExceptionally(e);
    }
    return FutureConverters.asScala(done);
  }
}
