package dev.ritsem.broker.coordinator.group.streams;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.broker.coordinator.group.record.TaskId;
import java.util.Map;
import org.junit.jupiter.api.Test;

class TaskPositionsTest {
  private final TaskPositions positions = new TaskPositions();

  @Test
  void longSubtopologyIdsAreCharged() {
    positions.report("m", Map.of(new TaskId("0", 0), 1L), null);
    Map<TaskId, Long> large = Map.of(new TaskId("x".repeat(32_000), 0), 1L);

    assertThat(positions.growthBy("m", large, null)).isGreaterThan(60_000);
    positions.report("m", large, null);
    assertThat(positions.heapBytes()).isGreaterThan(64_000);
    positions.retain(member -> false);
    assertThat(positions.heapBytes()).isZero();
  }
}
