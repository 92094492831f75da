package dev.ritsem.service.rest;

import dev.ritsem.record.RecordHeader;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A record that a client sends.
 *
 * @param partition null if its key decides
 * @param timestampMs null for the time of its arrival
 */
record RecordToWrite(
    @Nullable Integer partition,
    @Nullable ByteBuffer key,
    @Nullable ByteBuffer value,
    List<RecordHeader> headers,
    @Nullable Long timestampMs) {
  RecordToWrite withPartition(@Nullable Integer target) {
    return new RecordToWrite(target, key, value, headers, timestampMs);
  }

  /** Of key and value. */
  long bytes() {
    return (key == null ? 0L : key.remaining()) + (value == null ? 0 : value.remaining());
  }
}
