package dev.ritsem.broker.metadata.balance;

import dev.ritsem.broker.metadata.image.CborFields;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.MetadataEvent;

/** The balancer's state changed; it is small, so the event has all of it. */
public record BalanceChanged(BalanceImage state) implements MetadataEvent {
  private static final int FIELDS_BYTES_MAX = 100;
  private static final int PARTITION_BYTES_MAX = 50;

  @Override
  public long storedBytesMax() {
    int brokers = state.settled().size() + state.leaving().size();
    return FIELDS_BYTES_MAX
        + (long) CborFields.NUMBER_BYTES_MAX * brokers
        + (long) PARTITION_BYTES_MAX * state.moving().size();
  }

  @Override
  public ClusterImage applyTo(ClusterImage image) {
    return image.with(BalanceImage.PART, state);
  }
}
