package dev.ritsem.broker.coordinator.group.assignor;

import dev.ritsem.base.TopicId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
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
    for (MemberSubscription member : members) {
      if (!partitions.keySet().containsAll(member.topics())) {
        throw new IllegalArgumentException(
            "member " + member.memberId() + " subscribes to a topic that does not exist");
      }
    }
  }

  boolean homogeneous() {
    return members.stream().map(MemberSubscription::topics).distinct().count() <= 1;
  }

  /** Whether the partition exists. */
  boolean exists(TopicId topic, int partition) {
    Integer count = partitions.get(topic);
    return count != null && partition >= 0 && partition < count;
  }
}
