package dev.ritsem.wire.routing;

import dev.ritsem.base.limit.OperationLimit;
import dev.ritsem.base.limit.PeakMemory;
import dev.ritsem.wire.protocol.WireRecords;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.AbortedTransaction;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.Errors;

/**
 * A partition of the response to {@link RecordRequests#fetch}, copied out of memory that is used
 * again.
 *
 * @param errorCode the partition's
 * @param diverges whether the leader's log has other records before the fetch offset (KIP-595)
 * @param lastStableOffset the start of the first open transaction, or the high watermark
 * @param aborted transactions among the batches; none if uncommitted records were requested
 */
public record FetchedBatches(
    short errorCode,
    boolean diverges,
    ByteBuffer batches,
    long highWatermark,
    long lastStableOffset,
    List<AbortedTransaction> aborted) {

  /** A topic's owner decides how large its batches are, and many readers may copy one at once. */
  private static final long BYTES_MAX = Math.max(8 << 20, OperationLimit.FETCHED_BATCHES.bytes());

  /** The batches, in a view that the caller may consume. */
  @Override
  public ByteBuffer batches() {
    return batches.duplicate();
  }

  /** Copies the partitions of a response about one topic, by number, and releases its records. */
  public static Map<Integer, FetchedBatches> byPartition(FetchResponseData response) {
    try {
      Map<Integer, FetchedBatches> partitions = new HashMap<>();
      for (FetchResponseData.FetchableTopicResponse topic : response.responses()) {
        topic.partitions().forEach(one -> partitions.put(one.partitionIndex(), copy(one)));
      }
      return partitions;
    } finally {
      WireRecords.releaseAll(response);
    }
  }

  /**
   * Copies the only partition of a response, and releases its records.
   *
   * @return with the error code of the response if that has one, and with THROTTLING_QUOTA_EXCEEDED
   *     if it has no partition
   */
  public static FetchedBatches only(FetchResponseData response) {
    Map<Integer, FetchedBatches> partitions = byPartition(response);
    if (response.errorCode() != Errors.NONE.code()) {
      return refused(response.errorCode());
    }
    return partitions.values().stream()
        .findFirst()
        .orElseGet(() -> refused(Errors.THROTTLING_QUOTA_EXCEEDED.code()));
  }

  /**
   * The same for a service, with MESSAGE_TOO_LARGE for more than a sixteenth of the heap.
   *
   * @throws PeakMemory.NoMemoryNow if the copy has to wait
   */
  public static FetchedBatches onlyIfSmall(FetchResponseData response, PeakMemory memory) {
    long bytes = sizeOf(response);
    if (bytes > BYTES_MAX) {
      WireRecords.releaseAll(response);
      return refused(Errors.MESSAGE_TOO_LARGE.code());
    }
    try {
      memory.hold(PeakMemory.Buffer.STORED, bytes);
    } catch (PeakMemory.NoMemoryNow e) {
      WireRecords.releaseAll(response);
      throw e;
    }
    return only(response);
  }

  /** The bytes that a copy of a response's records takes. */
  public static long sizeOf(FetchResponseData response) {
    return response.responses().stream()
        .flatMap(topic -> topic.partitions().stream())
        .mapToLong(partition -> partition.records() == null ? 0 : partition.records().sizeInBytes())
        .sum();
  }

  /** These batches; throws Kafka's exception for the error code if there is one. */
  public FetchedBatches orThrow() {
    Errors.forCode(errorCode).maybeThrow();
    return this;
  }

  private static FetchedBatches refused(short errorCode) {
    return copy(new PartitionData().setErrorCode(errorCode));
  }

  private static FetchedBatches copy(PartitionData partition) {
    return new FetchedBatches(
        partition.errorCode(),
        partition.divergingEpoch().epoch() >= 0,
        WireRecords.copyOf(partition.records()),
        partition.highWatermark(),
        partition.lastStableOffset(),
        Objects.requireNonNullElse(partition.abortedTransactions(), List.of()));
  }
}
