package dev.ritsem.broker.coordinator.group.type;

import dev.ritsem.base.TopicId;

/**
 * The check for each partition of an accepted commit. A member that is one epoch behind may commit
 * partitions that it still owns, but not those assigned since (KIP-1251).
 */
@FunctionalInterface
public interface PartitionCommitValidator {
  /** Accepts every partition. */
  PartitionCommitValidator OPEN = (topic, topicId, partition) -> {};

  /**
   * Throws if the partition must not be committed.
   *
   * @param topicId {@link TopicId#ZERO} if the request has only topic names
   * @throws dev.ritsem.base.WireException fails the whole commit
   */
  void check(String topic, TopicId topicId, int partition);
}
