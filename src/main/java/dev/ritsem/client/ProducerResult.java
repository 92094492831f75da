package dev.ritsem.client;

import java.util.Optional;
import org.apache.kafka.clients.producer.ProducerRecord;

/**
 * The result of sending a record: it is acknowledged or, if the {@link RejectionPolicy} lets the
 * stream continue, rejected.
 *
 * @param partition the partition of the record; -1 if it was rejected before it had one
 * @param offset the offset of the record; -1 if it was rejected or the broker did not return one
 *     ({@code acks=0}, or a retry of a batch that the broker stored long ago)
 * @param timestampMs the stored timestamp, in milliseconds since 1970; -1 if there is none
 * @param passThrough the value that came in with the record
 * @param rejection why the record can never be stored; empty if it is acknowledged. If many records
 *     of one batch are rejected for different reasons, the later ones have only the general text of
 *     their error
 */
public record ProducerResult<K, V, P>(
    ProducerRecord<K, V> record,
    int partition,
    long offset,
    long timestampMs,
    P passThrough,
    Optional<RuntimeException> rejection) {
  /** The topic of the record. */
  public String topic() {
    return record.topic();
  }

  /** Whether the record is stored, as {@code acks} demands. */
  public boolean isAcknowledged() {
    return rejection.isEmpty();
  }
}
