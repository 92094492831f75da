package dev.ritsem.broker.server;

import dev.ritsem.base.concurrent.HeapExhaustion;
import dev.ritsem.base.concurrent.IdleThreads;
import dev.ritsem.base.limit.HashedCopy;
import dev.ritsem.broker.metrics.MetricName;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.common.ClusterResource;
import org.apache.kafka.common.ClusterResourceListener;
import org.apache.kafka.common.metrics.KafkaMetric;
import org.apache.kafka.common.metrics.MetricsContext;
import org.apache.kafka.common.metrics.MetricsReporter;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Calls one reporter, on a thread of its own: the reporter may block or fail. While it is busy,
 * changes do not queue up; it gets the difference afterwards.
 */
final class ReporterThread {
  private static final Logger log = LoggerFactory.getLogger(ReporterThread.class);

  private final MetricsReporter reporter;
  private final String name;
  private final Executor thread;

  /** Whether an update waits for the thread. */
  private final AtomicBoolean waiting = new AtomicBoolean();

  // On the thread.

  /** What the reporter has; only after its initialisation. */
  private final Map<MetricName, KafkaMetric> reported = new HashMap<>();

  private boolean initialized;
  private boolean ended;
  private boolean hasFailed;

  ReporterThread(MetricsReporter reporter) {
    this.reporter = reporter;
    this.name = reporter.getClass().getName();
    this.thread = IdleThreads.of("ritsem-reporter-" + reporter.getClass().getSimpleName(), 1);
  }

  CompletableFuture<Void> start(
      Map<String, Object> configs, MetricsContext context, String clusterId) {
    return CompletableFuture.runAsync(
        () ->
            begin(() -> {
              reporter.configure(configs);
              if (reporter instanceof ClusterResourceListener listener) {
                listener.onUpdate(new ClusterResource(clusterId));
              }
              reporter.contextChange(context);
            }),
        thread);
  }

  /** Reports the difference to these metrics, soon. */
  void update(Map<MetricName, KafkaMetric> metrics) {
    if (waiting.compareAndSet(false, true)) {
      thread.execute(() -> {
        waiting.set(false);
        report(new HashMap<>(metrics));
      });
    }
  }

  // The metrics are compared by identity: one that replaces another has the same name.
  @SuppressWarnings("ReferenceEquality")
  private void report(Map<MetricName, KafkaMetric> metrics) {
    if (ended) {
      return;
    }
    if (!initialized) {
      initialized = true;
      reported.putAll(metrics);
      begin(() -> reporter.init(new ArrayList<>(metrics.values())));
      return;
    }
    for (Map.Entry<MetricName, KafkaMetric> old : HashedCopy.of(reported).entrySet()) {
      if (metrics.get(old.getKey()) != old.getValue()) {
        reported.remove(old.getKey());
        call(() -> reporter.metricRemoval(old.getValue()));
      }
    }
    metrics.forEach((key, metric) -> {
      if (reported.putIfAbsent(key, metric) == null) {
        call(() -> reporter.metricChange(metric));
      }
    });
  }

  /** A reporter that does not begin gets nothing more. */
  // A plugin may fail in any way, for example by a class that is missing.
  private void begin(Runnable step) {
    if (ended) {
      return;
    }
    try {
      step.run();
    } catch (RuntimeException | Error e) {
      HeapExhaustion.report(e);
      ended = true;
      log.error("The metrics reporter {} failed and is disabled until the node restarts", name, e);
    }
  }

  private void call(Runnable change) {
    try {
      change.run();
    } catch (RuntimeException | Error e) {
      HeapExhaustion.report(e);
      if (!hasFailed) {
        hasFailed = true;
        log.warn(
            "The metrics reporter {} failed to process a metric; it still receives other metrics",
            name,
            e);
      }
    }
  }

  CompletableFuture<Void> close() {
    return CompletableFuture.runAsync(
        () -> {
          ended = true;
          call(reporter::close);
        },
        thread);
  }
}
