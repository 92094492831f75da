package dev.ritsem.log;

import dev.ritsem.record.BatchFilter;
import dev.ritsem.record.EndTransactionMarker;
import dev.ritsem.record.RecordBatch;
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
  private final ByteBuffer buffer;
  private final CleanedTransactions transactions = new CleanedTransactions();

  /** The segment that is being read, or the next one. */
  private int index;

  private @Nullable SegmentReading reading;
  private boolean full;
  private boolean finished;

  KeyScan(PublishedView view, CleanableLog target, OffsetMap newest, ByteBuffer buffer) {
    this.view = view;
    this.target = target;
    this.newest = newest;
    this.buffer = buffer;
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
      RecordBatch batch = next();
      if (batch == null) {
        finished = true;
      } else {
        bytes += note(batch);
      }
    }
    return bytes;
  }

  void close() {
    if (reading != null) {
      reading.close();
      reading = null;
    }
  }

  private @Nullable RecordBatch next() throws IOException {
    while (!full && index < view.segments().size()) {
      Segment segment = view.segments().get(index);
      if (segment.baseOffset() >= target.upToOffset()) {
        newest.advanceTo(target.upToOffset() - 1);
        break;
      }
      if (reading == null) {
        reading = SegmentReading.from(segment, target.firstDirtyOffset(), buffer);
        transactions.expect(
            view.abortedTransactions(
                Math.max(segment.baseOffset(), target.firstDirtyOffset()),
                view.endOffsetOf(index)));
      }
      RecordBatch batch = reading.next();
      if (batch != null) {
        return batch;
      }
      close();
      index++;
    }
    close();
    return null;
  }

  /** Returns the bytes of the batch, or those of its records if they were decompressed. */
  private long note(RecordBatch batch) {
    long bytes = batch.sizeInBytes();
    if (batch.isControl()) {
      transactions.meet(batch, EndTransactionMarker.in(batch));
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
