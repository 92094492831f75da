package dev.ritsem.broker.log.compaction;

import dev.ritsem.base.limit.PeakMemory;
import dev.ritsem.broker.log.CleanableLog;
import dev.ritsem.broker.log.read.PublishedView;
import dev.ritsem.wire.record.BatchFilter;
import dev.ritsem.wire.record.EndTransactionMarker;
import dev.ritsem.wire.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Reads the dirty part of a log and records the newest offset of each key until the map is full.
 * Ignores records of aborted transactions. Each step reads a bounded number of bytes.
 */
final class KeyScan {
  private final PublishedView view;
  private final CleanableLog target;
  private final OffsetMap newest;
  private final boolean erases;
  private final ByteBuffer buffer;
  private final long batchBytesMax;
  private final PeakMemory memory;
  private final MarkerScan markers;
  private final CleanedTransactions transactions = new CleanedTransactions();

  /** The segment that is being read, or the next one. */
  private int index;

  private @Nullable SegmentReading reading;
  private boolean full;
  private boolean finished;

  KeyScan(
      PublishedView view,
      CleanableLog target,
      OffsetMap newest,
      boolean erases,
      SegmentCopy.Buffers buffers) {
    this.erases = erases;
    this.view = view;
    this.target = target;
    this.newest = newest;
    this.buffer = buffers.read();
    this.batchBytesMax = buffers.batchBytesMax();
    this.memory = buffers.memory();
    this.markers = new MarkerScan(view, target.firstDirtyOffset(), buffers.readAhead());
    this.index = view.floor(target.firstDirtyOffset());
  }

  boolean isFinished() {
    return finished;
  }

  /**
   * Reads the next part.
   *
   * @return the approximate number of read bytes, without compression
   */
  long run(long bytesMax) throws IOException {
    long bytes = 0;
    while (bytes < bytesMax && !finished) {
      if (full
          || index == view.segmentCount() - 1
          || view.segments().get(index).baseOffset() >= target.upToOffset()) {
        finish();
      } else if (!markers.hasDecided(view.endOffsetOf(index))) {
        bytes += markers.run(view.endOffsetOf(index), bytesMax - bytes);
      } else {
        bytes += readBatch();
      }
    }
    return bytes;
  }

  void close() {
    markers.close();
    endSegment();
  }

  private void finish() {
    if (!full) {
      newest.advanceTo(target.upToOffset() - 1);
    }
    close();
    finished = true;
  }

  private long readBatch() throws IOException {
    if (reading == null) {
      reading = SegmentReading.from(view, index, target.firstDirtyOffset(), buffer);
      transactions.expect(markers.takeAborted(view.endOffsetOf(index)));
    }
    RecordBatch batch;
    try {
      batch = reading.next(batchBytesMax, memory);
    } catch (PeakMemory.NoMemoryNow e) {
      reading.repeat();
      throw e;
    }
    if (batch != null) {
      return note(batch);
    }
    endSegment();
    index++;
    return 0;
  }

  private void endSegment() {
    if (reading != null) {
      reading.close();
      reading = null;
    }
  }

  /** Returns the bytes of the batch, or those of its records if they were decompressed. */
  private long note(RecordBatch batch) {
    long bytes = batch.sizeInBytes();
    if (batch.isControl()) {
      transactions.meet(batch, EndTransactionMarker.in(batch));
    } else if (erases) {
      newest.advanceTo(target.firstDirtyOffset() - 1);
      Erasure.Noted noted = Erasure.note(batch, newest);
      full = noted.isMapFull();
      bytes = Math.max(bytes, noted.readBytes());
    } else if (!transactions.isAborted(batch)) {
      BatchFilter read =
          BatchFilter.apply(
              batch, (offset, key, tombstone) -> note(offset, key, target.firstDirtyOffset()));
      bytes = Math.max(bytes, read.readBytes());
    }
    if (!full) {
      newest.advanceTo(batch.lastOffset());
    }
    return bytes;
  }

  private boolean note(long offset, @Nullable ByteBuffer key, long firstDirtyOffset) {
    if (!full && key != null && offset >= firstDirtyOffset) {
      full = !newest.put(key, offset);
    }
    return true;
  }
}
