package dev.ritsem.broker.coordinator.transaction;

import dev.ritsem.base.ProducerIdAndEpoch;

/** The response to {@link InitTransaction}: the producer's identity. */
public record InitTransactionResult(long producerId, short producerEpoch) {
  /**
   * Nothing was done, because the request needs a new producer id. {@link TransactionCoordinator}
   * allocates one and retries, so that clients never receive this.
   */
  static final InitTransactionResult PRODUCER_ID_NEEDED = of(ProducerIdAndEpoch.NONE);

  static InitTransactionResult of(ProducerIdAndEpoch producer) {
    return new InitTransactionResult(producer.producerId(), producer.producerEpoch());
  }
}
