package dev.ritsem.broker.metadata.telemetry;

import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.EventFormat;
import dev.ritsem.broker.metadata.image.ImagePart;
import dev.ritsem.broker.metadata.image.PersistentMap;
import java.util.Collection;
import java.util.List;
import java.util.Map;

/**
 * All subscriptions of client metrics.
 *
 * @param byName without subscriptions that have no configs
 */
public record ClientMetricsImage(PersistentMap<String, ClientMetricsSubscription> byName) {
  /** The subscriptions in an image. */
  public static final ImagePart<ClientMetricsImage> PART =
      ImagePart.ofList(
          "clientMetrics",
          new ClientMetricsImage(PersistentMap.empty()),
          ClientMetricsSubscription.class,
          ClientMetricsImage::all,
          ClientMetricsImage::of,
          List.of(new EventFormat<>("client-metrics-changed-1", ClientMetricsChanged.class)));

  public static ClientMetricsImage of(ClusterImage image) {
    return image.get(PART);
  }

  static ClientMetricsImage of(Collection<ClientMetricsSubscription> subscriptions) {
    return new ClientMetricsImage(PersistentMap.of(subscriptions, ClientMetricsSubscription::name));
  }

  /** Empty if there is no such subscription. */
  public Map<String, String> configs(String name) {
    ClientMetricsSubscription known = byName.get(name);
    return known == null ? Map.of() : known.configs();
  }

  /** All subscriptions, ordered by name. */
  public Collection<ClientMetricsSubscription> all() {
    return byName.values();
  }

  ClientMetricsImage with(ClientMetricsSubscription changed) {
    return new ClientMetricsImage(
        changed.configs().isEmpty()
            ? byName.remove(changed.name())
            : byName.put(changed.name(), changed));
  }
}
