package dev.ritsem.broker.server.delivery;

import dev.ritsem.base.time.Clock;
import dev.ritsem.wire.record.LogRecord;
import dev.ritsem.wire.record.RecordBatch;
import dev.ritsem.wire.record.RecordHeader;
import dev.ritsem.wire.record.RecordIterator;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The record headers of delayed delivery. Their values are decimal numbers in UTF-8. */
final class DeliveryHeaders {
  /** When the record is due, in ms since the epoch. */
  static final String DELIVER_AT = "ritsem.deliver.at";

  /** How long after its timestamp the record is due, in ms. */
  static final String DELIVER_AFTER = "ritsem.deliver.after";

  /** From when on the record is not delivered any more, in ms since the epoch. */
  static final String EXPIRE_AT = "ritsem.expire.at";

  /** On the last record of a delivered batch: the state after it, for the next leader. */
  static final String STATE = "ritsem.delivery.state";

  private static final int RADIX = 10;

  private DeliveryHeaders() {}

  /** When a record is due; at once without a valid header. */
  static long dueMs(LogRecord record) {
    long timestampMs = Math.max(0, record.timestamp());
    Long at = number(record, DELIVER_AT);
    if (at != null) {
      return at;
    }
    Long after = number(record, DELIVER_AFTER);
    return after == null ? timestampMs : Clock.later(timestampMs, after);
  }

  static boolean isExpired(LogRecord record, long nowMs) {
    Long at = number(record, EXPIRE_AT);
    return at != null && at <= nowMs;
  }

  /** The number in a header, or the largest one if that is larger; null if it is no number. */
  private static @Nullable Long number(LogRecord record, String name) {
    ByteBuffer digits = value(record, name);
    if (digits == null || !digits.hasRemaining()) {
      return null;
    }
    // Not through a string, because a value can have megabytes.
    long number = 0;
    while (digits.hasRemaining()) {
      int digit = digits.get() - '0';
      if (digit < 0 || digit >= RADIX) {
        return null;
      }
      number = number > (Long.MAX_VALUE - digit) / RADIX ? Long.MAX_VALUE : number * RADIX + digit;
    }
    return number;
  }

  /** A view of the last value of a header; null without one. */
  private static @Nullable ByteBuffer value(LogRecord record, String name) {
    ByteBuffer last = null;
    for (RecordHeader header : record.headers()) {
      ByteBuffer value = header.value();
      if (header.key().equals(name) && value != null) {
        last = value.duplicate();
      }
    }
    return last;
  }

  /**
   * The headers of a delivered record.
   *
   * @param state after its batch; null unless it is the last record
   * @param source identifies the delay partition
   */
  static List<RecordHeader> delivered(
      LogRecord record, @Nullable DeliveredRecords state, String source) {
    List<RecordHeader> headers = new ArrayList<>();
    for (RecordHeader header : record.headers()) {
      if (!header.key().equals(STATE)) {
        headers.add(header);
      }
    }
    if (state != null) {
      String text = source + "," + state.write();
      headers.add(new RecordHeader(STATE, ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8))));
    }
    return headers;
  }

  /**
   * The state after a batch of the target. Clients can write the same header, so it counts only in
   * batches that a leader has delivered.
   */
  static DeliveredRecords stateAfter(RecordBatch batch, String source, DeliveredRecords before) {
    if (!batch.isDelivered()) {
      return before;
    }
    DeliveredRecords found = null;
    try (RecordIterator records = RecordIterator.over(batch)) {
      while (records.hasNext()) {
        found = stateOn(records.next(), source);
      }
    }
    return found != null && found.mayFollow(before) ? found : before;
  }

  /** The state on a delivered record of this delay partition; null without one. */
  private static @Nullable DeliveredRecords stateOn(LogRecord record, String source) {
    ByteBuffer value = value(record, STATE);
    String text = value == null ? "" : StandardCharsets.UTF_8.decode(value).toString();
    return text.startsWith(source + ",")
        ? DeliveredRecords.read(text.substring(source.length() + 1))
        : null;
  }
}
