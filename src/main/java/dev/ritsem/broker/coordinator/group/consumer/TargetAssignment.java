package dev.ritsem.broker.coordinator.group.consumer;

import dev.ritsem.base.TopicId;
import dev.ritsem.broker.coordinator.group.assignor.Assignors;
import dev.ritsem.broker.coordinator.group.assignor.GroupSubscription;
import dev.ritsem.broker.coordinator.group.assignor.MemberSubscription;
import dev.ritsem.broker.coordinator.group.assignor.PartitionAssignor;
import dev.ritsem.broker.coordinator.group.record.ConsumerGroupEvent;
import dev.ritsem.broker.coordinator.group.record.ConsumerGroupEvent.ConsumerGroupTargetAssignmentMember;
import dev.ritsem.broker.coordinator.group.record.ConsumerGroupEvent.ConsumerGroupTargetAssignmentMetadata;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;

/**
 * The target assignment of a group's members, computed for its present epoch.
 *
 * @param size how many members, subscribed topics and partitions it covers
 * @param changed the members with a new target
 */
record TargetAssignment(
    int epoch, long size, SortedMap<String, Map<TopicId, SortedSet<Integer>>> changed) {
  /**
   * If subscriptions differ, assignors visit each topic of each member. So many of these quick
   * steps count as one partition.
   */
  private static final int VISITS_PER_PARTITION = 10;

  static TargetAssignment of(
      ConsumerGroupState state, GroupSubscriptions subscriptions, String assignorName) {
    PartitionAssignor assignor = Assignors.find(assignorName);
    if (assignor == null) {
      throw new IllegalStateException("unknown assignor " + assignorName);
    }
    List<MemberSubscription> members = new ArrayList<>();
    SortedMap<TopicId, Integer> partitions = new TreeMap<>();
    for (Member member : state.members()) {
      members.add(
          new MemberSubscription(
              member.id(), member.instanceId(), subscriptions.topicIds(member), member.target()));
    }
    long size = members.size();
    for (Set<TopicId> topics : GroupSubscription.topicSets(members)) {
      size += topics.size();
      topics.forEach(topic -> partitions.computeIfAbsent(topic, subscriptions::partitions));
    }
    GroupSubscription group = new GroupSubscription(members, partitions);
    if (!group.homogeneous()) {
      size += members.stream().mapToLong(one -> one.topics().size()).sum() / VISITS_PER_PARTITION;
    }
    Map<String, Map<TopicId, SortedSet<Integer>>> targets = assignor.assign(group);
    SortedMap<String, Map<TopicId, SortedSet<Integer>>> changed = new TreeMap<>();
    for (Member member : state.members()) {
      Map<TopicId, SortedSet<Integer>> target = targets.getOrDefault(member.id(), Map.of());
      if (!target.equals(member.target())) {
        changed.put(member.id(), target);
      }
    }
    size += partitions.values().stream().mapToLong(count -> count).sum();
    return new TargetAssignment(state.epoch(), size, changed);
  }

  /** Its events: first the members, then the epoch that makes them valid. */
  List<ConsumerGroupEvent> events(String groupId, long nowMs) {
    List<ConsumerGroupEvent> events = new ArrayList<>();
    changed.forEach((memberId, target) ->
        events.add(new ConsumerGroupTargetAssignmentMember(groupId, memberId, target)));
    events.add(new ConsumerGroupTargetAssignmentMetadata(groupId, epoch, nowMs));
    return events;
  }
}
