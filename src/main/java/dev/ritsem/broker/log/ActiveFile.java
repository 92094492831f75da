package dev.ritsem.broker.log;

import dev.ritsem.broker.log.disk.LogIoException;
import dev.ritsem.broker.log.segment.Segment;
import dev.ritsem.broker.log.segment.SegmentFile;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file of a log's active segment, which another process may remove or replace while it is open.
 * Appends then still succeed, but into a file that no start finds. All methods block.
 */
public final class ActiveFile {
  private static final Logger LOG = LoggerFactory.getLogger(ActiveFile.class);

  private ActiveFile() {}

  /**
   * Whether a file of the segment's name has the size of its batches, in a directory of its topic.
   * Any thread, so a concurrent change of the log can cause a false alarm.
   */
  public static boolean looksUnchanged(Log log) {
    Segment active = activeOf(log);
    int before = active.sizeInBytes();
    long onDisk = sizeOnDisk(active);
    return before <= onDisk && onDisk <= active.sizeInBytes() && !log.integrity().isInOtherTopic();
  }

  private static long sizeOnDisk(Segment active) {
    try {
      return active.file().sizeOnDisk();
    } catch (IOException e) {
      throw new LogIoException("inspect", active.file().path(), e);
    }
  }

  /**
   * Has a file that was cut repaired in place. For the log's writer.
   *
   * @throws BrokenLogException if the file was removed or replaced
   */
  public static void check(Log log) {
    Segment active = activeOf(log);
    try {
      if (!active.file().isInPlace()) {
        throw log.breakDown(
            "its active segment was removed or replaced",
            new NoSuchFileException(active.file().path().toString()));
      }
      requireOwnDirectory(log);
    } catch (IOException e) {
      throw new LogIoException("inspect", active.file().path(), e);
    }
    if (sizeOnDisk(active) < active.sizeInBytes() && active.health().damage().isEmpty()) {
      active.health().suspect();
    }
  }

  /**
   * A file that was closed meanwhile cannot be compared with the one that has its name.
   *
   * @throws BrokenLogException if the log's directory was replaced by that of another topic
   */
  static void requireOwnDirectory(Log log) {
    if (log.integrity().isInOtherTopic()) {
      throw log.breakDown(
          "its directory was replaced by that of another topic",
          new NoSuchFileException(log.directory().toString()));
    }
  }

  /**
   * Like {@link #check}, with a single system call if all is well. For the log's writer.
   *
   * @throws BrokenLogException if the last appends have gone into a file that no start finds
   */
  public static void confirmAppends(Log log) {
    Segment active = activeOf(log);
    if (sizeOnDisk(active) != active.sizeInBytes()) {
      check(log);
    }
  }

  /**
   * Writes a removed or replaced file back if it is still open, because closing it would destroy
   * what may be the last copy of its records. The replacement is set aside. Only for a log that has
   * no writer any more.
   */
  public static void rescue(Log log) {
    Segment active = activeOf(log);
    SegmentFile file = active.file();
    try {
      if (log.isOpen()) {
        if (file.hasWorseReplacement(active.sizeInBytes())) {
          file.setReplacementAside(log.integrity().newAsideDirectory());
        }
        if (file.restoreIfRemoved()) {
          LOG.error(
              "{} was removed or replaced while it was in use; wrote it back from the open file. Check what changes the files of this node",
              file.path());
        }
      }
    } catch (IOException e) {
      log.noteIfFailedFlush(e);
      throw new LogIoException("restore", file.path(), e);
    }
  }

  private static Segment activeOf(Log log) {
    List<Segment> segments = log.published().segments();
    return segments.getLast();
  }
}
