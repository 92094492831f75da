package dev.ritsem.log;

import dev.ritsem.log.disk.AtomicFile;
import dev.ritsem.log.disk.BadSectors;
import dev.ritsem.log.disk.Disk;
import dev.ritsem.log.disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/**
 * A file that names the newest segment that had gaps between its offsets while it was the active
 * one. Compaction never touches that segment, but a follower can copy gaps into it, whatever the
 * topic's policy is now, and a truncation can make a compacted segment active again. Without the
 * file, a recovery could not tell such gaps from misplaced batches. If it is lost, that costs a
 * repair.
 */
final class GapMark {
  private static final String FILE_NAME = "has-gaps";
  private static final long NONE = -1;

  /** The base offset, and its complement as a check. */
  private static final int BYTES = 2 * Long.BYTES;

  private final Disk disk;
  private final Path file;
  private volatile long baseOffset;

  private GapMark(Disk disk, Path file, long baseOffset) {
    this.disk = disk;
    this.file = file;
    this.baseOffset = baseOffset;
  }

  /** A damaged file allows gaps in all segments. */
  static GapMark read(Disk disk, Path directory) throws IOException {
    Path file = directory.resolve(FILE_NAME);
    if (!disk.exists(file)) {
      return new GapMark(disk, file, NONE);
    }
    ByteBuffer bytes = ByteBuffer.allocate(BYTES);
    try (DiskFile content = disk.openForReading(file)) {
      BadSectors.read(content, bytes, 0);
    }
    long stored = bytes.getLong(0);
    return new GapMark(disk, file, stored == ~bytes.getLong(Long.BYTES) ? stored : Long.MAX_VALUE);
  }

  boolean exists() {
    return baseOffset != NONE;
  }

  boolean covers(Segment segment) {
    return segment.baseOffset() <= baseOffset;
  }

  /** Must be called before an active segment gets gaps. Blocks, once for each segment. */
  void extendTo(Segment segment) throws IOException {
    segment.setMayHaveGaps(true);
    if (!covers(segment)) {
      long base = segment.baseOffset();
      AtomicFile.replaceDurably(
          disk, file, ByteBuffer.allocate(BYTES).putLong(base).putLong(~base).flip());
      baseOffset = base;
    }
  }
}
