package dev.ritsem.broker.coordinator.group.assignor;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.TopicId;
import dev.ritsem.testing.Seeds;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class UniformAssignorTest {
  private final PartitionAssignor assignor = new UniformAssignor();

  @Test
  void membersWithEqualSubscriptionsDifferByOnePartitionAndAsFewAsPossibleMove() {
    Seeds.forEach(
        UniformAssignorTest.class,
        200,
        seed -> {
          Random random = Seeds.random(seed);
          GroupSubscription group = Groups.random(random, 12, 20, true);
          for (int change = 0; change < 10; change++) {
            Map<String, Map<TopicId, SortedSet<Integer>>> assignment = assignor.assign(group);
            Groups.assertComplete(group, assignment);
            assertEven(assignment);
            assertThat(Groups.kept(group, assignment)).isEqualTo(mostThatCanStay(group));
            group = Groups.changed(random, Groups.after(group, assignment));
          }
        });
  }

  @Test
  void membersWithDifferentSubscriptionsGetTheMostEvenAssignment() {
    Seeds.forEach(
        UniformAssignorTest.class,
        150,
        seed -> {
          Random random = Seeds.random(seed);
          GroupSubscription group = Groups.random(random, 4, 3, false);
          for (int change = 0; change < 3; change++) {
            Map<String, Map<TopicId, SortedSet<Integer>>> assignment = assignor.assign(group);
            Groups.assertComplete(group, assignment);
            assertThat(squares(assignment)).isEqualTo(new Evenest(group).squares());
            group = Groups.changed(random, Groups.after(group, assignment));
          }
        });
  }

  @Test
  void withoutChangesNoPartitionMoves() {
    Seeds.forEach(
        UniformAssignorTest.class,
        200,
        seed -> {
          Random random = Seeds.random(seed);
          GroupSubscription group = Groups.random(random, 10, 12, random.nextBoolean());
          Map<String, Map<TopicId, SortedSet<Integer>>> assignment = assignor.assign(group);
          assertThat(assignor.assign(Groups.after(group, assignment))).isEqualTo(assignment);
        });
  }

  @Test
  void theOrderOfMembersHasNoEffect() {
    Seeds.forEach(
        UniformAssignorTest.class,
        100,
        seed -> {
          Random random = Seeds.random(seed);
          GroupSubscription group = Groups.random(random, 10, 12, random.nextBoolean());
          List<MemberSubscription> shuffled = new ArrayList<>(group.members());
          Collections.shuffle(shuffled, random);
          assertThat(assignor.assign(new GroupSubscription(shuffled, group.partitions())))
              .isEqualTo(assignor.assign(group));
        });
  }

  @Test
  void aGroupWithoutMembersHasAnEmptyAssignment() {
    assertThat(assignor.assign(new GroupSubscription(List.of(), new TreeMap<>()))).isEmpty();
  }

  @Test
  void thousandsOfPartitionsAreSpreadOverMembersThatSubscribeToDifferentTopics() {
    Random random = Seeds.random(1);
    TreeMap<TopicId, Integer> partitions = new TreeMap<>();
    for (int i = 0; i < 50; i++) {
      partitions.put(Groups.topic(i), 100);
    }
    List<MemberSubscription> members = new ArrayList<>();
    for (int i = 0; i < 200; i++) {
      List<TopicId> topics = new ArrayList<>(partitions.keySet());
      Collections.shuffle(topics, random);
      members.add(
          new MemberSubscription(
              "member-" + i, null, java.util.Set.copyOf(topics.subList(0, 10)), Map.of()));
    }
    GroupSubscription group = new GroupSubscription(members, partitions);
    Map<String, Map<TopicId, SortedSet<Integer>>> assignment = assignor.assign(group);
    Groups.assertComplete(group, assignment);
    assertEven(assignment);
  }

  private static void assertEven(Map<String, Map<TopicId, SortedSet<Integer>>> assignment) {
    int most = assignment.values().stream().mapToInt(Groups::load).max().orElse(0);
    int least = assignment.values().stream().mapToInt(Groups::load).min().orElse(0);
    assertThat(most - least).isLessThanOrEqualTo(1);
  }

  /** With equal subscriptions: everybody keeps what the even share allows, some one more. */
  private static int mostThatCanStay(GroupSubscription group) {
    int total = group.partitions().values().stream().mapToInt(Integer::intValue).sum();
    int share = total / group.members().size();
    int larger = total % group.members().size();
    int stay = 0;
    for (MemberSubscription member : group.members()) {
      int had = 0;
      for (Map.Entry<TopicId, ? extends SortedSet<Integer>> topic : member.previous().entrySet()) {
        had += topic.getValue().headSet(group.partitions().get(topic.getKey())).size();
      }
      stay += Math.min(had, share);
      if (had > share && larger > 0) {
        stay++;
        larger--;
      }
    }
    return stay;
  }

  private static long squares(Map<String, Map<TopicId, SortedSet<Integer>>> assignment) {
    return assignment.values().stream()
        .mapToLong(had -> (long) Groups.load(had) * Groups.load(had))
        .sum();
  }

  /** Tries every assignment of a small group. */
  private static final class Evenest {
    private final List<List<Integer>> choices = new ArrayList<>();
    private final int[] loads;
    private long best = Long.MAX_VALUE;

    Evenest(GroupSubscription group) {
      loads = new int[group.members().size()];
      group
          .partitions()
          .forEach((topic, count) -> {
            List<Integer> subscribers = new ArrayList<>();
            for (int i = 0; i < group.members().size(); i++) {
              if (group.members().get(i).topics().contains(topic)) {
                subscribers.add(i);
              }
            }
            for (int partition = 0; partition < count && !subscribers.isEmpty(); partition++) {
              choices.add(subscribers);
            }
          });
    }

    long squares() {
      choose(0, 0);
      return best;
    }

    private void choose(int partition, long sum) {
      if (sum >= best) {
        return;
      }
      if (partition == choices.size()) {
        best = sum;
        return;
      }
      for (int member : choices.get(partition)) {
        long grown = sum + 2L * loads[member] + 1;
        loads[member]++;
        choose(partition + 1, grown);
        loads[member]--;
      }
    }
  }

  @Test
  @Timeout(value = 20, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  @Tag("pre-merge")
  void aPartitionIsNotOfferedToEachOfManyMembers() {
    TopicId topic = new TopicId(1, 1);
    List<MemberSubscription> members = new ArrayList<>();
    for (int i = 0; i <= 50_000; i++) {
      members.add(
          new MemberSubscription("m" + i, null, i == 0 ? Set.of() : Set.of(topic), Map.of()));
    }

    var assigned =
        new UniformAssignor()
            .assign(new GroupSubscription(members, new TreeMap<>(Map.of(topic, 100_000))));

    assertThat(assigned.values().stream().flatMap(topics -> topics.values().stream()))
        .hasSize(50_000)
        .allMatch(partitions -> partitions.size() == 2);
  }
}
