package dev.ritsem.log;

import dev.ritsem.log.disk.Disk;
import dev.ritsem.log.disk.LogIoException;
import java.io.IOException;
import java.nio.file.Path;

/**
 * An empty file that says that a follower has copied batches with gaps between their offsets. The
 * leader's log was compacted once, whatever the topic's policy is now. Without the file, a recovery
 * could not tell such gaps from damaged base offsets. If it is lost, that costs a repair.
 */
final class GapMark {
  static final String FILE_NAME = "has-gaps";

  private final Disk disk;
  private final Path file;
  private volatile boolean written;

  GapMark(Disk disk, Path directory, boolean written) {
    this.written = written;
    this.disk = disk;
    this.file = directory.resolve(FILE_NAME);
  }

  static boolean existsIn(Disk disk, Path directory) throws IOException {
    return disk.exists(directory.resolve(FILE_NAME));
  }

  boolean exists() {
    return written;
  }

  /** For the log's writer, before it appends a batch after a gap. */
  void write() {
    try {
      if (!written) {
        disk.open(file).close();
        written = true;
      }
    } catch (IOException e) {
      throw new LogIoException("create", file, e);
    }
  }
}
