package dev.ritsem.broker.server.quota;

import dev.ritsem.base.limit.OperationLimit;
import dev.ritsem.broker.metadata.quota.QuotaLimits;
import dev.ritsem.broker.metrics.MetricName;
import dev.ritsem.broker.metrics.Metrics;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.jspecify.annotations.Nullable;

/** The quotas of one type on this broker, like Kafka's ClientQuotaManager. Thread-safe. */
final class RateQuota {
  /** A usage with its samples, gauges and bean, for a long client id. */
  private static final long USAGE_BYTES = 4_000;

  /** The maximum number of quotas in use, since clients choose their ids. Replaces the oldest. */
  static final int USAGES_MAX =
      (int) Math.min(10_000, OperationLimit.METRICS_OF_CLIENTS.bytes() / USAGE_BYTES);

  private static final long IDLE_MS_MAX = TimeUnit.HOURS.toMillis(1);

  private final QuotaType type;
  private final QuotaSettings settings;
  private final LongSupplier clock;
  private final AtomicInteger throttledConnections = new AtomicInteger();
  private volatile ClientLimits limits = new ClientLimits.Stored(QuotaLimits.NONE);

  /** By the name of their throttle time, in the order of their creation. Guarded by this. */
  private final Map<MetricName, QuotaUsage> usages = new LinkedHashMap<>();

  /** The usages with metrics. Guarded by this. */
  private final Map<MetricName, QuotaUsage> shown = new HashMap<>();

  /**
   * @param clock milliseconds that never go back
   */
  RateQuota(QuotaType type, QuotaSettings settings, LongSupplier clock) {
    this.type = type;
    this.settings = settings;
    this.clock = clock;
  }

  // Each change of the limits is another object.
  @SuppressWarnings("ReferenceEquality")
  ClientLimits limits() {
    ClientLimits known = limits;
    ClientLimits newest = known.newest();
    if (newest != known) {
      limits = newest;
    }
    return newest;
  }

  QuotaSettings settings() {
    return settings;
  }

  /** Connections that are not read because of this quota. */
  AtomicInteger throttledConnections() {
    return throttledConnections;
  }

  /** Applies new quotas from the next request of each client on. */
  void limit(ClientLimits changed) {
    limits = changed;
  }

  /** The use of the quota that holds for a client, or null if there is none. */
  synchronized @Nullable QuotaUsage find(KafkaPrincipal client, String clientId) {
    ClientLimits.Limit quota = limits.find(client, clientId);
    if (quota == null) {
      return null;
    }
    MetricName name = new MetricName("kafka.server", type.text(), quota.tags(), "throttle-time");
    QuotaUsage known = usages.get(name);
    if (known != null) {
      known.limit(quota.perSecond());
      return known;
    }
    if (usages.size() >= USAGES_MAX) {
      Iterator<QuotaUsage> oldest = usages.values().iterator();
      oldest.next().drop();
      oldest.remove();
    }
    QuotaUsage created = new QuotaUsage(settings.window(), quota.perSecond(), clock.getAsLong());
    usages.put(name, created);
    return created;
  }

  /** Forgets clients that were idle for an hour, and shows the metrics of new ones. */
  synchronized void sample(Metrics metrics) {
    long now = clock.getAsLong();
    usages
        .values()
        .removeIf(usage -> {
          boolean idle = now - usage.lastUsedMs() > IDLE_MS_MAX;
          if (idle) {
            usage.drop();
          }
          return idle;
        });
    shown.entrySet().removeIf(one -> hideUnlessUsed(one.getKey(), one.getValue(), metrics));
    usages.forEach((name, usage) -> {
      if (shown.putIfAbsent(name, usage) == null) {
        List<MetricName> names = names(name);
        metrics.gauge(names.get(0), () -> usage.throttleTime(clock.getAsLong()));
        if (names.size() > 1) {
          metrics.gauge(names.get(1), () -> usage.perSecond(clock.getAsLong()));
        }
      }
    });
  }

  private boolean hideUnlessUsed(MetricName name, QuotaUsage usage, Metrics metrics) {
    boolean used = usages.get(name) == usage;
    if (!used) {
      names(name).forEach(metrics::remove);
    }
    return !used;
  }

  synchronized void hide(Metrics metrics) {
    shown.keySet().forEach(name -> names(name).forEach(metrics::remove));
    shown.clear();
  }

  private List<MetricName> names(MetricName throttleTime) {
    return type.rateName().isEmpty()
        ? List.of(throttleTime)
        : List.of(throttleTime, throttleTime.attribute(type.rateName()));
  }
}
