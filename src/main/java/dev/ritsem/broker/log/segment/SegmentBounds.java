package dev.ritsem.broker.log.segment;

import dev.ritsem.broker.log.config.LogConfig;
import dev.ritsem.broker.log.epoch.KnownEpochs;
import dev.ritsem.broker.log.epoch.LeaderEpochs;
import dev.ritsem.wire.record.RecordBatch;

/**
 * What is known about the batches of a segment, apart from the bytes of its file.
 *
 * @param sizeInBytes the size that the file should have
 * @param endOffset no batch ends after it; {@link #OPEN_END} if the end is to be found
 * @param keptOffset a batch ended at this offset, and all before it were flushed or committed
 * @param compacted whether gaps between the offsets of batches are usual
 * @param batchBytesMax the size of the largest batch that a producer can append
 * @param endsLog whether no later segment has batches, which could confirm the last one
 */
public record SegmentBounds(
    int sizeInBytes,
    long endOffset,
    long keptOffset,
    KnownEpochs epochs,
    boolean compacted,
    int batchBytesMax,
    boolean endsLog) {
  public static final long OPEN_END = Long.MAX_VALUE;

  public SegmentBounds(
      int sizeInBytes,
      long endOffset,
      long keptOffset,
      KnownEpochs epochs,
      boolean compacted,
      int batchBytesMax) {
    this(
        sizeInBytes,
        endOffset,
        keptOffset,
        epochs,
        compacted,
        batchBytesMax,
        endOffset == OPEN_END);
  }

  /** The bounds of a segment that is known to have had all its batches. */
  public static SegmentBounds complete(
      int sizeInBytes, long endOffset, KnownEpochs epochs, boolean compacted) {
    return new SegmentBounds(
        sizeInBytes, endOffset, endOffset, epochs, compacted, Integer.MAX_VALUE);
  }

  /** The bounds of a segment whose log is open, and so knows its epochs. */
  public static SegmentBounds ofOpenLog(
      Segment segment, int sizeInBytes, long endOffset, LeaderEpochs epochs, LogConfig config) {
    boolean compacted = config.compacts() && segment.mayHaveGaps();
    return complete(sizeInBytes, endOffset, KnownEpochs.certain(epochs), compacted)
        .withBatchBytesMax(config.batchBytesMax());
  }

  public SegmentBounds withBatchBytesMax(int bytes) {
    return with(endOffset, compacted, bytes);
  }

  public SegmentBounds endingAtKeptOffset() {
    return with(keptOffset, compacted, batchBytesMax);
  }

  public SegmentBounds withoutGaps() {
    return with(endOffset, false, batchBytesMax);
  }

  private SegmentBounds with(long end, boolean hasGaps, int batchBytes) {
    return new SegmentBounds(sizeInBytes, end, keptOffset, epochs, hasGaps, batchBytes, endsLog);
  }

  /** Whether a batch can be in the segment with this base offset. Its checksum is not read. */
  public boolean allow(RecordBatch batch, long segmentBase) {
    return batch.baseOffset() >= segmentBase
        && batch.lastOffset() >= batch.baseOffset()
        && batch.lastOffset() - segmentBase <= Integer.MAX_VALUE
        && batch.lastOffset() < endOffset
        && epochs.allow(batch);
  }
}
