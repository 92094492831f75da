package dev.ritsem.broker.coordinator.transaction;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.ProducerIdAndEpoch;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.coordinator.transaction.record.TransactionMetadata;

/** Checks that a request comes from the newest producer of its transactional id. */
final class ProducerFencing {
  private ProducerFencing() {}

  /**
   * @throws WireException INVALID_PRODUCER_ID_MAPPING, PRODUCER_FENCED
   */
  static void requireNewest(
      String transactionalId, ProducerIdAndEpoch producer, TransactionMetadata current) {
    if (producer.producerId() != current.producerId()) {
      throw unknownProducer(transactionalId);
    }
    // No marker could end a transaction in the epoch above those of clients.
    if (producer.producerEpoch() != current.producerEpoch()
        || producer.producerEpoch() > TransactionMetadata.LAST_CLIENT_EPOCH) {
      throw fenced(transactionalId, producer);
    }
  }

  static WireException unknownProducer(String transactionalId) {
    return new WireException(
        ErrorCode.INVALID_PRODUCER_ID_MAPPING,
        "The producer id is not currently assigned to the transactional id " + transactionalId);
  }

  static WireException fenced(String transactionalId, ProducerIdAndEpoch producer) {
    return new WireException(
        ErrorCode.PRODUCER_FENCED,
        "Producer epoch %s of transactional id %s is not the current epoch"
            .formatted(producer.producerEpoch(), transactionalId));
  }

  static WireException concurrent(String transactionalId) {
    return new WireException(
        ErrorCode.CONCURRENT_TRANSACTIONS,
        "A transaction of %s is still completing".formatted(transactionalId));
  }
}
