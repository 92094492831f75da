package dev.ritsem.broker.log.recovery;

import dev.ritsem.base.TopicIdPartition;
import dev.ritsem.broker.log.damage.SetAsideRecords;
import dev.ritsem.broker.log.disk.Disk;
import dev.ritsem.broker.log.disk.LogFileNames;
import dev.ritsem.broker.log.disk.LogIoException;
import dev.ritsem.broker.log.disk.Removal;
import dev.ritsem.broker.log.index.OffsetIndex;
import dev.ritsem.broker.log.index.TimeIndex;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The files in a partition's directory when its log is opened. Unfinished deletions and
 * replacements of the last process are completed or undone first, and indexes without records
 * removed.
 */
public final class PartitionFiles {
  private final Map<String, Disk.Entry> byName = new HashMap<>();
  private final TreeMap<Long, Disk.Entry> logs = new TreeMap<>();
  private final TreeSet<Long> snapshots = new TreeSet<>();

  private PartitionFiles() {}

  static PartitionFiles sweep(Disk disk, Path directory, SetAsideRecords setAside)
      throws IOException {
    PartitionFiles files = new PartitionFiles();
    List<Disk.Entry> indexes = new ArrayList<>();
    List<Disk.Entry> entries = disk.list(directory);
    if (entries.stream().anyMatch(InterruptedSwap::isPart)) {
      InterruptedSwap.finish(disk, directory, setAside);
      entries = disk.list(directory);
    }
    for (Disk.Entry entry : entries) {
      String name = entry.name();
      if (name.endsWith(LogFileNames.DELETED)
          || name.endsWith(LogFileNames.CLEANED)
          || name.endsWith(LogFileNames.TEMPORARY)) {
        Removal.delete(disk, entry.path());
        continue;
      }
      files.byName.put(name, entry);
      LogFileNames.offset(name, LogFileNames.LOG)
          .ifPresent(offset -> files.logs.put(offset, entry));
      LogFileNames.offset(name, LogFileNames.PRODUCER_SNAPSHOT).ifPresent(files.snapshots::add);
      if (indexOffset(name).isPresent()) {
        indexes.add(entry);
      }
    }
    for (Disk.Entry index : indexes) {
      if (!files.logs.containsKey(indexOffset(index.name()).orElseThrow())) {
        Removal.delete(disk, index.path());
        files.byName.remove(index.name());
      }
    }
    return files;
  }

  /**
   * Renames the directory of a deleted partition.
   *
   * @return the new name
   */
  public static Path markDeleted(Disk disk, Path directory, TopicIdPartition id, long nowMs) {
    Path renamed = directory.resolveSibling(LogFileNames.deletedDirectory(id, ""));
    try {
      for (long suffix = nowMs; disk.exists(renamed); suffix++) {
        // An earlier replica of the partition was deleted, and its files still exist.
        String again = Long.toHexString(suffix);
        renamed = directory.resolveSibling(LogFileNames.deletedDirectory(id, again));
      }
      Removal.rename(disk, directory, renamed);
      return renamed;
    } catch (IOException e) {
      throw new LogIoException("mark as deleted", directory, e);
    }
  }

  /**
   * Removes a directory with all files. The topic id goes last, so that the rest of an interrupted
   * removal is still known as this node's.
   */
  public static void removeAll(Disk disk, Path directory) {
    try {
      Path topicId = directory.resolve(LogFileNames.PARTITION_METADATA);
      for (Disk.Entry entry : disk.list(directory)) {
        if (entry.directory() && !disk.isLink(entry.path())) {
          removeAll(disk, entry.path());
        } else if (!entry.path().equals(topicId)) {
          Removal.destroy(disk, entry.path());
        }
      }
      Removal.delete(disk, topicId);
      Removal.delete(disk, directory);
    } catch (NoSuchFileException removed) {
      // By an operator who needed the space.
      return;
    } catch (IOException e) {
      throw new LogIoException("remove", directory, e);
    }
  }

  /** The sizes of the segments that are not empty, by base offset; none without the directory. */
  public static NavigableMap<Long, Long> segmentSizes(Disk disk, Path directory) {
    NavigableMap<Long, Long> sizes = new TreeMap<>();
    try {
      for (Disk.Entry file :
          disk.exists(directory) ? disk.list(directory) : List.<Disk.Entry>of()) {
        if (file.sizeInBytes() > 0) {
          LogFileNames.offset(file.name(), LogFileNames.LOG)
              .ifPresent(baseOffset -> sizes.put(baseOffset, file.sizeInBytes()));
        }
      }
    } catch (IOException e) {
      throw new LogIoException("inspect", directory, e);
    }
    return sizes;
  }

  /** The offsets of the producer snapshots in a directory; removes nothing. */
  public static NavigableSet<Long> snapshots(Disk disk, Path directory) throws IOException {
    TreeSet<Long> snapshots = new TreeSet<>();
    for (Disk.Entry entry : disk.list(directory)) {
      LogFileNames.offset(entry.name(), LogFileNames.PRODUCER_SNAPSHOT).ifPresent(snapshots::add);
    }
    return snapshots;
  }

  /** The .log files by their first offset. */
  NavigableMap<Long, Disk.Entry> logs() {
    return logs;
  }

  /** The offsets of the producer snapshots. */
  NavigableSet<Long> snapshots() {
    return snapshots;
  }

  /** The names of the files with a suffix, in order. */
  List<String> namesEndingIn(String suffix) {
    return byName.keySet().stream().filter(name -> name.endsWith(suffix)).sorted().toList();
  }

  boolean has(long baseOffset, String suffix) {
    return find(baseOffset, suffix) != null;
  }

  /** Whether both indexes of a segment exist with a valid size. */
  boolean hasIndexes(long baseOffset) {
    Disk.Entry offsets = find(baseOffset, LogFileNames.OFFSET_INDEX);
    Disk.Entry times = find(baseOffset, LogFileNames.TIME_INDEX);
    return offsets != null
        && times != null
        && offsets.sizeInBytes() % OffsetIndex.ENTRY_BYTES == 0
        && times.sizeInBytes() % TimeIndex.ENTRY_BYTES == 0;
  }

  private Disk.@Nullable Entry find(long baseOffset, String suffix) {
    return byName.get(LogFileNames.of(baseOffset, suffix));
  }

  private static OptionalLong indexOffset(String name) {
    for (String suffix :
        List.of(
            LogFileNames.OFFSET_INDEX, LogFileNames.TIME_INDEX, LogFileNames.TRANSACTION_INDEX)) {
      OptionalLong offset = LogFileNames.offset(name, suffix);
      if (offset.isPresent()) {
        return offset;
      }
    }
    return OptionalLong.empty();
  }
}
