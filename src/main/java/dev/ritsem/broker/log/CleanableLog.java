package dev.ritsem.broker.log;

import dev.ritsem.broker.log.config.LogConfig;
import dev.ritsem.broker.log.disk.DiskFile;
import dev.ritsem.broker.log.read.PublishedView;
import dev.ritsem.broker.log.read.TimeLookup;
import dev.ritsem.broker.log.segment.BatchScanner;
import dev.ritsem.broker.log.segment.Segment;
import dev.ritsem.broker.log.segment.SegmentLookup;
import dev.ritsem.wire.record.RecordBatch;
import java.io.IOException;
import java.util.Comparator;

/**
 * The part of a log that can be compacted. The clean part was compacted before. The dirty part
 * follows it and contains only closed segments whose records are on all in-sync replicas, decided
 * about (below the last stable offset), flushed, and older than {@code min.compaction.lag.ms}.
 *
 * <p>Ordered by urgency: overdue logs first, then by the share of dirty bytes, largest first.
 *
 * @param firstDirtyOffset start of the dirty part
 * @param upToOffset end of the dirty part: the base of a segment, or the same offset if there is
 *     none
 * @param overdue whether a dirty record is older than {@code max.compaction.lag.ms}
 * @param ratioMin minimum share of dirty bytes for compaction ({@code min.cleanable.dirty.ratio})
 */
public record CleanableLog(
    long firstDirtyOffset,
    long upToOffset,
    long cleanBytes,
    long dirtyBytes,
    boolean overdue,
    double ratioMin)
    implements Comparable<CleanableLog> {
  private static final Comparator<CleanableLog> BY_URGENCY =
      Comparator.comparing((CleanableLog log) -> !log.overdue())
          .thenComparing(CleanableLog::dirtyRatio, Comparator.reverseOrder());

  /** The share of dirty bytes, from 0 to 1. */
  public double dirtyRatio() {
    return dirtyBytes == 0 ? 0 : (double) dirtyBytes / (cleanBytes + dirtyBytes);
  }

  public boolean isWorthCleaning() {
    return dirtyBytes > 0 && (overdue || dirtyRatio() > ratioMin);
  }

  @Override
  public int compareTo(CleanableLog other) {
    return BY_URGENCY.compare(this, other);
  }

  /**
   * Examines a log. Reads a few headers if the topic has compaction lags.
   *
   * @param flushedUpTo base of a segment: those before it are flushed
   * @param cleanedUpTo up to where the log was compacted, if that lies in the log
   */
  static CleanableLog of(
      PublishedView view, LogConfig config, long flushedUpTo, long cleanedUpTo, long nowMs)
      throws IOException {
    boolean known = cleanedUpTo >= view.logStartOffset() && cleanedUpTo <= view.logEndOffset();
    long firstDirty = known ? cleanedUpTo : view.logStartOffset();
    long bound = Math.min(view.lastStableOffset(), flushedUpTo);
    int from = view.floor(firstDirty);
    int upTo = from;
    while (upTo < view.segments().size() - 1
        && view.endOffsetOf(upTo) <= bound
        && !isTooYoung(view, upTo, config, nowMs)) {
      upTo++;
    }
    return new CleanableLog(
        firstDirty,
        upTo == from ? firstDirty : view.endOffsetOf(upTo - 1),
        bytes(view, 0, from),
        bytes(view, from, upTo),
        isOverdue(view, from, upTo, config, nowMs),
        config.minCleanableDirtyRatio());
  }

  private static boolean isTooYoung(PublishedView view, int index, LogConfig config, long nowMs)
      throws IOException {
    if (config.minCompactionLagMs() <= 0) {
      return false;
    }
    long largest = new TimeLookup(view).largestTimestamp(index);
    long newestMs = largest >= 0 ? largest : view.segments().get(index).lastModifiedMs();
    return newestMs > nowMs - config.minCompactionLagMs();
  }

  private static boolean isOverdue(
      PublishedView view, int from, int upTo, LogConfig config, long nowMs) throws IOException {
    if (config.maxCompactionLagMs() == Long.MAX_VALUE) {
      return false;
    }
    for (int index = from; index < upTo; index++) {
      long first = firstTimestamp(view, index);
      if (first > 0 && nowMs - first > config.maxCompactionLagMs()) {
        return true;
      }
    }
    return false;
  }

  private static long firstTimestamp(PublishedView view, int index) throws IOException {
    Segment segment = view.segments().get(index);
    DiskFile file = segment.file().acquire();
    try {
      BatchScanner batches = SegmentLookup.scanner(file, 0, segment.sizeInBytes());
      return batches.next() ? batches.batch().maxTimestamp() : RecordBatch.NO_TIMESTAMP;
    } finally {
      segment.file().release();
    }
  }

  private static long bytes(PublishedView view, int from, int upTo) {
    long bytes = 0;
    for (int index = from; index < upTo; index++) {
      bytes += view.bytesOf(index);
    }
    return bytes;
  }
}
