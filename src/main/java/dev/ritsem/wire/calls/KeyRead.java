package dev.ritsem.wire.calls;

import java.util.Objects;

/**
 * The request of {@link RitsemCalls#READ_KEY}.
 *
 * @param fromSequence the lowest sequence number to return
 * @param toSequence the highest sequence number to return
 * @param maxRecords 0 to get only the key's last sequence number
 * @param newestFirst whether the page begins at the upper end of the range, and descends
 */
@SuppressWarnings("ArrayRecordComponent") // A message, which is never compared.
public record KeyRead(
    String topic,
    int partition,
    byte[] key,
    long fromSequence,
    long toSequence,
    int maxRecords,
    boolean newestFirst) {
  public KeyRead {
    Objects.requireNonNull(topic);
    Objects.requireNonNull(key);
    if (maxRecords < 0) {
      throw new IllegalArgumentException("maxRecords must not be negative, but is " + maxRecords);
    }
  }
}
