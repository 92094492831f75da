package dev.ritsem.insight;

import dev.ritsem.insight.ClusterState.Located;
import dev.ritsem.insight.ClusterState.Partition;
import dev.ritsem.insight.ReplicaMover.Move;
import dev.ritsem.metadata.topic.BrokerLoads;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/**
 * Takes leaderships or replicas from one node, before it restarts or leaves, and gives leaderships
 * back. The first replica leads if it is in sync, so leaderships move by the order of the replicas.
 */
public final class DrainPlan {
  private final ClusterState state;
  private final int node;

  public DrainPlan(ClusterState state, int node) {
    this.state = state;
    this.node = node;
  }

  /** How many partitions the node leads. */
  public int led() {
    return (int) state.partitions().filter(one -> one.partition().leader() == node).count();
  }

  /** The partitions with a replica on the node. */
  public List<TopicPartition> replicas() {
    return hosted().map(Located::id).toList();
  }

  private Stream<Located> hosted() {
    return state.partitions().filter(one -> one.partition().replicas().contains(node));
  }

  /**
   * Assigns each partition that the node leads, or should lead, to the in-sync replica with the
   * fewest leaderships. Partitions without such a replica stay.
   */
  public List<Move> leadershipsAway() {
    return leadershipsAway(Set.of());
  }

  /**
   * The same for several nodes, none of which gets a leadership of another.
   *
   * @param moving partitions that are being reassigned. They are left alone: another order would
   *     keep the replicas that they are about to lose
   */
  public static List<Move> leadershipsAway(
      ClusterState state, Set<Integer> nodes, Set<TopicPartition> moving) {
    Map<TopicPartition, Move> moves = new LinkedHashMap<>();
    for (int node : new TreeSet<>(nodes)) {
      new DrainPlan(state, node)
          .leadershipsAway(nodes)
          .forEach(move -> moves.put(move.partition(), move));
    }
    moves.keySet().removeAll(moving);
    return List.copyOf(moves.values());
  }

  private List<Move> leadershipsAway(Set<Integer> others) {
    BrokerLoads<Integer> loads = loads(others);
    List<Move> moves = new ArrayList<>();
    hosted()
        .filter(one -> one.partition().leader() == node || first(one.partition()) == node)
        .forEach(
            one ->
                loads
                    .nextLeader(one.partition().isr())
                    .ifPresent(
                        next -> {
                          loads.moveLeader(node, next);
                          List<Integer> order = ledBy(next, one.partition());
                          order.remove(Integer.valueOf(node));
                          order.add(node);
                          moves.add(new Move(one.id(), order));
                        }));
    return moves;
  }

  /** Gives the node partitions of those that lead most, until it has its share. */
  public List<Move> leadershipsBack() {
    BrokerLoads<Integer> loads = loads(Set.of());
    int share =
        (int) state.partitions().count()
            / (int) Math.max(1, state.brokers().values().stream().filter(one -> one.up()).count());
    List<Move> moves = new ArrayList<>();
    hosted()
        .filter(one -> one.partition().isr().contains(node))
        .forEach(
            one -> {
              int now = first(one.partition());
              if (loads.leaders(node) < share && loads.leaders(now) > share) {
                loads.moveLeader(now, node);
                moves.add(new Move(one.id(), ledBy(node, one.partition())));
              }
            });
    return moves;
  }

  /**
   * Gives each replica of the node to another broker. A partition with a replica on every other
   * broker stays.
   *
   * @param moving partitions that are being reassigned, and left alone
   * @param cordoned brokers that get no new replicas, such as those that were emptied before
   */
  public List<Move> replicasAway(Set<TopicPartition> moving, Set<Integer> cordoned) {
    BrokerLoads<Integer> loads = loads(cordoned);
    List<Move> moves = new ArrayList<>();
    hosted()
        .filter(one -> !moving.contains(one.id()))
        .forEach(
            one -> {
              List<Integer> brokers = new ArrayList<>(one.partition().replicas());
              int place = brokers.indexOf(node);
              brokers.remove(place);
              loads
                  .nextReplica(brokers)
                  .ifPresent(
                      next -> {
                        loads.moveReplica(node, next);
                        brokers.add(place, next);
                        moves.add(new Move(one.id(), brokers));
                      });
            });
    return moves;
  }

  /** The brokers that may get what the node has. */
  private BrokerLoads<Integer> loads(Set<Integer> closed) {
    BrokerLoads<Integer> loads =
        state.loads(broker -> broker.up() && broker.id() != node && !closed.contains(broker.id()));
    state.partitions().forEach(one -> loads.add(one.partition().replicas()));
    return loads;
  }

  private static int first(Partition partition) {
    return partition.replicas().get(0);
  }

  private static List<Integer> ledBy(Integer leader, Partition partition) {
    List<Integer> order = new ArrayList<>(partition.replicas());
    order.remove(leader);
    order.add(0, leader);
    return order;
  }
}
