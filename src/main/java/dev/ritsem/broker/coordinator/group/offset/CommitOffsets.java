package dev.ritsem.broker.coordinator.group.offset;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.ProducerIdAndEpoch;
import dev.ritsem.base.TopicId;
import dev.ritsem.broker.coordinator.ResponseCallback;
import dev.ritsem.broker.coordinator.group.type.CommitterIdentity;
import dev.ritsem.broker.coordinator.group.type.GroupRequest;
import dev.ritsem.broker.replication.role.VerificationGuard;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A commit of offsets, by itself (OffsetCommit) or in a transaction (TxnOffsetCommit). The response
 * has one error per partition, in the order of the request. The whole commit fails if the
 * committer's identity is not valid: see {@link
 * dev.ritsem.broker.coordinator.group.type.CommitValidator#checkCommit}. An unknown group gives
 * GROUP_ID_NOT_FOUND, before version 9 ILLEGAL_GENERATION.
 *
 * @param retentionMs retention of the offsets; {@link #BROKERS_RETENTION} from version 5 on
 * @param producer of the transaction, or {@link ProducerIdAndEpoch#NONE}
 * @param guard proves that the transaction was verified for the group's partition; null if it needs
 *     none
 */
public record CommitOffsets(
    String groupId,
    CommitterIdentity committer,
    long retentionMs,
    ProducerIdAndEpoch producer,
    @Nullable VerificationGuard guard,
    List<Partition> partitions,
    ResponseCallback<List<ErrorCode>> reply)
    implements GroupRequest {
  /** Uses the setting offsets.retention.minutes. */
  public static final long BROKERS_RETENTION = -1L;

  public CommitOffsets {
    partitions = List.copyOf(partitions);
    if (committer.transactional() != producer.isPresent()) {
      throw new IllegalArgumentException("a transactional commit requires a producer: " + producer);
    }
  }

  /** A commit without a guard: outside of transactions, or in one that is already open here. */
  public CommitOffsets(
      String groupId,
      CommitterIdentity committer,
      long retentionMs,
      ProducerIdAndEpoch producer,
      List<Partition> partitions,
      ResponseCallback<List<ErrorCode>> reply) {
    this(groupId, committer, retentionMs, producer, null, partitions, reply);
  }

  /**
   * The offset of one partition.
   *
   * @param topicId {@link TopicId#ZERO} if unknown
   * @param offset the next one to read
   * @param leaderEpoch of the last consumed record; -1 if unknown (KIP-320)
   * @param metadata the client's string; may be empty
   */
  public record Partition(
      String topic,
      TopicId topicId,
      int partition,
      long offset,
      int leaderEpoch,
      String metadata) {}
}
