package dev.ritsem.broker.coordinator.group.streams;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.broker.coordinator.group.record.AssignedTasks;
import dev.ritsem.broker.coordinator.group.record.TaskId;
import dev.ritsem.broker.coordinator.group.streams.TaskAssignmentInput.Member;
import dev.ritsem.testing.CollidingNames;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Names that members choose. The timeouts catch work that depends on them for each task. */
@Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ExpensiveTaskAssignmentsTest {
  private static final int TASKS = 100_000;
  private static final int LONG = 32_000;

  @Test
  void longTagsAreNotComparedForEachTask() {
    List<String> tags = IntStream.range(0, 30).mapToObj(i -> "t" + i).toList();

    assertAllAssigned(1, 2, tags, 3, 40);
  }

  @Test
  @Tag("pre-merge")
  void longProcessIdsAreNotComparedForEachTask() {
    assertAllAssigned(1, 2, List.of(), 200, LONG);
  }

  @Test
  void subtopologiesWithEqualHashesAreAssignedQuickly() {
    assertAllAssigned(1_000, 0, List.of(), 1, 40);
  }

  @Test
  @Timeout(value = 8, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  @Tag("pre-merge")
  void theLargestTopologyIsAssignedQuicklyToMembersOfOneRack() {
    assertAllAssigned(1_000, 2, List.of("rack"), 100, 40);
  }

  @Test
  @Tag("pre-merge")
  void positionsOfMembersWithEqualHashesAreDescribedQuickly() {
    TaskPositions positions = new TaskPositions();
    for (int i = 0; i < 60_000; i++) {
      positions.report(CollidingNames.of(i, 249), Map.of(), null);
    }

    assertThat(positions.all()).hasSize(60_000);
  }

  private static void assertAllAssigned(
      int subtopologies, int replicas, List<String> tags, int members, int processLength) {
    SortedMap<String, Integer> tasks = new TreeMap<>();
    for (int i = 0; i < subtopologies; i++) {
      tasks.put(CollidingNames.of(i, TaskId.ID_LENGTH_MAX), TASKS / subtopologies);
    }
    List<Member> all =
        IntStream.range(0, members).mapToObj(i -> member(i, processLength, tags)).toList();

    Map<String, AssignedTasks> assigned =
        StickyTaskAssignor.assign(
            new TaskAssignmentInput(tasks, tasks.keySet(), replicas, tags, 2, all));

    assertThat(assigned.values().stream().flatMap(AssignedTasks::all).count())
        .isEqualTo((1L + replicas) * TASKS);
  }

  private static Member member(int number, int processLength, List<String> tags) {
    Map<String, String> values = new HashMap<>();
    tags.forEach(tag -> values.put(tag, CollidingNames.of(0, LONG)));
    return new Member(
        CollidingNames.of(number, 249),
        CollidingNames.of(number, processLength),
        values,
        AssignedTasks.NONE,
        true,
        Set.of());
  }
}
