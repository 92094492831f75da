package dev.ritsem.broker.log.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;

/**
 * The only code that removes bytes from a log or a journal. An architecture rule keeps it so. There
 * are three kinds of removal:
 *
 * <ul>
 *   <li><b>Derived and temporary files</b> can be made again, so any code may remove them. These
 *       methods refuse a file that holds records.
 *   <li><b>Setting aside</b> takes records out of a log and keeps them in another file. It is all
 *       that recovery may do, because recovery can guess wrong.
 *   <li><b>Destroying</b> records needs a decision: of retention, compaction, a leader or an
 *       operator. The architecture rule lists the callers.
 * </ul>
 *
 * <p>All methods block.
 */
public final class Removal {
  /** The segments of logs, of the replica journal and of the metadata journal. */
  private static final List<String> RECORD_SUFFIXES =
      List.of(LogFileNames.LOG, LogFileNames.LOG + LogFileNames.SWAP, ".entries");

  private static final int COPY_BYTES = 256 * 1024;

  private Removal() {}

  // Derived and temporary files.

  /** Deletes a file without records, or an empty directory; nothing happens if it is missing. */
  public static void delete(Disk disk, Path file) throws IOException {
    requireNoRecords(disk, file);
    disk.delete(file);
  }

  /** Opens a file for writing and empties it; it is created if it is missing. */
  public static DiskFile openEmpty(Disk disk, Path file) throws IOException {
    return openCut(disk, file, 0);
  }

  /** Opens a file for writing and cuts it to a size; it is created if it is missing. */
  public static DiskFile openCut(Disk disk, Path file, long size) throws IOException {
    requireNoRecords(disk, file);
    DiskFile open = disk.open(file);
    try {
      open.truncate(size);
      return open;
    } catch (IOException e) {
      open.close();
      throw e;
    }
  }

  /** Renames a file or directory in one step. It may replace a file without records. */
  public static void rename(Disk disk, Path from, Path to) throws IOException {
    requireNoRecords(disk, to);
    disk.rename(from, to);
  }

  private static void requireNoRecords(Disk disk, Path file) throws IOException {
    String name = file.getFileName().toString();
    if (RECORD_SUFFIXES.stream().anyMatch(name::endsWith) && disk.exists(file)) {
      try (DiskFile open = disk.openForReading(file)) {
        if (open.size() > 0) {
          throw new FileAlreadyExistsException(
              file.toString(), null, "it contains " + open.size() + " bytes of records");
        }
      }
    }
  }

  // Setting aside.

  /** Moves a file to another directory of the same disk; durable on return. */
  public static void setAside(Disk disk, Path file, Path aside) throws IOException {
    rename(disk, file, aside);
    forceName(disk, aside);
    forceName(disk, file);
  }

  /**
   * Moves the end of a file to a new file; durable on return. A crash leaves the bytes in one of
   * the files, or in both.
   */
  public static void setAsideFrom(Disk disk, Path file, long position, Path aside)
      throws IOException {
    copyAside(disk, file, position, Long.MAX_VALUE, aside);
    try (DiskFile open = disk.open(file)) {
      open.truncate(position);
      // The removed bytes must not reappear below records that are written later.
      open.force();
    }
  }

  /**
   * Copies the bytes between two positions to a new file, as far as the source has them and the
   * disk can read them; durable on return. An incomplete copy is deleted, because it may have
   * filled the disk.
   */
  public static void copyAside(Disk disk, Path file, long from, long to, Path aside)
      throws IOException {
    requireNoRecords(disk, aside);
    try {
      copy(disk, file, from, to, aside);
    } catch (IOException e) {
      disk.delete(aside);
      throw e;
    }
    forceName(disk, aside);
  }

  private static void copy(Disk disk, Path file, long from, long to, Path aside)
      throws IOException {
    try (DiskFile source = disk.openForReading(file);
        DiskFile target = openEmpty(disk, aside)) {
      long end = Math.min(to, source.size());
      ByteBuffer buffer = ByteBuffer.allocate((int) Math.min(COPY_BYTES, Math.max(0, end - from)));
      for (long at = from; at < end; at += buffer.capacity()) {
        BadSectors.read(
            source, buffer.clear().limit((int) Math.min(buffer.capacity(), end - at)), at);
        target.write(buffer.flip(), at - from);
      }
      target.force();
    }
  }

  private static void forceName(Disk disk, Path file) throws IOException {
    disk.forceDirectory(Objects.requireNonNull(file.getParent()));
  }

  // Destroying.

  /** Deletes a file with its records; nothing happens if it is missing. */
  public static void destroy(Disk disk, Path file) throws IOException {
    disk.delete(file);
  }

  /** Cuts the records from a position on off an open file. */
  public static void destroyFrom(DiskFile file, long position) throws IOException {
    file.truncate(position);
  }

  /** Gives a file the name of another one in one step, and so deletes the records of the other. */
  public static void destroyByRename(Disk disk, Path replacement, Path file) throws IOException {
    disk.rename(replacement, file);
  }
}
