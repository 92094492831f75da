package dev.ritsem.broker.metrics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class MetricsTest {
  private static final MetricName COUNT = MetricName.of("d", "t", "count");
  private static final MetricName RATE = MetricName.of("d", "t", "rate");
  private static final MetricName GAUGE = MetricName.of("d", "t", "gauge").tagged("k", "v");

  private final Metrics metrics = new Metrics();
  private final Seen seen = new Seen();

  @Test
  void returnsTheCountAndTheRecentRate() {
    Meter meter = metrics.meter(COUNT, RATE);
    metrics.sample(0);
    meter.mark(100);
    metrics.sample(TimeUnit.SECONDS.toNanos(10));
    assertThat(meter.perSecond()).isCloseTo(10, within(0.001));

    for (int i = 2; i < 10; i++) {
      metrics.sample(TimeUnit.SECONDS.toNanos(10L * i));
    }
    assertThat(meter.perSecond()).isZero();
    assertThat(meter.count()).isEqualTo(100);
  }

  @Test
  void hasOneMeterOfAName() {
    metrics.meter(COUNT, RATE).mark();
    metrics.meter(COUNT, RATE).mark();

    assertThat(metrics.meter(COUNT, RATE).count()).isEqualTo(2);
  }

  @Test
  void anObserverGetsExistingAddedAndRemovedMetrics() {
    metrics.meter(COUNT, RATE).mark(3);
    metrics.observe(seen);
    metrics.gauge(GAUGE, () -> 7);
    assertThat(seen.values()).isEqualTo(Map.of(COUNT, 3L, RATE, 0.0, GAUGE, 7));

    metrics.gauge(GAUGE, () -> 8);
    assertThat(seen.values()).containsEntry(GAUGE, 8);

    metrics.remove(GAUGE);
    assertThat(seen.values()).doesNotContainKey(GAUGE);

    metrics.forget(seen);
    metrics.gauge(GAUGE, () -> 9);
    assertThat(seen.values()).doesNotContainKey(GAUGE);
  }

  private static final class Seen implements MetricsObserver {
    private final Map<MetricName, Supplier<? extends Number>> suppliers = new HashMap<>();

    @Override
    public void added(MetricName name, Kind kind, Supplier<? extends Number> value) {
      assertThat(suppliers.put(name, value)).isNull();
    }

    @Override
    public void removed(MetricName name) {
      assertThat(suppliers.remove(name)).isNotNull();
    }

    Map<MetricName, Number> values() {
      Map<MetricName, Number> values = new HashMap<>();
      suppliers.forEach((name, value) -> values.put(name, value.get()));
      return values;
    }
  }
}
