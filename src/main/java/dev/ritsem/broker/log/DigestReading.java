package dev.ritsem.broker.log;

import dev.ritsem.base.file.FileFaults;
import dev.ritsem.broker.log.digest.DigestCalculation;
import dev.ritsem.broker.log.digest.DigestScope;
import dev.ritsem.broker.log.digest.LogDigest;
import dev.ritsem.broker.log.disk.DiskFile;
import dev.ritsem.broker.log.disk.LogIoException;
import dev.ritsem.broker.log.read.PublishedView;
import dev.ritsem.broker.log.segment.BatchScanner;
import dev.ritsem.broker.log.segment.ScanBuffer;
import dev.ritsem.broker.log.segment.Segment;
import dev.ritsem.broker.log.segment.SegmentLookup;
import dev.ritsem.wire.record.RecordBatch;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Reads and verifies the batches of a {@link DigestScope} step by step, and computes their digest.
 * Damage ends the work without a result, and makes the segment suspect. No file is open between the
 * steps.
 */
public final class DigestReading implements LogWork {
  /** As stored, or as decompressed. */
  private static final int STEP_BYTES = 4 << 20;

  private static final int KEYS_MAX = 1 << 20;

  /** Two slots of two numbers. */
  private static final int BYTES_PER_KEY = 32;

  private static final int NOT_LOCATED = -1;

  private final Log log;
  private final PublishedView view;
  private final int interruptions;
  private final DigestScope scope;
  private final boolean hasCompactionMarks;
  private final DigestCalculation calculation;

  // The next batch.
  private int index;
  private int position;
  private long nextOffset;

  private boolean ended;

  DigestReading(Log log, DigestScope scope, boolean readsAllKeys, long memoryBytes) {
    this.hasCompactionMarks = log.cleaning().hasLeftMarks();
    this.log = log;
    this.view = log.published();
    this.interruptions = log.cleaning().interruptions();
    this.scope = scope;
    // The table of keys grows in powers of two.
    long keys = Long.highestOneBit(Math.max(2, Math.min(KEYS_MAX, memoryBytes / BYTES_PER_KEY)));
    this.calculation = new DigestCalculation(scope, (int) keys - 1, readsAllKeys);
    beginPass();
  }

  private void beginPass() {
    index = view.floor(scope.offsets().from());
    position = NOT_LOCATED;
    nextOffset = view.segments().get(index).baseOffset();
  }

  /** For a reading that is done. */
  public LogDigest result() {
    return calculation.result(hasCompactionMarks);
  }

  @Override
  public Step step() {
    if (!log.cleaning().isAt(interruptions)) {
      return overtaken();
    }
    if (index < view.segmentCount() && nextOffset < scope.offsets().to()) {
      return read(view.segments().get(index));
    }
    if (calculation.endPass()) {
      beginPass();
      return new More(0);
    }
    end(result());
    return End.DONE;
  }

  private Step read(Segment segment) {
    try {
      DiskFile file = view.open(index);
      try {
        return read(segment, file);
      } finally {
        segment.file().release();
      }
    } catch (IOException e) {
      if (FileFaults.isPassing(e)) {
        throw new LogIoException("read", segment.file().path(), e);
      }
      return damaged(segment);
    }
  }

  private Step read(Segment segment, DiskFile file) throws IOException {
    int end = view.bytesOf(index);
    if (position == NOT_LOCATED) {
      int found = SegmentLookup.positionOf(segment, file, scope.offsets().from(), end);
      position = found == SegmentLookup.NOT_FOUND ? 0 : found;
    }
    int start = position;
    long decompressed = 0;
    BatchScanner batches = new BatchScanner(file, start, end, ScanBuffer.ofThisThread());
    while (position < end
        && Math.max(position - start, decompressed) < STEP_BYTES
        && nextOffset < scope.offsets().to()) {
      if (!batches.next() || !isPlausible(batches.batch()) || !batches.hasValidChecksum()) {
        return damaged(segment);
      }
      RecordBatch batch = scope.includesState() ? batches.inMemory() : batches.batch();
      position = batches.endPosition();
      nextOffset = batch.nextOffset();
      if (nextOffset > scope.offsets().from() && batch.baseOffset() < scope.offsets().to()) {
        decompressed += calculation.add(batch);
      }
    }
    if (segment.file().sizeOnDisk() < end) {
      // The file was removed while it was open, so the next start will not find these batches.
      return damaged(segment);
    }
    int bytes = position - start;
    if (position >= end) {
      nextOffset = view.endOffsetOf(index++);
      position = 0;
    }
    return new More(bytes);
  }

  /** Checks the fields that the checksum leaves out. */
  private boolean isPlausible(RecordBatch batch) {
    return batch.baseOffset() >= nextOffset
        && batch.baseOffset() <= batch.lastOffset()
        && batch.lastOffset() < view.endOffsetOf(index)
        && view.epochs().agreeWith(batch);
  }

  private Step damaged(Segment segment) {
    if (log.cleaning().isAt(interruptions) && !segment.health().isRemoved()) {
      segment.health().suspect();
    }
    return overtaken();
  }

  private Step overtaken() {
    abandon();
    return End.OVERTAKEN;
  }

  @Override
  public void abandon() {
    end(null);
  }

  private void end(@Nullable LogDigest result) {
    if (!ended) {
      ended = true;
      // A digest that has met unexpected traces of compaction proves nothing against this log.
      log.digests()
          .ended(
              result == null || result.compactedBefore() > scope.compactedBefore() ? null : result);
    }
  }
}
