package dev.ritsem.broker.metrics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class RateMeterTest {
  private final AtomicLong count = new AtomicLong();
  private final RateMeter meter = new RateMeter(count::get);

  @Test
  void approachesTheRateAndDecaysWithTheMinutesOfEachAverage() {
    for (int second = 0; second <= 7_200; second += 10) {
      count.set(second * 50L);
      meter.sample(TimeUnit.SECONDS.toNanos(second));
    }
    assertThat(meter.oneMinuteRate()).isCloseTo(50, withinPercentage(1));
    assertThat(meter.fifteenMinuteRate()).isCloseTo(50, withinPercentage(1));
    assertThat(meter.meanRate()).isCloseTo(50, withinPercentage(1));

    for (int second = 7_210; second <= 7_500; second += 10) {
      meter.sample(TimeUnit.SECONDS.toNanos(second));
    }
    assertThat(meter.oneMinuteRate()).isCloseTo(50 * Math.exp(-5), withinPercentage(2));
    assertThat(meter.fiveMinuteRate()).isCloseTo(50 * Math.exp(-1), withinPercentage(2));
    assertThat(meter.count()).isEqualTo(360_000);
  }
}
