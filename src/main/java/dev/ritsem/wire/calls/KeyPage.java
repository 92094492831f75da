package dev.ritsem.wire.calls;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The response of {@link RitsemCalls#READ_KEY}.
 *
 * @param lastSequence of the key's last committed record, whatever the range; 0 if it has none
 * @param erasedTo the records up to this number are erased, and are left out; 0 if none is
 * @param highWatermark the key's records after {@code lastSequence} will have at least this offset
 * @param records consecutive records. There may be fewer than requested, but there is at least one
 *     if any was requested and the range contains one
 */
@SuppressWarnings("ArrayRecordComponent") // Messages, which are never compared.
public record KeyPage(
    long lastSequence, long erasedTo, long highWatermark, List<KeyRecord> records) {
  /** One record of the key. */
  public record KeyRecord(
      long sequence,
      long offset,
      long timestamp,
      byte @Nullable [] value,
      List<KeyHeader> headers) {}

  /** One header of a record. */
  public record KeyHeader(String key, byte @Nullable [] value) {}
}
