package dev.ritsem.broker.log.segment;

import dev.ritsem.broker.log.disk.Disk;
import dev.ritsem.broker.log.disk.LogFileNames;
import dev.ritsem.broker.log.disk.Removal;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * The empty file {@code OFFSET.gaps}, which names the newest segment that had gaps between its
 * offsets while it was the active one. Compaction never touches that segment, but a follower can
 * copy gaps into it, whatever the topic's policy is now, and a truncation can make a compacted
 * segment active again. Without the file, a recovery could not tell such gaps from misplaced
 * batches. If it is lost, that costs a repair.
 */
public final class GapMark {
  public static final String SUFFIX = ".gaps";
  private static final long NONE = -1;

  private final Disk disk;
  private final Path directory;
  private volatile long baseOffset = NONE;

  public GapMark(Disk disk, Path directory) {
    this.disk = disk;
    this.directory = directory;
  }

  /** Takes the newest mark among the names of the directory's files. */
  public void read(List<String> names) {
    names.forEach(
        name -> baseOffset = Math.max(baseOffset, LogFileNames.offset(name, SUFFIX).orElse(NONE)));
  }

  public boolean exists() {
    return baseOffset != NONE;
  }

  public boolean covers(Segment segment) {
    return segment.baseOffset() <= baseOffset;
  }

  /**
   * Must be called before an active segment gets gaps. Does not wait for the disk.
   *
   * @return whether the directory has a new name
   */
  public boolean extendTo(Segment segment) throws IOException {
    segment.setMayHaveGaps(true);
    if (covers(segment)) {
      return false;
    }
    disk.open(LogFileNames.file(directory, segment.baseOffset(), SUFFIX)).close();
    if (exists()) {
      Removal.delete(disk, LogFileNames.file(directory, baseOffset, SUFFIX));
    }
    baseOffset = segment.baseOffset();
    return true;
  }
}
