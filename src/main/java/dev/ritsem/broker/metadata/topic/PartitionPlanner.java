package dev.ritsem.broker.metadata.topic;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.metadata.broker.BrokerRegistration;
import dev.ritsem.broker.metadata.broker.BrokersImage;
import dev.ritsem.broker.metadata.config.CordonedLogDirs;
import dev.ritsem.broker.metadata.image.ClusterImage;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Creates the registrations of new partitions, by manual assignment or automatic placement.
 * Replicas on active brokers start in the ISR.
 */
final class PartitionPlanner {
  private final ReplicaPlacement placement;

  PartitionPlanner(ReplicaPlacement placement) {
    this.placement = placement;
  }

  /**
   * Creates partitions with automatic placement.
   *
   * @throws WireException with INVALID_REPLICATION_FACTOR
   */
  List<PartitionRegistration> placed(
      ClusterImage image,
      InSyncRacks racks,
      List<PartitionRegistration> existing,
      int count,
      int replicationFactor) {
    List<BrokerRegistration> brokers =
        racks.candidates(CordonedLogDirs.usableBrokers(image), replicationFactor);
    return placement.place(brokers, existing, count, replicationFactor).stream()
        .map(replicas -> registration(image, replicas))
        .toList();
  }

  /**
   * Creates a partition with a manual assignment.
   *
   * @param replicationFactor the replication factor of the previous partitions; 0 for the first one
   * @throws WireException with INVALID_REPLICA_ASSIGNMENT
   */
  PartitionRegistration assigned(
      ClusterImage image, int partition, List<Integer> brokerIds, int replicationFactor) {
    checkAssignment(image, brokerIds, replicationFactor);
    List<BrokerId> replicas = brokerIds.stream().map(BrokerId::new).toList();
    checkNotCordoned(image, replicas);
    if (replicas.stream().noneMatch(BrokersImage.of(image)::mayLead)) {
      throw invalid(
          ("All brokers specified in the manual partition assignment for partition %s are fenced or"
                  + " in controlled shutdown.")
              .formatted(partition));
    }
    return registration(image, replicas);
  }

  /**
   * Checks the manual assignment of a partition.
   *
   * @param replicationFactor the required number of brokers; 0 for any
   * @throws WireException with INVALID_REPLICA_ASSIGNMENT
   */
  static void checkAssignment(ClusterImage image, List<Integer> brokerIds, int replicationFactor) {
    if (brokerIds.isEmpty()) {
      throw invalid("The manual partition assignment includes an empty replica list.");
    }
    Set<Integer> seen = new HashSet<>();
    for (int id : brokerIds.stream().sorted().toList()) {
      if (id < 0 || BrokersImage.of(image).find(new BrokerId(id)) == null) {
        throw invalid(
            "The manual partition assignment includes broker %s, but no such broker is registered."
                .formatted(id));
      }
      if (!seen.add(id)) {
        throw invalid(
            "The manual partition assignment includes the broker %s more than once.".formatted(id));
      }
    }
    if (replicationFactor > 0 && brokerIds.size() != replicationFactor) {
      throw invalid(
          ("The manual partition assignment includes a partition with %s replica(s), but this is"
                  + " not consistent with previous partitions, which have %s replica(s).")
              .formatted(brokerIds.size(), replicationFactor));
    }
  }

  /**
   * Checks the brokers that get a new replica.
   *
   * @throws WireException with INVALID_REPLICA_ASSIGNMENT
   */
  static void checkNotCordoned(ClusterImage image, List<BrokerId> added) {
    for (BrokerId broker : added) {
      if (CordonedLogDirs.isCordoned(image, broker)) {
        throw invalid(
            "The manual partition assignment includes broker %s, but all its log directories are cordoned."
                .formatted(broker));
      }
    }
  }

  private static PartitionRegistration registration(ClusterImage image, List<BrokerId> replicas) {
    return PartitionRegistration.initial(
        replicas, replicas.stream().filter(BrokersImage.of(image)::mayLead).toList());
  }

  private static WireException invalid(String message) {
    return new WireException(ErrorCode.INVALID_REPLICA_ASSIGNMENT, message);
  }
}
