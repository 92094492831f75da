package dev.ritsem.broker.keyindex;

import dev.ritsem.wire.calls.KeySequences;
import dev.ritsem.wire.record.LogRecord;
import dev.ritsem.wire.record.RecordHeader;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** The index entry of one record. Entries are ordered by key, and then by sequence number. */
public record KeyEntry(KeyHash key, long sequence, long offset) implements Comparable<KeyEntry> {
  static final int BYTES = 4 * Long.BYTES;

  private static final KeyHash NO_KEY = new KeyHash(0, 0);

  /** Any number with this many digits fits in a long. */
  private static final int DIGITS_MAX = 18;

  /** A record without a key or a valid header, such as a transaction marker, gets sequence 0. */
  public static KeyEntry of(LogRecord record) {
    ByteBuffer key = record.key();
    long expected = -1;
    int headers = 0;
    for (RecordHeader header : record.headers()) {
      if (header.key().equals(KeySequences.EXPECTED_HEADER)) {
        expected = parse(header.value());
        headers++;
      }
    }
    return key == null
            || key.remaining() > KeySequences.KEY_BYTES_MAX
            || headers != 1
            || expected < 0
        ? blank(record.offset())
        : new KeyEntry(KeyHash.of(key), expected + 1, record.offset());
  }

  /** The entry of an offset that belongs to no key. */
  public static KeyEntry blank(long offset) {
    return new KeyEntry(NO_KEY, 0, offset);
  }

  /** Returns -1 for anything but decimal digits. */
  private static long parse(@Nullable ByteBuffer text) {
    if (text == null || !text.hasRemaining() || text.remaining() > DIGITS_MAX) {
      return -1;
    }
    long number = 0;
    for (int at = text.position(); at < text.limit(); at++) {
      int digit = text.get(at) - '0';
      if (digit < 0 || digit > 9) {
        return -1;
      }
      number = 10 * number + digit;
    }
    return number;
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
