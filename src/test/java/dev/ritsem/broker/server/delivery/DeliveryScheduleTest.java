package dev.ritsem.broker.server.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.testing.Seeds;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

class DeliveryScheduleTest {
  @Test
  void recordsAreDeliveredInTheOrderOfTheirDueTimes() {
    DeliverySchedule schedule = new DeliverySchedule(DeliveredRecords.NONE, 0, 10, 10);
    schedule.add(new WaitingRecord(300, 0));
    schedule.add(new WaitingRecord(100, 1));
    schedule.add(new WaitingRecord(200, 2));
    schedule.readTo(3);

    assertThat(schedule.due(99, 10, 1)).isEmpty();
    assertThat(schedule.nextDueMs()).isEqualTo(100);
    assertThat(schedule.due(250, 10, 1))
        .containsExactly(new WaitingRecord(100, 1), new WaitingRecord(200, 2));
    assertThat(schedule.firstNeeded()).isZero();
  }

  @Test
  void lateRecordsGiveWayWhenMemoryIsShort() {
    DeliverySchedule schedule =
        new DeliverySchedule(new DeliveredRecords(1, new WaitingRecord(100, 0)), 1, 100, 100);
    for (long offset = 1; offset <= 50; offset++) {
      schedule.add(new WaitingRecord(1, offset));
    }
    schedule.readTo(51);

    schedule.keepAtMost(10);

    assertThat(schedule.size()).isEqualTo(10);
    assertThat(schedule.next()).isEqualTo(11);
  }

  @Test
  void aStateIsReadAsItWasWritten() {
    DeliveredRecords state = new DeliveredRecords(7, new WaitingRecord(1_700_000_000_000L, 3));
    assertThat(DeliveredRecords.read(state.write())).isEqualTo(state);
    assertThat(DeliveredRecords.read(DeliveredRecords.NONE.write()))
        .isEqualTo(DeliveredRecords.NONE);
    for (String wrong : List.of("", "1,2", "a,b,c", "1,2,3,4", "99999999999999999999,1,1")) {
      assertThat(DeliveredRecords.read(wrong)).as(wrong).isNull();
    }
  }

  @Test
  void eachRecordIsDeliveredOnceWheneverTheLeaderFails() {
    Seeds.forEach(DeliveryScheduleTest.class, 2_000, seed -> new Run(Seeds.random(seed)).run());
  }

  /** A delay partition whose leader fails between any two steps. */
  private static final class Run {
    private static final int RECORDS = 60;

    private final Random random;
    private final List<Long> dueTimes = new ArrayList<>();
    private final Set<Long> delivered = new HashSet<>();

    /** The state that is stored together with the last delivered records. */
    private DeliveredRecords stored = DeliveredRecords.NONE;

    private DeliverySchedule schedule;
    private long firstOffset;
    private long nowMs;

    Run(Random random) {
      this.random = random;
      this.schedule = restarted();
    }

    private DeliverySchedule restarted() {
      return new DeliverySchedule(
          stored, firstOffset, 1 + random.nextInt(8), 1 + random.nextInt(4));
    }

    void run() {
      while (dueTimes.size() < RECORDS) {
        switch (random.nextInt(6)) {
          case 0, 1 -> dueTimes.add(Math.max(0, nowMs - 20 + random.nextInt(100)));
          case 2 -> nowMs += random.nextInt(30);
          case 3 -> read();
          case 4 -> deliver();
          default -> {
            if (random.nextInt(4) == 0) {
              schedule = restarted();
            } else if (random.nextBoolean()) {
              schedule.keepAtMost(1 + random.nextInt(2));
            } else {
              trim();
            }
          }
        }
      }
      nowMs += 1_000;
      for (int step = 0; delivered.size() < RECORDS; step++) {
        assertThat(step).as("steps until all records are delivered").isLessThan(50 * RECORDS);
        read();
        deliver();
      }
    }

    private void read() {
      if (schedule.mustReadAgain()) {
        schedule.readAgain(firstOffset);
      }
      for (int count = random.nextInt(10); count >= 0 && schedule.mayRead(); count--) {
        long offset = schedule.next();
        if (offset >= dueTimes.size()) {
          return;
        }
        schedule.add(new WaitingRecord(dueTimes.get((int) offset), offset));
        schedule.readTo(offset + 1);
      }
    }

    private void deliver() {
      List<WaitingRecord> due = schedule.due(nowMs, 1 + random.nextInt(5), 1);
      if (due.isEmpty()) {
        return;
      }
      List<WaitingRecord> first = due.subList(0, 1 + random.nextInt(due.size()));
      DeliveredRecords after = schedule.stateAfter(first);
      if (random.nextInt(10) == 0) { // fails before the append
        schedule = restarted();
        return;
      }
      for (WaitingRecord record : first) {
        assertThat(delivered.add(record.offset())).as("%s is delivered once", record).isTrue();
        assertThat(record.dueMs()).isLessThanOrEqualTo(nowMs);
      }
      stored = after;
      if (random.nextInt(10) == 0) { // fails after the append
        schedule = restarted();
        return;
      }
      schedule.delivered(first);
      assertThat(schedule.state()).isEqualTo(stored);
    }

    private void trim() {
      long needed = schedule.firstNeeded();
      for (long offset = firstOffset; offset < needed; offset++) {
        assertThat(delivered).as("deleted records were delivered").contains(offset);
      }
      firstOffset = Math.max(firstOffset, needed);
    }
  }
}
