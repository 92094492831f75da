package dev.ritsem.broker.coordinator.group.assignor;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.TopicId;
import dev.ritsem.testing.CollidingNames;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Large groups of members with long IDs and equal hashes. The timeouts catch products. */
@Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("pre-merge")
class ExpensiveAssignmentsTest {
  @Test
  void theStepsOfBalancingDoNotDependOnMemberIds() {
    assertAllAssigned(
        new UniformAssignor(), topics(2, 10_000), 10_000, i -> Set.of(Groups.topic(i % 2)));
  }

  @Test
  void aSharedSubscriptionIsNotReadForEachMember() {
    SortedMap<TopicId, Integer> topics = topics(30_000, 1);
    Set<TopicId> all = Set.copyOf(topics.keySet());

    assertAllAssigned(new UniformAssignor(), topics, 30_000, i -> all);
    assertAllAssigned(new RangeAssignor(), topics, 30_000, i -> all);
  }

  @Test
  void rangesAreNotOfferedToMembersOfOtherTopics() {
    assertAllAssigned(new RangeAssignor(), topics(50_000, 1), 50_000, i -> Set.of(Groups.topic(i)));
  }

  private static SortedMap<TopicId, Integer> topics(int count, int partitions) {
    SortedMap<TopicId, Integer> topics = new TreeMap<>();
    IntStream.range(0, count).forEach(i -> topics.put(Groups.topic(i), partitions));
    return topics;
  }

  private static void assertAllAssigned(
      PartitionAssignor assignor,
      SortedMap<TopicId, Integer> topics,
      int members,
      IntFunction<Set<TopicId>> subscription) {
    List<MemberSubscription> all =
        IntStream.range(0, members)
            .mapToObj(i ->
                new MemberSubscription(
                    CollidingNames.of(i, 249), null, subscription.apply(i), Map.of()))
            .toList();

    var assigned = assignor.assign(new GroupSubscription(all, topics));

    assertThat(assigned.values().stream().mapToInt(Groups::load).sum())
        .isEqualTo(topics.values().stream().mapToInt(count -> count).sum());
  }
}
