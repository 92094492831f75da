package dev.ritsem.broker.coordinator.group.assignor;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.TopicId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** Random groups for the assignors, and what must be true of every assignment. */
final class Groups {
  private Groups() {}

  static TopicId topic(int number) {
    return new TopicId(7, number);
  }

  /** A group whose members have no partitions yet. */
  static GroupSubscription random(
      Random random, int mostMembers, int mostPartitions, boolean same) {
    int topics = 1 + random.nextInt(4);
    SortedMap<TopicId, Integer> partitions = new TreeMap<>();
    for (int i = 0; i < topics; i++) {
      partitions.put(topic(i), 1 + random.nextInt(mostPartitions));
    }
    List<MemberSubscription> members = new ArrayList<>();
    int count = 1 + random.nextInt(mostMembers);
    for (int i = 0; i < count; i++) {
      Set<TopicId> subscribed = new HashSet<>();
      for (TopicId topic : partitions.keySet()) {
        if (same || random.nextInt(3) > 0) {
          subscribed.add(topic);
        }
      }
      String instance = random.nextInt(4) == 0 ? "instance-" + i : null;
      members.add(new MemberSubscription("member-" + i, instance, subscribed, Map.of()));
    }
    return new GroupSubscription(members, partitions);
  }

  /** The same members, who had this before. */
  static GroupSubscription after(
      GroupSubscription group, Map<String, Map<TopicId, SortedSet<Integer>>> assignment) {
    List<MemberSubscription> members = new ArrayList<>();
    for (MemberSubscription member : group.members()) {
      members.add(
          new MemberSubscription(
              member.memberId(),
              member.instanceId(),
              member.topics(),
              assignment.getOrDefault(member.memberId(), Map.of())));
    }
    return new GroupSubscription(members, group.partitions());
  }

  /** The group after a member joined or left, or topics got partitions. */
  static GroupSubscription changed(Random random, GroupSubscription group) {
    List<MemberSubscription> members = new ArrayList<>(group.members());
    SortedMap<TopicId, Integer> partitions = new TreeMap<>(group.partitions());
    switch (random.nextInt(3)) {
      case 0 -> {
        MemberSubscription model = members.get(random.nextInt(members.size()));
        members.add(
            new MemberSubscription(
                "newcomer-" + random.nextInt(1_000_000), null, model.topics(), Map.of()));
      }
      case 1 -> {
        if (members.size() > 1) {
          members.remove(random.nextInt(members.size()));
        }
      }
      default -> partitions.merge(topic(0), 1 + random.nextInt(3), Integer::sum);
    }
    return new GroupSubscription(members, partitions);
  }

  /** Every subscribed partition has exactly one owner, which subscribes to it; others have none. */
  static void assertComplete(
      GroupSubscription group, Map<String, Map<TopicId, SortedSet<Integer>>> assignment) {
    Map<TopicId, SortedSet<Integer>> owned = new HashMap<>();
    assertThat(assignment.keySet())
        .containsExactlyInAnyOrderElementsOf(
            group.members().stream().map(MemberSubscription::memberId).toList());
    for (MemberSubscription member : group.members()) {
      of(assignment, member.memberId())
          .forEach((topic, partitions) -> {
            assertThat(member.topics()).contains(topic);
            assertThat(partitions).isNotEmpty();
            for (int partition : partitions) {
              assertThat(owned.computeIfAbsent(topic, id -> new TreeSet<>()).add(partition))
                  .as("%s-%d has one owner", topic, partition)
                  .isTrue();
            }
          });
    }
    Map<TopicId, SortedSet<Integer>> wanted = new HashMap<>();
    for (MemberSubscription member : group.members()) {
      for (TopicId topic : member.topics()) {
        SortedSet<Integer> all = new TreeSet<>();
        for (int partition = 0;
            partition < group.partitions().getOrDefault(topic, 0);
            partition++) {
          all.add(partition);
        }
        wanted.put(topic, all);
      }
    }
    assertThat(owned).isEqualTo(wanted);
  }

  /** The assignment of a member; fails if it has none. */
  static Map<TopicId, SortedSet<Integer>> of(
      Map<String, Map<TopicId, SortedSet<Integer>>> assignment, String memberId) {
    return Objects.requireNonNull(assignment.get(memberId), memberId);
  }

  static int load(Map<TopicId, SortedSet<Integer>> partitions) {
    return partitions.values().stream().mapToInt(Set::size).sum();
  }

  /** How many partitions stayed where they were. */
  static int kept(
      GroupSubscription group, Map<String, Map<TopicId, SortedSet<Integer>>> assignment) {
    int kept = 0;
    for (MemberSubscription member : group.members()) {
      for (Map.Entry<TopicId, SortedSet<Integer>> topic :
          of(assignment, member.memberId()).entrySet()) {
        Set<Integer> same = new HashSet<>(topic.getValue());
        SortedSet<Integer> before = member.previous().get(topic.getKey());
        same.retainAll(before == null ? Set.of() : before);
        kept += same.size();
      }
    }
    return kept;
  }
}
