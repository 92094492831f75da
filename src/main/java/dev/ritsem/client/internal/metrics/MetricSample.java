package dev.ritsem.client.internal.metrics;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The metrics of one stream at one moment. Counters are totals since the stream started. */
public final class MetricSample {
  private final String clientId;
  private final String groupId;
  private final Map<MeterKey, Long> values = new HashMap<>();

  MetricSample(String clientId, String groupId) {
    this.clientId = clientId;
    this.groupId = groupId;
  }

  /**
   * Adds to the value of a metric.
   *
   * @param tags alternating names and values
   */
  public void add(StreamMetric metric, long value, String... tags) {
    values.merge(new MeterKey(metric, clientId, groupId, List.of(tags)), value, Long::sum);
  }

  Map<MeterKey, Long> values() {
    return values;
  }
}
