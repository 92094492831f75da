/**
 * The transaction coordinator: the producer of each transactional id, the partitions of its open
 * transaction, and how it ends (KIP-98, KIP-360, KIP-890). Request handlers use {@link
 * dev.ritsem.broker.coordinator.transaction.TransactionCoordinator}; a {@link
 * dev.ritsem.broker.coordinator.transaction.TransactionStateMachine} is one transactional id. Its
 * state is stored as {@code record.TransactionEvent}s in {@code __transaction_state}, in Kafka's
 * format. After a decision is committed, {@link
 * dev.ritsem.broker.coordinator.transaction.MarkerSender} writes the markers; if the coordinator
 * moves, the next one continues.
 *
 * <p>Owns the settings {@code transaction.*}, {@code transactional.id.*} and {@code
 * add.partitions.to.txn.*}. No Akka, clock or threads; the runtime in {@code coordinator} provides
 * them. Start reading at {@link dev.ritsem.broker.coordinator.transaction.TransactionStateMachine}.
 */
@NullMarked
package dev.ritsem.broker.coordinator.transaction;

import org.jspecify.annotations.NullMarked;
