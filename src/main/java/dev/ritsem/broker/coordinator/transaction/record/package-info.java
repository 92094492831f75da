/**
 * The records of the transaction coordinator: {@link
 * dev.ritsem.broker.coordinator.transaction.record.TransactionEvent} has the events of a
 * transactional id, {@link dev.ritsem.broker.coordinator.transaction.record.TransactionMetadata}
 * its state and all valid changes, {@link
 * dev.ritsem.broker.coordinator.transaction.record.TransactionRecordFormat} the format in {@code
 * __transaction_state}. It is Kafka's, so that Kafka's tools can read this log and Ritsem can read
 * Kafka's.
 *
 * <p>Start reading at {@link dev.ritsem.broker.coordinator.transaction.record.TransactionMetadata}.
 */
@NullMarked
package dev.ritsem.broker.coordinator.transaction.record;

import org.jspecify.annotations.NullMarked;
