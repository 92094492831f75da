package dev.ritsem.broker.metadata.topic;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.base.placement.Placement;
import dev.ritsem.broker.metadata.broker.BrokerRegistration;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/**
 * The automatic placement of replicas for new partitions of a topic, by the rules of {@link
 * Placement}. Only the topic's own partitions count, and equally good brokers are chosen at random,
 * so that small topics do not all start on the same broker.
 */
final class ReplicaPlacement {
  private final RandomGenerator random;

  ReplicaPlacement(RandomGenerator random) {
    this.random = random;
  }

  /**
   * Places partitions.
   *
   * @param brokers all registered brokers with a log directory that is not cordoned
   * @param existing the topic's existing partitions, which count towards the balance
   * @return the replicas of each new partition, the preferred leader first
   * @throws WireException with INVALID_REPLICATION_FACTOR if there are too few brokers
   */
  List<List<BrokerId>> place(
      Collection<BrokerRegistration> brokers,
      List<PartitionRegistration> existing,
      int partitions,
      int replicationFactor) {
    checkPossible(brokers, replicationFactor);
    Placement placement =
        new Placement(
            brokers.stream()
                .sorted(Comparator.comparing(BrokerRegistration::id))
                .map(one -> new Placement.Broker(one.id().value(), one.rack(), one.mayLead(), true))
                .toList(),
            random);
    existing.forEach(one -> placement.add(one.replicas().stream().map(BrokerId::value).toList()));
    return IntStream.range(0, partitions)
        .mapToObj(one -> placement.create(replicationFactor).ids())
        .map(ids -> ids.stream().map(BrokerId::new).toList())
        .toList();
  }

  private static void checkPossible(Collection<BrokerRegistration> brokers, int replicationFactor) {
    if (brokers.stream().noneMatch(BrokerRegistration::mayLead)) {
      throw impossible(
          replicationFactor,
          "All brokers are currently fenced, or have all their log directories cordoned.");
    }
    if (replicationFactor > brokers.size()) {
      throw impossible(
          replicationFactor,
          ("The target replication factor of %s cannot be reached because only %s broker(s) are"
                  + " registered or some brokers have all their log directories cordoned.")
              .formatted(replicationFactor, brokers.size()));
    }
  }

  private static WireException impossible(int replicationFactor, String why) {
    return new WireException(
        ErrorCode.INVALID_REPLICATION_FACTOR,
        "Unable to replicate the partition %s time(s): %s".formatted(replicationFactor, why));
  }
}
