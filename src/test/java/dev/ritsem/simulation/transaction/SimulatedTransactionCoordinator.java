package dev.ritsem.simulation.transaction;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.broker.coordinator.SimulatedEntity;
import dev.ritsem.broker.coordinator.SimulatedEntity.Append;
import dev.ritsem.broker.coordinator.transaction.TransactionRequest;
import dev.ritsem.broker.coordinator.transaction.TransactionStateMachine;
import dev.ritsem.broker.coordinator.transaction.TransactionStateMachineFactory;
import dev.ritsem.broker.coordinator.transaction.record.TransactionEvent;
import dev.ritsem.broker.coordinator.transaction.record.TransactionRecordFormat;
import dev.ritsem.broker.metadata.image.ClusterImage;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The coordinator of a transactional id on one broker in one leader epoch. It loads the state and
 * serves requests until the broker learns about a newer epoch. One append is pending at a time;
 * later records form the next batch.
 */
final class SimulatedTransactionCoordinator {
  private static final long NEVER = Long.MAX_VALUE;

  private final TransactionEnvironment environment;
  private final StateLog log;
  private final int leaderEpoch;
  private final SimulatedMarkerDelivery markers;
  private final List<Append> waiting = new ArrayList<>();
  private @Nullable SimulatedEntity<TransactionEvent, TransactionRequest, TransactionStateMachine>
      entityId;
  private boolean isAppending;
  private boolean isOver;
  private long wakesAtMs = NEVER;

  SimulatedTransactionCoordinator(
      TransactionEnvironment environment, StateLog log, int leaderEpoch) {
    this.environment = environment;
    this.log = log;
    this.leaderEpoch = leaderEpoch;
    this.markers = new SimulatedMarkerDelivery(environment, this);
  }

  int leaderEpoch() {
    return leaderEpoch;
  }

  boolean isOver() {
    return isOver;
  }

  void load(List<Append> records) {
    if (isOver) {
      return;
    }
    SimulatedEntity<TransactionEvent, TransactionRequest, TransactionStateMachine> loaded =
        new SimulatedEntity<>(
            log.id(),
            new TransactionStateMachineFactory(
                environment.settings, markers, environment.meters, leaderEpoch),
            new TransactionRecordFormat(),
            environment.clock,
            waiting::add);
    records.forEach(append -> append.records().forEach(loaded::replay));
    entityId = loaded;
    loaded.loaded(ClusterImage.EMPTY);
    afterwards();
  }

  /** A request has arrived. */
  void ask(TransactionRequest request) {
    if (isOver) {
      request.refuse(ErrorCode.NOT_COORDINATOR, null);
    } else if (entityId == null) {
      request.refuse(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS, null);
    } else {
      entityId.handle(request);
      afterwards();
    }
  }

  void written(List<Append> batch) {
    settle(loaded -> batch.forEach(loaded::written));
  }

  void unknown(List<Append> batch, ErrorCode error) {
    settle(loaded -> batch.forEach(append -> loaded.unknown(append, error)));
  }

  /** What waits behind it was built on it, and is void too. */
  void refused(List<Append> batch, ErrorCode error) {
    waiting.clear();
    settle(loaded -> loaded.refused(batch.get(0), error));
  }

  private void settle(
      Consumer<SimulatedEntity<TransactionEvent, TransactionRequest, TransactionStateMachine>>
          how) {
    isAppending = false;
    if (entityId != null && !isOver) {
      how.accept(entityId);
      afterwards();
    }
  }

  /** It learns that its leader epoch is over. */
  void resign() {
    if (isOver) {
      return;
    }
    isOver = true;
    if (entityId != null) {
      entityId.unloaded();
    }
  }

  /** Its process is killed; no client is notified. */
  void die() {
    isOver = true;
    entityId = null;
    markers.die();
  }

  private void afterwards() {
    if (entityId == null || isOver) {
      return;
    }
    if (!isAppending && !waiting.isEmpty()) {
      isAppending = true;
      log.append(this, List.copyOf(waiting));
      waiting.clear();
    }
    long next = entityId.nextTimerInMs();
    long atMs = next == NEVER ? NEVER : environment.scheduler.nowMs() + next;
    if (atMs < wakesAtMs && environment.mutation.hasTimers()) {
      wakesAtMs = atMs;
      environment.scheduler.afterMs(next, () -> wake(atMs));
    }
  }

  private void wake(long atMs) {
    if (entityId == null || isOver || atMs != wakesAtMs) {
      return;
    }
    wakesAtMs = NEVER;
    entityId.timeReached();
    afterwards();
  }

  @Override
  public String toString() {
    return "coordinator of %s in epoch %d%s, %s"
        .formatted(
            log.id(),
            leaderEpoch,
            isOver ? " (over)" : entityId == null ? " (loading)" : "",
            markers);
  }
}
