package dev.ritsem.broker.server.delivery;

import java.util.Comparator;

/**
 * A record that waits for its delivery, ordered by due time.
 *
 * @param offset in the delay topic
 * @param bytes approximate size; 0 if it does not matter
 */
record WaitingRecord(long dueMs, long offset, int bytes) implements Comparable<WaitingRecord> {
  private static final Comparator<WaitingRecord> ORDER =
      Comparator.comparingLong(WaitingRecord::dueMs).thenComparingLong(WaitingRecord::offset);

  WaitingRecord(long dueMs, long offset) {
    this(dueMs, offset, 0);
  }

  @Override
  public int compareTo(WaitingRecord other) {
    return ORDER.compare(this, other);
  }
}
