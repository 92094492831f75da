package dev.ritsem.broker.server.handler.record;

import dev.ritsem.base.BrokerId;
import dev.ritsem.broker.metadata.broker.BrokerRegistration;
import dev.ritsem.broker.metadata.topic.PartitionRegistration;
import dev.ritsem.broker.replication.Partition;
import dev.ritsem.broker.server.handler.PartitionLookup;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Selects the replica that a consumer should read from, like Kafka's RackAwareReplicaSelector: one
 * in its own rack, where reading costs less (KIP-392). Used at the leader, which knows the offset
 * of each follower.
 */
final class PreferredReplica {
  private final PartitionLookup partitions;
  private final String rack;

  /**
   * @param rack where the consumer stands
   */
  PreferredReplica(PartitionLookup partitions, String rack) {
    this.partitions = partitions;
    this.rack = rack;
  }

  /**
   * The follower in the consumer's rack that is in sync, not fenced and has the offset; of several
   * the one with the most records. Empty if the leader is in that rack, or no follower is.
   */
  Optional<BrokerId> of(PartitionRegistration registration, Partition partition, long fetchOffset) {
    BrokerId leader = registration.leader();
    if (leader == null || isInRack(leader)) {
      return Optional.empty();
    }
    BrokerId best = null;
    long bestEnd = fetchOffset - 1;
    for (BrokerId candidate : registration.isr()) {
      OptionalLong end = partition.followerEnd(candidate);
      if (end.isPresent() && end.getAsLong() > bestEnd && isInRack(candidate)) {
        best = candidate;
        bestEnd = end.getAsLong();
      }
    }
    return Optional.ofNullable(best);
  }

  private boolean isInRack(BrokerId id) {
    Optional<BrokerRegistration> broker = partitions.broker(id.value());
    return broker.isPresent() && !broker.get().fenced() && rack.equals(broker.get().rack());
  }
}
