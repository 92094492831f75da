package dev.ritsem.broker.metrics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class HistogramTest {
  private final Histogram histogram = new Histogram(1);

  @Test
  void findsQuantilesWithinASixteenthForSmallAndLargeValues() {
    Histogram.Recorder one = histogram.newRecorder();
    Histogram.Recorder other = histogram.newRecorder();
    for (long value = 1; value <= 100_000; value++) {
      (value % 2 == 0 ? one : other).record(value);
    }

    assertThat(histogram.count()).isEqualTo(100_000);
    for (double share : new double[] {0.0001, 0.001, 0.1, 0.5, 0.99, 0.999, 1}) {
      assertThat(histogram.recent().quantile(share))
          .isCloseTo(share * 100_000, withinPercentage(6.25));
    }
    assertThat(histogram.recent().mean()).isCloseTo(50_000, withinPercentage(1));
    assertThat(histogram.recent().standardDeviation()).isCloseTo(28_868, withinPercentage(1));
  }

  @Test
  void valuesOutsideOfTheRangeCountAsTheNearestOne() {
    Histogram.Recorder recorder = histogram.newRecorder();
    recorder.record(-5);
    assertThat(histogram.recent().quantile(1)).isZero();
    recorder.record(Long.MAX_VALUE);
    assertThat(histogram.recent().quantile(1)).isCloseTo(1L << 32, withinPercentage(6.25));
  }

  @Test
  void valuesExpireAfterTwoMinutesButStayInTheCount() {
    Histogram.Recorder recorder = histogram.newRecorder();
    histogram.sample(0);
    recorder.record(7);
    histogram.sample(TimeUnit.SECONDS.toNanos(61));
    assertThat(histogram.recent().quantile(0.5)).isEqualTo(7);
    recorder.record(9);
    histogram.sample(TimeUnit.SECONDS.toNanos(122));
    assertThat(histogram.recent().quantile(0)).isEqualTo(9);
    histogram.sample(TimeUnit.SECONDS.toNanos(183));
    assertThat(histogram.recent().quantile(0.5)).isNaN();
    assertThat(histogram.count()).isEqualTo(2);
  }
}
