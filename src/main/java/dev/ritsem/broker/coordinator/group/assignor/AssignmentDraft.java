package dev.ritsem.broker.coordinator.group.assignor;

import dev.ritsem.base.TopicId;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** A mutable assignment under construction. Each partition has at most one owner. */
final class AssignmentDraft {
  private final Map<String, Map<TopicId, SortedSet<Integer>>> byMember = new HashMap<>();
  private final Map<String, Integer> loads = new HashMap<>();
  private final Map<TopicId, @Nullable String[]> owners = new HashMap<>();

  AssignmentDraft(GroupSubscription group) {
    for (MemberSubscription member : group.members()) {
      byMember.put(member.memberId(), new HashMap<>());
      loads.put(member.memberId(), 0);
    }
    group.partitions().forEach((topic, count) -> owners.put(topic, new String[count]));
  }

  int load(String member) {
    return loads.getOrDefault(member, 0);
  }

  boolean isOwned(TopicId topic, int partition) {
    return owners(topic)[partition] != null;
  }

  /** The member's partitions by topic; a live view. */
  Map<TopicId, SortedSet<Integer>> of(String member) {
    return byMember.getOrDefault(member, Map.of());
  }

  void give(String member, TopicId topic, int partition) {
    @Nullable String[] topicOwners = owners(topic);
    if (topicOwners[partition] != null) {
      throw new IllegalStateException(
          topic + "-" + partition + " would have two owners: " + topicOwners[partition]);
    }
    topicOwners[partition] = member;
    byMember
        .computeIfAbsent(member, id -> new HashMap<>())
        .computeIfAbsent(topic, id -> new TreeSet<>())
        .add(partition);
    loads.merge(member, 1, Integer::sum);
  }

  void take(String member, TopicId topic, int partition) {
    if (!member.equals(owners(topic)[partition])) {
      throw new IllegalStateException(member + " does not own " + topic + "-" + partition);
    }
    owners(topic)[partition] = null;
    Objects.requireNonNull(of(member).get(topic)).remove(partition);
    loads.merge(member, -1, Integer::sum);
  }

  /** The final assignment, without empty topics. */
  Map<String, Map<TopicId, SortedSet<Integer>>> finish() {
    byMember.values().forEach(topics -> topics.values().removeIf(Set::isEmpty));
    return byMember;
  }

  private @Nullable String[] owners(TopicId topic) {
    @Nullable String[] topicOwners = owners.get(topic);
    if (topicOwners == null) {
      throw new IllegalStateException("topic " + topic + " does not exist");
    }
    return topicOwners;
  }
}
