package dev.ritsem.node.internal.memory;

import dev.ritsem.broker.metadata.topic.TopicNames;

/**
 * The estimated memory of a replica, in bytes. The paths of its files and the names of its actors
 * repeat the name of its topic, so the longest name counts 1.8 times as much as a short one.
 */
final class ReplicaSize {
  private static final long ACTIVE_BYTES = 20_000;
  private static final long IDLE_BYTES = 3_000;

  /** The sizes above include a name of this length. */
  private static final int SHORT_NAME_CHARS = 24;

  /** With a wide margin: a new leader with one segment has about 20 copies of the name. */
  private static final long ACTIVE_BYTES_PER_CHAR = 72;

  static final long ACTIVE_BYTES_MAX = active(TopicNames.LENGTH_MAX);

  static long active(String topic) {
    // The controller has an error of its own for a longer name.
    return active(Math.min(topic.length(), TopicNames.LENGTH_MAX));
  }

  static long idle(String topic) {
    return active(topic) * IDLE_BYTES / ACTIVE_BYTES;
  }

  private static long active(int nameChars) {
    return ACTIVE_BYTES + Math.max(0, nameChars - SHORT_NAME_CHARS) * ACTIVE_BYTES_PER_CHAR;
  }

  private ReplicaSize() {}
}
