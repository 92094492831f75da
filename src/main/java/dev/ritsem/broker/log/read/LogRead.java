package dev.ritsem.broker.log.read;

import dev.ritsem.wire.record.IntactBatches;
import dev.ritsem.wire.record.RecordBatch;
import dev.ritsem.wire.record.RecordsSlice;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.function.Consumer;

/**
 * The result of a read.
 *
 * @param records complete batches, or {@link RecordsSlice#EMPTY}; the receiver releases it
 * @param fetchOffset the requested offset
 * @param upToOffset higher than all offsets in the records; aborted transactions below it concern
 *     read-committed readers
 */
public record LogRead(RecordsSlice records, long fetchOffset, long upToOffset) {
  /** A read that found nothing at the offset. */
  public static LogRead empty(long fetchOffset) {
    return new LogRead(RecordsSlice.EMPTY, fetchOffset, fetchOffset);
  }

  public boolean isEmpty() {
    return records.sizeInBytes() == 0;
  }

  /** Copies the batches to the heap, and releases them. Blocks on the file. */
  public ByteBuffer takeBytes() throws IOException {
    try {
      return records.toByteBuffer();
    } finally {
      records.release();
    }
  }

  /**
   * Passes the {@link IntactBatches} to a reader, and releases the records. Blocks on the file.
   *
   * @return the next offset to read
   * @throws IllegalStateException if the read has no complete batch
   */
  public long replay(Consumer<RecordBatch> reader) {
    long next = fetchOffset;
    try {
      for (RecordBatch batch : IntactBatches.in(takeBytes())) {
        reader.accept(batch);
        next = Math.max(next, batch.nextOffset());
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    if (next == fetchOffset) {
      throw new IllegalStateException("no complete batch at offset " + fetchOffset);
    }
    return next;
  }
}
