package dev.ritsem.broker.log.directory;

import dev.ritsem.base.TopicIdPartition;
import dev.ritsem.base.file.FileFaults;
import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.log.damage.SetAsideRecords;
import dev.ritsem.broker.log.disk.Disk;
import dev.ritsem.broker.log.disk.IndependentOperations;
import dev.ritsem.broker.log.disk.LogFileNames;
import dev.ritsem.broker.log.disk.LogIoException;
import dev.ritsem.broker.log.disk.Removal;
import dev.ritsem.broker.log.recovery.PartitionFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The stray partitions of a log directory: partitions that the cluster's metadata do not have on
 * this node. The topic may have been deleted while the node was down, or the metadata may have been
 * lost, so their files are set aside and removed much later.
 *
 * <p>The directory is renamed as in Kafka, to {@code topic-0.<topic id>-stray}. Ritsem adds the
 * time to the id, so that it survives restarts. Strays without a time were set aside by Kafka and
 * stay, like all partitions that Kafka has written. Thread-safe.
 */
public final class StrayPartitions {
  private static final Logger LOG = LoggerFactory.getLogger(StrayPartitions.class);

  /** The time is at most a positive long. */
  private static final Pattern SET_ASIDE =
      Pattern.compile(".+-\\d{1,9}\\.[0-9a-f]{32}([0-9a-f]{0,15})" + LogFileNames.STRAY_DIRECTORY);

  private final Disk disk;
  private final Path logDirectory;
  private final Clock clock;

  /** Strays that may be removed some time, with the time since which they are set aside. */
  private final Map<Path, Long> removable = new LinkedHashMap<>();

  StrayPartitions(Disk disk, Path logDirectory, Clock clock) throws IOException {
    this.disk = disk;
    this.logDirectory = logDirectory;
    this.clock = clock;
    for (Disk.Entry entry : disk.list(logDirectory)) {
      if (entry.directory() && isStray(entry.name())) {
        LOG.warn("{}: ignoring stray partition", entry.path());
        addIfReadable(entry.path());
      }
    }
  }

  private void addIfReadable(Path stray) throws IOException {
    try {
      add(stray);
    } catch (IOException e) {
      if (FileFaults.isPassing(e)) {
        throw e;
      }
      LOG.warn(
          "{}: will not be deleted, because it cannot be read: {}", stray, FileFaults.explain(e));
    }
  }

  /** Whether a directory has the name of a stray partition. */
  static boolean isStray(String name) {
    return SET_ASIDE.matcher(name).matches();
  }

  /** When a stray was set aside, in milliseconds since the epoch; empty if Kafka has done it. */
  public static OptionalLong setAsideMs(String name) {
    Matcher matcher = SET_ASIDE.matcher(name);
    return matcher.matches() && !matcher.group(1).isEmpty()
        ? OptionalLong.of(Long.parseLong(matcher.group(1), 16))
        : OptionalLong.empty();
  }

  /**
   * Renames the directory of a partition.
   *
   * @param id with the topic id that the files name
   * @return the new path
   */
  Path setAside(TopicIdPartition id, Path from) {
    Path to =
        logDirectory.resolve(LogFileNames.strayDirectory(id, Long.toHexString(clock.nowMs())));
    try {
      Removal.rename(disk, from, to);
      disk.forceDirectory(logDirectory);
      add(to);
      return to;
    } catch (IOException e) {
      throw new LogIoException("set aside", from, e);
    }
  }

  boolean isEmpty() {
    synchronized (removable) {
      return removable.isEmpty();
    }
  }

  /** The directories with files of a partition that were set aside, and are still kept. */
  List<Path> of(TopicIdPartition id) {
    synchronized (removable) {
      return removable.entrySet().stream()
          .filter(stray ->
              stray
                  .getKey()
                  .endsWith(LogFileNames.strayDirectory(id, Long.toHexString(stray.getValue()))))
          .map(Map.Entry::getKey)
          .toList();
    }
  }

  void add(Path stray) throws IOException {
    OptionalLong since = setAsideMs(stray.getFileName().toString());
    if (since.isPresent() && !ForeignPartitions.isForeign(disk, stray)) {
      synchronized (removable) {
        removable.put(stray, since.getAsLong());
      }
    }
  }

  /**
   * Removes the strays that were set aside long enough ago.
   *
   * @param retentionMs for how long they are kept; -1 forever
   * @throws LogIoException if one cannot be removed; it is tried again the next time
   */
  void removeExpired(long retentionMs) {
    if (retentionMs >= 0) {
      remove(copy(), retentionMs);
    }
  }

  /**
   * The same for the records of a partition that the leader's have replaced.
   *
   * @throws LogIoException as {@link #removeExpired}
   */
  void removeSpares(TopicIdPartition id, long retentionMs) {
    Map<Path, Long> spares = new HashMap<>(copy());
    spares.keySet().retainAll(of(id).stream().filter(this::isSpare).toList());
    remove(spares, retentionMs);
  }

  private boolean isSpare(Path stray) {
    try {
      return SetAsideRecords.isSpare(disk, stray);
    } catch (IOException e) {
      throw new LogIoException("inspect", stray, e);
    }
  }

  private void remove(Map<Path, Long> strays, long retentionMs) {
    IndependentOperations removals = new IndependentOperations();
    for (Map.Entry<Path, Long> stray : strays.entrySet()) {
      if (clock.nowMs() - stray.getValue() >= retentionMs
          && removals.attempt(() -> PartitionFiles.removeAll(disk, stray.getKey()))) {
        LOG.info("{}: deleted stray partition after {} ms", stray.getKey(), retentionMs);
        synchronized (removable) {
          removable.remove(stray.getKey());
        }
      }
    }
    removals.reportFailure();
  }

  private Map<Path, Long> copy() {
    synchronized (removable) {
      return Map.copyOf(removable);
    }
  }
}
