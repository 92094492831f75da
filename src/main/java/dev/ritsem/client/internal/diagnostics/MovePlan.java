package dev.ritsem.client.internal.diagnostics;

import dev.ritsem.base.placement.PlacedBroker;
import dev.ritsem.base.placement.PlacedPartition;
import dev.ritsem.base.placement.Placement;
import dev.ritsem.client.admin.Reassignment;
import dev.ritsem.client.internal.diagnostics.ClusterState.Partition;
import dev.ritsem.client.internal.diagnostics.ClusterState.Topic;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;

/** New replicas for partitions that are to lie on chosen nodes, each with the same share. */
public final class MovePlan {
  /** A partition may allow a change only after those behind it have changed. */
  private static final int LEADER_ROUNDS = 3;

  private final List<Integer> nodes;
  private final Map<TopicPartition, PlacedPartition> planned = new LinkedHashMap<>();

  /** Has only the planned partitions. */
  private final Placement placement;

  private MovePlan(ClusterState state, List<Integer> nodes) {
    this.nodes = nodes;
    this.placement = state.placement(nodes::contains);
  }

  /**
   * Spreads partitions over nodes. As few replicas as possible are copied. Partitions keep their
   * number of replicas, and as many racks as the nodes allow, so that a move weakens none.
   *
   * @param nodes if one partition moves and has as many replicas, they get it in this order
   * @return the partitions whose replicas or their order change
   * @throws IllegalArgumentException if a node does not run, or a partition has more replicas than
   *     nodes are given
   */
  public static List<Reassignment> to(
      ClusterState state, Collection<TopicPartition> partitions, List<Integer> nodes) {
    requireRunning(state, nodes);
    MovePlan plan = new MovePlan(state, nodes.stream().distinct().toList());
    Map<TopicPartition, List<Integer>> before = new LinkedHashMap<>();
    partitions.forEach(id -> before.put(id, replicas(state, id)));
    before.forEach(plan::add);
    boolean takesAll =
        before.size() == 1 && before.values().iterator().next().size() == plan.nodes.size();
    plan.balance();
    plan.balanceLeaders();
    return plan.planned.entrySet().stream()
        .map(one -> new Reassignment(one.getKey(), takesAll ? plan.nodes : one.getValue().ids()))
        .filter(move -> !move.replicas().equals(before.get(move.partition())))
        .toList();
  }

  /**
   * Puts one partition on all of these nodes, which may be more than it has replicas.
   *
   * @throws IllegalArgumentException as {@link #to}
   */
  public static List<Reassignment> exactly(
      ClusterState state, TopicPartition partition, List<Integer> nodes) {
    List<Integer> wanted = nodes.stream().distinct().toList();
    if (wanted.size() <= replicas(state, partition).size()) {
      return to(state, List.of(partition), nodes);
    }
    requireRunning(state, nodes);
    return List.of(new Reassignment(partition, wanted));
  }

  private static void requireRunning(ClusterState state, List<Integer> nodes) {
    for (int node : nodes) {
      if (!state.isUp(node)) {
        throw new IllegalArgumentException("node %s is not running".formatted(node));
      }
    }
  }

  private static List<Integer> replicas(ClusterState state, TopicPartition id) {
    Topic topic = state.topics().get(id.topic());
    Partition partition = topic == null ? null : topic.partition(id.partition());
    if (partition == null) {
      throw new IllegalArgumentException("partition " + id + " does not exist");
    }
    return partition.replicas();
  }

  /** Replicas that are on one of the nodes stay there for now. */
  private void add(TopicPartition id, List<Integer> before) {
    if (before.size() > nodes.size()) {
      throw new IllegalArgumentException(
          "%s has %s replicas: specify at least that many nodes".formatted(id, before.size()));
    }
    PlacedPartition partition = placement.add(before.stream().filter(nodes::contains).toList());
    placement.grow(partition, before.size());
    planned.put(id, partition);
  }

  /** Each step brings two nodes closer to each other, and keeps the replicas in as many racks. */
  private void balance() {
    for (PlacedPartition partition : planned.values()) {
      for (int position = 0; position < partition.size(); position++) {
        PlacedBroker from = partition.replica(position);
        PlacedBroker to = placement.nextReplica(partition, position).orElse(from);
        if (from.replicas() - to.replicas() > 1 && partition.keepsRacks(position, to)) {
          partition.move(position, to);
        }
      }
    }
  }

  /** In each partition, the node that should lead the fewest comes first. */
  private void balanceLeaders() {
    for (int round = 0; round < LEADER_ROUNDS; round++) {
      for (PlacedPartition partition : planned.values()) {
        PlacedBroker first = partition.replica(0);
        PlacedBroker next = placement.nextLeader(partition.replicas()).orElse(first);
        if (first.leaders() - next.leaders() > 1) {
          partition.lead(partition.position(next));
        }
      }
    }
  }
}
