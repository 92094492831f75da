package dev.ritsem.broker.log;

import dev.ritsem.broker.log.digest.DigestScope;
import dev.ritsem.broker.log.digest.LogDigest;
import dev.ritsem.broker.log.read.PublishedView;
import dev.ritsem.broker.log.recovery.LoadedLog;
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
   * The high watermark when the last compaction began; a truncation may have lowered it since.
   * Changed by the writer.
   */
  private volatile long compactedAt;

  private volatile @Nullable LogDigest latest;

  /** See {@link LoadedLog#needsComparison}; false once the comparison is scheduled. */
  private final AtomicBoolean comparisonDue;

  LogDigests(Log log, boolean comparisonDue) {
    this.log = log;
    this.comparisonDue = new AtomicBoolean(comparisonDue);
  }

  /** True once, if the log may have changed while it was closed. Any thread. */
  public boolean takeComparisonDue() {
    return comparisonDue.getAndSet(false);
  }

  /**
   * Begins to compute a digest. For the writer's thread; does not block.
   *
   * @param readsAllKeys false to cover only the keys that fit into memory at once
   * @param memoryBytes for the keys
   * @return empty if the log is suspect, lacks some of the offsets, or was compacted beyond them
   */
  public Optional<DigestReading> begin(DigestScope scope, boolean readsAllKeys, long memoryBytes) {
    if (log.integrity().isSuspect()
        || scope.offsets().to() > log.published().logEndOffset()
        || hasMovedPast(scope)) {
      return Optional.empty();
    }
    readings.incrementAndGet();
    return Optional.of(new DigestReading(log, scope, readsAllKeys, memoryBytes));
  }

  /** Whether retention or compaction has removed what a scope covers. Any thread. */
  public boolean hasMovedPast(DigestScope scope) {
    PublishedView view = log.published();
    return scope.offsets().from() < view.localLogStartOffset()
        || (scope.includesState()
            && scope.offsets().to() < Math.min(compactedAt, view.highWatermark()));
  }

  /** About where the last bytes before an offset begin. Any thread; reads nothing. */
  public long startOfLast(long bytes, long beforeOffset) {
    PublishedView view = log.published();
    long left = bytes;
    for (int index = view.floor(beforeOffset); index >= 0; index--) {
      long base = view.segments().get(index).baseOffset();
      long end = Math.min(beforeOffset, view.endOffsetOf(index));
      long size =
          end <= base ? 0 : view.bytesOf(index) * (end - base) / (view.endOffsetOf(index) - base);
      if (size > left) {
        return Math.max(view.localLogStartOffset(), end - (end - base) * left / size);
      }
      left -= size;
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
