package dev.ritsem.broker.coordinator.group.assignor;

import dev.ritsem.base.TopicId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The members of a group and the topics that they subscribe to.
 *
 * @param members ordered by id
 * @param partitions partition count of each subscribed topic
 */
public record GroupSubscription(
    List<MemberSubscription> members, SortedMap<TopicId, Integer> partitions) {
  public GroupSubscription {
    List<MemberSubscription> ordered = new ArrayList<>(members);
    ordered.sort(Comparator.comparing(MemberSubscription::memberId));
    members = List.copyOf(ordered);
    partitions = new TreeMap<>(partitions);
    if (!topicSets(members).stream().allMatch(new HashSet<>(partitions.keySet())::containsAll)) {
      throw new IllegalArgumentException("a member subscribes to a topic that does not exist");
    }
  }

  /** The members' sets of topics. A set that several of them share is returned once. */
  public static List<Set<TopicId>> topicSets(List<MemberSubscription> members) {
    Set<Set<TopicId>> seen = Collections.newSetFromMap(new IdentityHashMap<>());
    return members.stream().map(MemberSubscription::topics).filter(seen::add).toList();
  }

  /** Whether all members subscribe to the same topics. */
  public boolean homogeneous() {
    List<Set<TopicId>> sets = topicSets(members);
    return sets.stream().allMatch(topics -> topics.equals(sets.get(0)));
  }

  /** Whether the partition exists. */
  boolean exists(TopicId topic, int partition) {
    Integer count = partitions.get(topic);
    return count != null && partition >= 0 && partition < count;
  }
}
