package dev.ritsem.log;

import dev.ritsem.record.RecordBatch;

/**
 * What is known about the batches of a segment, apart from the bytes of its file.
 *
 * @param sizeInBytes the size that the file should have
 * @param endOffset no batch ends after it; {@link #OPEN_END} if the end is to be found
 * @param keptOffset a batch ended at this offset, and all before it were flushed or committed
 * @param gapsBelow below this offset gaps between batches are usual; 0 if they are nowhere
 * @param batchBytesMax the size of the largest batch that a producer can append
 */
record SegmentBounds(
    int sizeInBytes,
    long endOffset,
    long keptOffset,
    KnownEpochs epochs,
    long gapsBelow,
    int batchBytesMax) {
  static final long OPEN_END = Long.MAX_VALUE;

  /** The bounds of a segment that is known to have had all its batches. */
  static SegmentBounds complete(
      int sizeInBytes, long endOffset, KnownEpochs epochs, boolean compacted) {
    return new SegmentBounds(
        sizeInBytes, endOffset, endOffset, epochs, compacted ? endOffset : 0, Integer.MAX_VALUE);
  }

  SegmentBounds withBatchBytesMax(int bytes) {
    return new SegmentBounds(sizeInBytes, endOffset, keptOffset, epochs, gapsBelow, bytes);
  }

  /** Whether the segment may have gaps at all. */
  boolean compacted() {
    return gapsBelow > 0;
  }

  /** Whether it is usual that offsets are missing before a batch with this base offset. */
  boolean allowGapBefore(long baseOffset) {
    return compacted() && baseOffset <= gapsBelow;
  }

  /** Whether a batch can be in the segment with this base offset. Its checksum is not read. */
  boolean allow(RecordBatch batch, long segmentBase) {
    return batch.baseOffset() >= segmentBase
        && batch.lastOffset() >= batch.baseOffset()
        && batch.lastOffset() - segmentBase <= Integer.MAX_VALUE
        && batch.lastOffset() < endOffset
        && epochs.allow(batch);
  }
}
