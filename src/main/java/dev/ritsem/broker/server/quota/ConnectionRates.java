package dev.ritsem.broker.server.quota;

import dev.ritsem.base.limit.ClientHosts;
import dev.ritsem.broker.metadata.quota.ClientQuotasImage;
import dev.ritsem.broker.metadata.quota.QuotaKey;
import dev.ritsem.broker.metadata.quota.QuotaLimits;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** How fast clients may connect to this broker: from each address (KIP-612), and all together. */
public final class ConnectionRates {
  private static final int ADDRESSES_MAX = 10_000;

  private static final Logger log = LoggerFactory.getLogger(ConnectionRates.class);

  private final QuotaSettings settings;
  private final LongSupplier clock;

  /** The broker's rate under an empty name, and the rate of each listener. */
  private final Map<String, QuotaUsage> accepted = new ConcurrentHashMap<>();

  private volatile Limits limits = new Limits(Map.of(), null);

  /** In the order of their creation; at most {@link #ADDRESSES_MAX}. Guarded by this. */
  private final Map<InetAddress, QuotaUsage> byAddress = new LinkedHashMap<>();

  /**
   * @param others holds for all other addresses; null if these have no quota
   */
  private record Limits(Map<InetAddress, Double> byAddress, @Nullable Double others) {
    @Nullable Double of(InetAddress address) {
      Double own = byAddress.get(address);
      return own == null ? others : own;
    }
  }

  /**
   * @param clock milliseconds that never go back
   */
  ConnectionRates(QuotaSettings settings, LongSupplier clock) {
    this.settings = settings;
    this.clock = clock;
  }

  /** Applies the quotas of an image. May block, because quotas may name hosts. */
  public void update(ClientQuotasImage image) {
    QuotaLimits quotas = QuotaLimits.of(image, QuotaKey.CONNECTION_CREATION_RATE.text());
    Map<InetAddress, Double> found = new HashMap<>();
    quotas
        .addresses()
        .forEach((host, limit) -> {
          try {
            found.put(ClientHosts.resolve(host), limit);
          } catch (UnknownHostException e) {
            log.warn("Ignoring the connection quota for {}: cannot resolve the host", host);
          }
        });
    limits = new Limits(found, quotas.defaultAddress());
  }

  /**
   * Counts a new connection.
   *
   * @return 0, or how long to hold it before it is closed, because its address is over its quota;
   *     then it does not count
   */
  public int holdMs(InetAddress client) {
    Double limit = limits.of(client);
    if (limit == null) {
      return 0;
    }
    long now = clock.getAsLong();
    QuotaUsage usage = usage(client, limit, now);
    int throttleMs = usage.charge(1, now);
    if (throttleMs > 0) {
      usage.add(-1, now);
    }
    return Math.min(throttleMs, settings.sampleMs());
  }

  private synchronized QuotaUsage usage(InetAddress client, double limit, long nowMs) {
    QuotaUsage usage = byAddress.get(client);
    if (usage == null) {
      if (byAddress.size() >= ADDRESSES_MAX) {
        Iterator<QuotaUsage> oldest = byAddress.values().iterator();
        oldest.next();
        oldest.remove();
      }
      usage = new QuotaUsage(settings.window(), limit, nowMs);
      byAddress.put(client, usage);
    }
    usage.limit(limit);
    return usage;
  }

  /**
   * Counts a served connection and returns how long to accept no other one.
   *
   * @param listener empty for the whole broker
   */
  public int pauseMs(String listener, int perSecondMax) {
    QuotaUsage usage = accepted(listener);
    usage.limit(perSecondMax);
    return Math.min(usage.charge(1, clock.getAsLong()), settings.sampleMs());
  }

  private QuotaUsage accepted(String listener) {
    return accepted.computeIfAbsent(
        listener, name -> new QuotaUsage(settings.window(), Double.MAX_VALUE, clock.getAsLong()));
  }

  /** Connections per second. */
  double perSecond() {
    return accepted("").perSecond(clock.getAsLong());
  }
}
