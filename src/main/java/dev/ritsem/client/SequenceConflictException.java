package dev.ritsem.client;

import org.apache.kafka.common.KafkaException;

/**
 * The failure of a conditional append whose key has a different last sequence number than expected.
 * None of its records is stored, now or later.
 */
public final class SequenceConflictException extends KafkaException {
  private static final long serialVersionUID = 1L;

  private final long lastSequence;

  /** A conflict between the expected and the actual last sequence number of a key. */
  public SequenceConflictException(long expectedSequence, long lastSequence) {
    super(
        "expected the key's last sequence number to be %s, but it is %s"
            .formatted(expectedSequence, lastSequence));
    this.lastSequence = lastSequence;
  }

  /** The key's last sequence number when the broker refused the append; 0 if it had no records. */
  public long lastSequence() {
    return lastSequence;
  }
}
