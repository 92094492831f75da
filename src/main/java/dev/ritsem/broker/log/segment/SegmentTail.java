package dev.ritsem.broker.log.segment;

import dev.ritsem.broker.log.disk.DiskFile;
import dev.ritsem.broker.log.index.OffsetIndex;
import dev.ritsem.broker.log.index.TimeIndex;
import dev.ritsem.wire.record.RecordBatch;
import java.io.IOException;

/**
 * Where a segment ends, found from its last index entry on.
 *
 * @param sound the index and the batches fit together, and the last batch ends with the file
 * @param timesEnd the last time entry is the largest timestamp, as in a segment that was closed
 * @param nextOffset the offset after the last batch
 */
public record SegmentTail(boolean sound, boolean timesEnd, long nextOffset) {
  /** Reads the tail of a segment on the disk and prepares the segment for appends. */
  public static SegmentTail resume(Segment segment) throws IOException {
    int bytes = segment.sizeInBytes();
    long nextOffset = segment.baseOffset();
    OffsetIndex.Entry lastEntry = segment.offsetIndex().last();
    TimeIndex.Entry lastTime = segment.timeIndex().last();
    int start = lastEntry == null ? 0 : lastEntry.position();
    if (segment.hasDamagedIndex() || (lastEntry != null && (start < 0 || start >= bytes))) {
      return new SegmentTail(false, false, nextOffset);
    }
    long maxTimestamp = lastTime == null ? RecordBatch.NO_TIMESTAMP : lastTime.timestampMs();
    long itsOffset = lastTime == null ? -1 : lastTime.offset();
    int end = start;
    DiskFile file = segment.file().acquire();
    try {
      if (lastTime != null && !SegmentLookup.confirms(segment, file, lastTime, bytes)) {
        return new SegmentTail(false, false, nextOffset);
      }
      BatchScanner batches = SegmentLookup.scanner(file, start, bytes);
      while (batches.next()) {
        RecordBatch batch = batches.batch();
        if (batches.position() == start
            && lastEntry != null
            && batch.lastOffset() != lastEntry.lastOffset()) {
          return new SegmentTail(false, false, nextOffset);
        }
        if (batch.newestRecordTimestamp() > maxTimestamp) {
          maxTimestamp = batch.newestRecordTimestamp();
          itsOffset = batch.lastOffset();
        }
        end = batches.endPosition();
        nextOffset = batch.nextOffset();
      }
      segment.resume(
          firstTimestamp(file, bytes),
          maxTimestamp,
          itsOffset,
          bytes - start,
          segment.offsetIndex().count());
    } finally {
      segment.file().release();
    }
    boolean timesAreIndexed =
        lastTime != null || lastEntry == null || maxTimestamp == RecordBatch.NO_TIMESTAMP;
    boolean timesEnd = lastTime == null || maxTimestamp == lastTime.timestampMs();
    return new SegmentTail(end == bytes && timesAreIndexed, timesEnd, nextOffset);
  }

  /**
   * Whether offsets are missing before one of the last batches.
   *
   * @param isIndexed false to read all headers
   */
  public static boolean hasGap(Segment segment, boolean isIndexed) throws IOException {
    OffsetIndex.Entry last = isIndexed ? segment.offsetIndex().last() : null;
    OffsetIndex.Entry first =
        last == null ? null : segment.offsetIndex().floorByPosition(last.position() - 1L);
    int start = first == null ? 0 : Math.max(0, first.position());
    long nextOffset = start == 0 ? segment.baseOffset() : Long.MAX_VALUE;
    DiskFile file = segment.file().acquire();
    try {
      BatchScanner batches = SegmentLookup.scanner(file, start, segment.sizeInBytes());
      while (batches.next()) {
        if (batches.batch().baseOffset() > nextOffset) {
          return true;
        }
        nextOffset = batches.batch().nextOffset();
      }
      return false;
    } finally {
      segment.file().release();
    }
  }

  private static long firstTimestamp(DiskFile file, int bytes) throws IOException {
    BatchScanner batches = SegmentLookup.scanner(file, 0, bytes);
    return batches.next() ? batches.batch().maxTimestamp() : RecordBatch.NO_TIMESTAMP;
  }
}
