package dev.ritsem.broker.log.recovery;

import dev.ritsem.broker.log.disk.Disk;
import dev.ritsem.broker.log.disk.LogFileNames;
import dev.ritsem.broker.log.disk.Removal;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * The empty file {@code OFFSET.takeover}, which names the last segment that Apache Kafka wrote in a
 * compacted log. Kafka's compaction can end a segment before the next one begins, and ours never
 * does. So a gap between two segments that no manifest explains is a loss unless it lies below the
 * mark. The mark of an open log never lies beyond the active segment, so it covers no segment that
 * Ritsem begins.
 *
 * <p>If the topic is not compacted at the takeover, a gap can come from an earlier policy or from a
 * power loss. {@code OFFSET.kept} then names the segment behind the last such gap. It excuses
 * nothing: a recovery keeps the segments up to it, and what they lack is damage.
 */
public final class TakeoverMark {
  private static final String SUFFIX = ".takeover";
  private static final String KEPT_SUFFIX = ".kept";

  /** Beyond every base offset, and below the open end of the last segment. */
  private static final long ALL_SEGMENTS = Long.MAX_VALUE - 1;

  private TakeoverMark() {}

  /** The offset below which Kafka may have left gaps between segments; 0 without a mark. */
  static long read(PartitionFiles files) {
    return highest(files, SUFFIX);
  }

  /** The offset below which no gap ends the log; 0 without a mark. */
  static long readKept(PartitionFiles files) {
    return highest(files, KEPT_SUFFIX);
  }

  private static long highest(PartitionFiles files, String suffix) {
    return files.namesEndingIn(suffix).stream()
        .mapToLong(name -> LogFileNames.offset(name, suffix).orElse(0))
        .max()
        .orElse(0);
  }

  /**
   * Marks the segment behind a gap as kept, and waits for the disk.
   *
   * @param previous the offset of the existing mark; 0 without one
   */
  static void keep(Disk disk, Path directory, long previous, long baseOffset) throws IOException {
    disk.open(LogFileNames.file(directory, baseOffset, KEPT_SUFFIX)).close();
    disk.forceDirectory(directory);
    if (previous > 0) {
      Removal.delete(disk, LogFileNames.file(directory, previous, KEPT_SUFFIX));
    }
  }

  /**
   * Marks the last segment, and waits for the disk, because only the first start knows that Kafka
   * has written the log. An existing mark stays: after a power loss, a log with segments of Ritsem
   * can have Kafka's {@code partition.metadata} again.
   *
   * @return the offset of the mark
   */
  static long ensure(Disk disk, Path directory, PartitionFiles files) throws IOException {
    long offset = files.namesEndingIn(SUFFIX).isEmpty() ? files.logs().lastKey() : read(files);
    disk.open(LogFileNames.file(directory, offset, SUFFIX)).close();
    disk.forceDirectory(directory);
    return offset;
  }

  /**
   * Extends an existing mark to all segments of a log that Kafka gets back. The next start lowers
   * it to the active segment, and finds the gaps to keep again. Waits for the disk if there is a
   * mark.
   */
  public static void release(Disk disk, Path directory) throws IOException {
    Path extended = LogFileNames.file(directory, ALL_SEGMENTS, SUFFIX);
    for (Disk.Entry file : disk.list(directory)) {
      if (LogFileNames.offset(file.name(), SUFFIX).isPresent()) {
        if (!file.path().equals(extended)) {
          Removal.rename(disk, file.path(), extended);
        }
        disk.forceDirectory(directory);
      } else if (LogFileNames.offset(file.name(), KEPT_SUFFIX).isPresent()) {
        Removal.delete(disk, file.path());
        disk.forceDirectory(directory);
      }
    }
  }

  /**
   * Moves a later mark back to the new active segment of a log that was cut. Must be called before
   * the next append. Lists the directory, and waits for the disk if the mark moves.
   */
  public static void lowerTo(Disk disk, Path directory, long baseOffset) throws IOException {
    for (Disk.Entry file : disk.list(directory)) {
      for (String suffix : List.of(SUFFIX, KEPT_SUFFIX)) {
        if (LogFileNames.offset(file.name(), suffix).orElse(0) > baseOffset) {
          Removal.rename(disk, file.path(), LogFileNames.file(directory, baseOffset, suffix));
          disk.forceDirectory(directory);
        }
      }
    }
  }
}
