package dev.ritsem.broker.server.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.limit.SharedBudget;
import java.util.LinkedHashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ScheduleMemoryTest {
  private static final int RECORDS = 10_000;

  private final SharedBudget<String> budget = new SharedBudget<>(80L * RECORDS);
  private final Map<DeliverySchedule, ScheduleMemory> partitions = new LinkedHashMap<>();

  @Test
  void manyPartitionsWithFewRecordsStayWithinTheBudget() {
    addPartitions(200, 255);

    for (int step = 0; step < 10; step++) {
      partitions.forEach((schedule, memory) -> memory.charge(schedule));
    }

    assertThat(partitions.keySet().stream().mapToInt(DeliverySchedule::size).sum())
        .isBetween(RECORDS / 4, RECORDS);
  }

  @Test
  void manyTopicsDoNotPushOutAModestUser() {
    var modest = budget.claim("modest", budget.limit() / 10, () -> {});

    addPartitions(50, 512);

    assertThat(modest.isLost()).isFalse();
  }

  private void addPartitions(int count, int records) {
    for (int i = 0; i < count; i++) {
      DeliverySchedule schedule = new DeliverySchedule(DeliveredRecords.NONE, 0, 100_000, 5_000);
      for (int offset = 0; offset < records; offset++) {
        schedule.add(new WaitingRecord(1_000, offset));
      }
      ScheduleMemory memory = new ScheduleMemory(budget);
      memory.charge(schedule);
      partitions.put(schedule, memory);
    }
  }
}
