package dev.ritsem.service.console;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.testing.ManualClock;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

class RecentSamplesTest {
  private static final long MINUTE_MS = RecentSamples.INTERVAL_MS;

  private final ManualClock clock = new ManualClock(1_000 * MINUTE_MS);
  private final RecentSamples samples = new RecentSamples(clock);

  @Test
  void aMinuteHasOneSample() {
    assertThat(samples.isDue()).isTrue();
    samples.add(Map.of("a", 1.0));
    clock.advanceMs(MINUTE_MS - 1);
    assertThat(samples.isDue()).isFalse();
    clock.advanceMs(1);
    assertThat(samples.isDue()).isTrue();
  }

  @Test
  void minutesWithoutAValueAreMissing() {
    samples.add(Map.of("a", 1.0, "b", 5.0));
    clock.advanceMs(2 * MINUTE_MS);
    samples.add(Map.of("a", 3.0));

    assertThat(samples.of("a")).containsOnly(Map.entry(1_000L, 1.0), Map.entry(1_002L, 3.0));
    assertThat(samples.of("b")).containsOnly(Map.entry(1_000L, 5.0));
    assertThat(samples.of("c")).isEmpty();
  }

  @Test
  void samplesAreForgottenAfterSixHours() {
    samples.add(Map.of("a", 1.0, "b", 5.0));
    clock.advanceMs(RecentSamples.SAMPLES * MINUTE_MS);

    assertThat(samples.of("a")).as("also without newer samples").isEmpty();
    samples.add(Map.of("a", 3.0));
    assertThat(samples.of("a")).containsOnly(Map.entry(1_360L, 3.0));
    assertThat(samples.of("b")).isEmpty();
  }

  @Test
  void theNumberOfSeriesIsLimitedUntilOldOnesEnd() {
    Map<String, Double> many = new HashMap<>();
    for (int i = 0; i < RecentSamples.SERIES_MAX; i++) {
      many.put("old-" + i, 1.0);
    }
    samples.add(many);
    clock.advanceMs(MINUTE_MS);
    samples.add(Map.of("new", 2.0));
    assertThat(samples.of("new")).isEmpty();

    clock.advanceMs(RecentSamples.SAMPLES * MINUTE_MS);
    samples.add(Map.of("new", 2.0));
    assertThat(samples.of("new")).hasSize(1);
  }

  @Test
  void aClockThatJumpsBackHidesTheFuture() {
    samples.add(Map.of("a", 1.0));
    clock.advanceMs(-5 * MINUTE_MS);
    samples.add(Map.of("a", 2.0));

    assertThat(samples.of("a")).containsOnly(Map.entry(995L, 2.0));
  }

  @Test
  void aSeriesWithAVeryLongNameIsNotKept() {
    String name = "x".repeat(30_000);

    samples.add(Map.of(name, 1.0));

    assertThat(samples.of(name)).isEmpty();
  }
}
