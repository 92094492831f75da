package dev.ritsem.broker.log.recovery;

import dev.ritsem.broker.log.disk.Disk;
import dev.ritsem.broker.log.disk.LogFileNames;
import java.io.IOException;
import java.nio.file.Path;

/**
 * The empty file {@code OFFSET.takeover}, which names the last segment that Apache Kafka wrote in a
 * compacted log. Kafka's compaction can end a segment before the next one begins, and ours never
 * does. So without a journal, a gap between two segments is a loss unless it lies below the mark.
 */
final class TakeoverMark {
  private static final String SUFFIX = ".takeover";

  private TakeoverMark() {}

  /** The offset below which Kafka may have left gaps between segments; 0 without a mark. */
  static long read(PartitionFiles files) {
    return files.namesEndingIn(SUFFIX).stream()
        .mapToLong(name -> LogFileNames.offset(name, SUFFIX).orElse(0))
        .max()
        .orElse(0);
  }

  /** Waits for the disk, because only the first start knows that Kafka has written the log. */
  static void write(Disk disk, Path directory, long baseOffset) throws IOException {
    disk.open(LogFileNames.file(directory, baseOffset, SUFFIX)).close();
    disk.forceDirectory(directory);
  }
}
