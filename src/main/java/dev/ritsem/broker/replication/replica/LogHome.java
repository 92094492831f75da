package dev.ritsem.broker.replication.replica;

import dev.ritsem.base.limit.DirectoryThreads;
import dev.ritsem.broker.log.Log;
import dev.ritsem.broker.log.compaction.LogCompaction;
import dev.ritsem.broker.log.directory.DiskReserve;
import dev.ritsem.broker.log.repair.LogRepair;
import dev.ritsem.wire.transport.BoundedLog;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/** The log directory of one replica, as the owner of the log needs it: {@code ReplicaDirectory}. */
public interface LogHome {
  /**
   * Opens the log on another thread; creates it if there is none.
   *
   * @param decided the journaled state: the manifest, and a leader epoch of this replica that may
   *     have to be added to the log's leader epochs
   */
  CompletionStage<Log> open(ReplicaHandle partition, ReplicaState decided);

  /**
   * Lowers the recovery point of a truncated log, so that the next start scans the records that are
   * appended afterwards. Blocks, or ends later: logs that wait share one write.
   */
  CompletionStage<Void> checkpointTruncation(Log log);

  /** The end of the log's compacted part in the checkpoint; 0 if there is none. */
  long cleanedUpTo(Log log);

  /** Writes the end of the log's compacted part, unless the log was truncated meanwhile. Blocks. */
  void checkpointCleaned(LogCompaction cleaning, long cleanedUpToOffset);

  /** Runs reads that may wait for the disk, a few at a time. Topic prefixes take turns. */
  Executor reads(String topic);

  /** Limits all blocking tasks of the directory's logs together. */
  DirectoryThreads threads();

  /** Runs the flushes for which appends wait, and those of closed segments. */
  FlushRounds flushes();

  /** Runs truncations and index rebuilds. */
  ReplayThreads replays();

  /** The free space of the disk. */
  DiskReserve reserve();

  /** Where logs say what retention has deleted. Beyond a few lines a second, it only counts. */
  BoundedLog deletions();

  /** Closes and repairs a log, which is {@linkplain #open opened} next. Blocks, or ends later. */
  CompletionStage<Void> repair(Log log, LogRepair repair);

  /** Deletes a log. Blocks. */
  void delete(Log log);
}
