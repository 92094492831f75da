package dev.ritsem.node.internal.feature;

import akka.Done;
import akka.actor.Cancellable;
import dev.ritsem.base.concurrent.CoalescedTask;
import dev.ritsem.base.concurrent.IdleThreads;
import dev.ritsem.base.concurrent.PeriodicTask;
import dev.ritsem.base.config.SettingsCatalogue;
import dev.ritsem.broker.log.config.LogSettings;
import dev.ritsem.broker.metadata.ControllerMetrics;
import dev.ritsem.broker.metrics.DiskTraffic;
import dev.ritsem.broker.metrics.JmxMetrics;
import dev.ritsem.broker.replication.DiskSpaceMetrics;
import dev.ritsem.broker.replication.ReplicaMetrics;
import dev.ritsem.broker.server.MetricsReporters;
import dev.ritsem.client.internal.diagnostics.ClusterReader;
import dev.ritsem.node.internal.cluster.ClusterSettings;
import dev.ritsem.node.internal.metrics.MetricsRoutes;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** Samples the node's metrics and shows them through JMX, which would delay the start. */
public final class MetricsFeature implements Feature {
  private static final Duration FIRST = Duration.ofSeconds(2);

  /** Rates are those of the last three samples. */
  private static final Duration INTERVAL = Duration.ofSeconds(10);

  private final HttpFeature http;
  private final TransactionFeature transactions;

  /** Guarded by this. */
  private @Nullable JmxMetrics jmx;

  private @Nullable MetricsReporters reporters;

  /** Guarded by this. */
  private boolean closed;

  private final AtomicBoolean hasClosedReporters = new AtomicBoolean();

  /**
   * @param http serves the metrics to Prometheus
   * @param transactions know when one is late
   */
  public MetricsFeature(HttpFeature http, TransactionFeature transactions) {
    this.http = http;
    this.transactions = transactions;
  }

  @Override
  public List<SettingsCatalogue.Section> settings() {
    return List.of(new SettingsCatalogue.Section("Metrics", "", List.of(MetricsReporters.CLASSES)));
  }

  @Override
  public void start(NodeContext node) {
    reporters = new MetricsReporters(node.settings());
    MetricsRoutes.of(
            node.metrics(),
            new ClusterReader(
                node.cluster().brokers(),
                node.nodeId(),
                IdleThreads.of("ritsem-metrics", 1),
                node.memory()),
            node.clock(),
            task -> node.every(Duration.ofMinutes(1), task))
        .forEach(http::add);
    List<Path> directories = LogSettings.directories(node.settings());
    node.metrics()
        .add(
            new ReplicaMetrics(
                node.nodeId(),
                node.replicas(),
                node.images(),
                node.clock(),
                () -> (int) directories.stream().filter(node.replicas()::isOffline).count(),
                () ->
                    (int)
                        directories.stream()
                            .filter(path ->
                                LogSettings.isCordoned(
                                    node.configuration().effective().get(), path))
                            .count(),
                transactions.lateAfterMs(node.settings())));
    node.metrics().add(new DiskSpaceMetrics(node.machine().disk(), directories, node.blockingIo()));
    DiskTraffic.addTo(node.metrics());
    node.metrics().add(new ControllerMetrics(node.nodeId(), node.images(), node.clock()));
    // The phases are skipped when a node is killed, and the beans would stay in the JVM.
    node.shutdown().onEnd(() -> close(node));
    node.shutdown().onEnd(this::closeReporters);
  }

  @Override
  public void startServed(NodeContext node) {
    Objects.requireNonNull(reporters)
        .start(
            node.settings(),
            node.nodeId().value(),
            roles(node),
            String.valueOf(node.images().current().clusterId()))
        .toCompletableFuture()
        .join();
    CoalescedTask sampling = new CoalescedTask(node.blockingIo(), () -> sample(node));
    Cancellable timer =
        node.system()
            .scheduler()
            .scheduleWithFixedDelay(
                FIRST,
                INTERVAL,
                PeriodicTask.of("sample the metrics", sampling::request),
                node.system().executionContext());
    node.shutdown()
        .onUnbind(
            "metrics",
            () -> {
              timer.cancel();
              close(node);
              return closeReporters();
            });
  }

  /** Only once: a restart of the node configures new ones, which may need the same ports. */
  private CompletionStage<Done> closeReporters() {
    return hasClosedReporters.getAndSet(true)
        ? CompletableFuture.completedStage(Done.getInstance())
        : Objects.requireNonNull(reporters).close().thenApply(done -> Done.getInstance());
  }

  private static String roles(NodeContext node) {
    if (!ClusterSettings.isBroker(node.settings())) {
      return "controller";
    }
    return ClusterSettings.mayControl(node.settings(), node.nodeId())
        ? "broker,controller"
        : "broker";
  }

  private synchronized void sample(NodeContext node) {
    if (closed) {
      return;
    }
    if (jmx == null) {
      jmx = new JmxMetrics(ManagementFactory.getPlatformMBeanServer(), node.nodeId().toString());
      node.metrics().observe(jmx);
      if (!Objects.requireNonNull(reporters).isEmpty()) {
        node.metrics().observe(reporters);
      }
    }
    node.metrics().sample(node.clock().nanoTime());
  }

  private synchronized void close(NodeContext node) {
    if (closed) {
      return;
    }
    closed = true;
    node.metrics().removeSources();
    if (jmx != null) {
      node.metrics().forget(jmx);
      node.metrics().forget(Objects.requireNonNull(reporters));
      jmx.close();
    }
  }
}
