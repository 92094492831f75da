package dev.ritsem.simulation.invariant;

import dev.ritsem.base.ErrorCode;

/**
 * A producer that omits no batch only gets errors after which it repeats the same batch. After
 * OUT_OF_ORDER_SEQUENCE_NUMBER librdkafka would start a new producer epoch and send the records
 * with new sequences, or fail.
 */
public final class RefusedBatchesMayComeAgain implements Invariant {
  @Override
  public void refused(CommittedLog log, long producerId, int baseSequence, ErrorCode error) {
    if (!error.retriable() && !hasExpired(log, producerId, baseSequence)) {
      throw new Violation(
          RefusedBatchesMayComeAgain.class,
          "sequence %d of producer %d in %s is refused with %s"
              .formatted(baseSequence, producerId, log, error));
    }
  }

  /** As in Kafka, a log does not recognize a repeat after {@code producer.id.expiration.ms}. */
  private static boolean hasExpired(CommittedLog log, long producerId, int baseSequence) {
    return log.batches().stream()
        .filter(batch -> batch.producerId() == producerId && batch.baseSequence() == baseSequence)
        .anyMatch(log::hasExpiredProducer);
  }
}
