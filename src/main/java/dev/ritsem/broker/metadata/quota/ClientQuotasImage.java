package dev.ritsem.broker.metadata.quota;

import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.EventFormat;
import dev.ritsem.broker.metadata.image.ImagePart;
import dev.ritsem.broker.metadata.image.PersistentMap;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The client quotas of all entities, like Kafka's ClientQuotasImage.
 *
 * @param quotas without entities that have no quota
 */
public record ClientQuotasImage(PersistentMap<QuotaEntity, ClientQuota> quotas) {
  /** The client quotas in an image. */
  public static final ImagePart<ClientQuotasImage> PART =
      ImagePart.ofList(
          "clientQuotas",
          new ClientQuotasImage(PersistentMap.empty()),
          ClientQuota.class,
          ClientQuotasImage::all,
          ClientQuotasImage::of,
          List.of(new EventFormat<>("client-quotas-changed-1", ClientQuotasChanged.class)));

  public static ClientQuotasImage of(ClusterImage image) {
    return image.get(PART);
  }

  static ClientQuotasImage of(Collection<ClientQuota> quotas) {
    return new ClientQuotasImage(PersistentMap.of(quotas, ClientQuota::entity));
  }

  /** The entity's own values; empty if it has none. */
  public Map<String, Double> of(QuotaEntity entity) {
    ClientQuota quota = quotas.get(entity);
    return quota == null ? Map.of() : quota.values();
  }

  /** All quotas, ordered by entity. */
  public Collection<ClientQuota> all() {
    return quotas.values();
  }

  ClientQuotasImage with(ClientQuotasChanged change) {
    Map<String, Double> values = new TreeMap<>(of(change.entity()));
    values.putAll(change.set());
    change.removed().forEach(values::remove);
    return new ClientQuotasImage(
        values.isEmpty()
            ? quotas.remove(change.entity())
            : quotas.put(change.entity(), new ClientQuota(change.entity(), values)));
  }
}
