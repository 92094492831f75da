package dev.ritsem.client.internal.producer;

import dev.ritsem.base.ProducerIdAndEpoch;
import org.apache.kafka.common.TopicPartition;

/** The transaction of a producer core (KIP-98, KIP-890). */
public interface ProducerTransaction {
  String transactionalId();

  /**
   * The producer id and epoch for batches; NONE before there is one. Changes only while all batches
   * are acknowledged.
   */
  ProducerIdAndEpoch producer();

  /** A record was added to a batch of this partition; the first of all begins a transaction. */
  void appended(TopicPartition partition);

  /** Whether batches of this partition can be sent now. */
  boolean isOpen(TopicPartition partition);

  /** A batch of this partition is being sent. */
  void sending(TopicPartition partition);

  /** The highest version of produce requests that belong to the transaction. */
  short produceVersionMax();
}
