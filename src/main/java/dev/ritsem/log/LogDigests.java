package dev.ritsem.log;

import dev.ritsem.log.digest.DigestScope;
import dev.ritsem.log.digest.LogDigest;
import dev.ritsem.model.OffsetRange;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * The digests of a log, and what keeps compaction from changing them. A compaction removes a record
 * only for the sake of records and markers below the high watermark. So it does not change the
 * key-value state at that offset or at a later one, but it may change that at an earlier one.
 */
public final class LogDigests {
  private final Log log;

  /** The readings that have begun and not ended. */
  private final AtomicInteger readings = new AtomicInteger();

  /**
   * The high watermark when the last compaction began; a truncation may have lowered it since. The
   * writer's own.
   */
  private long compactedAt;

  private volatile @Nullable LogDigest latest;

  /** Whether the log was recovered after a crash, and no comparison is scheduled for that yet. */
  private final AtomicBoolean recovered;

  LogDigests(Log log, boolean recovered) {
    this.log = log;
    this.recovered = new AtomicBoolean(recovered);
  }

  /** True once, if the log has records and was not closed cleanly. Any thread. */
  public boolean takeRecovered() {
    return recovered.getAndSet(false);
  }

  /**
   * Begins to compute a digest. For the writer's thread; does not block.
   *
   * @param readsAllKeys false to cover only the keys that fit into memory at once
   * @return empty if the log is suspect, lacks some of the offsets, or was compacted beyond them
   */
  public Optional<DigestReading> begin(DigestScope scope, boolean readsAllKeys) {
    PublishedView view = log.published();
    OffsetRange offsets = scope.offsets();
    if (log.integrity().isSuspect()
        || offsets.from() < view.localLogStartOffset()
        || offsets.to() > view.logEndOffset()
        || offsets.to() < Math.min(compactedAt, view.highWatermark())) {
      return Optional.empty();
    }
    readings.incrementAndGet();
    return Optional.of(new DigestReading(log, scope, readsAllKeys));
  }

  /** About where the newest bytes of the log begin. Any thread; reads nothing. */
  public long startOfNewest(long bytes) {
    PublishedView view = log.published();
    long left = bytes;
    for (int index = view.segmentCount() - 1; index >= 0; index--) {
      if (view.bytesOf(index) > left) {
        long end = view.endOffsetOf(index);
        long offsets = end - view.segments().get(index).baseOffset();
        return Math.max(view.localLogStartOffset(), end - offsets * left / view.bytesOf(index));
      }
      left -= view.bytesOf(index);
    }
    return view.localLogStartOffset();
  }

  /** The last digest that was computed since the log was opened; null if there is none. */
  public @Nullable LogDigest latest() {
    return latest;
  }

  /** Whether a digest is being computed, so that no segment may be replaced. Any thread. */
  public boolean isReading() {
    return readings.get() > 0;
  }

  void compactionBegins() {
    compactedAt = log.highWatermark();
  }

  /** A reading has ended, with a result or without. */
  void ended(@Nullable LogDigest result) {
    if (result != null) {
      latest = result;
    }
    readings.decrementAndGet();
  }
}
