package dev.ritsem.broker.coordinator.transaction;

import dev.ritsem.base.TopicPartition;
import dev.ritsem.broker.coordinator.transaction.record.TransactionMetadata;
import dev.ritsem.broker.coordinator.transaction.record.TransactionState;
import java.util.Set;

/**
 * An entry in the response to DescribeTransactions.
 *
 * @param startMs start of the transaction, ms since the epoch; -1 if there was none yet
 * @param partitions of an open or prepared transaction, in order
 */
public record TransactionDescription(
    String transactionalId,
    TransactionState state,
    int timeoutMs,
    long startMs,
    long producerId,
    short producerEpoch,
    Set<TopicPartition> partitions) {
  static TransactionDescription of(String transactionalId, TransactionMetadata metadata) {
    return new TransactionDescription(
        transactionalId,
        metadata.state(),
        metadata.timeoutMs(),
        metadata.startMs(),
        metadata.producerId(),
        metadata.producerEpoch(),
        metadata.partitions());
  }
}
