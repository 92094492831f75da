package dev.ritsem.broker.metadata.telemetry;

import dev.ritsem.broker.metadata.image.CborFields;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.MetadataEvent;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/**
 * A subscription of client metrics was created, changed or deleted.
 *
 * @param configs all that it has now; none if it is deleted
 */
public record ClientMetricsChanged(String name, Map<String, String> configs)
    implements MetadataEvent {
  public ClientMetricsChanged {
    configs = Collections.unmodifiableMap(new TreeMap<>(configs));
  }

  @Override
  public long storedBytesMax() {
    return CborFields.bytesMax(name) + CborFields.bytesMax(configs);
  }

  @Override
  public ClusterImage applyTo(ClusterImage image) {
    return image.with(
        ClientMetricsImage.PART,
        ClientMetricsImage.of(image).with(new ClientMetricsSubscription(name, configs)));
  }
}
