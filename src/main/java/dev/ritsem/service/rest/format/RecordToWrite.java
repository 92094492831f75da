package dev.ritsem.service.rest.format;

import dev.ritsem.wire.record.RecordHeader;
import java.nio.ByteBuffer;
import java.util.List;
import org.apache.kafka.common.utils.Utils;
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
  /** A record takes less until its batch is split to find the records that are rejected. */
  private static final int RECORD_BYTES = 300;

  private static final int HEADER_BYTES = 100;

  public RecordToWrite withPartition(@Nullable Integer target) {
    return new RecordToWrite(target, key, value, headers, timestampMs);
  }

  /** About what the objects take on the heap until the record is written, beside its bytes. */
  public int objectBytes() {
    return RECORD_BYTES + headers.size() * HEADER_BYTES;
  }

  /** The size of key, value and headers. */
  public long bytes() {
    long bytes = sizeOf(key) + sizeOf(value);
    for (RecordHeader header : headers) {
      bytes += Utils.utf8Length(header.key()) + sizeOf(header.value());
    }
    return bytes;
  }

  private static long sizeOf(@Nullable ByteBuffer part) {
    return part == null ? 0 : part.remaining();
  }
}
