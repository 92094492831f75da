package dev.ritsem.broker.log.read;

import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.log.segment.SegmentHealth;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The records of a log that are assumed to be in the page cache, and intact: those that were just
 * appended, and ranges that were recently prefetched and verified. The system may have evicted the
 * pages; then a reader waits for the disk. Thread-safe.
 */
public final class ReadAheads {
  /** Maximum number of ranges; a new one replaces the oldest. */
  private static final int KEPT_MAX = 64;

  /** How long pages are assumed to stay in the page cache. */
  private static final long KEPT_NANOS = 30_000_000_000L;

  /** Appended records are fresh for at least this long, and at most three times as long. */
  private static final long FRESH_NANOS = 500_000_000L;

  /**
   * Verified records.
   *
   * @param segment the one that has them. Its compacted successor may have no record in this range.
   */
  private record Range(long fromOffset, long toOffset, SegmentHealth segment, long readNanos) {
    boolean covers(long offset, long nowNanos) {
      return offset >= fromOffset
          && offset < toOffset
          && nowNanos - readNanos < KEPT_NANOS
          && !segment.isRemoved();
    }
  }

  /**
   * The current period of appends.
   *
   * @param freshOffset the first offset of the period before, if that has just ended
   */
  private record Period(long firstOffset, long beginNanos, long freshOffset) {}

  private final Clock clock;
  private final List<Range> kept = new ArrayList<>(0);

  /** Offsets without records, between batches that were verified. */
  private final List<Range> gaps = new ArrayList<>(0);

  private volatile @Nullable Period period;

  public ReadAheads(Clock clock) {
    this.clock = clock;
  }

  /** For the log's writer, after each append. */
  public void appended(long firstOffset) {
    long now = clock.nanoTime();
    Period last = period;
    if (last == null || now - last.beginNanos() >= FRESH_NANOS) {
      boolean adjoins = last != null && now - last.beginNanos() < 2 * FRESH_NANOS;
      period =
          new Period(firstOffset, now, last != null && adjoins ? last.firstOffset() : firstOffset);
    }
  }

  /**
   * Whether the record was appended so recently that readers get the bytes that were validated
   * then.
   */
  boolean isFresh(long offset) {
    Period last = period;
    return last != null
        && offset >= last.freshOffset()
        && clock.nanoTime() - last.beginNanos() < 2 * FRESH_NANOS;
  }

  /** The offsets may get other records. */
  public synchronized void truncated() {
    period = null;
    kept.clear();
    gaps.clear();
  }

  /** The end of the verified records from an offset on; the offset itself if there are none. */
  synchronized long verifiedUpTo(long offset) {
    long now = clock.nanoTime();
    long end = offset;
    for (Range range : kept) {
      // A reader adds its ranges in order, so one pass joins them.
      end = range.covers(end, now) ? range.toOffset() : end;
    }
    return end;
  }

  synchronized void add(long fromOffset, long toOffset, SegmentHealth segment) {
    if (fromOffset != toOffset) {
      add(kept, fromOffset, toOffset, segment);
    }
  }

  synchronized boolean isConfirmedGap(long fromOffset, long toOffset) {
    long now = clock.nanoTime();
    return gaps.stream().anyMatch(gap -> gap.covers(fromOffset, now) && toOffset <= gap.toOffset());
  }

  synchronized void addConfirmedGap(long fromOffset, long toOffset, SegmentHealth segment) {
    add(gaps, fromOffset, toOffset, segment);
  }

  private void add(List<Range> ranges, long fromOffset, long toOffset, SegmentHealth segment) {
    long now = clock.nanoTime();
    ranges.removeIf(range -> !range.covers(range.fromOffset(), now));
    if (ranges.size() == KEPT_MAX) {
      ranges.remove(0);
    }
    ranges.add(new Range(fromOffset, toOffset, segment, now));
  }
}
