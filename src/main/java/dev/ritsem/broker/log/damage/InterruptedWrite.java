package dev.ritsem.broker.log.damage;

import dev.ritsem.broker.log.disk.BadSectors;
import dev.ritsem.broker.log.disk.DiskFile;
import dev.ritsem.broker.log.segment.Damage;
import dev.ritsem.wire.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Tells what a crash can leave of unflushed writes from what only a faulty disk can do to them. A
 * crash leaves a file that is too short, or sectors of zeros. It does not change single bytes.
 */
public final class InterruptedWrite {
  private static final int SECTOR_BYTES = 512;

  private InterruptedWrite() {}

  /** Whether a power loss can have cut a file to this size in the middle of a complete write. */
  static boolean mayEndAt(int sizeInBytes) {
    return sizeInBytes % SECTOR_BYTES == 0;
  }

  /** Whether a crash can have caused the damage. */
  public static boolean explains(Damage damage, DiskFile file) throws IOException {
    return BadSectors.areAbsent(file, damage.position(), damage.endPosition())
        && (hasUnwrittenSector(damage, file)
            || (damage.endPosition() >= file.size() && !hasWholeBatches(damage, file)));
  }

  private static boolean hasWholeBatches(Damage damage, DiskFile file) throws IOException {
    ByteBuffer header = ByteBuffer.allocate(RecordBatch.LOG_OVERHEAD_BYTES);
    long position = damage.position();
    while (position < damage.endPosition()) {
      file.read(header.clear(), position);
      int length = header.hasRemaining() ? 0 : header.getInt(RecordBatch.LENGTH_AT);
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
    long offsetBegins =
        damage.position() + (long) Long.numberOfLeadingZeros(damage.offsets().from()) / Byte.SIZE;
    for (long from = damage.position(); from < damage.endPosition(); ) {
      int bytes = (int) (SECTOR_BYTES - from % SECTOR_BYTES);
      int read = file.read(sector.clear().limit(bytes), from);
      if (from + read > offsetBegins && sector.flip().equals(zeros.limit(read))) {
        return true;
      }
      from += bytes;
    }
    return false;
  }
}
