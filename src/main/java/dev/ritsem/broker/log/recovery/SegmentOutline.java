package dev.ritsem.broker.log.recovery;

import dev.ritsem.broker.log.disk.DiskFile;
import dev.ritsem.broker.log.segment.BatchScanner;
import dev.ritsem.broker.log.segment.Segment;
import dev.ritsem.broker.log.segment.SegmentLookup;
import dev.ritsem.wire.record.RecordBatch;
import java.io.IOException;

/**
 * What the batch headers in a segment's file say about its offsets.
 *
 * @param endOffset the offset after the last batch; -1 unless the headers lead exactly to the end
 *     of the file
 * @param mayEndWithMovedBatch whether the last batch follows a gap, and nothing else is unusual. A
 *     file that has lost its end looks like this if the base offset of its last batch is damaged
 */
record SegmentOutline(long endOffset, boolean mayEndWithMovedBatch) {
  /** Reads all headers. Blocks. */
  static SegmentOutline read(Segment segment) throws IOException {
    DiskFile file = segment.file().acquire();
    try {
      BatchScanner batches = SegmentLookup.scanner(file, 0, Math.toIntExact(file.size()));
      long endOffset = segment.baseOffset();
      boolean isRegular = true;
      boolean followsFirstGap = false;
      while (batches.next()) {
        RecordBatch batch = batches.batch();
        boolean followsGap = batch.baseOffset() > endOffset;
        followsFirstGap = followsGap && isRegular;
        isRegular &=
            !followsGap
                && batch.baseOffset() >= endOffset
                && batch.recordsCount() == batch.lastOffsetDelta() + 1L;
        endOffset = batch.nextOffset();
      }
      return batches.isAtEnd()
          ? new SegmentOutline(endOffset, followsFirstGap)
          : new SegmentOutline(-1, false);
    } finally {
      segment.file().release();
    }
  }
}
