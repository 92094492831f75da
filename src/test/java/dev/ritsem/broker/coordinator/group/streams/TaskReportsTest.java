package dev.ritsem.broker.coordinator.group.streams;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.limit.HeapSize;
import dev.ritsem.broker.coordinator.group.record.AssignedTasks;
import dev.ritsem.broker.coordinator.group.record.StreamsGroupEvent.StreamsGroupCurrentMemberAssignment;
import dev.ritsem.broker.coordinator.group.record.TaskId;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** What a streams group remembers of its members' earlier assignments. */
class TaskReportsTest {
  private final TaskReports reports = new TaskReports();

  /** A member that joins again in another process may find its standby tasks taken. */
  @Test
  void nothingIsKeptOfTasksThatAMemberLosesWithinAnEpoch() {
    StreamsMember many = withStandbys(1_000);
    reports.changed(StreamsMember.unknown("group", "m"), many);
    long holding = HeapSize.of(reports);

    reports.changed(many, withStandbys(0));

    assertThat(HeapSize.of(reports)).isLessThan(holding / 10);
    assertThat(reports.mayBeOutdated(withStandbys(0), many.held())).isTrue();
  }

  private static StreamsMember withStandbys(int count) {
    List<TaskId> tasks = IntStream.range(0, count).mapToObj(n -> new TaskId("0", n)).toList();
    return new StreamsMember(
        "m",
        null,
        new StreamsGroupCurrentMemberAssignment(
            "group",
            "m",
            2,
            0,
            StreamsMember.UNRELEASED_TASKS,
            AssignedTasks.of(List.of(), tasks, List.of()),
            AssignedTasks.NONE,
            Collections.emptySortedMap()),
        AssignedTasks.NONE);
  }
}
