package dev.ritsem.broker.log;

import dev.ritsem.base.TopicIdPartition;
import dev.ritsem.broker.log.config.LogConfig;
import dev.ritsem.broker.log.epoch.LeaderEpochs;
import dev.ritsem.broker.log.manifest.OpenState;
import dev.ritsem.broker.log.producer.ProducerStates;
import dev.ritsem.broker.log.read.LogView;
import dev.ritsem.broker.log.read.PublishedView;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The state of a log that was closed in order: enough to answer clients that read no record. All of
 * its records are committed, and no transaction is open.
 *
 * @param newestOfFirstSegmentMs largest timestamp in the first segment, or the time of its last
 *     write: before this expires, nothing else does
 */
public record ClosedLog(
    TopicIdPartition id,
    long logStartOffset,
    long logEndOffset,
    int segmentCount,
    long sizeInBytes,
    long newestOfFirstSegmentMs,
    LeaderEpochs epochs)
    implements Checkpointed {
  private static final Logger LOG = LoggerFactory.getLogger(ClosedLog.class);

  /** Keeps the state small. Most logs have records of a few leader epochs. */
  private static final int EPOCHS_MAX = 20;

  /**
   * A log with more stays open: they could neither expire early, nor be charged after a restart.
   */
  static final int PRODUCERS_MAX = ProducerStates.FEW;

  /** The state of a log that has no files yet. */
  public static ClosedLog unwritten(TopicIdPartition id) {
    return new ClosedLog(id, 0, 0, 0, 0, 0, LeaderEpochs.NONE);
  }

  /** Whether the segments take much memory for the records that they have. */
  public boolean hasSmallSegments() {
    return sizeInBytes < (long) segmentCount * LogFootprint.LARGE_SEGMENT_BYTES;
  }

  /** Like {@link LogFootprint#indexBytes}, but an upper bound. */
  public long indexBytes() {
    return IndexMemory.atMost(Math.max(0, segmentCount - 1), sizeInBytes);
  }

  /** Whether the log has no files yet. */
  public boolean isUnwritten() {
    return segmentCount == 0;
  }

  /**
   * Whether all records are committed, no transaction is open, and the state is small. A log above
   * its maximum size would be opened again at once: see {@link #hasExpired}.
   */
  static boolean canDescribe(PublishedView view, LogConfig config) {
    long end = view.logEndOffset();
    return !config.isTiered()
        && view.highWatermark() == end
        && view.lastStableOffset() == end
        && !isTooLarge(view.sizeInBytes(), config)
        && view.epochs().entries().size() <= EPOCHS_MAX;
  }

  /** The state in which the log is opened again by the process that has closed it. */
  public OpenState openState() {
    return new OpenState(true, logEndOffset, logStartOffset, logEndOffset);
  }

  /**
   * The state of a log after its last change.
   *
   * @param flushedUpTo its recovery point
   * @return null if the next start must open the log
   */
  static @Nullable ClosedLog of(
      TopicIdPartition id, PublishedView view, LogConfig config, long flushedUpTo, long nowMs) {
    long end = view.logEndOffset();
    if (flushedUpTo != end || !canDescribe(view, config)) {
      return null;
    }
    try {
      return new ClosedLog(
          id,
          view.logStartOffset(),
          end,
          view.segmentCount(),
          view.sizeInBytes(),
          new Retention(view, config, flushedUpTo, nowMs).newestOfFirstSegmentMs(),
          view.epochs());
    } catch (IOException e) {
      LOG.debug(
          "{}: cannot summarize the closed log; it will be opened at the next startup", id, e);
      return null;
    }
  }

  @Override
  public long recoveryPoint() {
    return logEndOffset;
  }

  @Override
  public long highWatermark() {
    return logEndOffset;
  }

  @Override
  public ClosedLog closed() {
    return this;
  }

  /** Whether the retention would remove records if the log were open. */
  public boolean hasExpired(LogConfig config, long nowMs) {
    return sizeInBytes > 0
        && ((config.deletionMs() >= 0 && nowMs - newestOfFirstSegmentMs > config.deletionMs())
            || isTooLarge(sizeInBytes, config));
  }

  private static boolean isTooLarge(long sizeInBytes, LogConfig config) {
    return config.deletionBytes() >= 0 && sizeInBytes > config.deletionBytes();
  }

  /**
   * The log as its leader shows it.
   *
   * @param leaderEpoch of the leader; it has appended nothing yet
   * @param opening opens the log for readers of records; complete when it is open
   */
  public LogView view(int leaderEpoch, Supplier<CompletableFuture<Void>> opening) {
    return new ClosedLogView(this, epochs.followedBy(leaderEpoch, logEndOffset), opening);
  }

  /** The log as a follower shows it. */
  public LogView view(Supplier<CompletableFuture<Void>> opening) {
    return new ClosedLogView(this, epochs, opening);
  }

  public LogPosition position() {
    return new LogPosition(
        logStartOffset, logEndOffset, logEndOffset, epochs.startsBefore(logEndOffset));
  }

  /** The leader epoch of the last record; -1 if there is none. */
  public int epochOfLastRecord() {
    return logEndOffset > logStartOffset ? epochs.epochAt(logEndOffset - 1) : -1;
  }
}
