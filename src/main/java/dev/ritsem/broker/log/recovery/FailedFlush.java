package dev.ritsem.broker.log.recovery;

import dev.ritsem.base.file.FileFaults;
import dev.ritsem.broker.log.disk.BadSectors;
import dev.ritsem.broker.log.disk.CorruptFileException;
import dev.ritsem.broker.log.disk.Disk;
import dev.ritsem.broker.log.disk.DiskFile;
import dev.ritsem.broker.log.disk.LogFileNames;
import dev.ritsem.broker.log.disk.Removal;
import dev.ritsem.broker.log.manifest.OpenState;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.Objects;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An empty file that says that a flush of a log may have failed. Linux then marks the unwritten
 * pages as clean: they can still be read, but no later flush writes them. So the next recovery
 * writes the unflushed segments again. The file need not be durable, because a reboot empties the
 * page cache.
 */
public final class FailedFlush {
  private static final Logger LOG = LoggerFactory.getLogger(FailedFlush.class);
  private static final String FILE_NAME = "flush-failed";
  private static final int BUFFER_BYTES = 256 * 1024;

  private FailedFlush() {}

  /**
   * Creates the file, unless the failure is of a kind that no flush reports.
   *
   * @return false if the file is needed and could not be created
   */
  public static boolean noteIfPossible(Disk disk, Path directory, Throwable failure) {
    if (failure instanceof IOException
        && !(failure instanceof FileSystemException || failure instanceof CorruptFileException)
        && !(failure instanceof InterruptedIOException)
        && !FileFaults.isPassing(failure)) {
      try {
        note(disk, directory);
      } catch (IOException e) {
        failure.addSuppressed(e);
        return false;
      }
    }
    return true;
  }

  /** Creates the file, if the log's directory still exists. */
  public static void note(Disk disk, Path directory) throws IOException {
    Path file = directory.resolve(FILE_NAME);
    if (!disk.exists(directory) || disk.exists(file)) {
      return;
    }
    try {
      disk.open(file).close();
    } catch (IOException e) {
      if (!FileFaults.isPassing(e)) {
        throw e;
      }
      // A directory needs no file handle, but it needs space.
      disk.createDirectories(file);
    }
  }

  /**
   * If the file exists, writes and flushes the segments from the recovery point on, and those that
   * a repair may have changed. Blocks.
   */
  static void repair(Disk disk, Path directory, PartitionFiles files, OpenState state)
      throws IOException {
    if (files.namesEndingIn(FILE_NAME).isEmpty()) {
      return;
    }
    LOG.warn(
        "{}: a flush may have failed; writing the records from offset {} on again",
        directory,
        state.recoveryPoint());
    long firstBase = Objects.requireNonNullElse(files.logs().floorKey(state.recoveryPoint()), 0L);
    for (long baseOffset : files.logs().keySet()) {
      if (baseOffset >= firstBase
          || !files.hasIndexes(baseOffset)
          || state.manifest().damagedSegments().contains(baseOffset)) {
        rewrite(disk, LogFileNames.file(directory, baseOffset, LogFileNames.LOG));
      }
    }
    Removal.delete(disk, directory.resolve(FILE_NAME));
  }

  private static void rewrite(Disk disk, Path path) throws IOException {
    try (DiskFile file = disk.open(path)) {
      ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);
      for (long position = 0; position < file.size(); position += BUFFER_BYTES) {
        rewrite(file, position, buffer);
      }
      file.force();
    }
  }

  /** Leaves unreadable sectors alone, because the disk may yet return them. */
  private static void rewrite(DiskFile file, long position, ByteBuffer buffer) throws IOException {
    int bytes = buffer.capacity();
    if (BadSectors.areAbsent(file, position, position + bytes)) {
      file.read(buffer.clear(), position);
      file.write(buffer.flip(), position);
    } else if (bytes > BadSectors.SECTOR_BYTES) {
      ByteBuffer half = buffer.clear().slice(0, bytes / 2);
      rewrite(file, position, half);
      rewrite(file, position + bytes / 2, half);
    }
  }
}
