package dev.ritsem.broker.log;

import dev.ritsem.broker.log.disk.DiskFile;
import dev.ritsem.broker.log.manifest.LogManifest;
import dev.ritsem.broker.log.read.PurgeMark;
import dev.ritsem.broker.log.recovery.LoadedLog;
import dev.ritsem.broker.log.recovery.PurgeMarkFile;
import dev.ritsem.broker.log.segment.BatchScanner;
import dev.ritsem.broker.log.segment.Segment;
import dev.ritsem.broker.log.segment.SegmentLookup;
import dev.ritsem.wire.record.RecordBatch;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * The owner of a log's {@link PurgeMark}. The mark is on the disk before the records that it
 * describes are removed or copied, and readers get both in the same view. For the log's writer.
 */
final class LogPurges {

  private final PurgeMarkFile file;
  private PurgeMark mark;

  private LogPurges(PurgeMarkFile file, PurgeMark mark) {
    this.file = file;
    this.mark = mark;
  }

  /**
   * Reads the mark. If its file is lost, or the log has no manifest because Kafka has written to
   * it, any offset without a record may have been purged.
   */
  static LogPurges load(LoadedLog log, LogManifest manifest, boolean compacts, long nowMs)
      throws IOException {
    PurgeMarkFile file = log.purgeMarkFile();
    if (!file.exists() && !compacts) {
      return new LogPurges(file, PurgeMark.NONE);
    }
    boolean hasManifest = manifest.flushedOffset() > 0 || !manifest.epochs().isEmpty();
    Optional<PurgeMark> stored = hasManifest ? file.read() : Optional.empty();
    if (stored.isPresent()) {
      return new LogPurges(file, stored.get());
    }
    PurgeMark derived = derive(log.segments(), log.logEndOffset(), nowMs);
    file.write(derived);
    return new LogPurges(file, derived);
  }

  private static PurgeMark derive(List<Segment> segments, long logEndOffset, long nowMs)
      throws IOException {
    long endOffset = logEndOffset;
    for (int i = segments.size() - 1; i >= 0; i--) {
      Segment segment = segments.get(i);
      long gapEnd = endOfLastGap(segment, endOffset);
      if (gapEnd > segment.baseOffset()) {
        return PurgeMark.NONE.next(gapEnd, segment.sizeInBytes(), nowMs);
      }
      endOffset = segment.baseOffset();
    }
    return PurgeMark.NONE;
  }

  /** The offset from which on a segment has an intact record for each offset. */
  private static long endOfLastGap(Segment segment, long endOffset) throws IOException {
    if (segment.sizeInBytes() == 0) {
      return endOffset;
    }
    long gapEnd = segment.baseOffset();
    long nextOffset = segment.baseOffset();
    DiskFile records = segment.file().acquire();
    try {
      BatchScanner batches = SegmentLookup.scanner(segment, records, 0, segment.sizeInBytes());
      while (batches.next()) {
        RecordBatch batch = batches.batch();
        if (batch.recordsCount() != batch.nextOffset() - batch.baseOffset()) {
          gapEnd = batch.nextOffset();
        } else if (batch.baseOffset() != nextOffset) {
          gapEnd = batch.baseOffset();
        }
        nextOffset = batch.nextOffset();
      }
    } finally {
      segment.file().release();
    }
    return nextOffset == endOffset ? Math.min(gapEnd, endOffset) : endOffset;
  }

  PurgeMark mark() {
    return mark;
  }

  /** Whether the mark has a file, as in each log that was ever compacted. */
  boolean isStored() {
    return file.exists();
  }

  /** Takes another mark, before the swap that it describes. */
  void set(PurgeMark next) throws IOException {
    file.write(next);
    mark = next;
  }

  /** Takes another mark, before the appends that it describes. Blocks. */
  void setDurably(PurgeMark next) throws IOException {
    set(next);
    file.force();
  }
}
