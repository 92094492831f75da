package dev.ritsem.client;

/**
 * A decision about each record that can never be stored: too large, not serialisable, no such
 * topic, or rejected by the broker. A record that may have been stored (no response within {@code
 * delivery.timeout.ms}) is none of these: it always fails the stream.
 */
@FunctionalInterface
public interface RejectionPolicy {
  /** Decides about one record. Called on the thread of the stream; must not block. */
  Decision decide(RejectedRecord rejection);

  /** What happens to the record and its stream. */
  sealed interface Decision {}

  /** The stream fails with the cause of the rejection. */
  record Stop() implements Decision {}

  /** The stream continues without the record; its result has the cause. */
  record Skip() implements Decision {}

  /**
   * The record is sent to another topic, with the cause in its headers ({@link DeadLetters}), and
   * the stream continues when it is acknowledged there. If that fails, the stream fails.
   */
  record ToTopic(String topic) implements Decision {}

  /** Fails the stream: the default. */
  static RejectionPolicy stop() {
    return rejection -> new Stop();
  }

  /** Continues without the record. */
  static RejectionPolicy skip() {
    return rejection -> new Skip();
  }

  /** Sends the record to this topic, with the cause in its headers. */
  static RejectionPolicy deadLetter(String topic) {
    return rejection -> new ToTopic(topic);
  }
}
