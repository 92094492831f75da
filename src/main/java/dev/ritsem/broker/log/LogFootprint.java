package dev.ritsem.broker.log;

import dev.ritsem.broker.log.producer.ProducerStates;
import dev.ritsem.broker.log.read.PublishedView;
import dev.ritsem.broker.log.segment.RecentFiles;
import dev.ritsem.broker.log.segment.RollRule;
import dev.ritsem.wire.record.ValidatedBatches;
import java.util.function.BooleanSupplier;

/**
 * What an open log holds in memory and in open files: how much it is, whether an append would add
 * to it, and whether the log is unused and could give it up.
 */
public final class LogFootprint {
  private static final int FEW_SEGMENTS = 8;

  /** The disk limits the number of such segments, so they need no admission. */
  static final int LARGE_SEGMENT_BYTES = 64 << 20;

  /**
   * The upload of a smaller segment needs admission. A log stays open if it has many segments, and
   * they are smaller than this on average.
   */
  public static final int TINY_SEGMENT_BYTES = 1 << 20;

  /** A compacted segment, one that waits for compaction, and the active one. */
  private static final int WORKING_SEGMENTS = 3;

  private final Log log;
  private final SegmentChain chain;
  private final ProducerStates producers;
  private final LogAppender appender;
  private final RecentFiles recentFiles;

  /** See {@link #isUnused}. */
  private volatile boolean unused;

  private volatile long endAtIdleCheck = -1;

  /** Set by the writer. */
  private volatile boolean isMemoryShort;

  /** The {@link #localSegments} when memory became short. The writer's own. */
  private int segmentsAtShortage;

  /** The writer's own. */
  private BooleanSupplier isMemoryCrowded = () -> false;

  LogFootprint(
      Log log,
      SegmentChain chain,
      ProducerStates producers,
      LogAppender appender,
      RecentFiles recentFiles) {
    this.log = log;
    this.chain = chain;
    this.producers = producers;
    this.appender = appender;
    this.recentFiles = recentFiles;
  }

  /**
   * Closes the files that were not used since the last call. The next append or read opens them
   * again. For the writer's thread, every few minutes.
   */
  public void closeIdleFiles() {
    log.checkUsable();
    boolean notRead = recentFiles.releaseIdle();
    boolean notWritten = endAtIdleCheck == logEndOffset();
    if (notWritten) {
      chain.closeActiveFile();
    }
    chain.unloadUnusedIndexes();
    endAtIdleCheck = logEndOffset();
    unused = notRead && notWritten;
  }

  /**
   * Whether the log was neither read nor written between the last two calls of {@link
   * #closeIdleFiles}, nor written since, and nothing is lost if it is closed now: all records are
   * committed, no transaction is open, and no background work waits for it. Any thread.
   */
  public boolean isUnused() {
    return unused
        && logEndOffset() == endAtIdleCheck
        && ClosedLog.canDescribe(log.published(), log.config())
        && !awaitsAttention();
  }

  /**
   * Whether files wait for their removal, damage for a repair, copies for a comparison, or many
   * producers or small segments for their expiry: a closed log would keep them for longer, and hide
   * its producers from the memory budget after a restart. Nor may it be charged much more than the
   * open one.
   */
  boolean awaitsAttention() {
    PublishedView view = log.published();
    return !chain.deleted().isEmpty()
        || log.integrity().isSuspect()
        || log.copyMark().exists()
        || producers.size() > ClosedLog.PRODUCERS_MAX
        || (view.segmentCount() > FEW_SEGMENTS
            && view.sizeInBytes() / view.segmentCount() < TINY_SEGMENT_BYTES)
        || hasUnevenSegments(view);
  }

  /**
   * Whether the total size, which is all that a {@link ClosedLog} knows, overstates the indexes.
   */
  private boolean hasUnevenSegments(PublishedView view) {
    return view.sizeInBytes() / view.segmentCount() < LARGE_SEGMENT_BYTES
        && IndexMemory.atMost(view.segmentCount() - 1, view.sizeInBytes())
            > indexBytes() + IndexMemory.SEGMENT_MAX;
  }

  /** The heap that the indexes of the closed segments may take. */
  public long indexBytes() {
    return chain.closedIndexBytes();
  }

  /** What a roll would add to {@link #indexBytes}. For the writer's thread. */
  public long indexBytesOfActive() {
    return IndexMemory.ofSegment(chain.active().sizeInBytes());
  }

  /** How many producers take memory. For the writer's thread. */
  public int producerCount() {
    return producers.size();
  }

  /** With deleted and remote ones. A segment and its remote copy count as one. */
  private int segmentsInMemory() {
    PublishedView view = log.published();
    int remote = view.remote().segmentCount();
    if (remote == 0) {
      return localSegments();
    }
    int copied = view.floor(view.copiedUpTo()) + chain.deleted().size();
    return localSegments() + Math.max(0, remote - copied);
  }

  /** How many local segments take memory, with deleted ones. For the writer's thread. */
  public int localSegments() {
    return chain.list().size() + chain.deleted().size();
  }

  /**
   * Whether an append would begin a segment after a small one, in a log that has many: then memory
   * grows much faster than the data. For the writer's thread.
   */
  public boolean wouldRollEarly(ValidatedBatches batches) {
    return isEarlyToRoll()
        && ((appender.activeLacksRecords() && segmentsInMemory() > 1)
            || RollRule.beforeAppend(
                chain.active(),
                log.config(),
                batches.sizeInBytes(),
                logEndOffset() + batches.recordCount() - 1,
                batches.maxTimestamp(),
                log.nowMs()));
  }

  /** Whether a roll would add a segment that was not admitted: markers are never refused. */
  boolean wouldRollOnlyMarkers() {
    return isEarlyToRoll() && appender.activeLacksRecords();
  }

  /**
   * Whether a follower keeps its small active segment although the settings would close it. Its
   * segments end at other offsets than the leader's, so they were never admitted. While memory is
   * short, it only replaces those that are gone, which keeps retention and compaction going.
   */
  boolean defersRollOfReplica() {
    return isMemoryShort
        && appender.isReplicating()
        && isEarlyToRoll()
        && localSegments()
            >= Math.max(segmentsAtShortage, WORKING_SEGMENTS)
                + chain.sizeInBytes() / LARGE_SEGMENT_BYTES;
  }

  /**
   * Whether delayed records may not add a segment that needs admission. A second one is allowed, so
   * that records still expire. For the writer's thread.
   */
  public boolean defersRollOfDeliveries() {
    return segmentsInMemory() > 1 && isMemoryCrowded.getAsBoolean();
  }

  /** Says when delayed records have to do without more segments. For the writer's thread. */
  public void memoryIsCrowdedWhen(BooleanSupplier isCrowded) {
    isMemoryCrowded = isCrowded;
  }

  /** Whether the next segment needs admission. For the writer's thread. */
  public boolean isEarlyToRoll() {
    return chain.active().sizeInBytes() < LARGE_SEGMENT_BYTES
        && (isMemoryShort || segmentsInMemory() > FEW_SEGMENTS);
  }

  /** While memory is short, any number of segments counts as many. For the writer's thread. */
  public void memoryIsShort(boolean isShort) {
    if (isShort && !isMemoryShort) {
      segmentsAtShortage = localSegments();
    }
    isMemoryShort = isShort;
  }

  boolean isMemoryShort() {
    return isMemoryShort;
  }

  private long logEndOffset() {
    return log.published().logEndOffset();
  }
}
