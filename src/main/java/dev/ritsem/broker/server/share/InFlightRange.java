package dev.ritsem.broker.server.share;

import dev.ritsem.broker.coordinator.share.DeliveryState;
import org.jspecify.annotations.Nullable;

/**
 * Consecutive offsets of a share partition with the same delivery state. Only {@link
 * InFlightRecords} changes its borders, only {@link SharePartitionCore} the rest.
 */
final class InFlightRange {
  final long first;
  long last;
  DeliveryState state;
  short deliveryCount;

  /** The records that these were first delivered with; null unless this leader delivered them. */
  @Nullable AcquiredRange firstDelivery;

  /**
   * The member that holds the records; after it accepted or rejected them, until that is stored.
   */
  @Nullable String memberId;

  /** When an acquired range becomes available again, in ms of a monotonic clock. */
  long lockedUntilMs;

  /** Whether a member has rejected the records; otherwise they were delivered too often. */
  boolean isRejected;

  /** Whether the current state must be sent to the share coordinator. */
  boolean isDirty;

  /** Whether the write that is in flight has an earlier state of this range. */
  boolean isInWrite;

  InFlightRange(long first, long last, DeliveryState state, short deliveryCount) {
    this.first = first;
    this.last = last;
    this.state = state;
    this.deliveryCount = deliveryCount;
  }

  long size() {
    return last - first + 1;
  }

  boolean isAvailable() {
    return state == DeliveryState.AVAILABLE;
  }

  /** Whether a member has the records, or their final state may still be lost. */
  boolean isInDelivery() {
    return !isAvailable() && !isSettled();
  }

  boolean isHeldBy(String member) {
    return state == DeliveryState.ACQUIRED && member.equals(memberId);
  }

  /** Whether the state is final and stored, so that the range may be joined with its neighbours. */
  boolean isSettled() {
    return state.isFinal() && !isDirty && !isInWrite;
  }

  /** The part from an offset on. */
  InFlightRange tail(long from) {
    InFlightRange tail = new InFlightRange(from, last, state, deliveryCount);
    tail.firstDelivery = firstDelivery;
    tail.memberId = memberId;
    tail.lockedUntilMs = lockedUntilMs;
    tail.isRejected = isRejected;
    tail.isDirty = isDirty;
    tail.isInWrite = isInWrite;
    return tail;
  }
}
