package dev.ritsem.broker.log.segment;

import dev.ritsem.broker.log.disk.BadSectors;
import dev.ritsem.broker.log.disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;

/** Copies between open files. */
public final class FileRanges {
  private FileRanges() {}

  /**
   * Copies the bytes between two positions, as far as the source has them; returns where they end
   * in the target. Unreadable sectors become damaged bytes. Blocks.
   */
  public static long copy(DiskFile from, long start, long end, DiskFile to, long position)
      throws IOException {
    ByteBuffer buffer = ScanBuffer.ofThisThread();
    long copied = 0;
    while (start + copied < end) {
      int read =
          BadSectors.read(
              from,
              buffer.clear().limit((int) Math.min(buffer.capacity(), end - start - copied)),
              start + copied);
      if (read == 0) {
        break;
      }
      to.write(buffer.flip(), position + copied);
      copied += read;
    }
    return position + copied;
  }
}
