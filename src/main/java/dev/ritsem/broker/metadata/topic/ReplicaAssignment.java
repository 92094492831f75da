package dev.ritsem.broker.metadata.topic;

import java.util.List;

/**
 * A client's manual assignment of a partition, not validated yet.
 *
 * @param brokerIds the replicas, the preferred leader first
 */
public record ReplicaAssignment(int partition, List<Integer> brokerIds) {
  public ReplicaAssignment {
    brokerIds = List.copyOf(brokerIds);
  }
}
