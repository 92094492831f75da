package dev.ritsem.broker.coordinator.transaction;

import dev.ritsem.base.ProducerIdAndEpoch;

/** The response to {@link EndTransaction}: the producer's identity for its next transaction. */
public record EndTransactionResult(long producerId, short producerEpoch) {
  /**
   * Nothing was done, because the request needs a new producer id. {@link TransactionCoordinator}
   * allocates one and retries, so that clients never receive this.
   */
  static final EndTransactionResult PRODUCER_ID_NEEDED = of(ProducerIdAndEpoch.NONE);

  static EndTransactionResult of(ProducerIdAndEpoch producer) {
    return new EndTransactionResult(producer.producerId(), producer.producerEpoch());
  }
}
