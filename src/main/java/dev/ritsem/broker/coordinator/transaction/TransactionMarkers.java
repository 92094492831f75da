package dev.ritsem.broker.coordinator.transaction;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.broker.coordinator.ResponseCallback;
import dev.ritsem.broker.coordinator.StateMachineOutput;
import dev.ritsem.broker.coordinator.transaction.record.TransactionMetadata;
import dev.ritsem.broker.coordinator.transaction.record.TransactionState;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The markers of the last prepared transaction. Passes them to the {@link MarkerSender} when the
 * decision is committed, and again if the sender may have lost them.
 */
final class TransactionMarkers {
  /** Delay before a decision whose markers were not sent is checked again. */
  static final long RETRY_MS = 1_000;

  /** Delay before markers are passed to the sender again. */
  static final long RESEND_MS = 30_000;

  private static final long NUMBERS_PER_MS = 1_000;

  private final String transactionalId;
  private final int coordinatorEpoch;
  private final MarkerSender sender;

  /** Null unless an end is prepared, or its completion is being appended. */
  private @Nullable MarkerHandover handover;

  private long lastNumber;
  private String account = MemoryBudget.NODE;

  TransactionMarkers(String transactionalId, int coordinatorEpoch, MarkerSender sender) {
    this.transactionalId = transactionalId;
    this.coordinatorEpoch = coordinatorEpoch;
    this.sender = sender;
  }

  /** Later markers take the turns of this account. */
  void belongTo(String producer) {
    account = producer;
  }

  /** Sends all markers of a decision once all appends so far are committed. */
  void send(TransactionMetadata prepared, long nowMs, StateMachineOutput<?> output) {
    send(prepared, prepared.partitions(), nowMs, output);
  }

  /** Sends the markers of partitions that are not reported as written. */
  void sendMissing(TransactionMetadata prepared, long nowMs, StateMachineOutput<?> output) {
    MarkerHandover before = handover;
    send(prepared, before == null ? prepared.partitions() : before.missing(), nowMs, output);
  }

  private void send(
      TransactionMetadata prepared,
      Set<TopicPartition> partitions,
      long nowMs,
      StateMachineOutput<?> output) {
    // Starts from the time, so that a coordinator that restarts in the same epoch does not reuse
    // numbers.
    lastNumber = Math.max(lastNumber + 1, nowMs * NUMBERS_PER_MS);
    MarkerHandover started = new MarkerHandover(sender, prepared, lastNumber, partitions);
    handover = started;
    output.answer(
        started,
        new PendingMarkers(
            transactionalId,
            prepared.producerId(),
            prepared.producerEpoch(),
            prepared.state() == TransactionState.PREPARE_COMMIT,
            coordinatorEpoch,
            prepared.transactionVersion(),
            partitions,
            started.number(),
            account));
    output.schedule(TransactionStateMachine.MARKERS_TIMER, RETRY_MS);
  }

  /**
   * Handles the sender's report; returns whether all markers of the current decision are written.
   */
  boolean written(MarkersWritten report) {
    MarkerHandover current = handover;
    if (current == null || current.number() != report.number()) {
      return false;
    }
    current.written(report.partitions());
    return current.missing().isEmpty();
  }

  boolean areAllWritten() {
    return handover != null && handover.missing().isEmpty();
  }

  /** Whether the sender still has markers to write; sets the timer again then. */
  boolean arePending(StateMachineOutput<?> output) {
    MarkerHandover current = handover;
    if (current == null) {
      return false;
    }
    return switch (current.progress()) {
      case UNCOMMITTED -> {
        output.schedule(TransactionStateMachine.MARKERS_TIMER, RETRY_MS);
        yield true;
      }
      case SENT -> {
        current.overdue();
        output.schedule(TransactionStateMachine.MARKERS_TIMER, RESEND_MS);
        yield true;
      }
      case FAILED, OVERDUE -> false;
    };
  }

  /** Forgets the partitions once the completion is committed; a refused one still needs them. */
  void completed(StateMachineOutput<?> output) {
    MarkerHandover finished = handover;
    if (finished != null) {
      output.answer(new Release(), finished);
    }
  }

  private final class Release implements ResponseCallback<MarkerHandover> {
    @Override
    @SuppressWarnings("ReferenceEquality") // The next transaction may have ended meanwhile.
    public void send(MarkerHandover finished) {
      if (handover == finished) {
        handover = null;
      }
    }

    @Override
    public void refuse(ErrorCode error, @Nullable String message) {
      // The completion is appended again.
    }
  }

  /** The state was restored after a refused append. */
  void rolledBack(@Nullable TransactionMetadata state) {
    if (handover != null && !handover.isOf(state)) {
      handover = null;
    }
  }

  /** This broker is no longer the coordinator of the transactional id. */
  void forget() {
    sender.forget(transactionalId, coordinatorEpoch);
  }
}
