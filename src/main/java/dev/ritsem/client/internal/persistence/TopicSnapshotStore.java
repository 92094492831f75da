package dev.ritsem.client.internal.persistence;

import static java.util.concurrent.CompletableFuture.completedFuture;

import akka.actor.ActorSystem;
import akka.japi.pf.ReceiveBuilder;
import akka.persistence.SaveSnapshotFailure;
import akka.persistence.SelectedSnapshot;
import akka.persistence.SnapshotMetadata;
import akka.persistence.SnapshotSelectionCriteria;
import akka.persistence.snapshot.japi.SnapshotStore;
import com.typesafe.config.Config;
import dev.ritsem.base.config.SettingsException;
import dev.ritsem.client.KeyedTopic.Entry;
import dev.ritsem.client.internal.persistence.SnapshotCatalog.Item;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import scala.PartialFunction;
import scala.concurrent.Future;
import scala.runtime.BoxedUnit;

/** The snapshot store plugin. */
public final class TopicSnapshotStore extends SnapshotStore {
  private final ActorSystem system = context().system();
  private final EntityCalls calls = new EntityCalls();
  private final int keep;
  private final JournalConnection journal;
  private final Snapshots snapshots;
  private @Nullable SnapshotMetadata failedSave;

  public TopicSnapshotStore(Config config, String pluginId) {
    // With this setting, Akka leaves the deletion of older snapshots to the store.
    this.keep = config.getBoolean("only-one-snapshot") ? 1 : config.getInt("keep");
    if (keep < 1) {
      throw new SettingsException(pluginId + ".keep must be at least 1, but is " + keep);
    }
    this.journal = JournalConnections.of(system).forPlugin(pluginId);
    this.snapshots = new Snapshots(system, journal);
  }

  @Override
  public Future<Optional<SelectedSnapshot>> doLoadAsync(
      String persistenceId, SnapshotSelectionCriteria criteria) {
    return calls.run(persistenceId, () -> snapshots.load(persistenceId, criteria));
  }

  @Override
  public Future<Void> doSaveAsync(SnapshotMetadata metadata, Object snapshot) {
    Entry<byte[]> content = journal.format().ofSnapshot(snapshot, metadata.metadata());
    return calls.run(metadata.persistenceId(), () -> snapshots.save(metadata, content, keep));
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
    return calls.run(persistenceId, () -> snapshots.delete(persistenceId, deleted));
  }

  @Override
  public void postStop() {
    snapshots.close();
  }
}
