package dev.ritsem.broker.coordinator.group.share;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.TopicId;
import dev.ritsem.testing.Seeds;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SortedSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SimpleAssignorTest {
  private static final TopicId TOPIC = new TopicId(1, 1);

  @ParameterizedTest
  @CsvSource({"3,2,1 2", "1,3,1 1 1", "2,3,1 1 2", "4,4,1 1 1 1", "0,2,0 0"})
  void membersGetAsManyPartitionsAsAtApacheKafka(int partitions, int members, String counts) {
    Map<String, Map<TopicId, SortedSet<Integer>>> assigned = assign(partitions, members, Map.of());

    assertThat(assigned.values().stream().map(SimpleAssignorTest::count).sorted())
        .containsExactlyElementsOf(
            List.of(counts.split(" ")).stream().map(Integer::valueOf).toList());
  }

  @Test
  void everyPartitionHasAMemberAndNoneTooMany() {
    Seeds.forEach(
        getClass(),
        200,
        seed -> {
          Random random = Seeds.random(seed);
          Map<String, Map<TopicId, SortedSet<Integer>>> assigned = Map.of();
          for (int change = 0; change < 5; change++) {
            int partitions = 1 + random.nextInt(12);
            int members = 1 + random.nextInt(12);
            assigned = assign(partitions, members, assigned);
            Map<Integer, Integer> readers = new HashMap<>();
            assigned
                .values()
                .forEach(topics ->
                    topics.values().stream()
                        .flatMap(Collection::stream)
                        .forEach(partition -> readers.merge(partition, 1, Integer::sum)));
            int sharing = (members + partitions - 1) / partitions;
            assertThat(readers).hasSize(partitions);
            assertThat(readers.values())
                .allSatisfy(count -> assertThat(count).isBetween(1, sharing));
          }
        });
  }

  @Test
  void anEvenAssignmentStays() {
    Map<String, Map<TopicId, SortedSet<Integer>>> before = assign(6, 3, Map.of());

    assertThat(assign(6, 3, before)).isEqualTo(before);
  }

  @Test
  @Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void manyPartitionsAreNotSearchedForEachOfThem() {
    assertThat(assign(100_000, 2, Map.of()).values()).allMatch(topics -> count(topics) == 50_000);
  }

  @Test
  @Timeout(value = 8, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void manyPartitionsAreNotSearchedForEachMember() {
    assertThat(assign(100_000, 10_000, assign(100_000, 10_000, Map.of())).values())
        .allMatch(topics -> count(topics) == 10);
  }

  private static int count(Map<TopicId, SortedSet<Integer>> topics) {
    return topics.values().stream().mapToInt(Set::size).sum();
  }

  private static Map<String, Map<TopicId, SortedSet<Integer>>> assign(
      int partitions, int members, Map<String, Map<TopicId, SortedSet<Integer>>> before) {
    Map<String, Set<TopicId>> subscriptions = new HashMap<>();
    IntStream.range(0, members).forEach(i -> subscriptions.put("m" + i, Set.of(TOPIC)));
    return SimpleAssignor.assign(
        subscriptions, Map.of(TOPIC, IntStream.range(0, partitions).boxed().toList()), before);
  }
}
