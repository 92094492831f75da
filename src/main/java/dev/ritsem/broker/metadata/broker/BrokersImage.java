package dev.ritsem.broker.metadata.broker;

import dev.ritsem.base.BrokerId;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.ImagePart;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The registered brokers.
 *
 * @param byId all brokers, also fenced ones, ordered by id
 */
public record BrokersImage(SortedMap<BrokerId, BrokerRegistration> byId) {
  /** The brokers in an image. */
  public static final ImagePart<BrokersImage> PART =
      ImagePart.ofList(
          "brokers",
          new BrokersImage(new TreeMap<>()),
          BrokerRegistration.class,
          brokers -> brokers.byId().values(),
          BrokersImage::of,
          BrokerEvent.FORMATS);

  public BrokersImage {
    byId = Collections.unmodifiableSortedMap(new TreeMap<>(byId));
  }

  public static BrokersImage of(ClusterImage image) {
    return image.get(PART);
  }

  private static BrokersImage of(List<BrokerRegistration> brokers) {
    SortedMap<BrokerId, BrokerRegistration> byId = new TreeMap<>();
    brokers.forEach(broker -> byId.put(broker.id(), broker));
    return new BrokersImage(byId);
  }

  public @Nullable BrokerRegistration find(BrokerId id) {
    return byId.get(id);
  }

  /**
   * Whether the broker is registered and not fenced, so that it can lead and clients can see it.
   */
  public boolean isActive(BrokerId id) {
    BrokerRegistration broker = byId.get(id);
    return broker != null && !broker.fenced();
  }

  /**
   * Whether the broker can be elected as a leader and can join an ISR: it is active and not in
   * controlled shutdown.
   */
  public boolean mayLead(BrokerId id) {
    BrokerRegistration broker = byId.get(id);
    return broker != null && broker.mayLead();
  }

  /**
   * The broker that clients take for the controller; null without one. Clients do not see a
   * controller that is no broker, so another broker receives its requests and passes them on.
   */
  public static @Nullable BrokerId controllerForClients(ClusterImage image) {
    BrokersImage brokers = of(image);
    BrokerId controller = image.controllerId();
    return controller == null || brokers.find(controller) != null
        ? controller
        : brokers.active().stream().map(BrokerRegistration::id).findFirst().orElse(null);
  }

  /** The brokers in clients' metadata, ordered by id. */
  public List<BrokerRegistration> active() {
    return byId.values().stream().filter(broker -> !broker.fenced()).toList();
  }

  BrokersImage with(BrokerRegistration broker) {
    SortedMap<BrokerId, BrokerRegistration> next = new TreeMap<>(byId);
    next.put(broker.id(), broker);
    return new BrokersImage(next);
  }

  BrokersImage without(BrokerId id) {
    SortedMap<BrokerId, BrokerRegistration> next = new TreeMap<>(byId);
    next.remove(id);
    return new BrokersImage(next);
  }

  /**
   * The registration to which an event refers.
   *
   * @throws IllegalStateException if the broker is not registered with this epoch
   */
  BrokerRegistration require(BrokerId id, long epoch) {
    BrokerRegistration broker = byId.get(id);
    if (broker == null || broker.epoch() != epoch) {
      throw new IllegalStateException(
          "broker %s with epoch %s is not registered".formatted(id, epoch));
    }
    return broker;
  }

  /** See {@link BrokerRegistration#demotion}. */
  public boolean isDemoted(BrokerId id) {
    BrokerRegistration broker = find(id);
    return broker != null && broker.isDemoted();
  }
}
