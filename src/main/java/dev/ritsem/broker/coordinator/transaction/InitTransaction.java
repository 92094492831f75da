package dev.ritsem.broker.coordinator.transaction;

import dev.ritsem.base.ProducerIdAndEpoch;
import dev.ritsem.broker.coordinator.ResponseCallback;
import dev.ritsem.broker.coordinator.transaction.record.TransactionMetadata;

/**
 * Initializes a producer (InitProducerId with a transactional id): raises the epoch, which fences
 * every earlier producer. Aborts an open transaction first. Fails with
 *
 * <ul>
 *   <li>CONCURRENT_TRANSACTIONS while a transaction of the id is ending; retriable;
 *   <li>PRODUCER_FENCED if the request has a producer id (KIP-360) and there is a newer producer;
 *   <li>INVALID_TRANSACTION_TIMEOUT if it is not positive or above {@code
 *       transaction.max.timeout.ms};
 *   <li>TRANSACTIONAL_ID_AUTHORIZATION_FAILED, UNSUPPORTED_VERSION for two-phase commit (KIP-939)
 *       if it is disabled, and for keeping a prepared transaction.
 * </ul>
 *
 * @param timeoutMs the timeout of its transactions
 * @param producerId of a producer that continues after an error; otherwise -1
 * @param producerEpoch of the same producer; otherwise -1
 * @param enableTwoPhase whether its transactions have no timeout
 * @param keepPrepared whether to keep an open transaction
 * @param freshProducerId an unused producer id, or -1: see {@link
 *     InitTransactionResult#PRODUCER_ID_NEEDED}
 * @param lowestUsableId a new producer does not inherit an id below it
 */
public record InitTransaction(
    String transactionalId,
    int timeoutMs,
    long producerId,
    short producerEpoch,
    boolean enableTwoPhase,
    boolean keepPrepared,
    long freshProducerId,
    long lowestUsableId,
    ResponseCallback<InitTransactionResult> reply)
    implements TransactionRequest {
  /** A client's request, without a new producer id. */
  public InitTransaction(
      String transactionalId,
      int timeoutMs,
      ProducerIdAndEpoch claimed,
      boolean enableTwoPhase,
      boolean keepPrepared,
      ResponseCallback<InitTransactionResult> reply) {
    this(
        transactionalId,
        timeoutMs,
        claimed.producerId(),
        claimed.producerEpoch(),
        enableTwoPhase,
        keepPrepared,
        TransactionMetadata.NO_PRODUCER_ID,
        0,
        reply);
  }

  /** Whether the request has the producer's earlier identity. */
  boolean isClaimed() {
    return producerId != TransactionMetadata.NO_PRODUCER_ID;
  }

  /** Copies the request with what the allocator of ids says, and another callback. */
  InitTransaction with(
      long offeredProducerId, long lowestId, ResponseCallback<InitTransactionResult> otherReply) {
    return new InitTransaction(
        transactionalId,
        timeoutMs,
        producerId,
        producerEpoch,
        enableTwoPhase,
        keepPrepared,
        offeredProducerId,
        lowestId,
        otherReply);
  }
}
