package dev.ritsem.log;

import dev.ritsem.log.disk.BadSectors;
import dev.ritsem.log.disk.DiskFile;
import dev.ritsem.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * The first batch of a damaged range. A producer can put valid batches into a record's value, so
 * none counts that begins within this batch, unless only this batch's length field is damaged.
 */
final class DamagedBatch {
  private final DiskFile file;
  private final long storedChecksum;

  /** Where the header says that the batch ends; its beginning if the header is damaged. */
  private final long statedEnd;

  private final CRC32C checksum = new CRC32C();
  private long checksumEnd;

  /**
   * @param baseOffset the one that the batch should have
   */
  DamagedBatch(DiskFile file, int position, long baseOffset) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(RecordBatch.HEADER_BYTES);
    BadSectors.read(file, bytes, position);
    RecordBatch header = RecordBatch.at(bytes.clear(), 0);
    boolean isPlausible =
        header.magic() == RecordBatch.MAGIC_V2 && header.baseOffset() == baseOffset;
    this.file = file;
    this.storedChecksum = header.storedCrc();
    this.statedEnd = isPlausible ? (long) position + header.sizeInBytes() : position;
    this.checksumEnd = (long) position + RecordBatch.ATTRIBUTES_AT;
  }

  /** Whether another batch can begin at a position. The positions of the calls must rise. */
  boolean mayEndAt(int position) throws IOException {
    if (position >= statedEnd) {
      return true;
    }
    ByteBuffer bytes = ByteBuffer.allocate(BatchScanner.HEADERS_BUFFER_BYTES);
    while (checksumEnd < position) {
      int count = (int) Math.min(bytes.capacity(), position - checksumEnd);
      BadSectors.read(file, bytes.clear().limit(count), checksumEnd);
      checksum.update(bytes.flip());
      checksumEnd += count;
    }
    return checksum.getValue() == storedChecksum;
  }
}
