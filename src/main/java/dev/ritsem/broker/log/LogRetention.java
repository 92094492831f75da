package dev.ritsem.broker.log;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.log.config.LogConfig;
import dev.ritsem.broker.log.flush.LogFlusher;
import dev.ritsem.broker.log.recovery.ProducerSnapshots;
import dev.ritsem.broker.log.segment.RollRule;
import dev.ritsem.broker.log.segment.Segment;
import java.io.IOException;
import java.util.List;

/** Rolls and deletes the segments of a log that have expired. For the log's writer. */
final class LogRetention {
  private final Log log;
  private final Clock clock;
  private final SegmentChain chain;
  private final ProducerSnapshots snapshots;
  private final LogFlusher flusher;
  private boolean expiredAwaitFlush;

  LogRetention(
      Log log, Clock clock, SegmentChain chain, ProducerSnapshots snapshots, LogFlusher flusher) {
    this.log = log;
    this.clock = clock;
    this.chain = chain;
    this.snapshots = snapshots;
    this.flusher = flusher;
  }

  /** See {@link Log#applyRetention}. */
  int apply() throws IOException {
    long nowMs = clock.nowMs();
    LogConfig config = log.config();
    boolean mayRoll =
        !log.footprint().wouldRollOnlyMarkers() && !log.footprint().defersRollOfReplica();
    boolean allExpired = mayRoll && rules(nowMs).hasAllExpired(chain.active());
    if (allExpired || (mayRoll && RollRule.byAge(chain.active(), config, nowMs))) {
      log.roll();
    }
    expiredAwaitFlush =
        (allExpired || expiredAwaitFlush) && flusher.closedUpTo() < chain.active().baseOffset();
    int expired = beforeAwaitedRepair(rules(nowMs).expiredSegments(log.derivedFiles()::distrust));
    if (expired > 0) {
      release(chain.list().get(expired).baseOffset());
      expired = Math.min(expired, log.published().floor(log.integrity().journaledLocalStart()));
    }
    if (expired == 0 || !log.derivedFiles().prepareAsFirst(chain.list().get(expired))) {
      return 0;
    }
    removeFirst(expired, nowMs);
    return expired;
  }

  /**
   * The records of a tiered log outlive their segment. If the state of the producers was computed
   * across its damage, it stays until the repair has corrected that.
   */
  private int beforeAwaitedRepair(int expired) {
    for (int index = 0; index < expired && log.config().isTiered(); index++) {
      Segment segment = chain.list().get(index);
      if (segment.baseOffset() >= log.integrity().replayFrom()
          && segment.health().damageFrom(log.logStartOffset()) != null
          && !log.config().isCopyDisabled()) {
        return index;
      }
    }
    return expired;
  }

  private Retention rules(long nowMs) {
    return new Retention(log.published(), log.config(), flusher.closedUpTo(), nowMs);
  }

  /**
   * The start moves before the files go, so that neither a reader nor the next start misses them.
   */
  private void release(long localStartOffset) {
    if (!log.config().isTiered() || hasNoCopies(localStartOffset)) {
      log.startsAt(localStartOffset);
    }
    log.integrity().released(localStartOffset);
  }

  private void removeFirst(int count, long nowMs) throws IOException {
    List<Segment> removed = chain.takeFirst(count);
    log.publish();
    for (Segment segment : removed) {
      chain.markDeleted(segment, log.config(), nowMs);
      snapshots.removeWithSegment(segment.baseOffset(), chain.list());
    }
  }

  /**
   * Whether records went that only this log had. While segments are copied, none go before that,
   * even if the copies are unknown again by now: then a higher start would delete them.
   */
  private boolean hasNoCopies(long localStartOffset) {
    return log.config().isCopyDisabled() && localStartOffset > log.published().copiedUpTo();
  }

  /** See {@link Log#deleteRecordsBefore}. */
  long deleteRecordsBefore(long offset) {
    long highWatermark = log.published().highWatermark();
    long start = offset == Log.HIGH_WATERMARK ? highWatermark : offset;
    if (start > highWatermark || start < 0) {
      throw new WireException(
          ErrorCode.OFFSET_OUT_OF_RANGE,
          "Cannot increment the log start offset to %s of partition %s since it is larger than the high watermark %s"
              .formatted(start, log.id().topicPartition(), highWatermark));
    }
    log.startsAt(start);
    return log.published().logStartOffset();
  }

  /** See {@link Log#expiredAwaitFlush}. */
  boolean expiredAwaitFlush() {
    return expiredAwaitFlush;
  }
}
