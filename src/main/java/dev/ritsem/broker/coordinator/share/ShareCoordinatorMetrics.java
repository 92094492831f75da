package dev.ritsem.broker.coordinator.share;

import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.metrics.Histogram;
import dev.ritsem.broker.metrics.Meter;
import dev.ritsem.broker.metrics.MetricName;
import dev.ritsem.broker.metrics.MetricTable;
import dev.ritsem.broker.metrics.MetricTable.Rows;
import dev.ritsem.broker.metrics.Metrics;
import dev.ritsem.broker.metrics.MetricsObserver.Kind;
import dev.ritsem.broker.metrics.MetricsSource;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * The writes of share state and the deletion of old ones, under the names of Kafka's
 * ShareCoordinatorMetrics. Thread-safe.
 */
public final class ShareCoordinatorMetrics implements MetricsSource {
  private static final MetricName BEAN =
      MetricName.of("kafka.server", "share-coordinator-metrics", "");

  private final Clock clock;
  private final Meter writes;
  private final Histogram latency = Histogram.ofMicros();

  /** Guarded by itself. */
  private final Histogram.Recorder latencyRecorder = latency.newRecorder();

  /** By partition of the state topic: the offset before which records were deleted. */
  private final Map<Integer, Long> pruned = new ConcurrentHashMap<>();

  private final List<MetricTable<?>> tables;

  public ShareCoordinatorMetrics(Metrics metrics, Clock clock) {
    this.clock = clock;
    this.writes = metrics.meter(BEAN.attribute("write-total"), BEAN.attribute("write-rate"));
    metrics.gauge(BEAN.attribute("write-latency-avg"), () -> latency.recent().mean());
    metrics.gauge(BEAN.attribute("write-latency-max"), () -> latency.recent().quantile(1));
    this.tables =
        List.of(
            new MetricTable<>(
                    List.of("topic", "partition"),
                    Rows.searching(
                        pruned::entrySet,
                        one ->
                            List.of(
                                ShareCoordinatorSettings.TOPIC_NAME, String.valueOf(one.getKey()))))
                .add(BEAN.attribute("last-pruned-offset"), Kind.GAUGE, Map.Entry::getValue));
  }

  /** The start of a write, for {@link #written}. */
  public long now() {
    return clock.nanoTime();
  }

  /** The state of a share partition was written. */
  public void written(long startNanos) {
    writes.mark();
    synchronized (latencyRecorder) {
      latencyRecorder.record(TimeUnit.NANOSECONDS.toMicros(now() - startNanos));
    }
  }

  /** The records before an offset of the state topic were deleted. */
  void pruned(int partition, long offset) {
    pruned.put(partition, offset);
  }

  @Override
  public List<MetricTable<?>> tables() {
    return tables;
  }

  @Override
  public void sample() {
    latency.sample(now());
  }
}
