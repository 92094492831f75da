package dev.ritsem.broker.coordinator;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.SystemTopics;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.base.TransactionEnd;
import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.replication.Partition;
import dev.ritsem.broker.replication.Replicas;
import dev.ritsem.broker.replication.role.AppendRequest;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Writes the markers that end transactions in partitions led by this broker. For a partition of
 * group offsets its coordinator does it, because its groups depend on the result. Thread-safe; does
 * not block.
 */
public final class TransactionEnds {
  /**
   * A marker that is not committed by then must not hold up those of other transactions. The
   * transaction coordinator sends it again, so one that waited longer would only pile up.
   */
  public static final int COMMIT_MS_MAX = 3_000;

  private final Replicas replicas;
  private final Coordinators<?, ?> groups;
  private final Clock clock;

  /**
   * @param groups the coordinators of the topic {@link SystemTopics#CONSUMER_OFFSETS}
   */
  public TransactionEnds(Replicas replicas, Coordinators<?, ?> groups, Clock clock) {
    this.replicas = replicas;
    this.groups = groups;
    this.clock = clock;
  }

  /**
   * Ends a producer's transaction in one partition.
   *
   * @return never fails; NONE when the marker is on all in-sync replicas. Final errors are
   *     INVALID_PRODUCER_EPOCH (the producer has a newer epoch), TRANSACTION_COORDINATOR_FENCED
   *     (there is a newer coordinator) and INVALID_TOPIC_EXCEPTION (the topic does not allow
   *     transactions). After UNKNOWN_TOPIC_OR_PARTITION, NOT_LEADER_OR_FOLLOWER,
   *     NOT_ENOUGH_REPLICAS, NOT_ENOUGH_REPLICAS_AFTER_APPEND, REQUEST_TIMED_OUT and
   *     KAFKA_STORAGE_ERROR the caller retries with the partition's current leader
   */
  public CompletionStage<ErrorCode> end(TopicPartition partition, TransactionEnd end) {
    return switch (partition.topic()) {
      case SystemTopics.CONSUMER_OFFSETS ->
          groups
              .endTransaction(partition.partition(), end)
              .exceptionally(fault -> ErrorCode.UNKNOWN_SERVER_ERROR)
              .thenApply(TransactionEnds::transactionError);
      case SystemTopics.TRANSACTION_STATE ->
          CompletableFuture.completedFuture(ErrorCode.INVALID_TOPIC_EXCEPTION);
      default -> append(partition, end);
    };
  }

  /** Translates errors of a group coordinator into those of a partition leader. */
  private static ErrorCode transactionError(ErrorCode error) {
    return switch (error) {
      case COORDINATOR_NOT_AVAILABLE,
          COORDINATOR_LOAD_IN_PROGRESS,
          NOT_COORDINATOR,
          FENCED_LEADER_EPOCH ->
          ErrorCode.NOT_LEADER_OR_FOLLOWER;
      default -> error;
    };
  }

  private CompletionStage<ErrorCode> append(TopicPartition name, TransactionEnd end) {
    Partition partition = replicas.find(name);
    if (partition == null) {
      return CompletableFuture.completedFuture(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
    }
    CompletableFuture<ErrorCode> done = new CompletableFuture<>();
    partition.append(
        AppendRequest.ending(end, clock.nowMs(), COMMIT_MS_MAX, AppendRequest.ANY_EPOCH),
        result -> done.complete(result.error()));
    return done;
  }
}
