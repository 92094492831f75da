package dev.ritsem.broker.log.segment;

import dev.ritsem.broker.log.disk.BadSectors;
import dev.ritsem.broker.log.disk.DiskFile;
import dev.ritsem.wire.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * Iterates over the batch headers of a segment file between two positions. It reads ahead into its
 * own buffer. Larger batches are skipped, or read in pieces if their checksum is verified.
 *
 * <p>{@link #next} moves to a batch only if header and body end before the end position and the
 * header is plausible; the caller verifies the rest.
 */
public final class BatchScanner {
  /** Enough for many small batches, little enough to throw away when a batch is large. */
  public static final int HEADERS_BUFFER_BYTES = 16 * 1024;

  /** For reading everything. */
  static final int CHECKSUM_BUFFER_BYTES = 256 * 1024;

  private final DiskFile file;
  private final int end;
  private final ByteBuffer buffer;

  /** File position of the buffer's first byte; the buffer's limit is how much of it is valid. */
  private int bufferedFrom;

  private int position;
  private int nextPosition;
  private RecordBatch batch;
  private List<Damage> skipped = List.of();

  /**
   * @param start position of a batch
   * @param end position at which the valid bytes end
   * @param buffer to read into; its content does not count
   */
  public BatchScanner(DiskFile file, int start, int end, ByteBuffer buffer) {
    this.file = file;
    this.end = end;
    this.buffer = buffer.clear().limit(0);
    this.bufferedFrom = start;
    this.position = start;
    this.nextPosition = start;
    this.batch = RecordBatch.at(buffer, 0);
  }

  /** Passes over the damaged parts of the file, as if their offsets had been compacted away. */
  public BatchScanner skipping(List<Damage> damage) {
    skipped = damage;
    return this;
  }

  /** Continues at a position where a batch may begin. */
  public BatchScanner movedTo(int start) {
    nextPosition = start;
    return this;
  }

  /** Moves to the next batch; false if no whole batch is left, or none that can be one. */
  public boolean next() throws IOException {
    for (int i = 0; i < skipped.size(); i++) {
      Damage damage = skipped.get(i);
      if (damage.position() <= nextPosition && nextPosition < damage.endPosition()) {
        nextPosition = damage.endPosition();
      }
    }
    if (end - nextPosition < RecordBatch.HEADER_BYTES) {
      return false;
    }
    buffer(nextPosition, RecordBatch.HEADER_BYTES);
    RecordBatch candidate = RecordBatch.at(buffer, nextPosition - bufferedFrom);
    long length = candidate.buffer().getInt(candidate.position() + RecordBatch.LENGTH_AT);
    long size = RecordBatch.LOG_OVERHEAD_BYTES + length;
    if (size < RecordBatch.HEADER_BYTES
        || size > end - nextPosition
        || candidate.magic() != RecordBatch.MAGIC_V2
        || candidate.baseOffset() < 0
        || candidate.lastOffsetDelta() < 0) {
      return false;
    }
    batch = candidate;
    position = nextPosition;
    nextPosition = position + (int) size;
    return true;
  }

  /** The header of the batch; its body may lie outside the buffer. Valid until the next call. */
  public RecordBatch batch() {
    return batch;
  }

  /**
   * Whether no bytes are left after the batch. If there are and {@link #next} fails, they are
   * damaged.
   */
  public boolean isAtEnd() {
    return nextPosition >= end;
  }

  /** Where the batch begins in the file. */
  public int position() {
    return position;
  }

  /** Where the batch ends in the file. */
  public int endPosition() {
    return nextPosition;
  }

  /** Reads the whole batch and compares its checksum. */
  public boolean hasValidChecksum() throws IOException {
    long stored = batch.storedCrc();
    if (nextPosition - bufferedFrom > buffer.limit()) {
      // The rest of the batch replaces its header in the buffer.
      batch =
          RecordBatch.at(
              ByteBuffer.allocate(RecordBatch.HEADER_BYTES)
                  .put(0, batch.buffer(), batch.position(), RecordBatch.HEADER_BYTES),
              0);
    }
    CRC32C checksum = new CRC32C();
    int at = position + RecordBatch.ATTRIBUTES_AT;
    while (at < nextPosition) {
      int wanted = Math.min(nextPosition - at, buffer.capacity());
      int from = buffer(at, Math.min(wanted, 1));
      int piece = Math.min(nextPosition - at, buffer.limit() - from);
      checksum.update(buffer.slice(from, piece));
      at += piece;
    }
    return checksum.getValue() == stored;
  }

  /** The whole batch; it lies in the buffer if it fits, and is then valid until the next call. */
  public RecordBatch inMemory() throws IOException {
    int size = nextPosition - position;
    if (size > buffer.capacity()) {
      return wholeBatch();
    }
    batch = RecordBatch.at(buffer, buffer(position, size));
    return batch;
  }

  /** The complete batch in a new buffer. */
  public RecordBatch wholeBatch() throws IOException {
    ByteBuffer whole = ByteBuffer.allocate(nextPosition - position);
    file.read(whole, position);
    return RecordBatch.at(whole.flip(), 0);
  }

  /**
   * Makes sure that some bytes of the file are in the buffer, and as many after them as fit.
   *
   * @return where in the buffer they begin
   */
  private int buffer(int from, int count) throws IOException {
    int at = from - bufferedFrom;
    if (at >= 0 && at + count <= buffer.limit()) {
      return at;
    }
    int readable = Math.min(buffer.capacity(), end - from);
    buffer.clear().limit(readable);
    int read = BadSectors.read(file, buffer, from);
    buffer.clear().limit(read);
    bufferedFrom = from;
    if (read < count) {
      throw new IOException(
          "unexpected end of file at position %s; expected data up to position %s"
              .formatted(from + read, end));
    }
    return 0;
  }
}
