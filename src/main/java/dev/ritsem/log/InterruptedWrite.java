package dev.ritsem.log;

import dev.ritsem.log.disk.BadSectors;
import dev.ritsem.log.disk.DiskFile;
import dev.ritsem.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Tells what a crash can leave of unflushed writes from what only a faulty disk can do to them. A
 * crash leaves a file that is too short, or sectors of zeros. It does not change single bytes.
 */
final class InterruptedWrite {
  private static final int SECTOR_BYTES = 512;

  private InterruptedWrite() {}

  /** False if an intact batch follows, and the damaged ones are unreadable, or lack no sector. */
  static boolean explains(Damage damage, DiskFile file) throws IOException {
    return damage.endPosition() >= file.size()
        || (BadSectors.areAbsent(file, damage.position(), damage.endPosition())
            && (!hasWholeBatches(damage, file) || hasUnwrittenSector(damage, file)));
  }

  /**
   * Whether only one batch lies between the damage and the end, and nothing confirms its offsets.
   * Its checksum leaves them out, so they could make the log seem longer than any other.
   */
  static boolean leavesEndUnconfirmed(Damage damage, DiskFile file, int endPosition)
      throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(RecordBatch.HEADER_BYTES);
    long offsets = 0;
    for (long position = damage.position(); ; ) {
      BadSectors.read(file, bytes.clear(), position);
      RecordBatch header = RecordBatch.at(bytes.clear(), 0);
      if (position >= damage.endPosition() || header.sizeInBytes() < RecordBatch.HEADER_BYTES) {
        return position == damage.endPosition()
            && position + header.sizeInBytes() == endPosition
            && offsets != damage.offsets().size();
      }
      offsets += header.lastOffsetDelta() + 1L;
      position += header.sizeInBytes();
    }
  }

  /** Otherwise the batch after the damage may be part of the value of an incomplete one. */
  private static boolean hasWholeBatches(Damage damage, DiskFile file) throws IOException {
    ByteBuffer header = ByteBuffer.allocate(RecordBatch.LOG_OVERHEAD_BYTES);
    long position = damage.position();
    while (position < damage.endPosition()) {
      file.read(header.clear(), position);
      int length = header.getInt(RecordBatch.LENGTH_AT);
      if (length <= 0) {
        return false;
      }
      position += RecordBatch.LOG_OVERHEAD_BYTES + (long) length;
    }
    return position == damage.endPosition();
  }

  /**
   * The first sector may have been flushed up to the damage. Zeros that end within a base offset
   * are normal, and do not count.
   */
  private static boolean hasUnwrittenSector(Damage damage, DiskFile file) throws IOException {
    ByteBuffer zeros = ByteBuffer.allocate(SECTOR_BYTES);
    ByteBuffer sector = ByteBuffer.allocate(SECTOR_BYTES);
    int leadingZeros = Long.numberOfLeadingZeros(damage.offsets().from()) / Byte.SIZE;
    for (long from = damage.position(); from < damage.endPosition(); ) {
      int bytes = (int) (SECTOR_BYTES - from % SECTOR_BYTES);
      file.read(sector.clear().limit(bytes), from);
      if (bytes > leadingZeros && sector.flip().equals(zeros.limit(bytes))) {
        return true;
      }
      from += bytes;
    }
    return false;
  }
}
