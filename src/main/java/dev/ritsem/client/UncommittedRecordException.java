package dev.ritsem.client;

import org.apache.kafka.common.KafkaException;

/**
 * A record that was emitted and never committed, so that no later offset of its partition can be.
 * The message names the partition and the offset.
 */
public final class UncommittedRecordException extends KafkaException {
  private static final long serialVersionUID = 1L;

  private static final String ADVICE =
      ". If the stream drops records on purpose and preserves their order (filter,"
          + " collect), commit with CommitOrder.CUMULATIVE";

  public UncommittedRecordException(String message) {
    super(message + ADVICE);
  }
}
