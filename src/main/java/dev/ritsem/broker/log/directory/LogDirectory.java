package dev.ritsem.broker.log.directory;

import dev.ritsem.base.TopicIdPartition;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.log.Checkpointed;
import dev.ritsem.broker.log.ClosedLog;
import dev.ritsem.broker.log.Log;
import dev.ritsem.broker.log.config.LogConfig;
import dev.ritsem.broker.log.disk.AtomicFile;
import dev.ritsem.broker.log.disk.Disk;
import dev.ritsem.broker.log.disk.DiskFile;
import dev.ritsem.broker.log.disk.IndependentOperations;
import dev.ritsem.broker.log.disk.LogFileNames;
import dev.ritsem.broker.log.disk.LogIoException;
import dev.ritsem.broker.log.disk.Removal;
import dev.ritsem.broker.log.manifest.LogManifest;
import dev.ritsem.broker.log.manifest.ManifestMark;
import dev.ritsem.broker.log.manifest.OpenState;
import dev.ritsem.broker.log.manifest.StoredTopicId;
import dev.ritsem.broker.log.recovery.PartitionFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An entry of {@code log.dirs}: its owner, its partitions with their checkpoints, and whether the
 * last shutdown was clean. Named and formatted as Kafka's:
 *
 * <pre>
 *  .lock                              held while a process uses the directory
 *  .kafka_cleanshutdown               there only between an orderly stop and the next start
 *  meta.properties                    cluster, node and directory ids
 *  recovery-point-offset-checkpoint   up to where each log is flushed
 *  replication-offset-checkpoint      high watermarks
 *  log-start-offset-checkpoint        first readable offsets
 *  cleaner-offset-checkpoint          up to where each log is compacted
 *  closed-logs-checkpoint             there only with the mark: {@link ClosedLogs}
 *  topic-0/ …                         the partitions
 *  topic-0.4fe3…-delete/              deleted partitions whose files remain for a while
 *  topic-0.4fe3…-future/              incomplete copies of partitions that move here
 *  topic-0.4fe3…-stray/               partitions that the metadata do not know: {@link StrayPartitions}
 *  topic-0.4fe3…-trash/               partitions that can be undeleted: {@link TrashedPartitions}
 * </pre>
 *
 * <p>All methods may be called from any thread, and may block.
 */
public final class LogDirectory implements LogMove.Place, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(LogDirectory.class);

  /**
   * A file in a directory that was empty when the node already had data: a new disk, or the place
   * of one that was not mounted.
   */
  public static final String ADDED = "ritsem-added";

  static final String ADDED_TEXT =
      """
      This directory was found empty although the node has had data. If a disk
      was not mounted, mount it here and restart the node. Replicas with no other copy stay
      offline until then. If their records are lost, delete this file: they
      will be recreated empty.
      """;

  private static final Pattern PARTITION = Pattern.compile("(.+)-(\\d{1,9})");

  private static final Pattern DELETED =
      Pattern.compile(".+-\\d{1,10}\\.[0-9a-f]{32,}" + LogFileNames.DELETED_DIRECTORY);

  private static final String PROBE = ".probe" + LogFileNames.TEMPORARY;

  /** Bytes that must fit on the disk for the directory to be usable. */
  private static final int PROBE_BYTES = 1 << 20;

  /** They take up to 10 MB. */
  private static final int PENDING_DELETIONS_MAX = 20_000;

  private final Disk disk;
  private final Path path;
  private final Clock clock;
  private final MetaProperties meta;

  private final CleanShutdownMark mark;
  private final boolean cleanShutdown;
  private final long previousBrokerEpoch;
  private final boolean hadPartitions;
  private final Checkpoints checkpoints;

  private final PendingDeletions pendingDeletions = new PendingDeletions(PENDING_DELETIONS_MAX);
  private final StrayPartitions strays;
  private final TrashedPartitions trash;
  private final AbandonedCopies abandonedCopies;
  private final ClosedLogs closedLogs;

  // Guarded by this.
  private AutoCloseable lock;
  private int restorations;

  LogDirectory(Disk disk, Path path, Clock clock, MetaProperties meta, AutoCloseable lock)
      throws IOException {
    this.disk = disk;
    this.path = path;
    this.clock = clock;
    this.meta = meta;
    this.lock = lock;
    this.mark = new CleanShutdownMark(disk, path);
    this.cleanShutdown = mark.exists();
    this.closedLogs = ClosedLogs.take(disk, path, cleanShutdown);
    this.strays = new StrayPartitions(disk, path, clock);
    this.trash = new TrashedPartitions(disk, path, strays);
    this.abandonedCopies = new AbandonedCopies(disk, path, strays);
    findPendingDeletions();
    Set<TopicPartition> present = partitionNames();
    this.hadPartitions = !present.isEmpty() || !trash.all().isEmpty();
    this.checkpoints = new Checkpoints(disk, path, cleanShutdown, present);
    this.previousBrokerEpoch =
        cleanShutdown && !closedLogs.haveChanged() && !checkpoints.hasLostAny()
            ? mark.brokerEpoch(trash.sizeInBytes())
            : CleanShutdownMark.NO_BROKER_EPOCH;
    if (cleanShutdown) {
      mark.remove();
    }
  }

  @Override
  public Path path() {
    return path;
  }

  public Checkpoints checkpoints() {
    return checkpoints;
  }

  public String clusterId() {
    return meta.clusterId();
  }

  /** The identity of this directory. */
  public String directoryId() {
    return meta.directoryId();
  }

  /** Whether the last process that used the directory stopped in order. */
  public boolean cleanShutdown() {
    return cleanShutdown;
  }

  /** The broker epoch of that stop; -1 if there was none, or a log has changed since. */
  long previousBrokerEpoch() {
    return previousBrokerEpoch;
  }

  /** Whether any partition had files here when the directory was opened. */
  public boolean hadPartitions() {
    return hadPartitions;
  }

  /** Whether the directory was empty when the node already had data in others. */
  public boolean wasAdded() {
    try {
      return disk.exists(path.resolve(ADDED));
    } catch (IOException e) {
      throw new LogIoException("inspect", path, e);
    }
  }

  /** The partitions with files here, without deleted ones. */
  public List<PartitionDirectory> partitions() {
    List<PartitionDirectory> partitions = new ArrayList<>();
    try {
      for (Disk.Entry entry : disk.list(path)) {
        Matcher name = PARTITION.matcher(entry.name());
        if (entry.directory()
            && name.matches()
            && !entry.name().equals(ForeignPartitions.KAFKA_METADATA)) {
          TopicPartition partition =
              new TopicPartition(name.group(1), Integer.parseInt(name.group(2)));
          Optional<StoredTopicId> closed = closedLogs.topicIdOf(partition);
          if (closed.isPresent() || !isLogDirectory(entry.path())) {
            partitions.add(
                new PartitionDirectory(
                    partition,
                    entry.path(),
                    closed.isPresent() ? closed : StoredTopicId.identify(disk, entry.path())));
          }
        }
      }
    } catch (IOException e) {
      throw new LogIoException("list", path, e);
    }
    return partitions;
  }

  /**
   * The directory of a partition, which may not exist.
   *
   * @throws LogDirectoryException if another node has its data there
   */
  @Override
  public Path pathOf(TopicPartition partition) {
    Path files = path.resolve(partition.toString());
    if (isLogDirectory(files)) {
      throw new LogDirectoryException(
          files,
          "partition %s cannot be stored in another node's log directory".formatted(partition),
          null);
    }
    return files;
  }

  /** An operator may have moved a node's data inside of another one's. */
  private boolean isLogDirectory(Path files) {
    try {
      return disk.exists(files.resolve(MetaProperties.FILE_NAME));
    } catch (IOException e) {
      throw new LogIoException("inspect", files, e);
    }
  }

  @Override
  public void prepare(TopicPartition partition) {
    checkpoints.prepare(partition);
  }

  /** The state of a log that need not be opened before its first use. Returned once. */
  public @Nullable ClosedLog takeClosed(TopicIdPartition id) {
    ClosedLog closed = closedLogs.take(id, checkpoints.of(id.topicPartition()));
    if (closed != null) {
      checkpoints.settleLogStartOffset(id.topicPartition(), /* isTrusted= */ true);
    }
    return interruptedMoves().contains(id.topicPartition()) ? null : closed;
  }

  /**
   * The checkpoints of a partition, for {@link Log#open}.
   *
   * @param isJournaled whether the log has a manifest. Kafka has not written its log start offset
   *     since then, so one without a checksum is outdated or damaged
   */
  public OpenState stateOf(TopicPartition partition, boolean isJournaled) {
    closedLogs.forget(partition);
    prepare(partition);
    checkpoints.settleLogStartOffset(partition, /* isTrusted= */ !isJournaled);
    return checkpoints.of(partition);
  }

  /**
   * Deletes a log: its files are removed after the topic's {@code file.delete.delay.ms}. A new
   * partition with the same name does not inherit its checkpoints.
   */
  public void delete(Log log) {
    forget(log.id().topicPartition(), log.delete(), log.config().fileDeleteDelayMs());
  }

  /**
   * Deletes a partition as {@link #delete(Log)} does, without opening its log, which may be
   * damaged.
   *
   * @param id the partition whose files lie there
   */
  @Override
  public void delete(TopicIdPartition id) {
    Path renamed = PartitionFiles.markDeleted(disk, pathOf(id.topicPartition()), id, clock.nowMs());
    forget(id.topicPartition(), renamed, LogConfig.defaults().fileDeleteDelayMs());
  }

  private void forget(TopicPartition partition, Path renamed, long fileDeleteDelayMs) {
    pendingDeletions.add(renamed, Clock.later(clock.nowMs(), fileDeleteDelayMs));
    checkpoints.forget(partition);
  }

  /** The partitions of topics that can be undeleted. */
  public TrashedPartitions trash() {
    return trash;
  }

  /** The state of a log that this process has not opened, for {@link #moveToTrash}. */
  public OpenState stateOfUnopened(TopicIdPartition id) {
    ClosedLog closed = takeClosed(id);
    OpenState last = checkpoints.of(id.topicPartition());
    return closed != null
        ? closed.openState()
        : new OpenState(
            false,
            last.recoveryPoint(),
            checkpoints.checkedLogStartOffset(id.topicPartition()),
            last.highWatermark());
  }

  /** Frees the name of a closed log whose topic can be undeleted. */
  public void moveToTrash(TopicIdPartition id, OpenState state) {
    trash.put(id, pathOf(id.topicPartition()), state);
    checkpoints.forget(id.topicPartition());
  }

  /** Undoes {@link #moveToTrash}. Returns the log's state; null if it is not in the trash. */
  public @Nullable OpenState takeFromTrash(TopicIdPartition id) {
    prepare(id.topicPartition());
    return trash.takeOut(id, pathOf(id.topicPartition()));
  }

  /**
   * Sets a partition aside that the cluster's metadata do not have here. {@link #removeStrays}
   * removes it much later.
   *
   * @param id with the topic id that the files name
   * @return its new path
   */
  public Path setAside(TopicIdPartition id) {
    Path renamed = setAside(id, path.resolve(id.topicPartition().toString()));
    checkpoints.forget(id.topicPartition());
    return renamed;
  }

  @Override
  public Path setAside(TopicIdPartition id, Path files) {
    return strays.setAside(id, files);
  }

  /** Whether files of a partition were set aside, and are still kept. */
  public boolean hasStrayOf(TopicIdPartition id) {
    return !strays.of(id).isEmpty();
  }

  /** Whether the log that a manifest describes is known to be set aside as a whole. Blocks. */
  public boolean hasSetAside(TopicIdPartition id, LogManifest journaled) {
    try {
      for (Path stray : strays.of(id)) {
        if (ManifestMark.isIn(disk, stray, journaled)) {
          return true;
        }
      }
      return false;
    } catch (IOException e) {
      LOG.warn("{}: cannot read the stray directories of {}", path(), id.topicPartition(), e);
      return false;
    }
  }

  /** Treats the records that a truncation has set aside as a stray partition. */
  public void adoptStray(Path aside) {
    try {
      strays.add(aside);
    } catch (IOException e) {
      throw new LogIoException("inspect", aside, e);
    }
  }

  /**
   * Gives the directory its lock and its identity back if they were removed while it was in use. If
   * no partition is left, its disk may have been unmounted, so it is marked as {@link #ADDED}.
   *
   * @return how often this was necessary since the start
   */
  public synchronized int restoreIfEmptied() {
    if (!isLogDirectory(path)) {
      try {
        LogDirectories.unlock(lock);
        lock = DirectoryLock.take(disk, path, "node " + meta.nodeId());
        if (partitions().isEmpty()) {
          AtomicFile.replaceDurably(disk, path.resolve(ADDED), ADDED_TEXT);
        }
        meta.write(disk, path);
      } catch (IOException | LogDirectoryException e) {
        throw new LogIoException("restore", path, new IOException(e.getMessage(), e));
      }
      restorations++;
      LOG.error(
          "{}: {} has disappeared; wrote it again. Replicas whose files are gone will be copied from other brokers. If a disk is not mounted, mount it and restart the node",
          path,
          MetaProperties.FILE_NAME);
    }
    return restorations;
  }

  /**
   * Removes the partitions that were set aside long enough ago.
   *
   * @param retentionMs for how long they are kept; -1 forever
   * @throws LogIoException if one cannot be removed; it is tried again the next time
   */
  public void removeStrays(long retentionMs) {
    strays.removeExpired(retentionMs);
  }

  /**
   * Removes the records that were set aside only as a precaution, if that was long enough ago.
   *
   * @throws LogIoException as {@link #removeStrays}
   */
  public void removeSpares(TopicIdPartition id, long retentionMs) {
    if (!strays.isEmpty()) {
      strays.removeSpares(id, retentionMs);
    }
  }

  /**
   * Removes the files of deleted partitions after their delay.
   *
   * @throws LogIoException if one cannot be removed; it is tried again the next time
   */
  public int removeDeleted() {
    int removed = 0;
    IndependentOperations removals = new IndependentOperations();
    for (Path due : pendingDeletions.takeDue(clock.nowMs())) {
      if (removals.attempt(() -> PartitionFiles.removeAll(disk, due))) {
        removed++;
      } else {
        pendingDeletions.add(due, clock.nowMs());
      }
    }
    removals.reportFailure();
    return removed;
  }

  /**
   * Probes the directory by writing, flushing and reading a file. Distinguishes a failed directory
   * from a damaged partition.
   *
   * @throws IOException if the directory cannot be written, or is full
   */
  public void probe() throws IOException {
    Path file = path.resolve(PROBE);
    try (DiskFile probe = disk.open(file)) {
      probe.write(ByteBuffer.allocate(PROBE_BYTES), 0);
      probe.force();
      if (probe.read(ByteBuffer.allocate(PROBE_BYTES), 0) != PROBE_BYTES) {
        throw new IOException(file + " does not contain the bytes that were written to it");
      }
    } finally {
      Removal.delete(disk, file);
    }
    disk.forceDirectory(path);
  }

  /** Partitions that were on their way to this directory when the node stopped. */
  public List<TopicPartition> interruptedMoves() {
    return abandonedCopies.interruptedMoves();
  }

  @Override
  public Path futureOf(TopicIdPartition id) {
    return path.resolve(LogFileNames.futureDirectory(id, Long.toHexString(clock.nowMs())));
  }

  @Override
  public void removeLater(Path directory) {
    pendingDeletions.add(directory, clock.nowMs());
  }

  @Override
  public void setAsideLater(TopicIdPartition id, Path copy) {
    abandonedCopies.add(id, copy);
  }

  /**
   * Removes the incomplete copies of earlier moves, unless their originals have failed or vanished.
   *
   * @param others the node's other online directories
   */
  public void settleAbandonedCopies(List<LogDirectory> others) {
    abandonedCopies.settle(Stream.concat(Stream.of(this), others.stream()).toList());
  }

  /**
   * Closes the directory after a clean shutdown of all its logs: the next start scans nothing.
   *
   * @param logs all logs of this directory, closed
   * @param brokerEpoch of this process; -1 if it has not registered
   */
  public void closeCleanly(Collection<? extends Checkpointed> logs, long brokerEpoch) {
    checkpoints.writeRecoveryPoints(() -> logs);
    checkpoints.writeHighWatermarks(() -> logs);
    checkpoints.writeLogStartOffsets(() -> logs);
    try {
      ClosedLogs.write(disk, path, logs);
      mark.write(brokerEpoch, trash.sizeInBytes());
    } catch (IOException e) {
      throw new LogIoException("write the clean shutdown marker in", path, e);
    } finally {
      close();
    }
  }

  /** Closes the directory as a crash would: the next start scans unflushed records. */
  @Override
  public synchronized void close() {
    LogDirectories.unlock(lock);
  }

  private void findPendingDeletions() throws IOException {
    for (Disk.Entry entry : disk.list(path)) {
      boolean deleted =
          DELETED.matcher(entry.name()).matches()
              && !ForeignPartitions.isForeign(disk, entry.path());
      if (entry.directory() && deleted) {
        pendingDeletions.add(entry.path(), clock.nowMs());
      }
    }
  }

  private Set<TopicPartition> partitionNames() throws IOException {
    Set<TopicPartition> present = new HashSet<>();
    for (Disk.Entry entry : disk.list(path)) {
      Matcher name = PARTITION.matcher(entry.name());
      if (name.matches() && !entry.name().equals(ForeignPartitions.KAFKA_METADATA)) {
        present.add(new TopicPartition(name.group(1), Integer.parseInt(name.group(2))));
      }
    }
    return present;
  }
}
