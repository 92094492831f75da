package dev.ritsem.broker.log.producer;

import dev.ritsem.base.time.Clock;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * Tells by the monotonic clock which records of an open log are old, so that a jump of the time of
 * day cannot make them look so. What the log had when it was opened counts as appended then. Only
 * the log's writer touches this.
 */
public final class AppendAges {
  /** So many marks are kept within the age that is asked for. */
  private static final int MARKS = 12;

  private final Clock clock;

  /** Each offset has a time after which no record before it was appended. */
  private final NavigableMap<Long, Long> marks = new TreeMap<>();

  private long endOffset;
  private long appendedNanos;

  public AppendAges(Clock clock, long logEndOffset) {
    this.clock = clock;
    appended(logEndOffset);
  }

  public void appended(long logEndOffset) {
    endOffset = logEndOffset;
    appendedNanos = clock.nanoTime();
  }

  /** The offsets from the new end on will be those of other records. */
  public void truncated(long logEndOffset) {
    Map.Entry<Long, Long> next = marks.ceilingEntry(logEndOffset);
    marks.tailMap(logEndOffset).clear();
    if (next != null) {
      marks.put(logEndOffset, next.getValue());
    }
    appended(logEndOffset);
  }

  /** Marks the log end, however recent the last mark is. */
  public void mark() {
    marks.putIfAbsent(endOffset, appendedNanos);
  }

  /**
   * An offset below which all records have at least this age; 0 if none is known. Also marks the
   * log end for later calls.
   */
  public long oldBefore(long ageMs) {
    long ageNanos = TimeUnit.MILLISECONDS.toNanos(ageMs);
    long nowNanos = clock.nanoTime();
    if (marks.isEmpty() || appendedNanos - marks.lastEntry().getValue() >= ageNanos / MARKS) {
      mark();
    }
    long oldBefore = 0;
    for (Map.Entry<Long, Long> mark : marks.entrySet()) {
      if (nowNanos - mark.getValue() >= ageNanos) {
        oldBefore = mark.getKey();
      }
    }
    marks.headMap(oldBefore).clear();
    return nowNanos - appendedNanos >= ageNanos ? endOffset : oldBefore;
  }
}
