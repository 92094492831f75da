package dev.ritsem.broker.server.quota;

import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.quota.ClientQuotasImage;
import dev.ritsem.broker.metadata.quota.QuotaLimits;
import dev.ritsem.broker.metrics.MetricName;
import dev.ritsem.broker.metrics.Metrics;
import dev.ritsem.broker.metrics.MetricsSource;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The client quotas of this broker; each broker grants them separately. Clients with the same quota
 * share its usage over all connections. Thread-safe.
 */
public final class ClientQuotas implements MetricsSource {
  private final Map<QuotaType, RateQuota> byType = new EnumMap<>(QuotaType.class);
  private final ConnectionRates connections;
  private final Metrics metrics;
  private final Clock clock;

  /** Null if the stored quotas hold as they are. */
  private final @Nullable QuotaPlugin plugin;

  /** Whether there is any quota; without one, requests are not measured. */
  private volatile boolean limiting;

  private @Nullable ClientQuotasImage current;

  /**
   * @param plugin decides about quotas; null for the rules of the stored ones
   */
  public ClientQuotas(
      QuotaSettings settings, Metrics metrics, Clock clock, @Nullable QuotaPlugin plugin) {
    this.plugin = plugin;
    this.metrics = metrics;
    this.clock = clock;
    this.connections = new ConnectionRates(settings, this::nowMs);
    metrics.gauge(
        MetricName.of("kafka.server", "socket-server-metrics", "broker-connection-accept-rate"),
        connections::perSecond);
    for (QuotaType type : QuotaType.values()) {
      RateQuota quota = new RateQuota(type, settings, this::nowMs);
      byType.put(type, quota);
      metrics.gauge(
          MetricName.of("kafka.server", type.text(), "queue-size"),
          quota.throttledConnections()::get);
    }
  }

  /**
   * Applies the quotas of a new image; called by one thread at a time.
   *
   * @return whether any quota has changed
   */
  // Images share the parts that did not change.
  @SuppressWarnings("ReferenceEquality")
  public boolean update(ClientQuotasImage image) {
    if (image == current) {
      return false;
    }
    current = image;
    byType.forEach((type, quota) -> {
      if (plugin == null || !plugin.decides(type)) {
        quota.limit(new ClientLimits.Stored(QuotaLimits.of(image, type.key().text())));
      }
    });
    limiting =
        plugin != null || byType.values().stream().anyMatch(quota -> !quota.limits().isEmpty());
    return true;
  }

  /** Whether {@link #updatePlugin} has to be called with each image. */
  public boolean hasPlugin() {
    return plugin != null;
  }

  /** Passes an image to the plugin, if there is one. May block; called by one thread at a time. */
  public void updatePlugin(ClusterImage image) {
    if (plugin != null) {
      plugin.update(image).forEach((type, limits) -> of(type).limit(limits));
    }
  }

  /** The limits of new connections, which have an {@code update} of their own. */
  public ConnectionRates connections() {
    return connections;
  }

  boolean isLimiting() {
    return limiting;
  }

  RateQuota of(QuotaType type) {
    return Objects.requireNonNull(byType.get(type));
  }

  long nanoTime() {
    return clock.nanoTime();
  }

  /** Milliseconds that never go back. */
  long nowMs() {
    return TimeUnit.NANOSECONDS.toMillis(clock.nanoTime());
  }

  @Override
  public void sample() {
    byType.values().forEach(quota -> quota.sample(metrics));
  }

  @Override
  public void close() {
    byType.values().forEach(quota -> quota.hide(metrics));
    if (plugin != null) {
      plugin.close();
    }
  }
}
