package dev.ritsem.broker.metadata.quota;

import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/**
 * The quotas of one entity.
 *
 * @param values by key, for example {@code producer_byte_rate}
 */
public record ClientQuota(QuotaEntity entity, Map<String, Double> values) {
  public ClientQuota {
    values = Collections.unmodifiableMap(new TreeMap<>(values));
  }
}
