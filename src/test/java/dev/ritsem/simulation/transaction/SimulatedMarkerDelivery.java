package dev.ritsem.simulation.transaction;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.base.TransactionEnd;
import dev.ritsem.broker.coordinator.ResponseCallback;
import dev.ritsem.broker.coordinator.transaction.MarkerSender;
import dev.ritsem.broker.coordinator.transaction.MarkersWritten;
import dev.ritsem.broker.coordinator.transaction.PendingMarkers;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The delivery of a coordinator's transaction markers over a network that loses, delays and
 * duplicates messages, with retries until each partition has its marker.
 */
final class SimulatedMarkerDelivery implements MarkerSender {
  private static final int BACKOFF_MS = 100;

  private final TransactionEnvironment environment;
  private final SimulatedTransactionCoordinator coordinator;
  private @Nullable Work work;
  private boolean isDead;

  SimulatedMarkerDelivery(
      TransactionEnvironment environment, SimulatedTransactionCoordinator coordinator) {
    this.environment = environment;
    this.coordinator = coordinator;
  }

  /** The pending markers of one decision. */
  private static final class Work {
    final PendingMarkers markers;
    final Set<TopicPartition> left;
    boolean isTelling;

    Work(PendingMarkers markers) {
      this.markers = markers;
      this.left = new TreeSet<>(markers.partitions());
    }
  }

  @Override
  public void send(PendingMarkers markers) {
    Work next = new Work(markers);
    work = next;
    tell(next);
  }

  @Override
  public void forget(String transactionalId, int coordinatorEpoch) {
    work = null;
  }

  /** The process has ended. */
  void die() {
    isDead = true;
    work = null;
  }

  private boolean isCurrent(Work what) {
    return !isDead && work == what;
  }

  private void tell(Work what) {
    if (!isCurrent(what)) {
      return;
    }
    if (what.left.isEmpty()) {
      complete(what);
      return;
    }
    for (TopicPartition partition : what.left) {
      deliver(what, partition);
    }
    environment.scheduler.afterMs(
        BACKOFF_MS + environment.random.nextInt(BACKOFF_MS), () -> tellAgain(what));
  }

  private void tellAgain(Work what) {
    if (!what.isTelling) {
      tell(what);
    }
  }

  private void deliver(Work what, TopicPartition partition) {
    PendingMarkers markers = what.markers;
    TransactionEnd end = environment.mutation.told(partition.partition(), markers.end());
    environment.carry(() -> {
      if (mayArriveLate(markers) || (isCurrent(what) && what.left.contains(partition))) {
        environment.end(
            partition, end, error -> environment.carry(() -> told(what, partition, error)));
      }
    });
  }

  /**
   * Before KIP-890 a marker that comes late would end the transaction after the one that it is for.
   * Nothing but the order of a connection stands against that.
   */
  private static boolean mayArriveLate(PendingMarkers markers) {
    return markers.transactionVersion() >= TransactionEnd.VERSION_WITH_EPOCH_PER_TRANSACTION;
  }

  private void told(Work what, TopicPartition partition, ErrorCode error) {
    if (!isCurrent(what)) {
      return;
    }
    switch (error) {
      case NONE -> {
        if (what.left.remove(partition) && what.left.isEmpty()) {
          complete(what);
        }
      }
      // A newer coordinator decides; this one sends no more markers.
      case INVALID_PRODUCER_EPOCH, TRANSACTION_COORDINATOR_FENCED -> {
        environment.trace.note("marker for %s refused: %s".formatted(what.markers, error));
        work = null;
      }
      default -> {} // told again
    }
  }

  /** Within the broker: nothing is lost, but the machine may refuse. */
  private void complete(Work what) {
    what.isTelling = true;
    coordinator.ask(
        MarkersWritten.all(
            what.markers,
            new ResponseCallback<>() {
              @Override
              public void send(ErrorCode answer) {
                if (isCurrent(what)) {
                  work = null;
                }
              }

              @Override
              public void refuse(ErrorCode error, @Nullable String message) {
                what.isTelling = false;
                if (error != ErrorCode.NOT_COORDINATOR) {
                  environment.scheduler.afterMs(BACKOFF_MS, () -> tell(what));
                }
              }
            }));
  }

  @Override
  public String toString() {
    Work now = work;
    return now == null ? "no markers" : "markers for " + now.left;
  }
}
