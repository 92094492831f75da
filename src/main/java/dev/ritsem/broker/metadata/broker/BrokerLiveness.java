package dev.ritsem.broker.metadata.broker;

import dev.ritsem.base.BrokerId;
import java.util.Optional;

/**
 * The liveness of brokers according to Akka Cluster. It prevents a second broker from registering
 * with the id of a running one. Safety does not depend on it, because membership is not consensus.
 */
@FunctionalInterface
public interface BrokerLiveness {
  /** Whether this incarnation of a broker is reachable. */
  boolean isAlive(BrokerRegistration registered);

  /** The room in a broker's newest heartbeat; empty before the first one. */
  default Optional<NodeRoom> roomOf(BrokerId broker) {
    return Optional.of(NodeRoom.UNLIMITED);
  }
}
