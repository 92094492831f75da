package dev.ritsem.client.internal.metrics;

import java.util.EnumMap;
import java.util.Map;
import java.util.function.Consumer;

/** The final counts of cores that a stream has replaced, which keep its totals from decreasing. */
public final class RetiredCounters {
  private final Map<StreamMetric, Long> totals = new EnumMap<>(StreamMetric.class);

  public void add(Consumer<MetricSample> reporter) {
    MetricSample last = new MetricSample("", "");
    reporter.accept(last);
    last.values()
        .forEach((key, value) -> {
          if (key.metric().kind() == StreamMetric.Kind.COUNTER) {
            totals.merge(key.metric(), value, Long::sum);
          }
        });
  }

  public void report(MetricSample sample) {
    totals.forEach(sample::add);
  }
}
