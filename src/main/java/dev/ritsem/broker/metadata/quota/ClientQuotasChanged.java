package dev.ritsem.broker.metadata.quota;

import dev.ritsem.broker.metadata.image.CborFields;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.MetadataEvent;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Quotas of an entity were set or removed.
 *
 * @param set values by key
 * @param removed keys
 */
public record ClientQuotasChanged(QuotaEntity entity, Map<String, Double> set, List<String> removed)
    implements MetadataEvent {
  private static final int FIELDS_BYTES_MAX = 64;
  private static final int DOUBLE_BYTES = 9;

  public ClientQuotasChanged {
    set = Map.copyOf(set);
    removed = List.copyOf(removed);
  }

  @Override
  public long storedBytesMax() {
    return FIELDS_BYTES_MAX
        + Stream.of(entity.user(), entity.clientId(), entity.ip())
            .filter(Objects::nonNull)
            .mapToLong(CborFields::bytesMax)
            .sum()
        + CborFields.bytesMax(set.keySet())
        + (long) DOUBLE_BYTES * set.size()
        + CborFields.bytesMax(removed);
  }

  @Override
  public ClusterImage applyTo(ClusterImage image) {
    return image.with(ClientQuotasImage.PART, ClientQuotasImage.of(image).with(this));
  }
}
