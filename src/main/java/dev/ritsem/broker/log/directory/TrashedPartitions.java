package dev.ritsem.broker.log.directory;

import dev.ritsem.base.TopicId;
import dev.ritsem.base.TopicIdPartition;
import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.log.disk.Disk;
import dev.ritsem.broker.log.disk.LogFileNames;
import dev.ritsem.broker.log.disk.LogIoException;
import dev.ritsem.broker.log.disk.Removal;
import dev.ritsem.broker.log.manifest.OpenState;
import dev.ritsem.broker.log.recovery.PartitionFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The partitions of a log directory whose topics are deleted, but can be undeleted.
 *
 * <p>The checkpoint files go by name, which another topic may take. So the directory is renamed to
 * {@code topic-0.<topic id>.<log start offset>.<recovery point>.<high watermark>.clean-trash},
 * which saves the offsets in the same step. It says {@code dirty} if the log needs a recovery.
 * Thread-safe.
 */
public final class TrashedPartitions {
  private static final Logger LOG = LoggerFactory.getLogger(TrashedPartitions.class);

  private static final String CLEAN = "clean";
  private static final Pattern NAME =
      Pattern.compile(
          "(?<topic>.+)-(?<partition>\\d{1,9})\\.(?<high>[0-9a-f]{16})(?<low>[0-9a-f]{16})"
              + "\\.(?<start>\\d{1,18})\\.(?<flushed>\\d{1,18})\\.(?<committed>\\d{1,18})\\.(?<end>clean|dirty)"
              + LogFileNames.TRASH_DIRECTORY);

  private final Disk disk;
  private final Path logDirectory;
  private final StrayPartitions strays;

  /** Renames take the lock of this object; readers do not wait for them. */
  private final Map<Key, Trashed> trashed = new ConcurrentHashMap<>();

  /** A directory's name may have only the beginning of the topic's name. */
  private record Key(TopicId topicId, int partition) {
    static Key of(TopicIdPartition id) {
      return new Key(id.topicId(), id.partition());
    }
  }

  private record Trashed(TopicIdPartition id, Path path, OpenState state) {}

  TrashedPartitions(Disk disk, Path logDirectory, StrayPartitions strays) throws IOException {
    this.disk = disk;
    this.logDirectory = logDirectory;
    this.strays = strays;
    disk.list(logDirectory).stream()
        .flatMap(entry -> parse(entry).stream())
        .sorted(Comparator.comparingLong(one -> one.state().keptOffset()))
        .forEach(one -> {
          // A restored backup can add an older copy.
          setAside(one.id());
          trashed.put(Key.of(one.id()), one);
        });
  }

  /** Whether this is the directory of such a partition. */
  public static boolean isTrash(Disk.Entry entry) {
    return parse(entry).isPresent();
  }

  /**
   * Makes all such partitions of a stopped node strays: Kafka does not start beside their names.
   */
  public static void setAllAside(Disk disk, Path logDirectory, Clock clock) throws IOException {
    if (disk.list(logDirectory).stream().anyMatch(TrashedPartitions::isTrash)) {
      TrashedPartitions trash =
          new TrashedPartitions(disk, logDirectory, new StrayPartitions(disk, logDirectory, clock));
      trash.all().forEach(trash::setAside);
    }
  }

  private static Optional<Trashed> parse(Disk.Entry entry) {
    Matcher name = NAME.matcher(entry.name());
    if (!entry.directory() || !name.matches()) {
      return Optional.empty();
    }
    TopicId topicId =
        new TopicId(
            Long.parseUnsignedLong(name.group("high"), 16),
            Long.parseUnsignedLong(name.group("low"), 16));
    return Optional.of(
        new Trashed(
            new TopicIdPartition(
                topicId, name.group("topic"), Integer.parseInt(name.group("partition"))),
            entry.path(),
            new OpenState(
                name.group("end").equals(CLEAN),
                Long.parseLong(name.group("flushed")),
                Long.parseLong(name.group("start")),
                Long.parseLong(name.group("committed")))));
  }

  /** All partitions. Long topic names may be shortened. */
  public List<TopicIdPartition> all() {
    return trashed.values().stream().map(Trashed::id).toList();
  }

  public boolean contains(TopicIdPartition id) {
    return trashed.containsKey(Key.of(id));
  }

  /** The size of all segments. Blocks. */
  long sizeInBytes() {
    return all().stream().mapToLong(this::sizeInBytes).sum();
  }

  /** The size of a partition's segments; 0 if it is not here. Blocks. */
  public long sizeInBytes(TopicIdPartition id) {
    Trashed one = trashed.get(Key.of(id));
    return one == null
        ? 0
        : PartitionFiles.segmentSizes(disk, one.path()).values().stream()
            .mapToLong(Long::longValue)
            .sum();
  }

  /**
   * Takes a closed log in. If its files are lost, its offsets remain as evidence. Of two copies,
   * which a restored backup can leave, the shorter one is set aside.
   */
  synchronized void put(TopicIdPartition id, Path files, OpenState state) {
    Trashed other = trashed.get(Key.of(id));
    if (other != null && other.state().keptOffset() > state.keptOffset()) {
      setAside(id, files);
      return;
    }
    setAside(id);
    String offsets =
        ".%s.%s.%s.%s"
            .formatted(
                state.logStartOffset(),
                state.recoveryPoint(),
                state.highWatermark(),
                state.cleanShutdown() ? CLEAN : "dirty");
    Path path = logDirectory.resolve(LogFileNames.trashDirectory(id, offsets));
    try {
      if (disk.exists(path)) {
        strays.setAside(id, path);
      }
      if (disk.exists(files)) {
        Removal.rename(disk, files, path);
      } else {
        disk.createDirectories(path);
      }
    } catch (IOException e) {
      throw new LogIoException("move to the trash", files, e);
    }
    trashed.put(Key.of(id), new Trashed(id, path, state));
  }

  /**
   * Gives a partition its name back, and returns the state in which to open it; null if it is not
   * here.
   */
  synchronized @Nullable OpenState takeOut(TopicIdPartition id, Path files) {
    Trashed one = trashed.get(Key.of(id));
    if (one == null) {
      return null;
    }
    if (isThere(one.path())) {
      try {
        Removal.rename(disk, one.path(), files);
      } catch (IOException e) {
        throw new LogIoException("take out of the trash", one.path(), e);
      }
    }
    trashed.remove(Key.of(id));
    return one.state();
  }

  /** Makes a partition a {@linkplain StrayPartitions stray}, if it is here. Blocks. */
  public synchronized void setAside(TopicIdPartition id) {
    Trashed one = trashed.get(Key.of(id));
    if (one != null) {
      setAside(id, one.path());
    }
    trashed.remove(Key.of(id));
  }

  private void setAside(TopicIdPartition id, Path files) {
    if (isThere(files)) {
      LOG.warn(
          "{}: no replica needs these records; set aside as {}",
          files,
          strays.setAside(id, files).getFileName());
    }
  }

  /** Removes the files of a partition whose topic is purged, if it is here. Blocks. */
  public void remove(TopicIdPartition id) {
    Trashed one = trashed.get(Key.of(id));
    if (one != null) {
      PartitionFiles.removeAll(disk, one.path());
      trashed.remove(Key.of(id));
    }
  }

  private boolean isThere(Path path) {
    try {
      return disk.exists(path);
    } catch (IOException e) {
      throw new LogIoException("look for", path, e);
    }
  }
}
