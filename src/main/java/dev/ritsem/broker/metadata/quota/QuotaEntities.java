package dev.ritsem.broker.metadata.quota;

import java.util.LinkedHashMap;
import java.util.Map;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.jspecify.annotations.Nullable;

/** Translates the entities of client quotas: in Kafka's requests the default has no name. */
public final class QuotaEntities {
  private QuotaEntities() {}

  /** The entity with these names by type, of which none is empty. */
  public static QuotaEntity of(Map<String, @Nullable String> names) {
    return new QuotaEntity(
        name(names, ClientQuotaEntity.USER),
        name(names, ClientQuotaEntity.CLIENT_ID),
        name(names, ClientQuotaEntity.IP));
  }

  private static @Nullable String name(Map<String, @Nullable String> names, String type) {
    String name = names.get(type);
    return name == null && names.containsKey(type) ? QuotaEntity.DEFAULT : name;
  }

  /** The names of an entity by type. */
  public static Map<String, @Nullable String> names(QuotaEntity entity) {
    Map<String, @Nullable String> names = new LinkedHashMap<>();
    put(names, ClientQuotaEntity.USER, entity.user());
    put(names, ClientQuotaEntity.CLIENT_ID, entity.clientId());
    put(names, ClientQuotaEntity.IP, entity.ip());
    return names;
  }

  private static void put(Map<String, @Nullable String> names, String type, @Nullable String name) {
    if (name != null) {
      names.put(type, name.equals(QuotaEntity.DEFAULT) ? null : name);
    }
  }
}
