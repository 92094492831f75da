package dev.ritsem.broker.log.directory;

import dev.ritsem.broker.log.disk.CorruptFileException;
import dev.ritsem.broker.log.disk.Disk;
import dev.ritsem.broker.log.disk.FileLockedException;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The exclusive use of a log directory: while it is held, no other node uses the directory, one
 * that contains it, or one inside of it.
 *
 * <p>A node locks its own directory alone and shares the locks of log directories above it, so that
 * neither starts while the other runs. A directory that was never used before cannot lie inside of
 * a log directory, nor contain one. It is locked before that is checked: if two nodes start at the
 * same time, at least one detects the other.
 */
final class DirectoryLock implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(DirectoryLock.class);

  static final String LOCK = ".lock";

  /** How many directories are searched for log directories below a new one. */
  private static final int SEARCHED_MAX = 10_000;

  private final Disk disk;
  private final Path directory;
  private final String holder;
  private final List<AutoCloseable> locks = new ArrayList<>();

  private DirectoryLock(Disk disk, Path directory, String holder) {
    this.disk = disk;
    this.directory = directory;
    this.holder = holder;
  }

  /**
   * Locks a directory, which is created for its owner only if it is missing. The permissions of an
   * existing one are the operator's choice.
   *
   * @param holder description of this node in the error messages of other nodes
   * @throws LogDirectoryException if another node uses it, one above it or one below it
   * @throws IOException if a lock file cannot be read or written
   */
  static DirectoryLock take(Disk disk, Path directory, String holder) throws IOException {
    if (!disk.exists(directory)) {
      refuseInside(disk, directory);
      disk.createDirectories(directory);
      disk.closeToOthers(directory);
    }
    DirectoryLock lock = new DirectoryLock(disk, disk.realPath(directory), holder);
    try {
      lock.take(directory);
      return lock;
    } catch (IOException | RuntimeException e) {
      lock.close();
      throw e;
    }
  }

  /** Whether a node has its data in this directory, running or not. */
  static boolean isLogDirectory(Disk disk, Path path) throws IOException {
    try {
      return MetaProperties.read(disk, path).isPresent();
    } catch (CorruptFileException e) {
      // Other programs use this file name too.
      return false;
    }
  }

  private void take(Path asGiven) throws IOException {
    try {
      locks.add(disk.lock(directory.resolve(LOCK), false, holder));
    } catch (FileLockedException e) {
      throw new LogDirectoryException(
          asGiven, "it or one of its subdirectories is in use by " + e.holder(), e);
    }
    boolean formatted = disk.exists(directory.resolve(MetaProperties.FILE_NAME));
    for (Path above = directory.getParent(); above != null; above = above.getParent()) {
      shareWith(above, asGiven, formatted);
    }
    if (!formatted) {
      refuseLogDirectoriesBelow(asGiven);
    }
  }

  /** Rejects a new directory inside a log directory, before anything is created. */
  private static void refuseInside(Disk disk, Path missing) throws IOException {
    Path above = missing.toAbsolutePath().normalize().getParent();
    for (; above != null; above = above.getParent()) {
      if (isLogDirectory(disk, above)) {
        throw inside(missing, above);
      }
    }
  }

  private static LogDirectoryException inside(Path directory, Path above) {
    return new LogDirectoryException(
        directory,
        "it is inside %s, the log directory of another node; choose a directory outside it"
            .formatted(above),
        null);
  }

  private void shareWith(Path above, Path asGiven, boolean formatted) throws IOException {
    boolean logDirectory = isLogDirectory(disk, above);
    if (logDirectory && !formatted) {
      throw inside(asGiven, above);
    }
    if (logDirectory || disk.exists(above.resolve(LOCK))) {
      try {
        // Outside log directories, the file may belong to another program.
        locks.add(disk.lock(above.resolve(LOCK), true, logDirectory ? holder : ""));
      } catch (FileLockedException e) {
        throw new LogDirectoryException(
            asGiven, "it is inside %s, which is in use by %s".formatted(above, e.holder()), e);
      } catch (AccessDeniedException e) {
        if (logDirectory) {
          throw e;
        }
      }
    }
  }

  private void refuseLogDirectoriesBelow(Path asGiven) throws IOException {
    Deque<Path> search = new ArrayDeque<>(List.of(directory));
    for (int searched = 0; !search.isEmpty(); searched++) {
      if (searched == SEARCHED_MAX) {
        LOG.warn(
            "{}: too many subdirectories; not all were checked for other nodes' data", directory);
        return;
      }
      for (Path below : directoriesIn(search.remove())) {
        try {
          refuseLogDirectory(asGiven, below);
          search.add(below);
        } catch (AccessDeniedException e) {
          // For example lost+found. It has no data of this user's nodes.
          LOG.debug("{}: belongs to another user; not searched", below, e);
        }
      }
    }
  }

  private List<Path> directoriesIn(Path path) {
    try {
      return disk.list(path).stream().filter(Disk.Entry::directory).map(Disk.Entry::path).toList();
    } catch (IOException e) {
      LOG.debug("{}: not checked for other nodes' data", path, e);
      return List.of();
    }
  }

  private void refuseLogDirectory(Path asGiven, Path below) throws IOException {
    if (isLogDirectory(disk, below)) {
      throw new LogDirectoryException(
          asGiven,
          "it contains %s, the log directory of another node; choose an empty directory"
              .formatted(below),
          null);
    }
    if (disk.exists(below.resolve(LOCK))) {
      try {
        LogDirectories.unlock(disk.lock(below.resolve(LOCK), true, ""));
      } catch (FileLockedException e) {
        throw new LogDirectoryException(
            asGiven, "it contains %s, which is in use by %s".formatted(below, e.holder()), e);
      }
    }
  }

  /** May be called several times. */
  @Override
  public synchronized void close() {
    locks.forEach(LogDirectories::unlock);
    locks.clear();
  }
}
