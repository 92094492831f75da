package dev.ritsem.broker.log.directory;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.IdSource;
import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.log.disk.Disk;
import java.nio.file.Path;
import java.util.List;

/** The log directories of a node that needs no cluster. */
public final class TestLogDirectories {
  private TestLogDirectories() {}

  /**
   * Opens the directories of a node. New ones are formatted; the others must belong to this node
   * and its cluster.
   *
   * @param paths at least one
   * @throws LogDirectoryException if one cannot be used
   */
  public static List<LogDirectory> openAll(
      Disk disk, List<Path> paths, BrokerId nodeId, IdSource ids, Clock clock) {
    LogDirectories locked = LogDirectories.lock(disk, paths, nodeId);
    try {
      return locked.open(
          locked.clusterId().orElseGet(() -> ids.nextTopicId().toString()), ids, clock);
    } catch (RuntimeException e) {
      locked.close();
      throw e;
    }
  }
}
