package dev.ritsem.broker.link;

import dev.ritsem.base.OffsetRange;
import dev.ritsem.wire.record.RecordBatch;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * A comparison of fetched batches of a mirror with those of its source. Pure.
 *
 * @param nextOffset up to where both sides had batches, or where they differ
 */
record BatchComparison(long nextOffset, boolean differs, int equalBatches, int compactedBatches) {
  /**
   * Compares the batches that have offsets of a range.
   *
   * @param isCompacted whether each side may have removed and rewritten batches. Then only whole
   *     batches must be equal
   */
  static BatchComparison of(
      ByteBuffer source, ByteBuffer mirror, OffsetRange range, boolean isCompacted) {
    Deque<RecordBatch> theirs = batchesIn(source, range.from());
    Deque<RecordBatch> ours = batchesIn(mirror, range.from());
    long next = range.from();
    int equal = 0;
    int compacted = 0;
    while (next < range.to() && !theirs.isEmpty() && !ours.isEmpty()) {
      RecordBatch original = theirs.getFirst();
      RecordBatch copy = ours.getFirst();
      if (bytesOf(original).equals(bytesOf(copy))) {
        equal++;
      } else if (isCompacted && mayDifferByCompaction(original, copy)) {
        compacted++;
      } else {
        long offset = Math.max(next, Math.min(original.baseOffset(), copy.baseOffset()));
        return new BatchComparison(offset, /* differs= */ true, equal, compacted);
      }
      next = Math.min(original.nextOffset(), copy.nextOffset());
      dropBefore(theirs, next);
      dropBefore(ours, next);
    }
    return new BatchComparison(next, /* differs= */ false, equal, compacted);
  }

  /** Compaction keeps a batch's range of offsets, its leader epoch and its producer. */
  private static boolean mayDifferByCompaction(RecordBatch one, RecordBatch other) {
    if (one.isEmpty()
        || other.isEmpty()
        || one.nextOffset() <= other.baseOffset()
        || other.nextOffset() <= one.baseOffset()) {
      return true;
    }
    return !(isWhole(one) && isWhole(other))
        && one.baseOffset() == other.baseOffset()
        && one.lastOffset() == other.lastOffset()
        && one.partitionLeaderEpoch() == other.partitionLeaderEpoch()
        && one.producerId() == other.producerId();
  }

  private static boolean isWhole(RecordBatch batch) {
    return batch.recordsCount() == batch.lastOffsetDelta() + 1 && !batch.hasDeleteHorizon();
  }

  private static ByteBuffer bytesOf(RecordBatch batch) {
    return batch.buffer().slice(batch.position(), batch.sizeInBytes());
  }

  private static Deque<RecordBatch> batchesIn(ByteBuffer bytes, long fromOffset) {
    Deque<RecordBatch> batches = new ArrayDeque<>();
    for (int at = bytes.position();
        RecordBatch.fits(bytes, at);
        at += batches.getLast().sizeInBytes()) {
      batches.add(RecordBatch.at(bytes, at));
    }
    dropBefore(batches, fromOffset);
    return batches;
  }

  private static void dropBefore(Deque<RecordBatch> batches, long offset) {
    while (!batches.isEmpty() && batches.getFirst().nextOffset() <= offset) {
      batches.removeFirst();
    }
  }
}
