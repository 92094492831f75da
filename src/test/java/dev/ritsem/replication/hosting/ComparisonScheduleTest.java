package dev.ritsem.replication.hosting;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.calls.IntegrityReport.Uncompared;
import dev.ritsem.log.digest.KeyHashRange;
import dev.ritsem.model.OffsetRange;
import dev.ritsem.model.TopicId;
import dev.ritsem.model.TopicIdPartition;
import dev.ritsem.replication.hosting.ComparisonSchedule.Turn;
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
    KeyHashRange half = first.portion().keys().endingAt(KeyHashRange.END / 2);

    assertThat(schedule.succeeded(first, 100, half, 1_000)).isNull();
    schedule.add(LARGE, 0, 1_000);

    Turn other = next(1_000);
    assertThat(other.id()).isEqualTo(SMALL);
    assertThat(schedule.succeeded(other, 5, other.portion().keys(), 1_001)).isNotNull();
    assertThat(schedule.next(id -> true, 1_999)).isNull();
    Turn second = next(2_000);
    assertThat(second.portion().keys()).isEqualTo(half.next());
    assertThat(schedule.succeeded(second, 200, second.portion().keys(), 3_000))
        .isEqualTo(new OffsetRange(0, 100));
    assertThat(schedule.next(id -> true, DAY_MS)).isNull();
  }

  @Test
  void aTurnOverTheEndDoesNotCountForTheWholeLog() {
    schedule.add(SMALL, 50, 0);
    Turn end = next(0);
    schedule.add(SMALL, 0, 0);

    assertThat(schedule.succeeded(end, 100, end.portion().keys(), 1)).isNull();
    assertThat(next(1).portion().fromOffset()).isZero();
  }

  @Test
  void onlyLastingFailuresAreOverdue() {
    schedule.add(SMALL, 0, 0);
    for (int i = 0; i < ComparisonSchedule.FAILURES_MAX; i++) {
      schedule.failed(next(i * 60_000L), "a reason", i * 60_000L);
    }

    assertThat(schedule.overdue(DAY_MS, HOUR_MS - 1)).isEmpty();
    assertThat(schedule.overdue(DAY_MS, HOUR_MS))
        .containsExactly(new Uncompared("t", 1, "a reason"));

    schedule.excuse(SMALL::equals, HOUR_MS);
    assertThat(schedule.overdue(DAY_MS, 2 * HOUR_MS)).isEmpty();
  }

  @Test
  void aPartitionThatNeverGetsItsTurnIsOverdue() {
    schedule.add(SMALL, 0, 0);

    assertThat(schedule.overdue(1_000, 7 * DAY_MS - 1)).isEmpty();
    assertThat(schedule.overdue(2 * DAY_MS, 7 * DAY_MS)).isEmpty();
    assertThat(schedule.overdue(DAY_MS, 7 * DAY_MS)).hasSize(1);
  }

  private Turn next(long nowMs) {
    return Objects.requireNonNull(schedule.next(id -> true, nowMs));
  }
}
