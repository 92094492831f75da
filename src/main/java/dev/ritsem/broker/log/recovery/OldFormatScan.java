package dev.ritsem.broker.log.recovery;

import dev.ritsem.base.OffsetRange;
import dev.ritsem.broker.log.disk.BadSectors;
import dev.ritsem.broker.log.disk.DiskFile;
import dev.ritsem.broker.log.segment.BatchScanner;
import dev.ritsem.wire.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.zip.CRC32;

/**
 * The search of one segment file for messages in the formats v0 and v1 of Apache Kafka before 0.11.
 * Formats can alternate within a segment, so every header is read. The file may grow between two
 * searches.
 *
 * <p>All formats begin with an offset, a length, four more bytes and the magic byte. In an old
 * message, the four bytes are the CRC-32 of the rest, which tells it from a batch with a damaged
 * magic byte. The search only follows the lengths: a record's value can contain an old message.
 */
public final class OldFormatScan {
  private static final int CRC_AT = RecordBatch.LOG_OVERHEAD_BYTES;

  /** A message in format v0 without key and value. */
  private static final int MESSAGE_BYTES_MIN = 26;

  private final long baseOffset;
  private final ByteBuffer lastHeader = ByteBuffer.allocate(MESSAGE_BYTES_MIN);

  /** Where {@link #lastHeader} was read. No old message lies before this position. */
  private long lastPosition;

  OldFormatScan(long baseOffset) {
    this.baseOffset = baseOffset;
  }

  /**
   * The offsets from the first old message to the last one. A later call reads only what was
   * appended, unless the file was replaced or truncated. Blocks.
   */
  public Optional<OffsetRange> search(DiskFile file) throws IOException {
    Window window = new Window(file);
    long size = file.size();
    long position =
        window.at(lastPosition, MESSAGE_BYTES_MIN).equals(lastHeader) ? lastPosition : 0;
    long nextOffset = baseOffset;
    OffsetRange found = null;
    while (true) {
      ByteBuffer header = window.at(position, RecordBatch.HEADER_BYTES);
      long end = endOf(header, position);
      if (end < position + MESSAGE_BYTES_MIN || end > size) {
        return Optional.ofNullable(found);
      }
      long offset = header.getLong(0);
      byte magic = header.get(RecordBatch.MAGIC_AT);
      if (magic == RecordBatch.MAGIC_V2
          && found == null
          && header.limit() == RecordBatch.HEADER_BYTES) {
        nextOffset = RecordBatch.at(header, 0).nextOffset();
        lastHeader.put(0, header, 0, MESSAGE_BYTES_MIN);
        lastPosition = position;
      } else if ((magic == 0 || magic == 1)
          && header.getInt(CRC_AT) == window.checksum(position + RecordBatch.MAGIC_AT, end)) {
        // A compressed message has the offset of the last message in it. Offsets have no checksum.
        long from = found == null ? Math.max(baseOffset, nextOffset) : found.from();
        found = new OffsetRange(from, Math.max(from, offset + 1));
      }
      position = end;
    }
  }

  private static long endOf(ByteBuffer header, long position) {
    return header.limit() < MESSAGE_BYTES_MIN
        ? position
        : position + RecordBatch.LOG_OVERHEAD_BYTES + header.getInt(RecordBatch.LENGTH_AT);
  }

  /** The part of a file that was read last. */
  private static final class Window {
    private final DiskFile file;
    private final ByteBuffer buffer =
        ByteBuffer.allocate(BatchScanner.HEADERS_BUFFER_BYTES).limit(0);
    private long start;

    Window(DiskFile file) {
      this.file = file;
    }

    /** The bytes at a position, or fewer if the file ends. Valid until the next call. */
    ByteBuffer at(long position, int count) throws IOException {
      if (position < start || position + count > start + buffer.limit()) {
        BadSectors.read(file, buffer.clear(), position);
        buffer.flip();
        start = position;
      }
      int from = (int) (position - start);
      return buffer.slice(from, Math.min(count, buffer.limit() - from));
    }

    int checksum(long from, long to) throws IOException {
      CRC32 checksum = new CRC32();
      for (long position = from; position < to; position += buffer.capacity()) {
        checksum.update(at(position, (int) Math.min(buffer.capacity(), to - position)));
      }
      return (int) checksum.getValue();
    }
  }
}
