package dev.ritsem.client;

import org.apache.kafka.common.KafkaException;

/**
 * The failure of a conditional append that may have been stored, or may still be stored. Repeating
 * the append with the same expected sequence number is safe: at most one attempt is stored.
 */
public final class UnknownOutcomeException extends KafkaException {
  private static final long serialVersionUID = 1L;

  /** An unknown outcome, with the error that prevented the client from determining it. */
  public UnknownOutcomeException(Throwable cause) {
    super("the append may or may not be stored: " + cause.getMessage(), cause);
  }
}
