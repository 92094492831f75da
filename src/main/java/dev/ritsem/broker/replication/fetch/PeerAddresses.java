package dev.ritsem.broker.replication.fetch;

import dev.ritsem.base.BrokerId;
import dev.ritsem.broker.metadata.broker.BrokerRegistration;
import dev.ritsem.broker.metadata.broker.BrokersImage;
import dev.ritsem.broker.metadata.broker.Endpoint;
import dev.ritsem.broker.metadata.image.ImagePublisher;
import dev.ritsem.wire.transport.BrokerAddress;
import org.jspecify.annotations.Nullable;

/** Where brokers take connections of others. Thread-safe; must not block. */
@FunctionalInterface
public interface PeerAddresses {
  /** The broker's address, or null if it is not known now. */
  @Nullable BrokerAddress find(BrokerId broker);

  /**
   * The addresses that brokers registered for one of their listeners. A broker without a host is
   * not found.
   */
  static PeerAddresses registered(ImagePublisher images, String listenerName) {
    return id -> {
      BrokerRegistration broker = BrokersImage.of(images.current()).find(id);
      Endpoint endpoint = broker == null ? null : broker.endpoint(listenerName).orElse(null);
      return endpoint == null || endpoint.host().isEmpty()
          ? null
          : new BrokerAddress(id.value(), endpoint.host(), endpoint.port());
    };
  }
}
