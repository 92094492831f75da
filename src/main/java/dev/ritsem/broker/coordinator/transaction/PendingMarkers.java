package dev.ritsem.broker.coordinator.transaction;

import dev.ritsem.base.TopicPartition;
import dev.ritsem.base.TransactionEnd;
import dev.ritsem.base.limit.HashedCopy;
import java.util.Set;

/**
 * The markers of a committed decision.
 *
 * @param producerEpoch in the markers; from transaction version 2 on above the producer's own
 * @param coordinatorEpoch a partition refuses markers of an older one
 * @param transactionVersion of the client; determines how a partition compares epochs (KIP-1228)
 * @param partitions at least one
 * @param number identifies the decision: before transaction version 2 the next one may be equal in
 *     all other fields
 * @param account of the producer, as far as it is known; accounts take turns
 */
public record PendingMarkers(
    String transactionalId,
    long producerId,
    short producerEpoch,
    boolean committed,
    int coordinatorEpoch,
    int transactionVersion,
    Set<TopicPartition> partitions,
    long number,
    String account) {
  public PendingMarkers {
    partitions = HashedCopy.of(partitions);
  }

  /** The marker for each partition. */
  public TransactionEnd end() {
    return new TransactionEnd(
        producerId, producerEpoch, coordinatorEpoch, committed, (short) transactionVersion);
  }
}
