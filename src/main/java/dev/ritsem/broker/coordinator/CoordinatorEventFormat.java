package dev.ritsem.broker.coordinator;

import dev.ritsem.wire.record.ValueTooLarge;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The format of a coordinator's events in its topic. Thread-safe.
 *
 * @param <E> events: the records of the topic
 */
public interface CoordinatorEventFormat<E> {
  /** A larger record is never appended. */
  int RECORD_BYTES_MAX = 32 * 1024 * 1024;

  byte[] key(E event);

  /**
   * The record's value; null for a tombstone, which deletes the key.
   *
   * @param bytesMax a larger value is not appended, so a format need not encode it
   * @throws ValueTooLarge if the format stops at that limit
   */
  byte @Nullable [] value(E event, int bytesMax);

  /** The value of a record that may have the largest size. */
  default byte @Nullable [] value(E event) {
    return value(event, RECORD_BYTES_MAX);
  }

  /**
   * Reads a record. The buffers are valid only during the call.
   *
   * @param value null for a tombstone
   * @return null if this version does not know the record's type; the loader skips the record
   * @throws RuntimeException if a record of a known type is corrupt; the partition cannot be loaded
   *     then
   */
  @Nullable E decode(ByteBuffer key, @Nullable ByteBuffer value);

  /**
   * Up to which size values are read. A topic with such a limit may have records of clients: a
   * longer value ends there, because a kilobyte can expand to megabytes, and records without a key
   * are skipped.
   */
  default int valueBytesMax() {
    return Integer.MAX_VALUE;
  }

  /**
   * Whether a record with this key has no effect once a later one has the same key, as in a
   * compacted topic. A load then skips it. Must not change the buffer's position.
   */
  default boolean isReplaceable(ByteBuffer key) {
    return false;
  }

  /** The entity that an event belongs to. */
  String entityId(E event);
}
