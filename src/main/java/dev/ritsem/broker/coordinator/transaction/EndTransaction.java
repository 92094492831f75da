package dev.ritsem.broker.coordinator.transaction;

import dev.ritsem.base.ProducerIdAndEpoch;
import dev.ritsem.broker.coordinator.ResponseCallback;
import dev.ritsem.broker.coordinator.transaction.record.TransactionMetadata;

/**
 * Ends a producer's transaction (EndTxn). The response is sent when the decision is committed; the
 * markers are written afterwards. Fails with
 *
 * <ul>
 *   <li>INVALID_PRODUCER_ID_MAPPING if the transactional id is unknown or has another producer id;
 *   <li>PRODUCER_FENCED if the epoch is neither the newest nor that of a retried request;
 *   <li>INVALID_TXN_STATE if there is no transaction, or it ended the other way;
 *   <li>CONCURRENT_TRANSACTIONS while a transaction is ending; retriable.
 * </ul>
 *
 * @param transactionVersion of the client: from 2 on every end raises the epoch, a retry has the
 *     epoch before, and an abort is valid without a transaction (KIP-890)
 * @param freshProducerId an unused producer id, or -1: see {@link
 *     EndTransactionResult#PRODUCER_ID_NEEDED}
 */
public record EndTransaction(
    String transactionalId,
    long producerId,
    short producerEpoch,
    boolean committed,
    int transactionVersion,
    long freshProducerId,
    ResponseCallback<EndTransactionResult> reply)
    implements TransactionRequest {
  /** A client's request, without a new producer id. */
  public EndTransaction(
      String transactionalId,
      long producerId,
      short producerEpoch,
      boolean committed,
      int transactionVersion,
      ResponseCallback<EndTransactionResult> reply) {
    this(
        transactionalId,
        producerId,
        producerEpoch,
        committed,
        transactionVersion,
        TransactionMetadata.NO_PRODUCER_ID,
        reply);
  }

  ProducerIdAndEpoch producer() {
    return new ProducerIdAndEpoch(producerId, producerEpoch);
  }

  /** Copies the request with a new producer id and another callback. */
  EndTransaction with(long offeredProducerId, ResponseCallback<EndTransactionResult> otherReply) {
    return new EndTransaction(
        transactionalId,
        producerId,
        producerEpoch,
        committed,
        transactionVersion,
        offeredProducerId,
        otherReply);
  }
}
