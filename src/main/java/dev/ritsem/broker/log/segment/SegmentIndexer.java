package dev.ritsem.broker.log.segment;

import dev.ritsem.broker.log.disk.DiskFile;
import dev.ritsem.wire.record.RecordBatch;
import java.io.IOException;

/** Builds the offset index and the time index of a segment from its batches. Blocks. */
public final class SegmentIndexer {
  /** Decides whether the batch of a scanner is indexed. */
  public interface BatchCheck {
    /** Checks a batch, which should begin at the offset after the previous batch or damage. */
    boolean accepts(BatchScanner batches, long expectedOffset) throws IOException;
  }

  /** The end of the indexed batches, and of the known damage after them. */
  public record End(int position, long offset) {}

  private SegmentIndexer() {}

  /** Rebuilds missing or corrupt indexes, without changing the records. */
  public static void rebuild(Segment segment, int intervalBytes) throws IOException {
    int bytes = segment.health().damage().isEmpty() ? segment.fileBytes() : segment.sizeInBytes();
    BatchCheck isIntact =
        (batches, expectedOffset) ->
            batches.batch().baseOffset() >= expectedOffset
                && batches.batch().lastOffset() - segment.baseOffset() <= Integer.MAX_VALUE
                && batches.hasValidChecksum();
    segment.resetIndexes();
    // The file may also have been cut since the log was opened.
    if (index(segment, bytes, intervalBytes, isIntact).position()
        < Math.max(bytes, segment.sizeInBytes())) {
      segment.health().suspect();
    }
    segment.writeIndexes();
    segment.indexesRebuilt();
  }

  /**
   * Adds the batches before a position to empty indexes. It skips known damage, and stops at other
   * damage or at the first batch that the check refuses.
   */
  public static End index(Segment segment, int endPosition, int intervalBytes, BatchCheck check)
      throws IOException {
    int position = 0;
    long offset = segment.baseOffset();
    DiskFile file = segment.file().acquire();
    try {
      BatchScanner batches = new BatchScanner(file, 0, endPosition, ScanBuffer.ofThisThread());
      while (true) {
        for (Damage damage : segment.health().damage()) {
          if (damage.position() == position && damage.endPosition() <= endPosition) {
            position = damage.endPosition();
            offset = damage.offsets().to();
          }
        }
        if (!batches.movedTo(position).next() || !check.accepts(batches, offset)) {
          return new End(position, offset);
        }
        RecordBatch batch = batches.batch();
        segment.index(batch, position, batch.sizeInBytes(), intervalBytes);
        position = batches.endPosition();
        offset = batch.nextOffset();
      }
    } finally {
      segment.file().release();
    }
  }
}
