package dev.ritsem.client.admin;

import dev.ritsem.client.Admin;

/**
 * The position that {@link Admin#listOffsets} looks up in a partition, like Kafka's OffsetSpec.
 *
 * @param timestampMs milliseconds since 1970, or a negative value with a meaning in ListOffsets
 *     requests
 */
public record OffsetQuery(long timestampMs) {
  private static final long LATEST = -1L;
  private static final long EARLIEST = -2L;
  private static final long MAX_TIMESTAMP = -3L;

  public OffsetQuery {
    if (timestampMs < MAX_TIMESTAMP) {
      throw new IllegalArgumentException("timestamp " + timestampMs + " is negative");
    }
  }

  /** The first record. */
  public static OffsetQuery earliest() {
    return new OffsetQuery(EARLIEST);
  }

  /** The end: the offset that the next record will have. */
  public static OffsetQuery latest() {
    return new OffsetQuery(LATEST);
  }

  /** The record with the highest timestamp. */
  public static OffsetQuery maxTimestamp() {
    return new OffsetQuery(MAX_TIMESTAMP);
  }

  /** The first record with this timestamp or a later one, in milliseconds since 1970. */
  public static OffsetQuery timestamp(long timestampMs) {
    if (timestampMs < 0) {
      throw new IllegalArgumentException("timestamp " + timestampMs + " is negative");
    }
    return new OffsetQuery(timestampMs);
  }
}
