package dev.ritsem.broker.replication;

import akka.Done;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.base.limit.DirectoryThreads;
import dev.ritsem.broker.log.directory.DiskReserve;
import dev.ritsem.broker.replication.fetch.FollowerFetchTargets;
import dev.ritsem.wire.calls.VerificationStatus;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * All replicas of this broker. They follow the cluster's metadata image: a replica that it assigns
 * to this broker is created, opened and given its role; others are deleted. Lookups take no lock.
 */
public interface Replicas {
  /** The replica by topic name, or null if this broker has none. */
  @Nullable Partition find(TopicPartition topicPartition);

  /** The replica by topic id, or null if this broker has none. */
  @Nullable Partition find(TopicId topicId, int partition);

  /** The same replicas, for the followers on other brokers. */
  FollowerFetchTargets followerFetchTargets();

  /**
   * A snapshot of all replicas, in no particular order; the same object until a replica comes or
   * goes.
   */
  Collection<? extends Partition> all();

  /**
   * The heap that past use has left, which idle replicas keep too: the counters of their topics and
   * the journal's index, which includes deleted replicas until their entries are gone.
   */
  long historyBytes();

  /** Counts the traffic of all topics. */
  BrokerTopicMetrics metrics();

  /** Counts verified bytes, damage and repairs. */
  RepairMetrics repairMetrics();

  /**
   * Reports on the requested verification of a topic's replicas. A broker verifies one log at a
   * time. While it does, a request adds only replicas that earlier requests did not include.
   *
   * @param topic null for all
   * @param start whether to request the verification first
   */
  CompletionStage<VerificationStatus> verify(@Nullable String topic, boolean start);

  /** Whether a log directory of this broker has failed: nothing in it is served or written. */
  boolean isOffline(Path logDirectory);

  /**
   * The replicas of a log directory that have no files there yet, because nothing has used them.
   */
  Collection<TopicPartition> withoutFiles(Path logDirectory);

  /**
   * Moves a replica to another log directory of this broker, while it is in use (KIP-113).
   *
   * @param logDirectory an absolute path
   * @return NONE if the move has begun; REPLICA_NOT_AVAILABLE if there is no replica yet, which
   *     will be created there; or why the directory cannot take it
   */
  CompletionStage<ErrorCode> move(TopicPartition partition, Path logDirectory);

  /**
   * Completes when every replica of the image that was current at the start has its role or has
   * failed to open.
   */
  CompletionStage<Done> ready();

  /**
   * Completes when every replica has its role of the metadata image of this version or a later one,
   * or has failed: the leaders of that image lead.
   */
  CompletionStage<Done> following(long imageVersion);

  /**
   * Stops in order: new appends are refused, waiting ones answered, logs are flushed and closed
   * with their producer snapshots, checkpoints written, and each log directory that had no failure
   * marked as cleanly shut down.
   */
  CompletionStage<Done> close();

  /** Closes the files of the logs that are still open, as a crash would. After the last actor. */
  void abandon();

  /** Starts to measure the free space of the log directories; see {@link DiskReserve}. */
  void measureFreeSpace();

  /** The log directories that refuse the records of producers. */
  List<Path> fullDirectories();

  /** Limits the threads of work that is queued before its log directory is known. */
  default DirectoryThreads threadsOfAnyDirectory() {
    return DirectoryThreads.ALL;
  }
}
