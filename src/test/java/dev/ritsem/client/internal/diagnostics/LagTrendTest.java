package dev.ritsem.client.internal.diagnostics;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class LagTrendTest {
  private final LagTrend trend = new LagTrend();
  private long seconds;

  private @Nullable Long after(int passed, long lag, long age) {
    seconds += passed;
    return trend.catchUpSeconds(TimeUnit.SECONDS.toNanos(seconds), lag, age);
  }

  @Test
  void aGroupThatCommitsEveryFewSecondsIsNeverLate() {
    List<Long> estimates = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      estimates.add(after(2, 1_000 + i % 3 * 2_000L, 5));
    }
    assertThat(estimates).doesNotContain(GroupLag.NEVER);
  }

  @Test
  void theLastMinuteDecidesAndNotTheLastMoment() {
    for (int i = 0; i < 60; i++) {
      after(2, 100_000 - i * 200L, 600);
    }
    // More records have arrived since the last reading than were read.
    assertThat(after(2, 89_000, 600)).isBetween(500L, 1_500L);
  }

  @Test
  void aGroupWithOldRecordsWhoseLagDoesNotShrinkWillNotCatchUp() {
    assertThat(after(0, 500, 600)).as("after one reading").isNull();
    assertThat(after(2, 500, 602)).isEqualTo(GroupLag.NEVER);
    assertThat(after(2, 0, 0)).isNull();
  }
}
