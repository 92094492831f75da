package dev.ritsem.broker.keyindex;

import dev.ritsem.wire.calls.KeyCondition;
import dev.ritsem.wire.record.LogRecord;
import java.nio.ByteBuffer;
import java.util.Objects;

/** The index entry of one record. Entries are ordered by key, and then by sequence number. */
public record KeyEntry(KeyHash key, long sequence, long offset) implements Comparable<KeyEntry> {
  static final int BYTES = 4 * Long.BYTES;

  private static final KeyHash NO_KEY = new KeyHash(0, 0);

  /**
   * A record without a key or valid headers, such as a transaction marker, gets sequence 0. An
   * erasure marker is indexed under {@link KeyHash#markers}, with the number that it erases to.
   */
  public static KeyEntry of(LogRecord record) {
    KeyCondition condition = KeyCondition.of(record);
    if (condition == null) {
      return blank(record.offset());
    }
    KeyHash key = KeyHash.of(Objects.requireNonNull(record.key()));
    return condition.isMarker()
        ? new KeyEntry(key.markers(), condition.erasedTo(), record.offset())
        : new KeyEntry(key, condition.last(), record.offset());
  }

  /** The entry of an offset that belongs to no key. */
  public static KeyEntry blank(long offset) {
    return new KeyEntry(NO_KEY, 0, offset);
  }

  static KeyEntry at(ByteBuffer block, int index) {
    int at = index * BYTES;
    return new KeyEntry(
        new KeyHash(block.getLong(at), block.getLong(at + Long.BYTES)),
        block.getLong(at + 2 * Long.BYTES),
        block.getLong(at + 3 * Long.BYTES));
  }

  void writeTo(ByteBuffer block) {
    block.putLong(key.high()).putLong(key.low()).putLong(sequence).putLong(offset);
  }

  @Override
  public int compareTo(KeyEntry other) {
    int byKey = key.compareTo(other.key);
    return byKey != 0 ? byKey : Long.compare(sequence, other.sequence);
  }
}
