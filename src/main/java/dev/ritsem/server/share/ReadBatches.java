package dev.ritsem.server.share;

import dev.ritsem.log.index.AbortedTransaction;
import dev.ritsem.record.LogRecord;
import dev.ritsem.record.RecordBatch;
import dev.ritsem.record.RecordIterator;
import dev.ritsem.record.RecordsSlice;
import dev.ritsem.server.share.KeyOrder.RecordKey;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

/**
 * The batches of a slice, from their headers. A header is read only when it is needed; small
 * batches are read several at a time.
 */
final class ReadBatches implements LogBatches {
  private static final int CHUNK_BYTES = 4096;

  private final RecordsSlice records;
  private final List<AbortedTransaction> aborted;
  private final List<LogBatch> seen = new ArrayList<>();

  /**
   * @param aborted transactions whose records are not for consumers
   */
  ReadBatches(RecordsSlice records, List<AbortedTransaction> aborted) {
    this.records = records;
    this.aborted = aborted;
  }

  @Override
  public Iterator<LogBatch> iterator() {
    return new Headers();
  }

  /** The number of bytes up to the end of the batch that contains an offset. */
  int bytesUpTo(long offset) {
    for (LogBatch batch : seen) {
      if (batch.lastOffset() >= offset) {
        return batch.endPosition();
      }
    }
    return records.sizeInBytes();
  }

  @Override
  public List<RecordKey> keys(LogBatch batch, long from, long end) {
    int position = seen.size() < 2 ? 0 : seen.get(seen.size() - 2).endPosition();
    ByteBuffer bytes = ByteBuffer.allocate(batch.endPosition() - position);
    try {
      records.copyTo(bytes, position);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    List<RecordKey> keys = new ArrayList<>();
    try (RecordIterator all = RecordIterator.outlines(RecordBatch.at(bytes.flip(), 0))) {
      while (all.hasNext()) {
        LogRecord record = all.next();
        if (record.offset() >= end) {
          break;
        }
        if (record.offset() >= from) {
          ByteBuffer key = record.key();
          keys.add(new RecordKey(record.offset(), key == null ? null : key.hashCode()));
        }
      }
    }
    return keys;
  }

  private final class Headers implements Iterator<LogBatch> {
    private ByteBuffer chunk = ByteBuffer.allocate(0);
    private int chunkAt;
    private int next;

    @Override
    public boolean hasNext() {
      return records.sizeInBytes() - next >= RecordBatch.HEADER_BYTES;
    }

    @Override
    public LogBatch next() {
      if (next - chunkAt + RecordBatch.HEADER_BYTES > chunk.limit()) {
        read();
      }
      RecordBatch header = RecordBatch.at(chunk, next - chunkAt);
      next += header.sizeInBytes();
      boolean isForConsumers = !header.isControl() && !header.isEmpty() && !isAborted(header);
      LogBatch batch = new LogBatch(header.baseOffset(), header.lastOffset(), isForConsumers, next);
      seen.add(batch);
      return batch;
    }

    private void read() {
      try {
        chunk = ByteBuffer.allocate(Math.min(CHUNK_BYTES, records.sizeInBytes() - next));
        records.copyTo(chunk, next);
        chunk.flip();
        chunkAt = next;
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    private boolean isAborted(RecordBatch batch) {
      return batch.isTransactional()
          && aborted.stream()
              .anyMatch(
                  one ->
                      one.producerId() == batch.producerId()
                          && one.firstOffset() <= batch.baseOffset()
                          && batch.lastOffset() <= one.lastOffset());
    }
  }
}
