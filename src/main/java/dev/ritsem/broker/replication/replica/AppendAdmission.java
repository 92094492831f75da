package dev.ritsem.broker.replication.replica;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.SystemTopics;
import dev.ritsem.base.WireException;
import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.base.limit.OperationLimit;
import dev.ritsem.broker.log.Log;
import dev.ritsem.broker.log.directory.DiskReserve;
import dev.ritsem.broker.log.directory.DiskReserve.Writer;
import dev.ritsem.broker.replication.role.AppendRequest;
import dev.ritsem.broker.replication.role.AppendRequest.Requester;
import dev.ritsem.broker.replication.role.MirrorAppend;
import dev.ritsem.wire.record.BatchIterator;
import dev.ritsem.wire.record.RecordBatch;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Whether a leader has the memory and the disk space for an append. All clients retry the errors
 * that it gives for a shortage; after THROTTLING_QUOTA_EXCEEDED librdkafka would give up. Used by
 * the log's owner.
 */
final class AppendAdmission {
  private static final String DISK_IS_FULL =
      "The leader's disk is full. Writes resume when retention or a deletion has freed space";

  /** Followers and readers within the node hold whole batches, outside of the budget. */
  private final long batchBytesMax;

  private final LogMemory memory;
  private final Supplier<List<BrokerId>> followers;
  private final DiskReserve reserve;
  private final boolean isOfBrokers;

  /** Why an append is refused. */
  record Refusal(ErrorCode error, String message) {}

  AppendAdmission(ReplicaHandle partition, Supplier<List<BrokerId>> followers) {
    this(partition, followers, OperationLimit.STORED_BATCH.bytes());
  }

  AppendAdmission(ReplicaHandle partition, Supplier<List<BrokerId>> followers, long batchBytesMax) {
    this.batchBytesMax = batchBytesMax;
    this.memory = partition.logMemory();
    this.followers = followers;
    this.reserve = partition.home().reserve();
    this.isOfBrokers = SystemTopics.isManagedByBrokers(partition.id().topic());
  }

  /** Null if the append may go ahead. */
  @Nullable Refusal refusalOf(AppendRequest request, Log log) {
    RecordBatch first = request.firstBatch();
    String account = request.account();
    // A delayed record is acknowledged already, perhaps by a node with a larger heap.
    if (first.sizeInBytes() > batchBytesMax && !first.isDelivered()) {
      return new Refusal(ErrorCode.MESSAGE_TOO_LARGE, tooLarge(first));
    }
    if (!first.isControl() && (account != null || !isOfBrokers)) {
      MemoryBudget.Refusal refusal = memory.admit(request, log, followers).orElse(null);
      if (refusal != null) {
        return new Refusal(ErrorCode.NOT_ENOUGH_REPLICAS, refusal.message());
      }
    }
    Writer writer = isOfBrokers ? Writer.COORDINATOR : Writer.PRODUCER;
    // Without its marker a transaction would block consumers and compaction.
    if (first.isControl() || reserve.take(writer, request.batches().buffer().remaining())) {
      return null;
    }
    // A coordinator takes a storage error for the loss of its partition, and delayed delivery
    // would read its state again.
    return new Refusal(
        request.requester() == Requester.CLIENT
            ? ErrorCode.KAFKA_STORAGE_ERROR
            : ErrorCode.NOT_ENOUGH_REPLICAS,
        DISK_IS_FULL);
  }

  /**
   * The same for the batches of a mirror.
   *
   * @throws WireException if they must wait
   */
  void check(MirrorAppend read, Log log) {
    for (RecordBatch batch : BatchIterator.over(read.batches().duplicate())) {
      if (batch.sizeInBytes() > batchBytesMax) {
        throw new WireException(ErrorCode.MESSAGE_TOO_LARGE, tooLarge(batch));
      }
      if (memory.lacksRoomForMirrored(batch, log)) {
        throw new WireException(
            ErrorCode.NOT_ENOUGH_REPLICAS,
            "The leader has no memory for more producer IDs. Increase its heap");
      }
    }
    if (read.batches().hasRemaining()
        && !reserve.take(Writer.PRODUCER, read.batches().remaining())) {
      throw new WireException(ErrorCode.KAFKA_STORAGE_ERROR, DISK_IS_FULL);
    }
  }

  private String tooLarge(RecordBatch batch) {
    return "A batch of %s bytes is too large: the limit is %s, a 32nd of the node's heap"
        .formatted(batch.sizeInBytes(), batchBytesMax);
  }
}
