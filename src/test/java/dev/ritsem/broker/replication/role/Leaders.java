package dev.ritsem.broker.replication.role;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.LeadershipLease;
import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.metadata.broker.BrokerEvent.BrokerRegistered;
import dev.ritsem.broker.metadata.broker.BrokerRegistration;
import dev.ritsem.broker.metadata.image.ClusterEvent.ClusterFormatted;
import dev.ritsem.broker.metadata.image.ClusterImage;
import java.util.List;
import java.util.UUID;

/** What leaders of tests are built with, where the test is about something else. */
public final class Leaders {
  public static final long BROKER_EPOCH = 1;
  public static final IsrRules RULES = IsrRules.of(10_000);

  /** All registered brokers are active, with {@link #BROKER_EPOCH}. */
  static final IsrCandidates ALL_ACTIVE =
      new IsrCandidates() {
        @Override
        public boolean mayJoin(BrokerId broker, long brokerEpoch) {
          return brokerEpoch == BROKER_EPOCH;
        }

        @Override
        public long brokerEpoch(BrokerId broker) {
          return BROKER_EPOCH;
        }
      };

  private Leaders() {}

  /** A cluster that knows these brokers, each with {@link #BROKER_EPOCH}. */
  public static ClusterImage cluster(String clusterId, BrokerId... brokers) {
    ClusterImage image = ClusterImage.EMPTY.apply(new ClusterFormatted(clusterId));
    for (BrokerId id : brokers) {
      image =
          image.apply(
              new BrokerRegistered(
                  new BrokerRegistration(
                      id, new UUID(0, id.value()), BROKER_EPOCH, List.of(), null, true)));
    }
    return image;
  }

  /** A node that always holds its lease. */
  public static LeaderRole.Node node(BrokerId self, Clock clock) {
    return node(self, clock, LeadershipLease.ALWAYS);
  }

  static LeaderRole.Node node(BrokerId self, Clock clock, LeadershipLease lease) {
    return new LeaderRole.Node(self, clock, lease, RULES, ALL_ACTIVE, () -> BROKER_EPOCH);
  }
}
