package dev.ritsem.broker.coordinator.group.consumer;

import dev.ritsem.base.TopicId;
import java.util.List;
import java.util.Map;

/**
 * A member's report of its owned partitions, and what it means for those that are missing.
 *
 * <p>A report only has partitions that the member has finished adding. From the response until the
 * end of the rebalance callback they are missing, although the member will own them. The Java
 * client does so in two cases: it does not know the topic of an id yet and first acknowledges only
 * known ones; or a heartbeat failed and the next one has all fields. So a missing partition counts
 * as revoked only if the member has reported it since its assignment, or has just joined.
 *
 * @param partitions the reported partitions
 * @param occasion the reason of the report
 * @param confirmed assigned partitions, also pending revocation, that it has reported since their
 *     assignment
 */
record OwnedPartitionsReport(
    Map<TopicId, List<Integer>> partitions, Occasion occasion, HeldPartitions confirmed) {
  /** The reason of a report. */
  enum Occasion {
    /** The member joins and has released all earlier partitions. */
    JOIN,
    /** The member has applied its last assignment, as far as it could. */
    CHANGE,
    /** A heartbeat failed, so the member may have missed its last assignment. */
    DOUBT
  }

  /** Whether any of these is in the report. */
  boolean hasAny(HeldPartitions held) {
    return held.containsAny(partitions);
  }

  /** Whether all of these are in the report. */
  boolean hasAll(HeldPartitions held) {
    return held.among(partitions).equals(held);
  }

  /**
   * Whether the member has added all of these; those that are missing in the report are then free.
   */
  boolean hasAddedAll(HeldPartitions held) {
    return occasion == Occasion.JOIN
        || held.where((topic, n) -> !isConfirmed(held, topic, n)).isEmpty();
  }

  private boolean isConfirmed(HeldPartitions held, TopicId topic, int partition) {
    Integer since = held.epochOf(topic, partition);
    return since != null && since.equals(confirmed.epochOf(topic, partition));
  }
}
