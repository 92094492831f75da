package dev.ritsem.broker.log.segment;

import dev.ritsem.broker.log.config.LogConfig;
import dev.ritsem.broker.log.index.OffsetIndex;
import dev.ritsem.broker.log.index.TimeIndex;

/** When the active segment is closed and a new one begun. */
public final class RollRule {
  private static final long MIX = 0x9E37_79B9_7F4A_7C15L;

  /** Compaction and remote reads hold the aborted transactions of a segment in memory. */
  private static final int ABORTED_MAX = 100_000;

  /**
   * Whether an append needs a new segment first.
   *
   * @param bytes of the append
   * @param lastOffset of the append
   * @param newestMs the largest timestamp in the append, or -1. As in Kafka, a segment's age is the
   *     difference between its records' timestamps, so that copied old records fill complete
   *     segments
   */
  public static boolean beforeAppend(
      Segment active, LogConfig config, int bytes, long lastOffset, long newestMs, long nowMs) {
    if (active.sizeInBytes() == 0) {
      return !active.fits(bytes, lastOffset);
    }
    return active.sizeInBytes() > config.segmentBytes() - bytes
        || isFull(active, bytes, lastOffset)
        || mayIndexBeFull(active, config)
        || ageMs(active, newestMs, nowMs) > ageMaxMs(active, config);
  }

  /** Whether an append needs a new segment whatever the topic's settings are. */
  public static boolean isFull(Segment active, int bytes, long lastOffset) {
    return !active.fits(bytes, lastOffset) || active.transactionIndex().appended() >= ABORTED_MAX;
  }

  /**
   * The time index has the larger entries: at most one for each of the offset index, and a last one
   * when the segment is closed.
   */
  private static boolean mayIndexBeFull(Segment active, LogConfig config) {
    return active.indexBytes() / OffsetIndex.ENTRY_BYTES + 1
        >= config.segmentIndexBytes() / TimeIndex.ENTRY_BYTES;
  }

  /** Whether the active segment is past its age without an append: then it can expire some day. */
  public static boolean byAge(Segment active, LogConfig config, long nowMs) {
    return active.sizeInBytes() > 0 && ageMs(active, nowMs, nowMs) > ageMaxMs(active, config);
  }

  private static long ageMs(Segment active, long newestMs, long nowMs) {
    return active.firstTimestamp() >= 0 && newestMs >= 0
        ? newestMs - active.firstTimestamp()
        : nowMs - active.createdMs();
  }

  /** The jitter differs from segment to segment but not from one check to the next. */
  private static long ageMaxMs(Segment active, LogConfig config) {
    long ageMaxMs = config.maxSegmentMs();
    long jitterMaxMs = Math.min(config.segmentJitterMs(), ageMaxMs);
    if (jitterMaxMs == 0) {
      return ageMaxMs;
    }
    long mixed = (active.file().path().hashCode() * 31L + active.baseOffset()) * MIX;
    return ageMaxMs - Math.floorMod(mixed >>> 1, jitterMaxMs);
  }

  private RollRule() {}
}
