package dev.ritsem.broker.server.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.limit.SharedBudget;
import java.util.LinkedHashMap;
import java.util.Map;
import org.junit.jupiter.api.Tag;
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

  @Test
  @Tag("pre-merge")
  void schedulesThatLoseTheirClaimBetweenStepsShrinkAtOnce() {
    for (int i = 0; i < 200; i++) {
      DeliverySchedule schedule = scheduleOf(RECORDS * 7 / 10);
      ScheduleMemory memory = new ScheduleMemory(budget);
      memory.rest(schedule);
      partitions.put(schedule, memory);
    }

    assertThat(partitions.keySet().stream().mapToInt(DeliverySchedule::size).sum())
        .isLessThan(2 * RECORDS);
  }

  @Test
  void aScheduleKeepsItsRecordsUntilItsStepEnds() {
    DeliverySchedule schedule = scheduleOf(RECORDS);
    ScheduleMemory memory = new ScheduleMemory(budget);
    memory.rest(schedule);
    memory.use();

    budget.limitTo(0);
    assertThat(schedule.size()).isEqualTo(RECORDS);

    memory.rest(schedule);
    assertThat(schedule.size()).isBetween(1, 32);
  }

  private static DeliverySchedule scheduleOf(int records) {
    DeliverySchedule schedule = new DeliverySchedule(DeliveredRecords.NONE, 0, 100_000, 5_000);
    for (int offset = 0; offset < records; offset++) {
      schedule.add(new WaitingRecord(1_000, offset));
    }
    return schedule;
  }

  private void addPartitions(int count, int records) {
    for (int i = 0; i < count; i++) {
      DeliverySchedule schedule = scheduleOf(records);
      ScheduleMemory memory = new ScheduleMemory(budget);
      memory.charge(schedule);
      partitions.put(schedule, memory);
    }
  }
}
