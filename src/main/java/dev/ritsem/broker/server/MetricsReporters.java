package dev.ritsem.broker.server;

import dev.ritsem.base.config.Setting;
import dev.ritsem.base.config.Settings;
import dev.ritsem.base.config.SettingsException;
import dev.ritsem.broker.metrics.MetricName;
import dev.ritsem.broker.metrics.MetricTable;
import dev.ritsem.broker.metrics.MetricsObserver;
import dev.ritsem.broker.metrics.TableValues;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.kafka.common.metrics.Gauge;
import org.apache.kafka.common.metrics.KafkaMetric;
import org.apache.kafka.common.metrics.KafkaMetricsContext;
import org.apache.kafka.common.metrics.MetricConfig;
import org.apache.kafka.common.metrics.MetricsContext;
import org.apache.kafka.common.metrics.MetricsReporter;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.Utils;

/**
 * The operator's classes that pass the node's metrics on to other systems: implementations of
 * Kafka's {@link MetricsReporter}. A metric has the name of its attribute in JMX, the type as group
 * and the other keys as tags.
 */
public final class MetricsReporters implements MetricsObserver {
  public static final Setting<List<String>> CLASSES =
      Setting.ofList("metric.reporters", List.of())
          .documentation(
              "Implementations of Kafka's MetricsReporter that receive the node's metrics. JMX"
                  + " reporting is always enabled.")
          .build();

  /** Kafka's default. The beans exist without it. */
  private static final String JMX_REPORTER = "org.apache.kafka.common.metrics.JmxReporter";

  private static final String NAMESPACE = "kafka.server";
  private static final String CONTEXT_PREFIX = "metrics.context.";

  /** Rows of each table, for example topics: each value is an object in each reporter. */
  private static final int ROWS_MAX = 1_000;

  private static final int START_S_MAX = 1;
  private static final int CLOSE_S_MAX = 5;

  private final List<ReporterThread> reporters = new ArrayList<>();
  private final Map<MetricName, KafkaMetric> metrics = new ConcurrentHashMap<>();
  private final TableValues rows = new TableValues(ROWS_MAX, this);
  private final MetricConfig config = new MetricConfig();

  /**
   * Makes the reporters that the settings name.
   *
   * @throws SettingsException if a class is missing or no reporter
   */
  // A plugin may fail in any way; its name helps to find out why.
  public MetricsReporters(Settings settings) {
    for (String name : settings.get(CLASSES)) {
      if (name.isEmpty() || name.equals(JMX_REPORTER)) {
        continue;
      }
      try {
        reporters.add(new ReporterThread(Utils.newInstance(name, MetricsReporter.class)));
      } catch (ClassNotFoundException e) {
        throw new SettingsException(
            "%s: class %s not found; add its jar to CLASSPATH".formatted(CLASSES.name(), name), e);
      } catch (RuntimeException | LinkageError e) {
        throw new SettingsException(
            "%s: %s cannot be used: %s".formatted(CLASSES.name(), name, e), e);
      }
    }
  }

  public boolean isEmpty() {
    return reporters.isEmpty();
  }

  /**
   * Configures the reporters, and waits a second at most for them. They get the metrics with the
   * first sample.
   *
   * @param roles as in {@code process.roles}, which reporters expect although it is optional here
   */
  public CompletionStage<Void> start(
      Settings settings, int nodeId, String roles, String clusterId) {
    Map<String, Object> configs = new HashMap<>(settings.originals());
    configs.put("broker.id", Integer.toString(nodeId));
    configs.put("node.id", Integer.toString(nodeId));
    configs.put("process.roles", roles);
    Map<String, String> labels = new HashMap<>();
    labels.put("kafka.cluster.id", clusterId);
    labels.put("kafka.node.id", Integer.toString(nodeId));
    settings
        .originals()
        .forEach((key, value) -> {
          if (key.startsWith(CONTEXT_PREFIX)) {
            labels.put(key.substring(CONTEXT_PREFIX.length()), value);
          }
        });
    MetricsContext context = new KafkaMetricsContext(NAMESPACE, labels);
    return CompletableFuture.allOf(
            reporters.stream()
                .map(one -> one.start(configs, context, clusterId))
                .toArray(CompletableFuture<?>[]::new))
        .completeOnTimeout(null, START_S_MAX, TimeUnit.SECONDS);
  }

  @Override
  public void added(MetricName name, Kind kind, Supplier<? extends Number> value) {
    Gauge<Object> gauge = (_, nowMs) -> value.get();
    metrics.put(
        name,
        new KafkaMetric(
            new Object(),
            new org.apache.kafka.common.MetricName(name.attribute(), name.type(), "", name.tags()),
            gauge,
            config,
            Time.SYSTEM));
  }

  @Override
  public void removed(MetricName name) {
    metrics.remove(name);
  }

  @Override
  public void sampled(List<MetricTable<?>> tables) {
    rows.update(tables);
    reporters.forEach(one -> one.update(metrics));
  }

  /** Closes the reporters, and waits for them some seconds at most. */
  public CompletionStage<Void> close() {
    return CompletableFuture.allOf(
            reporters.stream().map(ReporterThread::close).toArray(CompletableFuture<?>[]::new))
        .completeOnTimeout(null, CLOSE_S_MAX, TimeUnit.SECONDS);
  }
}
