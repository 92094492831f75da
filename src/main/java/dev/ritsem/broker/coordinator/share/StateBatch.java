package dev.ritsem.broker.coordinator.share;

/**
 * The state of consecutive offsets.
 *
 * @param deliveryCount how often they were delivered
 */
public record StateBatch(
    long firstOffset, long lastOffset, DeliveryState state, short deliveryCount) {
  boolean continuesWith(StateBatch next) {
    return lastOffset + 1 == next.firstOffset
        && state == next.state
        && deliveryCount == next.deliveryCount;
  }

  StateBatch within(long first, long last) {
    return new StateBatch(first, last, state, deliveryCount);
  }
}
