package dev.ritsem.broker.coordinator.transaction;

import dev.ritsem.broker.coordinator.ResponseCallback;

/**
 * Describes a transactional id (DescribeTransactions). Fails with TRANSACTIONAL_ID_NOT_FOUND if it
 * is unknown.
 */
public record DescribeTransaction(
    String transactionalId, ResponseCallback<TransactionDescription> reply)
    implements TransactionRequest {}
