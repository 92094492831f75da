package dev.ritsem.node.internal.cluster;

import dev.ritsem.base.BrokerId;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/**
 * A node's description of itself, sent during cluster formation.
 *
 * @param incarnation random id of each start of the node, which also distinguishes two nodes with
 *     the same id
 * @param address for other nodes
 * @param clusterId the cluster id of its data, or null for a new node
 * @param member whether it is in a running Akka cluster
 * @param voters the number of reachable voters in its cluster, including itself; 0 outside a
 *     cluster
 * @param kafkaEpoch of the last metadata record of the Kafka node that this node takes over; 0
 *     without a takeover
 * @param kafkaEndOffset the end of that node's metadata log; 0 without a takeover
 */
record NodeAnnouncement(
    BrokerId id,
    String incarnation,
    NodeAddress address,
    @Nullable String clusterId,
    boolean member,
    int voters,
    int kafkaEpoch,
    long kafkaEndOffset) {
  private static final Comparator<NodeAnnouncement> OLDER_METADATA =
      Comparator.comparingInt(NodeAnnouncement::kafkaEpoch)
          .thenComparingLong(NodeAnnouncement::kafkaEndOffset);

  private static final Comparator<NodeAnnouncement> FOUNDING_ORDER =
      OLDER_METADATA.reversed().thenComparing(NodeAnnouncement::id);

  /** Whether this node, and not the other one, should form a new cluster if both can. */
  boolean shouldFoundBefore(NodeAnnouncement other) {
    return FOUNDING_ORDER.compare(this, other) < 0;
  }

  /**
   * Whether the other node would begin a cluster with older metadata. A majority that refuses this
   * ensures that nothing is lost that Kafka's controllers had committed.
   */
  boolean hasNewerMetadataThan(NodeAnnouncement other) {
    return OLDER_METADATA.compare(this, other) > 0;
  }

  /** Whether the nodes' data can belong to the same cluster. */
  boolean mayShareCluster(NodeAnnouncement other) {
    return clusterId == null || other.clusterId == null || clusterId.equals(other.clusterId);
  }
}
