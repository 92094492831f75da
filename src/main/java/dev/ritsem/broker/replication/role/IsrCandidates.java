package dev.ritsem.broker.replication.role;

import dev.ritsem.base.BrokerId;
import dev.ritsem.broker.metadata.broker.BrokerRegistration;
import dev.ritsem.broker.metadata.broker.BrokersImage;
import dev.ritsem.broker.metadata.image.ClusterImage;
import java.util.function.BiPredicate;
import java.util.function.Supplier;

/** The broker registrations that a leader needs to propose an ISR. */
public interface IsrCandidates {
  /** The broker is not registered. */
  long NO_EPOCH = -1L;

  /**
   * Whether the broker may join an ISR with the broker epoch of its fetch requests (KIP-903).
   *
   * @param brokerEpoch of those requests
   */
  boolean mayJoin(BrokerId broker, long brokerEpoch);

  /** The epoch of the broker's present registration; {@link #NO_EPOCH} if there is none. */
  long brokerEpoch(BrokerId broker);

  /** The same candidates, of which only those may join that also meet a condition. */
  default IsrCandidates limitedTo(BiPredicate<BrokerId, Long> condition) {
    IsrCandidates all = this;
    return new IsrCandidates() {
      @Override
      public boolean mayJoin(BrokerId id, long brokerEpoch) {
        return all.mayJoin(id, brokerEpoch) && condition.test(id, brokerEpoch);
      }

      @Override
      public long brokerEpoch(BrokerId id) {
        return all.brokerEpoch(id);
      }
    };
  }

  /** Reads the newest image. */
  static IsrCandidates in(Supplier<ClusterImage> images) {
    return new IsrCandidates() {
      @Override
      public boolean mayJoin(BrokerId id, long brokerEpoch) {
        BrokerRegistration broker = BrokersImage.of(images.get()).find(id);
        return broker != null && broker.epoch() == brokerEpoch && broker.mayLead();
      }

      @Override
      public long brokerEpoch(BrokerId id) {
        BrokerRegistration broker = BrokersImage.of(images.get()).find(id);
        return broker == null ? NO_EPOCH : broker.epoch();
      }
    };
  }
}
