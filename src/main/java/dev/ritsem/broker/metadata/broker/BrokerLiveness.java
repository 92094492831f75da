package dev.ritsem.broker.metadata.broker;

import dev.ritsem.base.BrokerId;

/**
 * The liveness of brokers according to Akka Cluster. It prevents a second broker from registering
 * with the id of a running one. Safety does not depend on it, because membership is not consensus.
 */
@FunctionalInterface
public interface BrokerLiveness {
  /** Whether this incarnation of a broker is reachable. */
  boolean isAlive(BrokerRegistration registered);

  /** How many replicas a broker has memory for, by its newest heartbeat; any number without one. */
  default int replicasMax(BrokerId broker) {
    return Integer.MAX_VALUE;
  }
}
