package dev.ritsem.broker.metadata.quota;

import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The quotas of one key, for example {@code producer_byte_rate}. Of several quotas for a client the
 * most specific one holds, in Kafka's order; other keys of the same entity do not matter.
 * Immutable.
 */
public final class QuotaLimits {
  /** No quotas. */
  public static final QuotaLimits NONE = new QuotaLimits(Map.of());

  private static final String DEFAULT = QuotaEntity.DEFAULT;

  private final Map<QuotaEntity, Double> limits;

  private QuotaLimits(Map<QuotaEntity, Double> limits) {
    this.limits = limits;
  }

  public static QuotaLimits of(ClientQuotasImage image, String key) {
    Map<QuotaEntity, Double> limits = new HashMap<>();
    for (ClientQuota quota : image.all()) {
      Double value = quota.values().get(key);
      if (value != null) {
        limits.put(quota.entity(), value);
      }
    }
    return limits.isEmpty() ? NONE : new QuotaLimits(limits);
  }

  public boolean isEmpty() {
    return limits.isEmpty();
  }

  /**
   * The quota that holds for a client, or null if there is none.
   *
   * @param clientId may be empty; then the defaults for client ids hold
   */
  public @Nullable SharedQuota find(String user, String clientId) {
    Double limit = first(user, clientId);
    if (limit == null) {
      limit = limits.get(new QuotaEntity(user, null, null));
      if (limit != null) {
        return new SharedQuota(user, "", limit);
      }
      limit = first(DEFAULT, clientId);
    }
    if (limit != null) {
      return new SharedQuota(user, clientId, limit);
    }
    limit = limits.get(new QuotaEntity(DEFAULT, null, null));
    if (limit != null) {
      return new SharedQuota(user, "", limit);
    }
    limit = first(null, clientId);
    return limit == null ? null : new SharedQuota("", clientId, limit);
  }

  /** The quotas of addresses and host names, without the default. */
  public Map<String, Double> addresses() {
    Map<String, Double> addresses = new HashMap<>();
    limits.forEach((entity, limit) -> {
      if (entity.ip() != null && !entity.ip().equals(DEFAULT)) {
        addresses.put(entity.ip(), limit);
      }
    });
    return addresses;
  }

  /** The quota of addresses without one of their own, or null. */
  public @Nullable Double defaultAddress() {
    return limits.get(new QuotaEntity(null, null, DEFAULT));
  }

  /** The quota of this client id, or of the default one. */
  private @Nullable Double first(@Nullable String user, String clientId) {
    Double limit = limits.get(new QuotaEntity(user, clientId, null));
    return limit == null ? limits.get(new QuotaEntity(user, DEFAULT, null)) : limit;
  }
}
