package dev.ritsem.broker.coordinator.group.assignor;

import dev.ritsem.base.TopicId;
import java.util.Map;
import java.util.SortedSet;

/**
 * A server-side assignor: distributes partitions over the members of a group. Rules for every
 * assignor:
 *
 * <ul>
 *   <li>each partition of a subscribed topic has exactly one owner, which subscribes to the topic;
 *       no other partition is assigned;
 *   <li>each member is in the result, perhaps without partitions;
 *   <li>equal input gives equal output, regardless of the order of members.
 * </ul>
 */
public interface PartitionAssignor {
  /** The name in requests and settings: {@code uniform}, {@code range}. */
  String name();

  /**
   * Computes an assignment.
   *
   * @return the partitions of each member, by member id and topic id
   */
  Map<String, Map<TopicId, SortedSet<Integer>>> assign(GroupSubscription group);
}
