package dev.ritsem.broker.coordinator.group.assignor;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.TopicId;
import dev.ritsem.testing.Seeds;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class RangeAssignorTest {
  private final PartitionAssignor assignor = new RangeAssignor();

  @Test
  void eachMemberGetsConsecutivePartitionsOfEachTopicAndDiffersByOneAtMost() {
    Seeds.forEach(
        RangeAssignorTest.class,
        200,
        seed -> {
          Random random = Seeds.random(seed);
          GroupSubscription group = Groups.random(random, 8, 12, random.nextBoolean());
          for (int change = 0; change < 5; change++) {
            Map<String, Map<TopicId, SortedSet<Integer>>> assignment = assignor.assign(group);
            Groups.assertComplete(group, assignment);
            assertRanges(group, assignment);
            group = Groups.changed(random, Groups.after(group, assignment));
          }
        });
  }

  @Test
  void topicsOfEqualSizeAreAligned() {
    TreeMap<TopicId, Integer> partitions = new TreeMap<>();
    partitions.put(Groups.topic(1), 7);
    partitions.put(Groups.topic(2), 7);
    List<MemberSubscription> members = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      members.add(
          new MemberSubscription(
              "member-" + i, null, Set.of(Groups.topic(1), Groups.topic(2)), Map.of()));
    }
    Map<String, Map<TopicId, SortedSet<Integer>>> assignment =
        assignor.assign(new GroupSubscription(members, partitions));
    assertThat(Groups.of(assignment, "member-0").get(Groups.topic(1))).containsExactly(0, 1, 2);
    assertThat(assignment.values())
        .allSatisfy(
            had -> assertThat(had.get(Groups.topic(1))).isEqualTo(had.get(Groups.topic(2))));
  }

  @Test
  void aStaticMemberWithANewIdKeepsItsPartitions() {
    TreeMap<TopicId, Integer> partitions = new TreeMap<>(Map.of(Groups.topic(1), 9));
    List<MemberSubscription> members = new ArrayList<>();
    for (String id : List.of("z", "m", "a")) {
      members.add(new MemberSubscription(id, "instance-" + id, Set.of(Groups.topic(1)), Map.of()));
    }
    GroupSubscription group = new GroupSubscription(members, partitions);
    Map<String, Map<TopicId, SortedSet<Integer>>> before = assignor.assign(group);
    List<MemberSubscription> restarted = new ArrayList<>();
    for (MemberSubscription member : group.members()) {
      restarted.add(
          new MemberSubscription(
              member.memberId().equals("a") ? "zz" : member.memberId(),
              member.instanceId(),
              member.topics(),
              Groups.of(before, member.memberId())));
    }
    Map<String, Map<TopicId, SortedSet<Integer>>> after =
        assignor.assign(new GroupSubscription(restarted, partitions));
    assertThat(after.get("zz")).isEqualTo(before.get("a"));
    assertThat(after.get("m")).isEqualTo(before.get("m"));
    assertThat(after.get("z")).isEqualTo(before.get("z"));
  }

  @Test
  void withoutChangesNoPartitionMoves() {
    Seeds.forEach(
        RangeAssignorTest.class,
        100,
        seed -> {
          GroupSubscription group = Groups.random(Seeds.random(seed), 8, 12, true);
          Map<String, Map<TopicId, SortedSet<Integer>>> assignment = assignor.assign(group);
          assertThat(assignor.assign(Groups.after(group, assignment))).isEqualTo(assignment);
        });
  }

  private static void assertRanges(
      GroupSubscription group, Map<String, Map<TopicId, SortedSet<Integer>>> assignment) {
    for (TopicId topic : group.partitions().keySet()) {
      int least = Integer.MAX_VALUE;
      int most = 0;
      for (MemberSubscription member : group.members()) {
        if (!member.topics().contains(topic)) {
          continue;
        }
        SortedSet<Integer> had =
            Groups.of(assignment, member.memberId()).getOrDefault(topic, new TreeSet<>());
        least = Math.min(least, had.size());
        most = Math.max(most, had.size());
        if (!had.isEmpty()) {
          assertThat(had.last() - had.first() + 1).isEqualTo(had.size());
        }
      }
      assertThat(most - Math.min(least, most)).isLessThanOrEqualTo(1);
    }
  }
}
