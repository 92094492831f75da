package dev.ritsem.broker.coordinator.share;

/**
 * The state of consecutive offsets.
 *
 * @param deliveryCount how often they were delivered
 */
public record StateBatch(
    long firstOffset, long lastOffset, DeliveryState state, short deliveryCount) {
  /** Whether the other state is later: the count of a record never falls. */
  boolean isReplacedBy(StateBatch other) {
    return other.deliveryCount > deliveryCount
        || (other.deliveryCount == deliveryCount && other.state.compareTo(state) >= 0);
  }

  boolean continuesWith(StateBatch next) {
    return lastOffset + 1 == next.firstOffset
        && state == next.state
        && deliveryCount == next.deliveryCount;
  }

  StateBatch within(long first, long last) {
    return new StateBatch(first, last, state, deliveryCount);
  }
}
