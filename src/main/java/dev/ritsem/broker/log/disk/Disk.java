package dev.ritsem.broker.log.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * File system operations of a log. {@link NioDisk} uses the real file system; tests use one that
 * loses unforced data in a crash. Thread-safe.
 *
 * <p>What survives a crash of the machine: bytes of a file after {@link DiskFile#force}, and the
 * names in a directory (created, renamed, deleted files) after {@link #forceDirectory}.
 */
public interface Disk {
  /** Opens a file for reading and writing; it is created if it is missing. */
  DiskFile open(Path file) throws IOException;

  /**
   * Opens a file for reading only.
   *
   * @throws java.nio.file.NoSuchFileException if there is none
   */
  DiskFile openForReading(Path file) throws IOException;

  /** The limit on open files that all logs on this disk share. */
  KeptFiles keptFiles();

  boolean exists(Path path) throws IOException;

  /** The size of the file that has this name now; -1 if there is none. */
  default long sizeOf(Path file) throws IOException {
    try (DiskFile found = openForReading(file)) {
      return found.size();
    } catch (NoSuchFileException e) {
      return -1;
    }
  }

  /**
   * Tells the file that has this name now from others, such as a copy, for as long as it is open.
   * Empty if there is none, or the file system cannot tell.
   */
  Optional<Object> identityOf(Path file) throws IOException;

  /**
   * The current content of the file, read-only. It is mapped, not copied, if the platform supports
   * that. To shorten a mapped file, replace it by a new one.
   */
  ByteBuffer map(Path file) throws IOException;

  /** The entries of a directory, in no particular order. */
  List<Entry> list(Path directory) throws IOException;

  /** When a file was last written, in milliseconds since the epoch. */
  long lastModifiedMs(Path file) throws IOException;

  /** Sets the file's modification time, in milliseconds since the epoch. */
  void setLastModifiedMs(Path file, long ms) throws IOException;

  /** Creates the directory and those above it; nothing happens if it is there. */
  void createDirectories(Path directory) throws IOException;

  /**
   * Closes a file or directory to other users of the machine. Nothing happens where the file system
   * has no such permissions, and a refusal is logged.
   */
  default void closeToOthers(Path path) {}

  /**
   * Renames a file or directory in one step; an existing file of the new name is replaced, so that
   * at any time a file of that name is there.
   */
  void rename(Path from, Path to) throws IOException;

  /** Renames a file unless the new name is taken; returns whether it has. */
  boolean renameIfAbsent(Path from, Path to) throws IOException;

  /** Deletes a file or an empty directory; nothing happens if it is not there. */
  void delete(Path path) throws IOException;

  /** Makes the names in a directory survive a crash of the machine. */
  void forceDirectory(Path directory) throws IOException;

  /** The directory's path without symbolic links and relative parts. */
  Path realPath(Path directory) throws IOException;

  /**
   * Takes a lock against other processes, and other callers in this one; it ends when it is closed
   * or the process dies.
   *
   * @param file the lock file; it is created if it is missing
   * @param shared a shared lock excludes only exclusive ones
   * @param holder names the caller to others; replaces the file's content, unless it is empty
   * @throws FileLockedException if another process holds it
   */
  AutoCloseable lock(Path file, boolean shared, String holder) throws IOException;

  /** The size of the file system on which the path lies. */
  Space space(Path path) throws IOException;

  /**
   * The size of a file system.
   *
   * @param usableBytes that may still be written
   */
  record Space(long totalBytes, long usableBytes) {}

  /** Whether a path is a symbolic link; {@link #list} shows what it leads to. */
  default boolean isLink(Path path) {
    return false;
  }

  /**
   * An entry of a directory.
   *
   * @param path the whole path
   * @param sizeInBytes of a file; of a directory 0
   * @param directory whether it is one
   */
  record Entry(Path path, long sizeInBytes, boolean directory) {
    public String name() {
      return path.getFileName().toString();
    }
  }
}
