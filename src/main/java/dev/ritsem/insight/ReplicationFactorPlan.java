package dev.ritsem.insight;

import dev.ritsem.insight.ClusterState.Partition;
import dev.ritsem.insight.ClusterState.Topic;
import dev.ritsem.insight.ReplicaMover.Move;
import dev.ritsem.metadata.topic.BrokerLoads;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;

/**
 * Gives partitions more or fewer replicas. They stay in as many racks as possible, and their
 * leaders stay.
 */
public final class ReplicationFactorPlan {
  private final BrokerLoads<Integer> loads;

  /**
   * @param cordoned brokers that get no new replicas
   */
  public ReplicationFactorPlan(ClusterState state, Set<Integer> cordoned) {
    this.loads = state.loads(broker -> broker.up() && !cordoned.contains(broker.id()));
    state.partitions().forEach(one -> loads.add(one.partition().replicas()));
  }

  /**
   * Plans the changes of a topic.
   *
   * @param replicas of each partition, from 1
   * @throws IllegalArgumentException if too few brokers can take them
   */
  public List<Move> change(Topic topic, int replicas) {
    List<Move> moves = new ArrayList<>();
    for (Partition partition : topic.partitions()) {
      List<Integer> chosen =
          loads
              .resize(partition.replicas(), partition.isr(), partition.leader(), replicas)
              .orElseThrow(
                  () ->
                      new IllegalArgumentException(
                          "%d replicas of topic %s need more running nodes that are not cordoned."
                              .formatted(replicas, topic.name())));
      if (!chosen.equals(partition.replicas())) {
        moves.add(new Move(new TopicPartition(topic.name(), partition.index()), chosen));
      }
    }
    return moves;
  }
}
