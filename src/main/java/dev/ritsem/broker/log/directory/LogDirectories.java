package dev.ritsem.broker.log.directory;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.IdSource;
import dev.ritsem.base.file.FileFaults;
import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.log.disk.AtomicFile;
import dev.ritsem.broker.log.disk.CorruptFileException;
import dev.ritsem.broker.log.disk.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The locked log directories of a starting node. Those that are formatted belong to this node and
 * to one cluster. A new node knows its cluster id only after it has joined, so new directories are
 * formatted in a second step.
 *
 * <p>The first directory is required: it also holds the metadata. Others with disk errors are
 * offline until the next start, as in Kafka.
 */
public final class LogDirectories implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(LogDirectories.class);

  /** Ritsem's own entries in the first directory. Topics and operators may use their prefix. */
  private static final Pattern OWN =
      Pattern.compile(
          "ritsem-(added|decisions|image|left|metadata|metadata-for-kafka|released|takeover)(\\.tmp)?");

  private final Disk disk;
  private final BrokerId nodeId;
  private final List<Path> paths;
  private final List<Found> found;
  private final Optional<String> clusterId;

  /** A locked directory; without meta.properties it is not formatted. */
  private record Found(Path path, AutoCloseable lock, @Nullable MetaProperties meta) {}

  private LogDirectories(
      Disk disk, BrokerId nodeId, List<Path> paths, List<Found> found, Optional<String> clusterId) {
    this.disk = disk;
    this.nodeId = nodeId;
    this.paths = List.copyOf(paths);
    this.found = List.copyOf(found);
    this.clusterId = clusterId;
  }

  /**
   * Locks the directories; those that do not exist are created.
   *
   * @param paths at least one
   * @throws LogDirectoryException if the first cannot be used, or one is in use or belongs to
   *     another node or cluster
   */
  public static LogDirectories lock(Disk disk, List<Path> paths, BrokerId nodeId) {
    List<Found> found = new ArrayList<>();
    List<AutoCloseable> locks = new ArrayList<>();
    try {
      Optional<String> clusterId = Optional.empty();
      for (Path path : paths) {
        Optional<AutoCloseable> lock = lock(disk, path, nodeId, path.equals(paths.get(0)));
        if (lock.isEmpty()) {
          continue;
        }
        locks.add(lock.get());
        refuseForeign(disk, path, paths.get(0));
        Optional<MetaProperties> meta = readMeta(disk, path);
        meta.ifPresent(known -> checkNode(path, known, nodeId));
        if (meta.isPresent() && clusterId.isPresent()) {
          checkCluster(path, meta.get(), clusterId.get(), "another directory in log.dirs");
        }
        clusterId = clusterId.or(() -> meta.map(MetaProperties::clusterId));
        found.add(new Found(path, lock.get(), meta.orElse(null)));
      }
      return new LogDirectories(disk, nodeId, paths, found, clusterId);
    } catch (RuntimeException e) {
      locks.forEach(LogDirectories::unlock);
      throw e;
    }
  }

  /**
   * The cluster id of a directory, which may be in use; empty if it is not formatted.
   *
   * @throws LogDirectoryException if it belongs to another node
   */
  public static Optional<String> clusterIdOf(Disk disk, Path path, BrokerId nodeId) {
    Optional<MetaProperties> meta = readMeta(disk, path);
    meta.ifPresent(known -> checkNode(path, known, nodeId));
    return meta.map(MetaProperties::clusterId);
  }

  /** The node to which a directory belongs. */
  public record Owner(String clusterId, BrokerId nodeId) {}

  /** The node to which a directory belongs, which may be in use; empty if it is not formatted. */
  public static Optional<Owner> ownerOf(Disk disk, Path path) {
    return readMeta(disk, path).map(meta -> new Owner(meta.clusterId(), meta.nodeId()));
  }

  /**
   * Checks that no node, of Ritsem or Apache Kafka, runs with this directory.
   *
   * @throws FileLockedException if one does
   */
  public static void checkUnused(Disk disk, Path path) throws IOException {
    unlock(disk.lock(path.resolve(DirectoryLock.LOCK), /* shared= */ false, /* holder= */ ""));
  }

  /** The cluster id of the formatted directories. */
  public Optional<String> clusterId() {
    return clusterId;
  }

  /** Whether the first directory is new, although others already belong to the node. */
  public boolean lacksFirst() {
    return clusterId.isPresent() && found.get(0).meta() == null;
  }

  /** The paths, in the order given. */
  public List<Path> paths() {
    return paths;
  }

  /** Directories that could not be read; they stay offline until the next start. */
  public List<Path> offline() {
    List<Path> usable = found.stream().map(Found::path).toList();
    return paths.stream().filter(path -> !usable.contains(path)).toList();
  }

  /** The directories that were not closed in order, or cannot be read. */
  public List<Path> mayHaveLostRecords() throws IOException {
    List<Path> doubtful = new ArrayList<>(offline());
    for (Found directory : found) {
      if (!new CleanShutdownMark(disk, directory.path()).exists()) {
        doubtful.add(directory.path());
      }
    }
    return doubtful;
  }

  /**
   * Opens the usable directories as those of a cluster, and formats new ones for it. Each may be
   * closed separately.
   *
   * @throws LogDirectoryException if one belongs to another cluster, or cannot be read or formatted
   */
  public List<LogDirectory> open(String cluster, IdSource ids, Clock clock) {
    for (Found directory : found) {
      if (directory.meta() != null) {
        checkCluster(directory.path(), directory.meta(), cluster, "the node");
      }
    }
    List<LogDirectory> directories = new ArrayList<>();
    for (Found directory : found) {
      MetaProperties meta = directory.meta();
      directories.add(
          open(directory, meta == null ? format(directory.path(), cluster, ids) : meta, clock));
    }
    return List.copyOf(directories);
  }

  /**
   * The broker epoch in which all directories were closed in order; -1 if the node may have lost
   * records since.
   *
   * @param opened the result of {@link #open}
   */
  public long previousBrokerEpoch(List<LogDirectory> opened) {
    List<Long> epochs = opened.stream().map(LogDirectory::previousBrokerEpoch).distinct().toList();
    return epochs.size() == 1 && offline().isEmpty()
        ? epochs.get(0)
        : CleanShutdownMark.NO_BROKER_EPOCH;
  }

  /**
   * Gives a directory an id, in the form of a topic id. Apache Kafka needs one also where it keeps
   * its metadata outside of {@code log.dirs}.
   */
  public void identify(Path path, String directoryId) throws IOException {
    new MetaProperties(clusterId.orElseThrow(), nodeId, directoryId).write(disk, path);
  }

  /** Releases the locks that are still held, also those of opened directories. */
  @Override
  public void close() {
    found.forEach(directory -> unlock(directory.lock()));
  }

  private LogDirectory open(Found directory, MetaProperties meta, Clock clock) {
    try {
      return new LogDirectory(disk, directory.path(), clock, meta, directory.lock());
    } catch (IOException e) {
      throw new LogDirectoryException(directory.path(), reason(e), e);
    }
  }

  private MetaProperties format(Path path, String cluster, IdSource ids) {
    MetaProperties meta = new MetaProperties(cluster, nodeId, ids.nextTopicId().toString());
    try {
      if (clusterId.isPresent()) {
        AtomicFile.replaceDurably(disk, path.resolve(LogDirectory.ADDED), LogDirectory.ADDED_TEXT);
      }
      meta.write(disk, path);
    } catch (IOException e) {
      throw new LogDirectoryException(path, reason(e), e);
    }
    LOG.info("{}: formatted for node {} of cluster {}", path, nodeId, cluster);
    return meta;
  }

  private static Optional<AutoCloseable> lock(
      Disk disk, Path path, BrokerId nodeId, boolean required) {
    try {
      return Optional.of(DirectoryLock.take(disk, path, "node " + nodeId));
    } catch (IOException e) {
      if (required) {
        throw new LogDirectoryException(path, reason(e), e);
      }
      LOG.error(
          "Log directory {} cannot be used; its partitions are offline until the node restarts",
          path,
          e);
      return Optional.empty();
    }
  }

  /** Whether only Ritsem has such an entry in a first directory. */
  public static boolean isOwn(Disk.Entry entry) {
    return OWN.matcher(entry.name()).matches();
  }

  /** The cluster's metadata would not know such partitions, so the node would remove them. */
  private static void refuseForeign(Disk disk, Path path, Path first) {
    try {
      boolean formatted = disk.exists(path.resolve(MetaProperties.FILE_NAME));
      boolean firstStart = disk.list(first).stream().noneMatch(LogDirectories::isOwn);
      Optional<String> refusal = ForeignPartitions.whyNotUsable(disk, path, formatted, firstStart);
      if (refusal.isPresent()) {
        throw new LogDirectoryException(path, refusal.get(), null);
      }
    } catch (IOException e) {
      throw new LogDirectoryException(path, reason(e), e);
    }
  }

  private static Optional<MetaProperties> readMeta(Disk disk, Path path) {
    try {
      return MetaProperties.read(disk, path);
    } catch (IOException e) {
      throw new LogDirectoryException(path, reason(e), e);
    }
  }

  private static String reason(IOException fault) {
    return fault instanceof CorruptFileException
        ? String.valueOf(fault.getMessage())
        : FileFaults.explain(fault);
  }

  private static void checkNode(Path path, MetaProperties meta, BrokerId nodeId) {
    if (!meta.nodeId().equals(nodeId)) {
      throw new LogDirectoryException(
          path,
          "%s says that it belongs to node %s, but node.id is %s. Correct node.id or log.dirs"
              .formatted(MetaProperties.FILE_NAME, meta.nodeId(), nodeId),
          null);
    }
  }

  private static void checkCluster(
      Path path, MetaProperties meta, String clusterId, String whoElse) {
    if (!meta.clusterId().equals(clusterId)) {
      throw new LogDirectoryException(
          path,
          "%s says that it belongs to cluster %s, but %s belongs to cluster %s. Correct log.dirs"
              .formatted(MetaProperties.FILE_NAME, meta.clusterId(), whoElse, clusterId),
          null);
    }
  }

  static void unlock(AutoCloseable lock) {
    try {
      lock.close();
    } catch (Exception e) {
      LOG.warn("Cannot release a directory lock: {}", e.toString());
    }
  }
}
