package dev.ritsem.broker.server;

import dev.ritsem.testing.Patience;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import org.apache.kafka.common.ClusterResource;
import org.apache.kafka.common.ClusterResourceListener;
import org.apache.kafka.common.metrics.KafkaMetric;
import org.apache.kafka.common.metrics.MetricsContext;
import org.apache.kafka.common.metrics.MetricsReporter;

/** An operator's reporter. The node makes it, so a test finds it by a setting of its own. */
public class RecordingReporter implements MetricsReporter, ClusterResourceListener {
  /** The setting that names a reporter. */
  public static final String ID = "recording.reporter.id";

  /** All reporters by the setting and their class. */
  public static final Map<String, RecordingReporter> BY_ID = new ConcurrentHashMap<>();

  /** The metrics that it has, by group, name and tags. */
  public final Map<String, KafkaMetric> metrics = new ConcurrentHashMap<>();

  public final Map<String, String> labels = new ConcurrentHashMap<>();
  final CountDownLatch closed = new CountDownLatch(1);
  private volatile String clusterId = "";

  @Override
  public void configure(Map<String, ?> configs) {
    BY_ID.put(configs.get(ID) + "/" + getClass().getSimpleName(), this);
  }

  @Override
  public void onUpdate(ClusterResource cluster) {
    clusterId = cluster.clusterId();
  }

  @Override
  public void contextChange(MetricsContext context) {
    labels.putAll(context.contextLabels());
    if (!clusterId.equals(labels.get("kafka.cluster.id"))) {
      throw new IllegalStateException("two ids of the cluster");
    }
  }

  @Override
  public void init(List<KafkaMetric> present) {
    present.forEach(this::metricChange);
  }

  @Override
  public void metricChange(KafkaMetric metric) {
    metrics.put(key(metric), metric);
  }

  @Override
  public void metricRemoval(KafkaMetric metric) {
    metrics.remove(key(metric));
  }

  private static String key(KafkaMetric metric) {
    return metric.metricName().group()
        + ":"
        + metric.metricName().name()
        + new java.util.TreeMap<>(metric.metricName().tags());
  }

  @Override
  public void close() {
    closed.countDown();
  }

  /** The reporter of a node or test with this id, as soon as it is configured. */
  public static RecordingReporter of(String id) {
    String key = id + "/" + RecordingReporter.class.getSimpleName();
    Patience.await("the reporter is configured", () -> BY_ID.containsKey(key));
    return Objects.requireNonNull(BY_ID.get(key));
  }

  /** The value of a metric, as soon as the reporter has it. */
  public Object valueOf(String metric) {
    Patience.await(metric, () -> metrics.containsKey(metric));
    return Objects.requireNonNull(metrics.get(metric)).metricValue();
  }

  /** Fails with each metric. */
  public static final class Failing extends RecordingReporter {
    @Override
    public void metricChange(KafkaMetric metric) {
      throw new NoClassDefFoundError("kafka/metrics/KafkaYammerMetrics");
    }
  }

  /** Never returns from its first call. */
  public static final class Blocked extends RecordingReporter {
    @Override
    public void contextChange(MetricsContext context) {
      try {
        new CountDownLatch(1).await();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
