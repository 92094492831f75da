package dev.ritsem.broker.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import org.junit.jupiter.api.Test;

class MicrometerMetricsTest {
  private final MeterRegistry registry = new SimpleMeterRegistry();
  private final Metrics metrics = new Metrics();
  private final MicrometerMetrics shown = new MicrometerMetrics(registry);

  @Test
  void showsCountsAndGaugesWithTheirTagsInARegistry() {
    MetricName lag = MetricName.of("d", "lag", "lag").tagged("group", "g");
    Meter commits =
        metrics.meter(
            MetricName.of("d", "commits", "count"), MetricName.of("d", "commits", "rate"));
    metrics.observe(shown);
    metrics.gauge(lag, () -> 17L);
    commits.mark(3);

    assertThat(registry.get("d.commits.count").functionCounter().count()).isEqualTo(3);
    assertThat(registry.get("d.commits.rate").gauge().value()).isZero();
    assertThat(registry.get("d.lag.lag").tag("group", "g").gauge().value()).isEqualTo(17);

    metrics.remove(lag);
    assertThat(registry.find("d.lag.lag").gauge()).isNull();
    shown.close();
    assertThat(registry.getMeters()).isEmpty();
  }
}
