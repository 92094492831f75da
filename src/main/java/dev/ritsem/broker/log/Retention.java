package dev.ritsem.broker.log;

import dev.ritsem.base.OffsetRange;
import dev.ritsem.base.file.FileFaults;
import dev.ritsem.broker.log.config.LogConfig;
import dev.ritsem.broker.log.read.PublishedView;
import dev.ritsem.broker.log.read.TimeLookup;
import dev.ritsem.broker.log.segment.Segment;
import dev.ritsem.broker.log.segment.SegmentHealth;
import dev.ritsem.wire.record.RecordBatch;
import java.io.IOException;
import java.util.OptionalLong;
import java.util.function.Consumer;

/**
 * Determines how many of the oldest closed segments can be deleted: by age of the newest record, by
 * size of the log, and below the log start offset. Segments above the high watermark are kept, and
 * so are unflushed ones: the producers' state at the new first segment must be durable before the
 * batches that it was made from are deleted.
 *
 * <p>The active segment is never removed, but closed once all in the log has expired, as Kafka does
 * it: a quiet topic keeps its records no longer than a busy one.
 *
 * <p>Of a tiered log the local limits count, and only what is verified in the remote storage may
 * go. The total limits raise the log start: {@code dev.ritsem.broker.tier}.
 */
final class Retention {
  private final PublishedView view;
  private final LogConfig config;
  private final long flushedUpTo;
  private final long nowMs;

  Retention(PublishedView view, LogConfig config, long flushedUpTo, long nowMs) {
    this.view = view;
    this.flushedUpTo = flushedUpTo;
    this.config = config;
    this.nowMs = nowMs;
  }

  /**
   * The number of segments to delete.
   *
   * @param unconfirmed takes the segments that have expired according to a foreign index; they stay
   *     until that is rebuilt
   */
  int expiredSegments(Consumer<Segment> unconfirmed) throws IOException {
    int limit = deletes() ? Math.max(confirmed(byTime(), unconfirmed), bySize()) : 0;
    return Math.max(
        belowLogStart(),
        config.isTiered() && !config.isCopyDisabled() ? withVerifiedCopies(limit) : limit);
  }

  private int confirmed(int expired, Consumer<Segment> unconfirmed) {
    int confirmed = expired;
    for (int index = expired - 1; index >= 0; index--) {
      if (view.segments().get(index).timeIndex().file().isForeign()) {
        unconfirmed.accept(view.segments().get(index));
        confirmed = index;
      }
    }
    return confirmed;
  }

  /** An object may have been damaged since its upload; then the local segment is the last copy. */
  private int withVerifiedCopies(int expired) {
    long from = view.localLogStartOffset();
    if (expired == 0 || view.endOffsetOf(expired - 1) <= from) {
      return expired;
    }
    return view.floor(
        view.remote().verifiedUpTo(new OffsetRange(from, view.endOffsetOf(expired - 1))));
  }

  /**
   * Whether the active segment has expired with all before it.
   *
   * @param active the last segment of the view, whose newest timestamp is in memory
   */
  boolean hasAllExpired(Segment active) throws IOException {
    int closed = view.segments().size() - 1;
    if (!deletes() || active.sizeInBytes() == 0 || view.highWatermark() < view.logEndOffset()) {
      return false;
    }
    if (config.deletionBytes() == 0) {
      return true;
    }
    long newestMs = active.maxTimestamp() >= 0 ? active.maxTimestamp() : active.lastModifiedMs();
    return config.deletionMs() >= 0
        && nowMs - newestMs > config.deletionMs()
        && (config.isTiered()
            || new Retention(view, config, Long.MAX_VALUE, nowMs).byTime() == closed);
  }

  /** With an empty cleanup.policy all records stay, but those with a copy need not stay here. */
  private boolean deletes() {
    return config.deletes()
        || (config.isTiered() && !config.isCopyDisabled() && !config.compacts());
  }

  private int belowLogStart() {
    int count = 0;
    while (isFlushed(count) && view.endOffsetOf(count) <= view.logStartOffset()) {
      count++;
    }
    return count;
  }

  private int byTime() throws IOException {
    if (config.deletionMs() < 0) {
      return 0;
    }
    int count = 0;
    while (isDeletable(count) && hasExpired(view.segments().get(count), newestMs(count))) {
      count++;
    }
    return count;
  }

  /**
   * A timestamp in the future keeps records, as in Kafka. But it must not keep a closed segment on
   * the local disk if that has a copy.
   */
  private boolean hasExpired(Segment segment, long newestMs) throws IOException {
    boolean agesByFile = newestMs > nowMs && config.isTiered() && !config.isCopyDisabled();
    return nowMs - (agesByFile ? segment.lastModifiedMs() : newestMs) > config.deletionMs();
  }

  private int bySize() {
    if (config.deletionBytes() < 0) {
      return 0;
    }
    long excess = view.sizeInBytes() - config.deletionBytes();
    int count = 0;
    while (isDeletable(count) && excess - view.bytesOf(count) >= 0) {
      excess -= view.bytesOf(count);
      count++;
    }
    return count;
  }

  private boolean isDeletable(int index) {
    return isFlushed(index) && (!config.isTiered() || isReplaceable(index));
  }

  /** Without further copies the records that have none expire as in a log without tiers. */
  private boolean isReplaceable(int index) {
    return config.isCopyDisabled() || view.endOffsetOf(index) <= view.copiedUpTo();
  }

  private boolean isFlushed(int index) {
    return index < view.segments().size() - 1
        && view.endOffsetOf(index) <= Math.min(view.highWatermark(), flushedUpTo);
  }

  /** The largest timestamp in the first segment, or the time of its last write. */
  long newestOfFirstSegmentMs() throws IOException {
    Segment first = view.segments().get(0);
    if (view.segments().size() > 1) {
      return newestMs(0);
    }
    return first.maxTimestamp() >= 0 ? first.maxTimestamp() : first.lastModifiedMs();
  }

  /**
   * By the time index, like Kafka: this runs on the log's event loop, which must not read a whole
   * segment. The age of records without timestamps is that of their file; a segment with a damaged
   * index or an unreadable file does not age before its repair.
   */
  private long newestMs(int index) throws IOException {
    Segment segment = view.segments().get(index);
    try {
      // In this order, because another thread may turn a suspicion into damage meanwhile.
      long indexedMs = indexedNewestMs(index);
      return segment.health().damage().isEmpty()
          ? indexedMs
          : Math.max(indexedMs, lastWriteMs(view, index));
    } catch (IOException e) {
      if (FileFaults.isPassing(e)) {
        throw e;
      }
      SegmentHealth health = segment.health();
      if (health.damage().isEmpty()) {
        health.suspect();
      }
      return nowMs;
    }
  }

  /**
   * The index of a damaged segment may have been rebuilt without its newest records. If those are
   * missing, the file may be an old copy, and only the next one is sure to be newer.
   */
  static long lastWriteMs(PublishedView view, int index) throws IOException {
    Segment segment = view.segments().get(index);
    boolean lacksEnd = segment.health().damageFrom(view.endOffsetOf(index) - 1) != null;
    return Math.max(
        segment.lastModifiedMs(), lacksEnd ? view.segments().get(index + 1).lastModifiedMs() : 0);
  }

  private long indexedNewestMs(int index) throws IOException {
    OptionalLong indexed = new TimeLookup(view).largestIndexedTimestamp(index);
    if (indexed.isEmpty() || view.segments().get(index).health().isSuspect()) {
      return nowMs;
    }
    return indexed.getAsLong() != RecordBatch.NO_TIMESTAMP
        ? indexed.getAsLong()
        : view.segments().get(index).lastModifiedMs();
  }
}
