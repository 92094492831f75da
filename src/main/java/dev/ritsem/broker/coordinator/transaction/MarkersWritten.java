package dev.ritsem.broker.coordinator.transaction;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.base.limit.HashedCopy;
import dev.ritsem.broker.coordinator.ResponseCallback;
import java.util.Set;

/**
 * Reports partitions that have a transaction's marker or were deleted. With the last one the
 * transaction is complete. NONE means that the report is final: it is committed, or the transaction
 * no longer belongs to this coordinator. After any error except NOT_COORDINATOR the sender reports
 * again.
 *
 * @param number of the {@link PendingMarkers}; late reports of another decision are ignored
 */
public record MarkersWritten(
    String transactionalId,
    long number,
    Set<TopicPartition> partitions,
    ResponseCallback<ErrorCode> reply)
    implements TransactionRequest {
  public MarkersWritten {
    partitions = HashedCopy.of(partitions);
  }

  /** Reports all partitions of these markers. */
  public static MarkersWritten all(PendingMarkers markers, ResponseCallback<ErrorCode> reply) {
    return new MarkersWritten(
        markers.transactionalId(), markers.number(), markers.partitions(), reply);
  }
}
