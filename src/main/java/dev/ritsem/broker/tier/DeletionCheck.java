package dev.ritsem.broker.tier;

import dev.ritsem.base.OffsetRange;
import dev.ritsem.base.config.Setting;
import dev.ritsem.base.config.Settings;
import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.log.config.LogSettings;
import dev.ritsem.broker.tier.config.TierSettings;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentId;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The verification of the objects whose records one replica is about to delete, one object at a
 * time and in the order of their offsets. Thread-safe; does not block.
 */
final class DeletionCheck {
  private static final Logger logger = LoggerFactory.getLogger(DeletionCheck.class);

  /** A follower that waits for a check asks again within this time. */
  private static final long RESULT_NANOS_MIN = TimeUnit.SECONDS.toNanos(1);

  private final Services node;
  private final TieredLog log;
  private final AtomicBoolean running = new AtomicBoolean();
  private volatile OffsetRange wanted = new OffsetRange(0, 0);

  /** A long range is not started over just because its first objects were verified long ago. */
  private volatile @Nullable Progress progress;

  /** Whether the last attempt has failed; only the first failure in a row is logged. */
  private volatile boolean failing;

  private volatile boolean throttled;

  /**
   * What the checks of a node share.
   *
   * @param limit of all downloads; the scrubber's limit is too low to keep up with producers
   */
  record Services(
      ObjectScans scans,
      Executor threads,
      TransferLimit limit,
      Supplier<Settings> settings,
      Clock clock) {}

  /**
   * @param endedNanos when the pass that got this far found nothing more to verify; null before
   */
  private record Progress(long verifiedUpTo, @Nullable Long endedNanos) {}

  DeletionCheck(Services node, TieredLog log) {
    this.node = node;
    this.log = log;
  }

  /** The records that the replica last asked to delete. */
  OffsetRange wanted() {
    return wanted;
  }

  /** See {@link dev.ritsem.broker.log.read.RemoteLog#verifiedUpTo}. */
  long verifiedUpTo(OffsetRange local) {
    wanted = local;
    if (nextObject() != null && running.compareAndSet(false, true)) {
      verifyLater();
    }
    return firstUnverified(local, recentlyScanned());
  }

  /**
   * @param isVerified must not change: the damage is looked up once, and lacks that of later scans
   */
  private long firstUnverified(OffsetRange range, Predicate<RemoteLogSegmentMetadata> isVerified) {
    CopiesOfRange copies = log.copiesOf(range);
    if (copies == null) {
      return range.from();
    }
    Progress last = progress;
    long from =
        last != null && isValid(last) ? Math.max(range.from(), last.verifiedUpTo()) : range.from();
    return Math.min(copies.intactUpTo(), copies.intactUpTo(from, isVerified));
  }

  /** Null if all are verified, or if the next records have to be uploaded again first. */
  private @Nullable RemoteLogSegmentMetadata nextObject() {
    OffsetRange range = wanted;
    Predicate<RemoteLogSegmentMetadata> isRecent = recentlyScanned();
    CopiesOfRange copies = log.copiesOf(range);
    return copies == null
        ? null
        : copies.bestWith(firstUnverified(range, isRecent), isRecent.negate()).orElse(null);
  }

  private Predicate<RemoteLogSegmentMetadata> recentlyScanned() {
    Set<RemoteLogSegmentId> scanned =
        node.scans().scannedWithin(log.name(), nanosOf(TierSettings.SCRUB_BEFORE_DELETE_MS));
    return segment -> scanned.contains(segment.remoteLogSegmentId());
  }

  /** A result must last until the next retention check, or the follower's next request. */
  private boolean isValid(Progress last) {
    Long endedNanos = last.endedNanos();
    long validNanos = Math.max(RESULT_NANOS_MIN, nanosOf(LogSettings.RETENTION_CHECK_INTERVAL_MS));
    return endedNanos == null || node.clock().nanoTime() - endedNanos <= validNanos;
  }

  private long nanosOf(Setting<Long> millis) {
    return TimeUnit.MILLISECONDS.toNanos(node.settings().get().get(millis));
  }

  private void endPass() {
    Progress last = progress;
    if (last != null && last.endedNanos() == null) {
      progress = new Progress(last.verifiedUpTo(), node.clock().nanoTime());
    }
  }

  /** Continues a check that the rate limit has interrupted. For the timer's thread. */
  void resume() {
    if (throttled && running.compareAndSet(false, true)) {
      verifyLater();
    }
  }

  private void verifyLater() {
    try {
      node.threads().execute(this::run);
    } catch (RejectedExecutionException e) {
      logger.debug(
          "{}: skipping remote segment verification because the node is stopping", log.name(), e);
    }
  }

  private void run() {
    boolean continues = false;
    try {
      continues = verifyNext();
    } finally {
      if (!continues && !throttled) {
        endPass();
      }
      running.set(continues);
    }
    if (continues) {
      verifyLater();
    }
  }

  /**
   * Returns whether an object was verified. After a failure, the replica's next request tries
   * again.
   */
  // A plugin may throw anything.
  private boolean verifyNext() {
    RemoteLogSegmentMetadata segment = nextObject();
    throttled = segment != null && node.limit().begin(segment.segmentSizeInBytes()) > 0;
    if (segment == null || throttled) {
      return false;
    }
    try {
      node.scans().verify(segment);
    } catch (Exception | LinkageError e) {
      if (!failing) {
        logger.warn(
            "{}: the remote segment {} cannot be verified; keeping its local records until it can",
            log.name().topicPartition(),
            segment.remoteLogSegmentId().id(),
            e);
      }
      failing = true;
      return false;
    }
    failing = false;
    log.updateDamage();
    progress = new Progress(firstUnverified(wanted, recentlyScanned().or(segment::equals)), null);
    return true;
  }
}
