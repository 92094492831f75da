package dev.ritsem.wire.record;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.base.limit.PeakMemory;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/**
 * Removes records from a batch. The batch keeps its first and last offset, its producer's fields
 * and its codec, and each record its offset and timestamp, so that readers and the producer's state
 * see no difference (KIP-98). For compaction. Only a batch that would take too long or get too
 * large in its codec changes to zstd.
 *
 * <p>Reads and writes one record at a time; of compressed records it holds one window and one key.
 * Invalid records cause a {@link WireException} with CORRUPT_MESSAGE; the caller checks the
 * checksum.
 */
public final class BatchFilter {

  /** Decides which records are retained. */
  @FunctionalInterface
  public interface Rule {
    /**
     * Whether a record is retained.
     *
     * @param key valid during the call; beyond 64 KB, a digest stands for the rest of it
     * @param tombstone whether the record has no value
     */
    boolean keeps(long offset, @Nullable ByteBuffer key, boolean tombstone);
  }

  private final RecordBatch batch;
  private final Compression codec;
  private final BitSet kept = new BitSet();
  private boolean keepsTombstones;
  private long readBytes;
  private long keptBytes;
  private long maxTimestamp = RecordBatch.NO_TIMESTAMP;

  private BatchFilter(RecordBatch batch) {
    this.batch = batch;
    this.codec =
        Compression.ofId(batch.compressionId())
            .orElseThrow(() -> corrupt("unknown codec " + batch.compressionId()));
  }

  /** Applies the rule to every record of a batch. */
  public static BatchFilter apply(RecordBatch batch, Rule rule) {
    BatchFilter filter = new BatchFilter(batch);
    filter.run(records -> filter.ask(rule, records));
    return filter;
  }

  /** The batch without records; its header keeps the offsets and the producer's fields. */
  public static RecordBatch emptied(RecordBatch batch) {
    ByteBuffer header = ByteBuffer.allocate(RecordBatch.HEADER_BYTES);
    header.put(0, batch.buffer(), batch.position(), RecordBatch.HEADER_BYTES);
    RecordBatch empty = RecordBatch.at(header, 0);
    empty.setCompression(Compression.NONE);
    header.putShort(
        RecordBatch.ATTRIBUTES_AT, (short) (empty.attributes() & ~RecordBatch.DELETE_HORIZON_FLAG));
    header.putLong(RecordBatch.BASE_TIMESTAMP_AT, RecordBatch.NO_TIMESTAMP);
    return finish(header, RecordBatch.HEADER_BYTES, 0);
  }

  /** The size of the records, without compression. */
  public long readBytes() {
    return readBytes;
  }

  public boolean keepsAll() {
    return kept.cardinality() == batch.recordsCount();
  }

  public boolean keepsNone() {
    return kept.isEmpty();
  }

  /** Whether a retained record has no value. */
  public boolean keepsTombstones() {
    return keepsTombstones;
  }

  /** The batch with the retained records; there must be at least one. */
  public RecordBatch write(CompressionLevels levels, CompressionTime time, PeakMemory memory) {
    return write(levels, time, memory, batch.baseTimestamp());
  }

  /**
   * The same, marked with the time from which on its tombstones and markers may be removed.
   *
   * @param deleteHorizonMs ms since the epoch
   */
  public RecordBatch writeWithHorizon(
      CompressionLevels levels, CompressionTime time, PeakMemory memory, long deleteHorizonMs) {
    RecordBatch written = write(levels, time, memory, deleteHorizonMs);
    written
        .buffer()
        .putShort(
            RecordBatch.ATTRIBUTES_AT,
            (short) (written.attributes() | RecordBatch.DELETE_HORIZON_FLAG));
    written.writeCrc();
    return written;
  }

  /** Reads the records once. */
  private interface Pass {
    void over(RecordCursor records) throws IOException;
  }

  private void run(Pass pass) {
    ByteBuffer bytes = batch.recordsBytes();
    try {
      if (codec == Compression.NONE) {
        pass.over(RecordCursor.over(bytes));
        return;
      }
      try (InputStream input = codec.decompress(bytes, Long.MAX_VALUE)) {
        pass.over(RecordCursor.over(input));
      }
    } catch (MalformedRecordsException | UncheckedIOException | IOException e) {
      throw corrupt(e.getMessage());
    }
  }

  private void ask(Rule rule, RecordCursor records) throws IOException {
    for (int index = 0; index < batch.recordsCount(); index++) {
      int length = records.readVarint();
      long end = records.consumed() + length;
      records.readByte();
      long timestampDelta = records.readVarlong();
      int offsetDelta = records.readVarint();
      ByteBuffer key = records.readKey();
      boolean tombstone = records.readVarint() < 0;
      skipTo(end, records);
      if (rule.keeps(batch.baseOffset() + offsetDelta, key, tombstone)) {
        kept.set(index);
        keptBytes += length;
        keepsTombstones |= tombstone;
        maxTimestamp = Math.max(maxTimestamp, batch.baseTimestamp() + timestampDelta);
      }
    }
    readBytes = records.consumed();
  }

  private RecordBatch write(
      CompressionLevels levels, CompressionTime time, PeakMemory memory, long baseTimestamp) {
    Recompression recompression =
        new Recompression(
            batch,
            BatchBuffer.rewrittenBytesMax(batch),
            time,
            memory,
            output -> run(records -> copyKept(records, baseTimestamp, output)));
    Compression target = codec;
    BatchBuffer buffer;
    try {
      buffer = recompression.write(target, levels, keptBytes);
      if (buffer == null && target != Compression.ZSTD) {
        // A stored batch cannot be rejected, and only zstd is both fast and thorough.
        target = Compression.ZSTD;
        buffer = recompression.write(target, CompressionLevels.DEFAULTS, keptBytes);
      }
    } catch (IOException e) {
      throw corrupt(e.getMessage());
    }
    if (buffer == null) {
      throw new WireException(
          ErrorCode.MESSAGE_TOO_LARGE,
          "The batch at offset %s would take over a sixteenth of the heap once it is rewritten. Increase the heap"
              .formatted(batch.baseOffset()));
    }
    ByteBuffer written = buffer.buffer();
    int size = written.position();
    written.put(0, batch.buffer(), batch.position(), RecordBatch.HEADER_BYTES);
    RecordBatch.at(written, 0).setCompression(target);
    written.putLong(RecordBatch.BASE_TIMESTAMP_AT, baseTimestamp);
    if (!batch.hasLogAppendTime()) {
      written.putLong(RecordBatch.MAX_TIMESTAMP_AT, maxTimestamp);
    }
    return finish(written.flip(), size, kept.cardinality());
  }

  private void copyKept(RecordCursor records, long baseTimestamp, OutputStream output)
      throws IOException {
    RecordPrefix prefix = new RecordPrefix();
    for (int index = 0; index < batch.recordsCount(); index++) {
      int length = records.readVarint();
      long end = records.consumed() + length;
      byte attributes = records.readByte();
      long timestampDelta = batch.baseTimestamp() + records.readVarlong() - baseTimestamp;
      int offsetDelta = records.readVarint();
      if (kept.get(index)) {
        long rest = end - records.consumed();
        long newLength = 1 + Varints.sizeOf(timestampDelta) + Varints.sizeOf(offsetDelta) + rest;
        prefix.write(Math.toIntExact(newLength), attributes, timestampDelta, offsetDelta, output);
        records.copy(rest, output);
      } else {
        skipTo(end, records);
      }
    }
  }

  private static void skipTo(long end, RecordCursor records) {
    long rest = end - records.consumed();
    if (rest < 0) {
      throw new MalformedRecordsException("a record does not match its declared length");
    }
    records.skip((int) rest);
  }

  private static RecordBatch finish(ByteBuffer buffer, int size, int count) {
    buffer.putInt(RecordBatch.LENGTH_AT, size - RecordBatch.LOG_OVERHEAD_BYTES);
    buffer.putInt(RecordBatch.RECORDS_COUNT_AT, count);
    RecordBatch finished = RecordBatch.at(buffer, 0);
    finished.writeCrc();
    return finished;
  }

  private WireException corrupt(@Nullable String reason) {
    return new WireException(
        ErrorCode.CORRUPT_MESSAGE,
        "The batch at offset %s cannot be read: %s".formatted(batch.baseOffset(), reason));
  }
}
