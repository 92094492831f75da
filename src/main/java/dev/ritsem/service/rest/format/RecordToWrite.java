package dev.ritsem.service.rest.format;

import dev.ritsem.wire.record.RecordHeader;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A record that a client sends.
 *
 * @param partition null if its key decides
 * @param timestampMs null for the time of its arrival
 */
public record RecordToWrite(
    @Nullable Integer partition,
    @Nullable ByteBuffer key,
    @Nullable ByteBuffer value,
    List<RecordHeader> headers,
    @Nullable Long timestampMs) {
  public RecordToWrite withPartition(@Nullable Integer target) {
    return new RecordToWrite(target, key, value, headers, timestampMs);
  }

  /** The size of key and value. */
  public long bytes() {
    return (key == null ? 0L : key.remaining()) + (value == null ? 0 : value.remaining());
  }
}
