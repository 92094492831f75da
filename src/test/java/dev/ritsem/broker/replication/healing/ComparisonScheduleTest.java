package dev.ritsem.broker.replication.healing;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.OffsetRange;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.TopicIdPartition;
import dev.ritsem.broker.log.digest.KeyHashRange;
import dev.ritsem.broker.replication.healing.ComparisonCore.Portion;
import dev.ritsem.broker.replication.healing.ComparisonSchedule.Turn;
import dev.ritsem.wire.calls.IntegrityReport.Uncompared;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class ComparisonScheduleTest {
  private static final TopicIdPartition LARGE = new TopicIdPartition(new TopicId(1, 2), "t", 0);
  private static final TopicIdPartition SMALL = new TopicIdPartition(new TopicId(1, 2), "t", 1);
  private static final long DAY_MS = Duration.ofDays(1).toMillis();
  private static final long HOUR_MS = ComparisonSchedule.FAILING_MAX.toMillis();

  private final ComparisonSchedule schedule =
      new ComparisonSchedule(new AtomicLong()::incrementAndGet);

  @Test
  void aLogWithManyKeysMakesWayForCompactionAndForOtherLogs() {
    schedule.add(LARGE, 0, 0);
    schedule.add(SMALL, 0, 0);
    Turn first = next(0);
    Portion half =
        new Portion(
            first.portion().offsets(),
            new KeyHashRange(
                first.portion().keys().salt(), KeyHashRange.END / 2, KeyHashRange.END));

    assertThat(schedule.succeeded(first, 100, half, 1_000)).isNull();
    schedule.add(LARGE, 0, 1_000);

    Turn other = next(1_000);
    assertThat(other.id()).isEqualTo(SMALL);
    assertThat(schedule.succeeded(other, 5, null, 1_001)).isNotNull();
    assertThat(schedule.next(id -> true, 1_999)).isNull();
    Turn second = next(2_000);
    assertThat(second.portion()).isEqualTo(half);
    assertThat(schedule.succeeded(second, 200, null, 3_000)).isEqualTo(new OffsetRange(0, 100));
    assertThat(schedule.next(id -> true, DAY_MS)).isNull();
  }

  @Test
  void aTurnOverTheEndDoesNotCountForTheWholeLog() {
    schedule.add(SMALL, 50, 0);
    Turn end = next(0);
    schedule.add(SMALL, 0, 0);

    assertThat(schedule.succeeded(end, 100, null, 1)).isNull();
    assertThat(next(1).portion().offsets().from()).isZero();
  }

  @Test
  void onlyLastingFailuresAreOverdue() {
    schedule.add(SMALL, 0, 0);
    for (int i = 0; i < ComparisonSchedule.FAILURES_MAX; i++) {
      schedule.failed(next(i * 60_000L), "a reason", i * 60_000L);
    }

    assertThat(schedule.overdue(HOUR_MS - 1)).isEmpty();
    assertThat(schedule.overdue(HOUR_MS)).containsExactly(new Uncompared("t", 1, "a reason"));

    schedule.excuse(SMALL::equals, HOUR_MS);
    assertThat(schedule.overdue(2 * HOUR_MS)).isEmpty();
  }

  @Test
  void aPartitionThatOnlyWaitsForItsTurnIsNotOverdue() {
    schedule.add(SMALL, 0, 0);

    assertThat(schedule.overdue(365 * DAY_MS)).isEmpty();
  }

  @Test
  void theTurnsOverOffsetsAddUp() {
    schedule.add(LARGE, 0, 0);
    Turn newest = next(0);
    Portion older = new Portion(new OffsetRange(0, 60), newest.portion().keys());

    assertThat(schedule.succeeded(newest, 100, older, 0)).isEqualTo(new OffsetRange(60, 100));
    assertThat(schedule.succeeded(next(0), 60, null, 0)).isEqualTo(new OffsetRange(0, 100));
  }

  @Test
  void aDelayEndsOnlyForAMoreUrgentComparison() {
    schedule.add(SMALL, 50, HOUR_MS);
    schedule.add(SMALL, 50, DAY_MS);
    schedule.excuse(SMALL::equals, 0);
    assertThat(schedule.next(id -> true, HOUR_MS - 1)).isNull();
    assertThat(schedule.next(id -> true, HOUR_MS)).isNotNull();

    schedule.add(SMALL, 0, 1);

    assertThat(schedule.next(id -> true, 1)).isNotNull();
  }

  private Turn next(long nowMs) {
    return Objects.requireNonNull(schedule.next(id -> true, nowMs));
  }
}
