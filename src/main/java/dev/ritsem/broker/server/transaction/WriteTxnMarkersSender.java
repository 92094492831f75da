package dev.ritsem.broker.server.transaction;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.DispatcherSelector;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.coordinator.ResponseCallback;
import dev.ritsem.broker.coordinator.transaction.MarkerSender;
import dev.ritsem.broker.coordinator.transaction.MarkersWritten;
import dev.ritsem.broker.coordinator.transaction.PendingMarkers;
import dev.ritsem.broker.coordinator.transaction.TransactionCoordinator;
import dev.ritsem.broker.metadata.controller.Controller;
import dev.ritsem.broker.metadata.image.ImagePublisher;
import dev.ritsem.broker.supervision.SupervisionTree;
import dev.ritsem.wire.routing.BrokerClient;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The coordinator's side of WriteTxnMarkers: sends the markers of ended transactions to the leaders
 * of their partitions until all are written. The leader's side is {@code WriteTxnMarkersHandler}.
 * Thread-safe.
 */
public final class WriteTxnMarkersSender implements MarkerSender {
  private final ActorRef<MarkerDelivery.Command> actor;
  private volatile @Nullable TransactionCoordinator coordinator;

  /**
   * @param controller confirms that a partition is deleted, and records its markers
   * @param dispatcher of the actor, which never blocks
   */
  public WriteTxnMarkersSender(
      ActorSystem<?> system,
      ImagePublisher images,
      BrokerClient brokers,
      Controller controller,
      Clock clock,
      DispatcherSelector dispatcher) {
    this.actor =
        SupervisionTree.of(system)
            .spawn(
                MarkerDelivery.create(
                    new MarkerDelivery.Parts(images, brokers, this::written, controller, clock)),
                "transaction-markers",
                dispatcher);
  }

  /** Sets the coordinator that is notified; it needs this object itself, so it comes later. */
  public void reportTo(TransactionCoordinator notified) {
    coordinator = notified;
  }

  @Override
  public void send(PendingMarkers markers) {
    actor.tell(new MarkerDelivery.Send(markers));
  }

  @Override
  public void forget(String transactionalId, int coordinatorEpoch) {
    actor.tell(new MarkerDelivery.Forget(transactionalId, coordinatorEpoch));
  }

  /** Must be stopped with the node. */
  public ActorRef<?> actor() {
    return actor;
  }

  private void written(PendingMarkers markers, Consumer<ErrorCode> answer) {
    TransactionCoordinator notified = coordinator;
    if (notified == null) {
      answer.accept(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS);
      return;
    }
    notified.tell(
        MarkersWritten.all(
            markers,
            new ResponseCallback<>() {
              @Override
              public void send(ErrorCode response) {
                answer.accept(response);
              }

              @Override
              public void refuse(ErrorCode error, @Nullable String message) {
                answer.accept(error);
              }
            }));
  }
}
