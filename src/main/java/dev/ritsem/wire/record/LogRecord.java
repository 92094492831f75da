package dev.ritsem.wire.record;

import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A record in a log. Key and value must not be changed; readers duplicate the buffers before they
 * move a position.
 *
 * @param offset negative if the batch has no offset yet
 * @param timestamp ms since the epoch; -1 if the producer gave none
 * @param key null if there is none
 * @param value null for a tombstone in a compacted topic
 */
public record LogRecord(
    long offset,
    long timestamp,
    @Nullable ByteBuffer key,
    @Nullable ByteBuffer value,
    List<RecordHeader> headers) {
  /** About what the objects of a record or a header take on the heap, in bytes. */
  static final int OBJECT_BYTES = 128;

  public LogRecord {
    headers = List.copyOf(headers);
  }

  /** About what the record takes on the heap, in bytes. */
  public long bytesInMemory() {
    long bytes = OBJECT_BYTES + sizeOf(key) + sizeOf(value);
    for (RecordHeader header : headers) {
      bytes += OBJECT_BYTES + header.key().length() + sizeOf(header.value());
    }
    return bytes;
  }

  /** A copy that does not keep the buffer of the record's batch in memory. */
  public LogRecord detached() {
    return new LogRecord(
        offset,
        timestamp,
        copyOf(key),
        copyOf(value),
        headers.stream().map(one -> new RecordHeader(one.key(), copyOf(one.value()))).toList());
  }

  private static @Nullable ByteBuffer copyOf(@Nullable ByteBuffer bytes) {
    return bytes == null
        ? null
        : ByteBuffer.allocate(bytes.remaining()).put(bytes.duplicate()).flip();
  }

  private static long sizeOf(@Nullable ByteBuffer bytes) {
    return bytes == null ? 0 : bytes.remaining();
  }
}
