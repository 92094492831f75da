package dev.ritsem.broker.server.share;

import dev.ritsem.base.limit.PeakMemory;
import dev.ritsem.broker.log.index.AbortedTransaction;
import dev.ritsem.broker.server.share.KeyOrder.RecordKey;
import dev.ritsem.wire.record.Compression;
import dev.ritsem.wire.record.DecompressedBytes;
import dev.ritsem.wire.record.IntactBatches;
import dev.ritsem.wire.record.LogRecord;
import dev.ritsem.wire.record.RecordBatch;
import dev.ritsem.wire.record.RecordIterator;
import dev.ritsem.wire.record.RecordsSlice;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.NavigableSet;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The batches of a slice. A batch is read only when it is needed; small batches are read several at
 * a time. Whatever lies between them or is not for consumers is given up for good, and a consumer
 * rejects a corrupt batch. So they end before a batch that is in doubt, like {@link IntactBatches}.
 */
final class ReadBatches implements LogBatches {
  private static final int CHUNK_BYTES = 4096;

  /** A byte of empty deflate blocks takes about as long as so many bytes of output. */
  private static final long GZIP_INPUT_WEIGHT = 64;

  private static final Comparator<AbortedTransaction> BY_PRODUCER =
      Comparator.comparingLong(AbortedTransaction::producerId)
          .thenComparingLong(AbortedTransaction::firstOffset)
          .thenComparingLong(AbortedTransaction::lastOffset);

  private final RecordsSlice records;
  private final NavigableSet<AbortedTransaction> aborted = new TreeSet<>(BY_PRODUCER);
  private final DecompressedBytes decompressed;
  private final PeakMemory memory;
  private final List<LogBatch> seen = new ArrayList<>();
  private boolean lackedMemory;

  /**
   * @param aborted transactions whose records are not for consumers
   */
  ReadBatches(RecordsSlice records, List<AbortedTransaction> aborted) {
    this(records, aborted, new DecompressedBytes(), PeakMemory.uncharged());
  }

  /**
   * @param decompressed counts the reading of keys; the batches end when that is too much
   * @param memory for large batches; the batches end before one that it refuses
   */
  ReadBatches(
      RecordsSlice records,
      List<AbortedTransaction> aborted,
      DecompressedBytes decompressed,
      PeakMemory memory) {
    this.records = records;
    this.aborted.addAll(aborted);
    this.decompressed = decompressed;
    this.memory = memory;
  }

  @Override
  public Iterator<LogBatch> iterator() {
    return new Headers();
  }

  /** Whether the batches have ended before one for which there was no memory. */
  boolean lackedMemory() {
    return lackedMemory;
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
  public @Nullable List<RecordKey> keys(LogBatch batch, long from, long end) {
    RecordBatch whole =
        read(seen.size() < 2 ? 0 : seen.get(seen.size() - 2).endPosition(), batch.endPosition());
    if (!whole.hasValidCrc()) {
      return null;
    }
    List<RecordKey> keys = new ArrayList<>();
    try (RecordIterator all = RecordIterator.outlines(whole)) {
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
      boolean isGzip = whole.compressionId() == Compression.GZIP.id();
      long inputBytes = isGzip ? GZIP_INPUT_WEIGHT * whole.sizeInBytes() : 0;
      decompressed.add(Math.max(all.readBytes(), inputBytes));
    }
    return keys;
  }

  /** Reads bytes that begin with a batch. */
  private RecordBatch read(int position, int endPosition) {
    ByteBuffer bytes = ByteBuffer.allocate(endPosition - position);
    try {
      records.copyTo(bytes, position);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return RecordBatch.at(bytes.flip(), 0);
  }

  private final class Headers implements Iterator<LogBatch> {
    private ByteBuffer chunk = ByteBuffer.allocate(0);
    private int chunkAt;
    private @Nullable LogBatch last;
    private @Nullable LogBatch next;

    @Override
    public boolean hasNext() {
      if (next == null && !decompressed.areTooMany()) {
        next = readNext();
      }
      return next != null;
    }

    @Override
    public LogBatch next() {
      if (!hasNext()) {
        throw new NoSuchElementException();
      }
      last = Objects.requireNonNull(next);
      next = null;
      seen.add(last);
      return last;
    }

    private @Nullable LogBatch readNext() {
      int position = last == null ? 0 : last.endPosition();
      RecordBatch header = headerAt(position);
      if (header == null || (last != null && !follows(last, header))) {
        return null;
      }
      int end = position + header.sizeInBytes();
      RecordBatch whole;
      try {
        memory.hold(PeakMemory.Buffer.STORED, header.sizeInBytes());
        whole = RecordBatch.fits(header.buffer(), header.position()) ? header : read(position, end);
        // For its keys.
        memory.hold(PeakMemory.Buffer.INFLATED, Compression.inflatedAtOnce(whole));
      } catch (PeakMemory.NoMemoryNow e) {
        lackedMemory = true;
        return null;
      }
      boolean isForConsumers = !header.isControl() && !header.isEmpty() && !isAborted(header);
      return whole.hasValidCrc()
          ? new LogBatch(header.baseOffset(), header.lastOffset(), isForConsumers, end)
          : null;
    }

    /** A batch that follows a gap may have moved, unless the next one leaves room for it. */
    private boolean follows(LogBatch earlier, RecordBatch header) {
      if (header.baseOffset() <= earlier.lastOffset() + 1) {
        return header.baseOffset() > earlier.lastOffset();
      }
      RecordBatch later = headerAt(earlier.endPosition() + header.sizeInBytes());
      return later != null && later.baseOffset() > header.lastOffset();
    }

    /** Null unless a whole batch is there. */
    private @Nullable RecordBatch headerAt(int position) {
      int remaining = records.sizeInBytes() - position;
      if (remaining < RecordBatch.HEADER_BYTES) {
        return null;
      }
      if (position < chunkAt || position - chunkAt + RecordBatch.HEADER_BYTES > chunk.limit()) {
        chunk = read(position, position + Math.min(CHUNK_BYTES, remaining)).buffer();
        chunkAt = position;
      }
      RecordBatch header = RecordBatch.at(chunk, position - chunkAt);
      return header.sizeInBytes() >= RecordBatch.HEADER_BYTES && header.sizeInBytes() <= remaining
          ? header
          : null;
    }

    private boolean isAborted(RecordBatch batch) {
      if (!batch.isTransactional()) {
        return false;
      }
      // The transactions of one producer do not overlap.
      AbortedTransaction latest =
          aborted.floor(
              new AbortedTransaction(batch.producerId(), batch.baseOffset(), Long.MAX_VALUE, 0));
      return latest != null
          && latest.producerId() == batch.producerId()
          && batch.lastOffset() <= latest.lastOffset();
    }
  }
}
