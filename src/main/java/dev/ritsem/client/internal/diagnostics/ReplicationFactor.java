package dev.ritsem.client.internal.diagnostics;

import dev.ritsem.base.placement.PlacedPartition;
import dev.ritsem.base.placement.Placement;
import dev.ritsem.client.admin.OngoingReassignment;
import dev.ritsem.client.admin.Reassignment;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.errors.InvalidReplicationFactorException;

/** Changes how many replicas the partitions of a topic have. */
public final class ReplicationFactor {
  private ReplicationFactor() {}

  /**
   * The partitions that change. They keep their leaders, and as many replicas as possible.
   *
   * @param ongoing count as finished
   * @param nodes those that are running
   * @throws InvalidReplicationFactorException if there are too few nodes
   */
  public static List<Reassignment> plan(
      TopicDescription description,
      List<OngoingReassignment> ongoing,
      Collection<Node> nodes,
      int replicas) {
    String topic = description.name();
    Map<TopicPartition, List<Integer>> moves = new HashMap<>();
    ongoing.forEach(move -> moves.put(move.partition(), move.after()));
    Placement placement =
        new Placement(
            nodes.stream()
                .sorted(Comparator.comparingInt(Node::id))
                .map(node -> new Placement.Broker(node.id(), node.rack(), true, true))
                .toList(),
            Placement.FIRST);
    Map<TopicPartitionInfo, PlacedPartition> placed = new LinkedHashMap<>();
    for (TopicPartitionInfo partition : description.partitions()) {
      List<Integer> ids =
          moves.getOrDefault(
              new TopicPartition(topic, partition.partition()), ids(partition.replicas()));
      placed.put(partition, placement.add(ids));
    }
    List<Reassignment> after = new ArrayList<>();
    placed.forEach((partition, planned) -> {
      if (planned.size() != replicas) {
        int leader = Objects.requireNonNullElse(partition.leader(), Node.noNode()).id();
        if (!placement.resize(planned, ids(partition.isr()), leader, replicas)) {
          throw new InvalidReplicationFactorException(
              "%s replicas require as many brokers; running brokers: %s"
                  .formatted(replicas, nodes.size()));
        }
        after.add(
            new Reassignment(new TopicPartition(topic, partition.partition()), planned.ids()));
      }
    });
    return after;
  }

  private static List<Integer> ids(List<Node> nodes) {
    return nodes.stream().map(Node::id).toList();
  }
}
