package dev.ritsem.multijvm.differential;

import java.util.List;

/**
 * The names that one scenario uses. No other scenario has them, so scenarios do not disturb each
 * other.
 *
 * @param prefix with which each of them begins
 */
record Names(String prefix) {
  /** Whether this scenario has made up the name; odd ones have another sign instead of the dash. */
  boolean include(String name) {
    int dash = prefix.length() - 1;
    return name.startsWith(prefix.substring(0, dash))
        && name.length() > dash
        && "-._".indexOf(name.charAt(dash)) >= 0;
  }

  /** A topic of two partitions with records. */
  String topic() {
    return prefix + "topic";
  }

  /** A compacted topic of one partition without records. */
  String compacted() {
    return prefix + "compacted";
  }

  /** A topic that was deleted. */
  String deleted() {
    return prefix + "deleted";
  }

  /** A topic that never was. */
  String missing() {
    return prefix + "missing";
  }

  List<String> topics() {
    return List.of(topic(), compacted(), deleted(), missing());
  }

  /** A group of the classic protocol. */
  String classicGroup() {
    return prefix + "classic";
  }

  /** A group of the consumer protocol (KIP-848). */
  String consumerGroup() {
    return prefix + "consumer";
  }

  /** A group that has only committed offsets. */
  String simpleGroup() {
    return prefix + "simple";
  }

  String transactionalId() {
    return prefix + "transactional";
  }

  /** A user who may have SCRAM credentials. */
  String user() {
    return prefix + "user";
  }
}
