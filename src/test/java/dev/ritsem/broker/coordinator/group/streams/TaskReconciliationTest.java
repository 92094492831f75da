package dev.ritsem.broker.coordinator.group.streams;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.broker.coordinator.group.record.AssignedTasks;
import dev.ritsem.broker.coordinator.group.record.StreamsGroupEvent;
import dev.ritsem.broker.coordinator.group.record.StreamsGroupEvent.StreamsGroupCurrentMemberAssignment;
import dev.ritsem.broker.coordinator.group.record.StreamsGroupEvent.StreamsGroupMemberMetadata;
import dev.ritsem.broker.coordinator.group.record.StreamsGroupEvent.StreamsGroupTargetAssignmentMember;
import dev.ritsem.broker.coordinator.group.record.TaskId;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class TaskReconciliationTest {
  private static final String GROUP = "app";
  private static final AssignedTasks STANDBY =
      AssignedTasks.of(List.of(), List.of(new TaskId("0", 0)), List.of());
  private static final AssignedTasks ACTIVE = StreamsGroupDriver.active("0_0");

  private StreamsGroupState state = StreamsGroupState.NONE;

  @Test
  void aStandbyTaskBecomesActiveInAnotherThreadAfterItsProcessHasClosedTheCopy() {
    member("one", AssignedTasks.NONE, ACTIVE);
    member("two", STANDBY, AssignedTasks.NONE);

    assertThat(step("one", null).assigned()).as("the copy is open").isEqualTo(AssignedTasks.NONE);
    assertThat(step("two", null).pendingRevocation()).isEqualTo(STANDBY);
    assertThat(step("one", null).assigned()).as("not confirmed").isEqualTo(AssignedTasks.NONE);
    assertThat(step("two", AssignedTasks.NONE).state()).isEqualTo(StreamsMember.STABLE);
    assertThat(step("one", null).assigned()).isEqualTo(ACTIVE);
  }

  @Test
  void aStandbyTaskBecomesActiveInTheSameThreadAtOnce() {
    member("one", STANDBY, ACTIVE);

    assertThat(step("one", null).assigned()).isEqualTo(ACTIVE);
  }

  /** Adds a thread of the only process. */
  private void member(String id, AssignedTasks current, AssignedTasks target) {
    replay(
        new StreamsGroupMemberMetadata(
            GROUP,
            id,
            null,
            null,
            "client",
            "/127.0.0.1",
            1_000,
            0,
            "process",
            null,
            new TreeMap<>()));
    replay(
        new StreamsGroupCurrentMemberAssignment(
            GROUP, id, 1, 0, StreamsMember.STABLE, current, AssignedTasks.NONE, new TreeMap<>()));
    replay(new StreamsGroupTargetAssignmentMember(GROUP, id, target));
  }

  /**
   * The next step of a member towards epoch 2.
   *
   * @param owned the tasks that it reports; null if it reports none
   */
  private StreamsGroupCurrentMemberAssignment step(String id, @Nullable AssignedTasks owned) {
    StreamsMember member = Objects.requireNonNull(state.find(id));
    TaskReports.Report report = new TaskReports.Report(owned, member.held(), false);
    StreamsGroupCurrentMemberAssignment next =
        new TaskReconciliation(2, new TaskHolders(state), report).next(member);
    replay(next);
    return next;
  }

  private void replay(StreamsGroupEvent event) {
    state = state.apply(event);
  }
}
