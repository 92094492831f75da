package dev.ritsem.broker.metadata.broker;

import dev.ritsem.base.BrokerId;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.EventFormat;
import dev.ritsem.broker.metadata.image.MetadataEvent;
import dev.ritsem.broker.metadata.image.Stored;
import java.util.List;

/** A change of a broker's registration. */
public interface BrokerEvent extends MetadataEvent {
  /** All formats of these events, including old ones. */
  List<EventFormat<?>> FORMATS =
      List.of(
          new EventFormat<>("broker-registered-1", BrokerRegistered.class),
          new EventFormat<>("broker-fenced-1", BrokerFenced.class),
          new EventFormat<>("broker-unfenced-1", BrokerUnfenced.class),
          new EventFormat<>("broker-shutdown-begun-1", BrokerShutdownBegun.class),
          new EventFormat<>("broker-demoted-1", BrokerDemoted.class),
          new EventFormat<>("broker-unregistered-1", BrokerUnregistered.class));

  BrokersImage applyTo(BrokersImage brokers);

  @Override
  default ClusterImage applyTo(ClusterImage image) {
    return image.with(BrokersImage.PART, applyTo(BrokersImage.of(image)));
  }

  /** A broker registered, for the first time or with a new incarnation. It is fenced at first. */
  record BrokerRegistered(BrokerRegistration broker) implements BrokerEvent {
    @Override
    public BrokersImage applyTo(BrokersImage brokers) {
      BrokerRegistration before = brokers.find(broker.id());
      if (before != null && before.epoch() >= broker.epoch()) {
        throw new IllegalStateException(
            "broker %s is already registered with epoch %s or higher"
                .formatted(broker.id(), broker.epoch()));
      }
      return brokers.with(broker);
    }
  }

  /** A broker was fenced and can no longer lead. */
  record BrokerFenced(BrokerId broker, @Stored("epoch") long brokerEpoch) implements BrokerEvent {
    @Override
    public BrokersImage applyTo(BrokersImage brokers) {
      return brokers.with(brokers.require(broker, brokerEpoch).withFenced(true));
    }
  }

  /** A broker was unfenced and can lead. */
  record BrokerUnfenced(BrokerId broker, @Stored("epoch") long brokerEpoch) implements BrokerEvent {
    @Override
    public BrokersImage applyTo(BrokersImage brokers) {
      return brokers.with(brokers.require(broker, brokerEpoch).withFenced(false));
    }
  }

  /**
   * A broker started its controlled shutdown and can no longer be elected. Until it is fenced it
   * still leads partitions that no other broker can lead.
   */
  record BrokerShutdownBegun(BrokerId broker, @Stored("epoch") long brokerEpoch)
      implements BrokerEvent {
    @Override
    public BrokersImage applyTo(BrokersImage brokers) {
      return brokers.with(brokers.require(broker, brokerEpoch).inControlledShutdownNow());
    }
  }

  /** A broker was unregistered. A later broker with the same id takes over its replicas. */
  record BrokerUnregistered(BrokerId broker, @Stored("epoch") long brokerEpoch)
      implements BrokerEvent {
    @Override
    public BrokersImage applyTo(BrokersImage brokers) {
      return brokers.without(brokers.require(broker, brokerEpoch).id());
    }
  }

  /** A broker is sick, or, with an empty reason, well again. */
  record BrokerDemoted(BrokerId broker, @Stored("epoch") long brokerEpoch, String reason)
      implements BrokerEvent {
    @Override
    public BrokersImage applyTo(BrokersImage brokers) {
      return brokers.with(brokers.require(broker, brokerEpoch).withDemotion(reason));
    }
  }
}
