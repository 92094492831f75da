package dev.ritsem.wire.record;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import java.util.zip.CheckedOutputStream;
import org.jspecify.annotations.Nullable;

/**
 * The checksums of the single records of a batch. Unlike the batch's checksum, they stay the same
 * when compaction rewrites the batch. Of compressed records it holds one window and one key.
 */
public final class RecordChecksums {
  /** Receives each record. */
  @FunctionalInterface
  public interface Visitor {
    /**
     * Takes the next record.
     *
     * @param key valid during the call; beyond 64 KB, a digest stands for the rest of it
     * @param checksum of the timestamp, the value and the headers
     */
    void visit(long offset, @Nullable ByteBuffer key, boolean tombstone, long checksum);
  }

  private RecordChecksums() {}

  /**
   * Visits the records of a batch whose own checksum is valid.
   *
   * @return their size without compression
   * @throws WireException CORRUPT_MESSAGE if the records are invalid
   */
  public static long visit(RecordBatch batch, Visitor visitor) {
    Compression codec =
        Compression.ofId(batch.compressionId())
            .orElseThrow(() -> corrupt(batch, "unknown codec " + batch.compressionId()));
    try {
      if (codec == Compression.NONE) {
        return visit(batch, RecordCursor.over(batch.recordsBytes()), visitor);
      }
      try (InputStream input = codec.decompress(batch.recordsBytes(), Long.MAX_VALUE)) {
        return visit(batch, RecordCursor.over(input), visitor);
      }
    } catch (MalformedRecordsException | UncheckedIOException | IOException e) {
      throw corrupt(batch, e.getMessage());
    }
  }

  private static long visit(RecordBatch batch, RecordCursor records, Visitor visitor)
      throws IOException {
    CRC32C checksum = new CRC32C();
    OutputStream checked = new CheckedOutputStream(OutputStream.nullOutputStream(), checksum);
    for (int index = 0; index < batch.recordsCount(); index++) {
      int length = records.readVarint();
      long end = records.consumed() + length;
      records.readByte();
      long timestampDelta = records.readVarlong();
      long offset = batch.baseOffset() + records.readVarint();
      ByteBuffer key = records.readKey();
      int valueLength = records.readVarint();
      if (end < records.consumed()) {
        throw new MalformedRecordsException("a record does not match its declared length");
      }
      checksum.reset();
      records.copy(end - records.consumed(), checked);
      long timestamp =
          batch.hasLogAppendTime() ? batch.maxTimestamp() : batch.baseTimestamp() + timestampDelta;
      long content = (long) valueLength << Integer.SIZE | checksum.getValue();
      visitor.visit(offset, key, valueLength < 0, content + timestamp * 0x9E3779B97F4A7C15L);
    }
    return records.consumed();
  }

  private static WireException corrupt(RecordBatch batch, @Nullable String reason) {
    return new WireException(
        ErrorCode.CORRUPT_MESSAGE,
        "The batch at offset %s cannot be read: %s".formatted(batch.baseOffset(), reason));
  }
}
