package dev.ritsem.broker.metadata.balance;

import dev.ritsem.base.placement.Resource;

/** How much a plan may change. All plans empty nodes that leave, and replace lost ones. */
public enum BalanceScope {
  /** New nodes get their share; the load of the others stays as it is. */
  NODES(false, 0),
  /** All nodes, as long as it is worth copying. */
  LOAD(true, 1L << 30),
  /** All nodes, also if they have little data: an operator wants it. */
  REQUESTED(true, 0);

  /** Mean traffic of a broker in bytes per second; below it, any broker can have all of it. */
  static final double TRAFFIC_MIN = 1 << 20;

  private final boolean allNodes;
  private final long dataMin;

  BalanceScope(boolean allNodes, long dataMin) {
    this.allNodes = allNodes;
    this.dataMin = dataMin;
  }

  boolean allNodes() {
    return allNodes;
  }

  /** The mean load of a broker from which on a resource counts. */
  double meanMin(Resource resource) {
    return switch (resource) {
      case DATA -> dataMin;
      case TRAFFIC_IN, TRAFFIC_OUT -> TRAFFIC_MIN;
      case REPLICAS, LEADERS -> 0;
    };
  }
}
