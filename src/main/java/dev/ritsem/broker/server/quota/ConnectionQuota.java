package dev.ritsem.broker.server.quota;

import dev.ritsem.base.limit.ClientNames;
import java.lang.ref.WeakReference;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.jspecify.annotations.Nullable;

/**
 * Charges the requests of one connection to the quotas of its client, as Kafka does (KIP-219): a
 * request is handled first and charged when its response is sent. If the client exceeds a quota,
 * the response has the throttle time, and the connection is not read until it is over. Used on the
 * connection's event loop.
 */
public final class ConnectionQuota {
  private static final double PERCENT_PER_NANO = 100.0 / TimeUnit.SECONDS.toNanos(1);

  private static final short FIRST_VERSION_OF_BROKERS = 4;
  private static final Pattern CLIENT_ID_OF_BROKERS = Pattern.compile("broker-\\d{1,10}");

  private final ClientQuotas quotas;
  private final Map<QuotaType, Applied> applied = new EnumMap<>(QuotaType.class);
  private final KafkaPrincipal client;
  private final BooleanSupplier mayActAsBroker;

  /** Since when the event loop works for this client, as far as it is not charged yet. */
  private long workSinceNanos;

  private boolean working;

  /** Whether the next Envelope response contains records. */
  private boolean callHasFetched;

  /** The quota that keeps the connection from being read; null if none does. */
  private @Nullable RateQuota throttledBy;

  /**
   * What {@link RateQuota#find} returned for the connection's last client id.
   *
   * @param limits in which it was found; an idle connection must not keep replaced ones in memory
   */
  private record Applied(
      WeakReference<ClientLimits> limits, String clientId, @Nullable QuotaUsage usage) {}

  public ConnectionQuota(ClientQuotas quotas, KafkaPrincipal client) {
    this(quotas, client, () -> false);
  }

  /**
   * @param mayActAsBroker whether the client has ClusterAction. With the client id of a broker it
   *     has no quota: brokers write and read for HTTP users, which are charged at their node, and
   *     for themselves
   */
  public ConnectionQuota(
      ClientQuotas quotas, KafkaPrincipal client, BooleanSupplier mayActAsBroker) {
    this.mayActAsBroker = mayActAsBroker;
    this.quotas = quotas;
    this.client = client;
  }

  /** Begins to measure the time of the event loop; false if it is measured already, or need not. */
  public boolean beginWork() {
    if (working || !quotas.isLimiting() || quotas.of(QuotaType.REQUEST).limits().isEmpty()) {
      return false;
    }
    working = true;
    workSinceNanos = quotas.nanoTime();
    return true;
  }

  /** Charges the time since {@link #beginWork} returned true, or since the last response. */
  public void endWork(@Nullable String clientId) {
    working = false;
    QuotaUsage usage = usage(QuotaType.REQUEST, clientId);
    if (usage != null) {
      usage.add((quotas.nanoTime() - workSinceNanos) * PERCENT_PER_NANO, quotas.nowMs());
    }
  }

  /** How many bytes a fetch response may have so that the client never waits for long. */
  public int fetchBytesMax(@Nullable String clientId) {
    QuotaUsage usage = usage(QuotaType.FETCH, clientId);
    return usage == null
        ? Integer.MAX_VALUE
        : (int)
            Math.min(
                Integer.MAX_VALUE,
                usage.limit() * quotas.of(QuotaType.FETCH).settings().fullSeconds());
  }

  /**
   * Charges a fetch response before it is made. Bytes that are not sent do not count. A batch that
   * is larger than {@link #fetchBytesMax} is sent if nothing else was: its consumer would never get
   * it otherwise, as at Apache Kafka.
   *
   * @return 0, or the throttle time of an empty response
   */
  public int chargeFetch(@Nullable String clientId, long bytes) {
    if (!quotas.isLimiting()) {
      return 0;
    }
    long now = quotas.nowMs();
    int requestMs = chargeTime(clientId, now);
    QuotaUsage usage = usage(QuotaType.FETCH, clientId);
    if (usage == null) {
      return requestMs;
    }
    boolean first = usage.perSecond(now) < 1;
    int fetchMs = usage.charge((double) bytes, now);
    if (requestMs == 0 && first && bytes > fetchBytesMax(clientId)) {
      return 0;
    }
    int longest = Math.max(fetchMs, requestMs);
    if (longest > 0) {
      usage.add((double) -bytes, now);
    }
    return longest;
  }

  /**
   * Adds the bytes of records that are sent in any case, because a share group has acquired them.
   * {@link #charge} throttles the client for them.
   */
  public void addFetched(@Nullable String clientId, long bytes) {
    QuotaUsage usage = usage(QuotaType.FETCH, clientId);
    if (usage != null) {
      usage.add((double) bytes, quotas.nowMs());
    }
  }

  /** Like {@link #addFetched}, for the response to a call of Ritsem's own API. */
  public void addFetchedByCall(@Nullable String clientId, long bytes) {
    addFetched(clientId, bytes);
    callHasFetched = quotas.isLimiting();
  }

  /**
   * Charges a request whose response is sent next, and sets the throttle time of the response.
   *
   * @param response null for a produce request with acks=0
   * @return for how long the connection must not be read
   */
  public int charge(
      ApiKeys api,
      short version,
      @Nullable String clientId,
      int requestBytes,
      @Nullable ApiMessage response) {
    if (!quotas.isLimiting()) {
      return 0;
    }
    long now = quotas.nowMs();
    QuotaType type =
        switch (api) {
          case PRODUCE -> QuotaType.PRODUCE;
          case FETCH, SHARE_FETCH -> QuotaType.FETCH;
          case ENVELOPE -> callHasFetched ? QuotaType.FETCH : QuotaType.CONTROLLER_MUTATION;
          default -> QuotaType.CONTROLLER_MUTATION;
        };
    callHasFetched &= api != ApiKeys.ENVELOPE;
    int throttleMs = response == null ? 0 : ThrottleTime.of(response);
    if (type != QuotaType.CONTROLLER_MUTATION) {
      QuotaUsage usage = usage(type, clientId);
      if (usage != null) {
        int bytes = api == ApiKeys.PRODUCE ? requestBytes : 0;
        throttleMs = Math.max(throttleMs, usage.charge(bytes, now));
      }
    }
    if (response != null && !isOfBrokers(api, version)) {
      int timeMs = chargeTime(clientId, now);
      if (timeMs > throttleMs) {
        type = QuotaType.REQUEST;
        throttleMs = timeMs;
      }
    }
    if (throttleMs > 0) {
      if (response != null) {
        ThrottleTime.set(response, throttleMs);
      }
      throttle(type, clientId, throttleMs, now);
    }
    return throttleMs;
  }

  /** Requests of brokers, which would otherwise wait behind clients of the same user. */
  private static boolean isOfBrokers(ApiKeys api, short version) {
    return api == ApiKeys.WRITE_TXN_MARKERS
        || (api == ApiKeys.ADD_PARTITIONS_TO_TXN && version >= FIRST_VERSION_OF_BROKERS);
  }

  /** Charges the time of the event loop so far; the rest is charged by {@link #endWork}. */
  private int chargeTime(@Nullable String clientId, long nowMs) {
    QuotaUsage usage = usage(QuotaType.REQUEST, clientId);
    if (usage == null) {
      return 0;
    }
    if (working) {
      long nanos = quotas.nanoTime();
      usage.add((nanos - workSinceNanos) * PERCENT_PER_NANO, nowMs);
      workSinceNanos = nanos;
    }
    return Math.min(usage.throttleMs(nowMs), quotas.of(QuotaType.REQUEST).settings().sampleMs());
  }

  private void throttle(QuotaType type, @Nullable String clientId, int throttleMs, long nowMs) {
    QuotaUsage usage = usage(type, clientId);
    if (usage != null) {
      usage.throttled(throttleMs, nowMs);
    }
    if (throttledBy == null) {
      throttledBy = quotas.of(type);
      throttledBy.throttledConnections().incrementAndGet();
    }
  }

  /** The connection is read again, or has ended. */
  public void endThrottling() {
    if (throttledBy != null) {
      throttledBy.throttledConnections().decrementAndGet();
      throttledBy = null;
    }
  }

  private @Nullable QuotaUsage usage(QuotaType type, @Nullable String nullableId) {
    RateQuota quota = quotas.of(type);
    ClientLimits limits = quota.limits();
    if (limits.isEmpty()) {
      return null;
    }
    String clientId = nullableId == null ? "" : nullableId;
    Applied last = applied.get(type);
    if (last != null
        && last.limits().refersTo(limits)
        && last.clientId().equals(clientId)
        && (last.usage() == null || !last.usage().isDropped())) {
      return last.usage();
    }
    boolean isBroker =
        CLIENT_ID_OF_BROKERS.matcher(clientId).matches() && mayActAsBroker.getAsBoolean();
    QuotaUsage found = isBroker ? null : quota.find(client, clientId);
    // A long id would outlive the charge of its request.
    if (ClientNames.isKept(clientId)) {
      applied.put(type, new Applied(new WeakReference<>(limits), clientId, found));
    }
    return found;
  }
}
