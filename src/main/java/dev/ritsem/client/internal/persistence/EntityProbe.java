package dev.ritsem.client.internal.persistence;

import akka.persistence.AbstractPersistentActor;
import akka.persistence.Recovery;
import akka.persistence.RecoveryCompleted;
import akka.persistence.SnapshotOffer;
import akka.persistence.SnapshotSelectionCriteria;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import scala.Option;

/**
 * Reads what no query of another journal tells about an entity. It recovers without events, and
 * never writes.
 */
abstract class EntityProbe extends AbstractPersistentActor {
  private final String persistenceId;
  private final CompletableFuture<Found> result;
  private Optional<SnapshotOffer> snapshot = Optional.empty();

  record Found(long highestSequenceNr, Optional<SnapshotOffer> snapshot) {}

  private EntityProbe(String persistenceId, CompletableFuture<Found> result) {
    this.persistenceId = persistenceId;
    this.result = result;
  }

  /**
   * Akka's constructor asks for the plugins, when only captured variables are set, and no field.
   */
  static EntityProbe of(
      String persistenceId, String journal, String snapshotStore, CompletableFuture<Found> result) {
    return new EntityProbe(persistenceId, result) {
      @Override
      public String journalPluginId() {
        return journal;
      }

      @Override
      public String snapshotPluginId() {
        return snapshotStore;
      }
    };
  }

  @Override
  public String persistenceId() {
    return persistenceId;
  }

  @Override
  public Recovery recovery() {
    return Recovery.create(SnapshotSelectionCriteria.latest(), Long.MAX_VALUE, /* replayMax= */ 0);
  }

  @Override
  public Receive createReceiveRecover() {
    return receiveBuilder()
        .match(SnapshotOffer.class, offer -> snapshot = Optional.of(offer))
        .match(
            RecoveryCompleted.class,
            completed -> {
              result.complete(new Found(lastSequenceNr(), snapshot));
              context().stop(self());
            })
        .build();
  }

  @Override
  public Receive createReceive() {
    return receiveBuilder().build();
  }

  @Override
  public void onRecoveryFailure(Throwable cause, Option<Object> event) {
    result.completeExceptionally(cause);
  }

  @Override
  public void postStop() throws Exception {
    result.completeExceptionally(new IllegalStateException("the recovery has stopped"));
    super.postStop();
  }
}
