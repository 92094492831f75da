package dev.ritsem.broker.log.disk;

import dev.ritsem.base.file.FileFaults;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Reads around sectors that the disk cannot read. They appear as bytes that are no batch, so they
 * are located and repaired like any other damage, and the batches beside them stay readable.
 */
public final class BadSectors {
  public static final int SECTOR_BYTES = 512;

  /** With more in one read, the disk has failed and not a part of the file. */
  private static final int BAD_SECTORS_MAX = 64;

  private static final byte FILLER = -1;

  private BadSectors() {}

  /** A whole file, with the bad sectors filled in. */
  public static ByteBuffer readAll(DiskFile file) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(Math.toIntExact(file.size()));
    read(file, bytes, 0);
    return bytes.flip();
  }

  /** Like {@link DiskFile#read}, but fills in the bad sectors. */
  public static int read(DiskFile file, ByteBuffer target, long position) throws IOException {
    int start = target.position();
    try {
      return file.read(target, position);
    } catch (IOException e) {
      if (FileFaults.isPassing(e)) {
        throw e;
      }
      long count = Math.min(target.limit() - start, Math.max(0, file.size() - position));
      readEach(file, target.slice(start, (int) count), position);
      target.position(start + (int) count);
      return (int) count;
    }
  }

  private static void readEach(DiskFile file, ByteBuffer target, long position) throws IOException {
    int bad = 0;
    for (int at = 0; at < target.limit(); ) {
      int count =
          (int) Math.min(target.limit() - at, SECTOR_BYTES - (position + at) % SECTOR_BYTES);
      ByteBuffer sector = target.slice(at, count);
      try {
        file.read(sector, position + at);
      } catch (IOException e) {
        if (FileFaults.isPassing(e) || ++bad > BAD_SECTORS_MAX) {
          throw e;
        }
        for (int i = 0; i < count; i++) {
          sector.put(i, FILLER);
        }
      }
      at += count;
    }
  }

  /** Whether the disk can read all bytes between two positions. */
  public static boolean areAbsent(DiskFile file, long from, long to) throws IOException {
    ByteBuffer buffer = ByteBuffer.allocate(BAD_SECTORS_MAX * SECTOR_BYTES);
    try {
      for (long at = from; at < to; at += buffer.capacity()) {
        file.read(buffer.clear().limit((int) Math.min(buffer.capacity(), to - at)), at);
      }
      return true;
    } catch (IOException e) {
      if (FileFaults.isPassing(e)) {
        throw e;
      }
      return false;
    }
  }
}
