package dev.ritsem.insight;

import dev.ritsem.insight.ClusterState.Partition;
import dev.ritsem.insight.ClusterState.Topic;
import dev.ritsem.insight.ReplicaMover.Move;
import dev.ritsem.metadata.placement.PlacedPartition;
import dev.ritsem.metadata.placement.Placement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;

/**
 * Gives partitions more or fewer replicas. They stay in as many racks as possible, and their
 * leaders stay.
 */
public final class ReplicationFactorPlan {
  private final Placement placement;
  private final Map<TopicPartition, PlacedPartition> placed;

  /**
   * @param cordoned brokers that get no new replicas
   */
  public ReplicationFactorPlan(ClusterState state, Set<Integer> cordoned) {
    this.placement = state.placement(broker -> !cordoned.contains(broker));
    this.placed = state.addTo(placement);
  }

  /**
   * Plans the changes of a topic.
   *
   * @param topic one of the cluster
   * @param replicas of each partition, from 1
   * @throws IllegalArgumentException if too few brokers can take them
   */
  public List<Move> change(Topic topic, int replicas) {
    List<Move> moves = new ArrayList<>();
    for (Partition partition : topic.partitions()) {
      TopicPartition id = new TopicPartition(topic.name(), partition.index());
      PlacedPartition planned = Objects.requireNonNull(placed.get(id));
      if (!placement.resize(planned, partition.isr(), partition.leader(), replicas)) {
        throw new IllegalArgumentException(
            "%d replicas of topic %s need more running nodes that are not cordoned."
                .formatted(replicas, topic.name()));
      }
      if (!planned.ids().equals(partition.replicas())) {
        moves.add(new Move(id, planned.ids()));
      }
    }
    return moves;
  }
}
