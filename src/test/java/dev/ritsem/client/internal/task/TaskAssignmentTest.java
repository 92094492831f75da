package dev.ritsem.client.internal.task;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.client.state.TaskStatus;
import java.util.List;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData.TaskIds;
import org.junit.jupiter.api.Test;

class TaskAssignmentTest {
  private final TaskAssignment tasks = new TaskAssignment();

  @Test
  void aRevokedTaskIsOwnedUntilItHasFinished() {
    assign(0);
    tasks.update(new TaskStatus(0, TaskStatus.Phase.RUNNING, 0, 0));
    assign();
    assertThat(owned()).containsExactly(0);

    tasks.update(new TaskStatus(0, TaskStatus.Phase.STANDBY, 0, 0));

    assertThat(owned()).isEmpty();
  }

  /** An unassigned task was closing when it came back, and is revoked before it restarts. */
  @Test
  void aTaskThatHasClosedDoesNotBlockItsRevocation() {
    assign(0);
    tasks.onClosed(0);

    assign();

    assertThat(owned()).isEmpty();
  }

  private void assign(Integer... active) {
    tasks.assign(
        new StreamsGroupHeartbeatResponseData()
            .setActiveTasks(List.of(new TaskIds().setPartitions(List.of(active))))
            .setStandbyTasks(List.of())
            .setWarmupTasks(List.of()));
  }

  private List<Integer> owned() {
    StreamsGroupHeartbeatRequestData request = new StreamsGroupHeartbeatRequestData();
    tasks.report(request);
    return request.activeTasks().stream().flatMap(ids -> ids.partitions().stream()).toList();
  }
}
