package dev.ritsem.broker.replication;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicIdPartition;
import dev.ritsem.base.WireException;
import dev.ritsem.base.concurrent.Waiter;
import dev.ritsem.base.limit.DirectoryThreads;
import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.broker.log.LogTiering;
import dev.ritsem.broker.log.producer.ProducerListing;
import dev.ritsem.broker.log.read.RemoteLog;
import dev.ritsem.broker.replication.extension.RoleExtension;
import dev.ritsem.broker.replication.role.AppendRequest;
import dev.ritsem.broker.replication.role.AppendResult;
import dev.ritsem.broker.replication.role.MirrorAppend;
import dev.ritsem.broker.replication.role.VerificationGuard;
import dev.ritsem.wire.record.RecordBatch;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A replica of this broker, as other packages use it. All methods may be called from any thread and
 * none blocks. A partition that was found stays valid: after its topic is deleted it answers
 * UNKNOWN_TOPIC_OR_PARTITION to everything, and NOT_LEADER_OR_FOLLOWER after it was moved away.
 */
public interface Partition {
  TopicIdPartition id();

  /** The current state. Takes no lock and sends no message. */
  PartitionView view();

  /** How many committed records a follower does not have yet; 0 of other replicas. */
  default long lag() {
    return 0;
  }

  /** Whether its records are damaged, so that they are not compacted any more. */
  default boolean isUncleanable() {
    return false;
  }

  /** Whether its log is short or damaged, or has committed records that the leader lacks. */
  default boolean isSuspect() {
    return false;
  }

  /** Whether its log is not open, because nothing has used its records for long. */
  default boolean isIdle() {
    return false;
  }

  /** Limits the threads that may wait for the disk of its log directory. */
  default DirectoryThreads threads() {
    return DirectoryThreads.ALL;
  }

  /** Counts the traffic of the topic. */
  BrokerTopicMetrics metrics();

  /** Counts the bytes that clients have read from this replica. */
  LongAdder readBytes();

  /**
   * Refuses a batch that {@link #append} would refuse anyway, before its records are checked.
   *
   * @param batch only its header is read
   * @throws WireException NOT_LEADER_OR_FOLLOWER, KAFKA_STORAGE_ERROR or UNKNOWN_TOPIC_OR_PARTITION
   */
  void checkAppendable(RecordBatch batch);

  /**
   * A batch for this partition was refused before {@link #append}. If its producer will send it
   * again, the batches that are pipelined behind it get the same error.
   */
  void refused(RecordBatch batch, ErrorCode error);

  /**
   * Appends as the leader.
   *
   * @param listener runs exactly once, on any thread, and must not block: it is often the event
   *     loop of the log's owner
   */
  void append(AppendRequest request, Consumer<AppendResult> listener);

  /**
   * Appends as the leader of a mirror, and does not wait for the followers.
   *
   * @return the end of the log; fails with a {@link WireException}
   */
  default CompletionStage<Long> appendMirrored(MirrorAppend read) {
    return CompletableFuture.failedStage(
        new WireException(ErrorCode.NOT_LEADER_OR_FOLLOWER, "This is no mirror"));
  }

  /**
   * Asks the leader's extension. The question runs on the thread of the log's owner, and must not
   * block.
   *
   * @return fails with a {@link WireException} unless this replica leads with such an extension
   */
  <E extends RoleExtension, T> CompletionStage<T> askLeader(
      Class<E> extension, Function<E, CompletionStage<T>> question);

  /**
   * The guard that a transaction's batch must pass before it is appended; see {@link
   * VerificationGuard}. Null if none is needed, because the transaction is already open in this
   * partition, or transactions are not verified.
   *
   * @param account of the client; it shares no guard with others
   * @param baseSequence of the batch; -1 for a batch without a sequence
   * @param adds whether the coordinator must add the partition to the transaction (KIP-890), which
   *     it does even if transactions are not verified
   * @throws WireException the error of an append, if this replica does not lead;
   *     NOT_ENOUGH_REPLICAS if too many transactions are about to begin here
   */
  @Nullable VerificationGuard verificationGuard(
      String account, long producerId, short producerEpoch, int baseSequence, boolean adds);

  /**
   * The idempotent producers that this replica, leader or follower, remembers.
   *
   * @return fails with a {@link WireException} of what an append would be refused with, if the
   *     replica is offline
   */
  CompletionStage<List<ProducerListing>> producers();

  /**
   * Runs a listener when the readable end is no longer the one that was seen, or the replica
   * changed its role or was closed; at once if that is so already.
   *
   * <p>A partition takes a bounded number of waiters ({@code ProgressWaiters#MAX_WAITERS}). Beyond
   * it the listener is never run, so the caller answers at its own deadline.
   *
   * @param seenEndOffset the high watermark, or for read-committed readers the last stable offset,
   *     that the caller found too small
   * @param readCommitted which of the two
   * @param listener runs at most once, on any thread, and must not block
   */
  Waiter awaitProgress(long seenEndOffset, boolean readCommitted, Runnable listener);

  /**
   * Moves the log start offset up, so that older records can no longer be read. Completes when all
   * in-sync replicas have journaled it, so callers need a timeout.
   *
   * @param beforeOffset the first offset to keep; -1 for the high watermark
   * @return never fails exceptionally: errors are part of the result
   */
  CompletionStage<DeleteRecordsResult> deleteRecords(long beforeOffset);

  /**
   * Has readers of old records served from the remote storage, from now on and when the log is
   * opened again.
   */
  default void serveRemote(RemoteLog remote) {}

  /**
   * Decides whether all replicas have the memory for the remote copy of a segment; empty if so.
   *
   * @param self this node
   */
  default Optional<MemoryBudget.Refusal> admitUpload(int sizeInBytes, BrokerId self) {
    return Optional.empty();
  }

  /**
   * Charges the remote segments that the node knows, in place of the last number, also after the
   * replica has ended. For one thread.
   */
  default void chargeRemote(int segments) {}

  /** Does what {@link #chargeRemote} does, for a caller that must not hold the replica. */
  default IntConsumer remoteCharge() {
    return this::chargeRemote;
  }

  /** What tiered storage needs of the log; null if the replica is offline. */
  default @Nullable LogTiering tiering() {
    return null;
  }

  /**
   * Where a follower's log ends; empty if this replica does not lead, or the follower has not
   * fetched in this leader epoch.
   */
  OptionalLong followerEnd(BrokerId follower);
}
