package dev.ritsem.broker.coordinator.group.assignor;

import dev.ritsem.base.TopicId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;

/**
 * Kafka's range assignor: each member receives a range of consecutive partitions of each topic that
 * it subscribes to. Range sizes of a topic differ by at most one, larger ones first. Members keep
 * the same order in all topics, so topics with equal partition counts and subscribers are
 * co-partitioned, which joins rely on.
 *
 * <p>Members that had partitions keep their order and new members follow them, so that a restart
 * moves nothing.
 */
final class RangeAssignor implements PartitionAssignor {
  private static final Comparator<MemberSubscription> BY_NAME =
      Comparator.<MemberSubscription>comparingInt(member -> member.instanceId() == null ? 1 : 0)
          .thenComparing(
              member -> member.instanceId() == null ? member.memberId() : member.instanceId())
          .thenComparing(MemberSubscription::memberId);

  @Override
  public String name() {
    return "range";
  }

  @Override
  public Map<String, Map<TopicId, SortedSet<Integer>>> assign(GroupSubscription group) {
    AssignmentDraft draft = new AssignmentDraft(group);
    List<MemberSubscription> members = ordered(group.members());
    Map<TopicId, List<MemberSubscription>> byTopic = new HashMap<>();
    if (!members.isEmpty() && group.homogeneous()) {
      members.get(0).topics().forEach(topic -> byTopic.put(topic, members));
    } else {
      for (MemberSubscription member : members) {
        member
            .topics()
            .forEach(
                topic -> byTopic.computeIfAbsent(topic, first -> new ArrayList<>()).add(member));
      }
    }
    for (Map.Entry<TopicId, Integer> topic : group.partitions().entrySet()) {
      List<MemberSubscription> subscribers = byTopic.getOrDefault(topic.getKey(), List.of());
      if (!subscribers.isEmpty()) {
        giveRanges(draft, topic.getKey(), topic.getValue(), subscribers);
      }
    }
    return draft.finish();
  }

  /** Reads each previous assignment once, not for each comparison. */
  private static List<MemberSubscription> ordered(List<MemberSubscription> members) {
    return members.stream()
        .sorted(BY_NAME)
        .map(member -> Map.entry(lowestPrevious(member), member))
        .sorted(Map.Entry.comparingByKey())
        .map(Map.Entry::getValue)
        .toList();
  }

  private static void giveRanges(
      AssignmentDraft draft, TopicId topic, int partitions, List<MemberSubscription> subscribers) {
    int size = partitions / subscribers.size();
    int larger = partitions % subscribers.size();
    int next = 0;
    for (int i = 0; next < partitions; i++) {
      int end = next + size + (i < larger ? 1 : 0);
      while (next < end) {
        draft.give(subscribers.get(i).memberId(), topic, next++);
      }
    }
  }

  /** The member's previous position; members without one sort last. */
  private static int lowestPrevious(MemberSubscription member) {
    return member.previous().values().stream()
        .filter(partitions -> !partitions.isEmpty())
        .mapToInt(partitions -> partitions.first())
        .min()
        .orElse(Integer.MAX_VALUE);
  }
}
