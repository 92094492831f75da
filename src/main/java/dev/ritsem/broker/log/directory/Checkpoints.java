package dev.ritsem.broker.log.directory;

import dev.ritsem.base.TopicIdPartition;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.broker.log.Checkpointed;
import dev.ritsem.broker.log.ClosedLog;
import dev.ritsem.broker.log.compaction.LogCompaction;
import dev.ritsem.broker.log.disk.Disk;
import dev.ritsem.broker.log.disk.LogIoException;
import dev.ritsem.broker.log.manifest.OpenState;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The four files of a {@link LogDirectory} that have an offset per partition. All methods may be
 * called from any thread, and may block.
 */
public final class Checkpoints {
  private final Disk disk;
  private final Path directory;
  private final boolean cleanShutdown;
  private final OffsetCheckpoint recoveryPoints;
  private final OffsetCheckpoint highWatermarks;
  private final OffsetCheckpoint logStartOffsets;
  private final OffsetCheckpoint cleanerOffsets;

  /** Partitions that were deleted just before a crash, or whose directory is lost. */
  private final Set<TopicPartition> vanished = new HashSet<>();

  /**
   * @param present the partitions that have a directory. The process may have ended before the
   *     files were written without the deleted ones
   */
  Checkpoints(Disk disk, Path directory, boolean cleanShutdown, Set<TopicPartition> present)
      throws IOException {
    this.disk = disk;
    this.directory = directory;
    this.cleanShutdown = cleanShutdown;
    this.recoveryPoints = read("recovery-point-offset-checkpoint");
    this.highWatermarks = read("replication-offset-checkpoint");
    this.logStartOffsets = read("log-start-offset-checkpoint");
    this.cleanerOffsets = read("cleaner-offset-checkpoint");
    vanished.addAll(recoveryPoints.retain(present));
    vanished.addAll(highWatermarks.retain(present));
    logStartOffsets.retain(present);
    cleanerOffsets.retain(present);
    // Only a wrong log start offset hides records.
    List.of(recoveryPoints, highWatermarks, cleanerOffsets).forEach(OffsetCheckpoint::trustAll);
  }

  private OffsetCheckpoint read(String name) throws IOException {
    return OffsetCheckpoint.read(disk, directory.resolve(name));
  }

  /** Whether the files had records of a partition at the start, although it had no directory. */
  public boolean hasLost(TopicPartition partition) {
    return vanished.contains(partition);
  }

  boolean hasLostAny() {
    return !vanished.isEmpty();
  }

  OpenState of(TopicPartition partition) {
    return new OpenState(
        cleanShutdown,
        recoveryPoints.offset(partition),
        logStartOffsets.offset(partition),
        highWatermarks.offset(partition));
  }

  /** The log start offset of a partition; 0 unless a checksum has confirmed it. */
  long checkedLogStartOffset(TopicPartition partition) {
    return logStartOffsets.checkedOffset(partition);
  }

  /** Decides about a log start offset that was read without a checksum. */
  void settleLogStartOffset(TopicPartition partition, boolean isTrusted) {
    logStartOffsets.settleUnchecked(partition, isTrusted);
  }

  /** Stands for a log that could not be opened, so that a write keeps its offsets as they are. */
  public Checkpointed last(TopicIdPartition id) {
    return new Unopened(id, this);
  }

  private record Unopened(TopicIdPartition id, Checkpoints files) implements Checkpointed {
    @Override
    public long recoveryPoint() {
      return files.recoveryPoints.offset(id.topicPartition());
    }

    @Override
    public long highWatermark() {
      return files.highWatermarks.offset(id.topicPartition());
    }

    @Override
    public long logStartOffset() {
      return files.logStartOffsets.offset(id.topicPartition());
    }

    @Override
    public @Nullable ClosedLog closed() {
      return null;
    }
  }

  /**
   * All logs of the directory. They are listed under the lock of a file, so that a write never
   * brings back the offset of a partition that was deleted meanwhile.
   */
  public interface AllLogs {
    Collection<? extends Checkpointed> list();
  }

  /** Writes the recovery points. */
  public void writeRecoveryPoints(AllLogs logs) {
    recoveryPoints.write(() -> recoveryPointsOfNamed(logs.list()));
  }

  /** Closed logs have not forced the names of their directories; this forces all at once. */
  private Map<TopicPartition, Long> recoveryPointsOfNamed(Collection<? extends Checkpointed> logs) {
    Map<TopicPartition, Long> offsets =
        replacing(recoveryPoints, logs, Checkpointed::recoveryPoint);
    try {
      disk.forceDirectory(directory);
    } catch (IOException e) {
      throw new LogIoException("force", directory, e);
    }
    return offsets;
  }

  /** Writes the high watermarks. */
  public void writeHighWatermarks(AllLogs logs) {
    highWatermarks.write(() -> replacing(highWatermarks, logs.list(), Checkpointed::highWatermark));
  }

  /** Writes the log start offsets. */
  public void writeLogStartOffsets(AllLogs logs) {
    logStartOffsets.write(() -> offsets(logs.list(), Checkpointed::logStartOffset));
  }

  /** Lowers the offsets of truncated or short logs. Required before the next append. */
  public void writeTruncations(Collection<? extends Checkpointed> logs) {
    Map<TopicPartition, Long> offsets = offsets(logs, Checkpointed::recoveryPoint);
    recoveryPoints.lower(offsets);
    highWatermarks.lower(offsets(logs, Checkpointed::highWatermark));
    cleanerOffsets.lower(offsets);
  }

  /** The end of a log's compacted part; 0 if there is none. */
  public long cleanedUpTo(TopicPartition partition) {
    return cleanerOffsets.offset(partition);
  }

  /**
   * Writes the end of a log's compacted part, unless it was truncated or deleted during the
   * compaction.
   */
  public void writeCleaned(LogCompaction cleaning, long cleanedUpToOffset) {
    cleanerOffsets.set(
        cleaning.log().id().topicPartition(), cleanedUpToOffset, cleaning::isCurrent);
  }

  /** Removes the offsets of a partition whose files are gone. */
  public void forget(TopicPartition partition) {
    all().forEach(file -> file.forget(partition));
  }

  /** See {@link OffsetCheckpoint#prepare}. */
  void prepare(TopicPartition partition) {
    all().forEach(file -> file.prepare(partition));
  }

  private List<OffsetCheckpoint> all() {
    return List.of(recoveryPoints, highWatermarks, logStartOffsets, cleanerOffsets);
  }

  /** The next offsets of a file. It keeps those that prove a loss until the journal does. */
  private static Map<TopicPartition, Long> replacing(
      OffsetCheckpoint file,
      Collection<? extends Checkpointed> logs,
      ToLongFunction<Checkpointed> offset) {
    return offsets(
        logs,
        log ->
            log.hasUnjournaledLoss()
                ? file.offset(log.id().topicPartition())
                : offset.applyAsLong(log));
  }

  private static Map<TopicPartition, Long> offsets(
      Collection<? extends Checkpointed> logs, ToLongFunction<Checkpointed> offset) {
    Map<TopicPartition, Long> offsets = new HashMap<>();
    logs.forEach(log -> offsets.put(log.id().topicPartition(), offset.applyAsLong(log)));
    return offsets;
  }
}
