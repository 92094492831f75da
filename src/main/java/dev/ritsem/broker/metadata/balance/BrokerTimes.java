package dev.ritsem.broker.metadata.balance;

import dev.ritsem.base.BrokerId;
import dev.ritsem.broker.metadata.broker.BrokerRegistration;
import dev.ritsem.broker.metadata.broker.BrokersImage;
import dev.ritsem.broker.metadata.image.ClusterImage;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/**
 * How long each broker is up or down, as this node has seen it. After a start of this node the
 * times begin anew, so that the balancer waits rather too long than too short.
 */
final class BrokerTimes {
  private final Map<BrokerId, Since> brokers = new HashMap<>();

  private record Since(boolean active, long timeMs) {}

  void observe(ClusterImage image, long nowMs) {
    Map<BrokerId, BrokerRegistration> registered = BrokersImage.of(image).byId();
    brokers.keySet().retainAll(registered.keySet());
    registered.forEach((id, broker) -> {
      Since known = brokers.get(id);
      if (known == null || known.active() != broker.mayLead()) {
        brokers.put(id, new Since(broker.mayLead(), nowMs));
      }
    });
  }

  /** How long the broker is in its present state. */
  Duration sinceChange(BrokerId broker, long nowMs) {
    Since known = brokers.get(broker);
    return known == null ? Duration.ZERO : Duration.ofMillis(nowMs - known.timeMs());
  }
}
