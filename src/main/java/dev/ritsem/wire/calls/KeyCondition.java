package dev.ritsem.wire.calls;

import dev.ritsem.wire.record.LogRecord;
import dev.ritsem.wire.record.RecordHeader;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * What the headers of a record say in a topic with a key index.
 *
 * @param expected the key's last sequence number before the record
 * @param erasedTo for an erasure marker, the last number that it erases; otherwise 0
 */
public record KeyCondition(long expected, long erasedTo) {
  /** Any number with this many digits fits in a long. */
  private static final int DIGITS_MAX = 18;

  private static final long ABSENT = -1;
  private static final long INVALID = -2;

  /** Returns null for a record without a key or valid headers, such as a transaction marker. */
  public static @Nullable KeyCondition of(LogRecord record) {
    ByteBuffer key = record.key();
    long expected = number(record, KeySequences.EXPECTED_HEADER);
    long erasedTo = number(record, KeySequences.ERASED_HEADER);
    boolean isValid =
        key != null
            && key.remaining() <= KeySequences.KEY_BYTES_MAX
            && expected >= 0
            && (erasedTo == ABSENT || (erasedTo > 0 && record.value() == null));
    return isValid ? new KeyCondition(expected, Math.max(0, erasedTo)) : null;
  }

  public boolean isMarker() {
    return erasedTo > 0;
  }

  /** The key's last sequence number after the record. A marker has no number of its own. */
  public long last() {
    return isMarker() ? Math.max(expected, erasedTo) : expected + 1;
  }

  /** Whether a marker with this number erases the record, or supersedes the marker. */
  public boolean isErasedBy(long marker) {
    return isMarker() ? erasedTo < marker : expected < marker;
  }

  private static long number(LogRecord record, String name) {
    long number = ABSENT;
    for (RecordHeader header : record.headers()) {
      if (header.key().equals(name)) {
        number = number == ABSENT ? parse(header.value()) : INVALID;
      }
    }
    return number;
  }

  private static long parse(@Nullable ByteBuffer text) {
    if (text == null || !text.hasRemaining() || text.remaining() > DIGITS_MAX) {
      return INVALID;
    }
    long number = 0;
    for (int at = text.position(); at < text.limit(); at++) {
      int digit = text.get(at) - '0';
      if (digit < 0 || digit > 9) {
        return INVALID;
      }
      number = 10 * number + digit;
    }
    return number;
  }
}
