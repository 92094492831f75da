package dev.ritsem.broker.server.delivery;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The delivered records of a delay partition: all records below an offset that are not after the
 * last delivered one in the order of due times. So three numbers are enough for any number of
 * waiting records and any order of due times.
 *
 * @param end the offset below which all records are known
 * @param last the last delivered record in the order of due times
 */
record DeliveredRecords(long end, WaitingRecord last) {
  static final DeliveredRecords NONE = new DeliveredRecords(0, new WaitingRecord(-1, -1));

  private static final Pattern FORM = Pattern.compile("(\\d+),(-?\\d+),(-?\\d+)");

  boolean hasDelivered(WaitingRecord waiting) {
    return waiting.offset() < end && waiting.compareTo(last) <= 0;
  }

  /** Whether this state can come after another one: neither number goes back. */
  boolean mayFollow(DeliveredRecords earlier) {
    return end >= earlier.end && last.compareTo(earlier.last) >= 0;
  }

  /** The form in offset metadata and record headers. */
  String write() {
    return end + "," + last.dueMs() + "," + last.offset();
  }

  /** Null if the text is no state. */
  static @Nullable DeliveredRecords read(String text) {
    Matcher parts = FORM.matcher(text);
    try {
      return parts.matches()
          ? new DeliveredRecords(
              Long.parseLong(parts.group(1)),
              new WaitingRecord(Long.parseLong(parts.group(2)), Long.parseLong(parts.group(3))))
          : null;
    } catch (NumberFormatException e) {
      return null; // too many digits
    }
  }
}
