package dev.ritsem.broker.coordinator.transaction;

import dev.ritsem.broker.coordinator.transaction.record.TransactionMetadata;
import dev.ritsem.broker.coordinator.transaction.record.TransactionState;

/**
 * An entry in the response to ListTransactions.
 *
 * @param startMs start of the transaction, ms since the epoch; -1 if there was none yet
 * @param lastUpdateMs time of the last change, ms since the epoch
 */
public record TransactionListing(
    String transactionalId,
    long producerId,
    TransactionState state,
    long startMs,
    long lastUpdateMs) {
  static TransactionListing of(String transactionalId, TransactionMetadata metadata) {
    return new TransactionListing(
        transactionalId,
        metadata.producerId(),
        metadata.state(),
        metadata.startMs(),
        metadata.lastUpdateMs());
  }
}
