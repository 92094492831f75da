package dev.ritsem.client.internal.diagnostics;

import dev.ritsem.base.placement.PlacedBroker;
import dev.ritsem.base.placement.PlacedPartition;
import dev.ritsem.base.placement.Placement;
import dev.ritsem.client.admin.Reassignment;
import dev.ritsem.client.internal.diagnostics.ClusterState.Located;
import dev.ritsem.client.internal.diagnostics.ClusterState.Partition;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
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
    return state
        .partitions()
        .filter(one -> one.partition().replicas().contains(node))
        .map(Located::id)
        .toList();
  }

  /**
   * Assigns each partition that the node leads, or should lead, to the in-sync replica with the
   * fewest leaderships. Partitions without such a replica stay.
   */
  public List<Reassignment> leadershipsAway() {
    Placement placement = state.placement(broker -> broker != node);
    return moves(state, placement, (now, planned) -> demote(now.partition(), planned, placement));
  }

  private boolean demote(Partition now, PlacedPartition planned, Placement placement) {
    PlacedBroker own = placement.broker(node);
    Optional<PlacedBroker> next =
        placement.nextLeader(now.isr().stream().map(placement::broker).toList());
    if ((now.leader() != node && planned.position(own) != 0) || next.isEmpty()) {
      return false;
    }
    planned.lead(planned.position(next.get()));
    planned.demote(planned.position(own));
    return true;
  }

  /** Gives the node partitions of those that lead most, until it has its share. */
  public List<Reassignment> leadershipsBack() {
    Placement placement = state.placement(broker -> true);
    PlacedBroker own = placement.broker(node);
    int share =
        (int) state.partitions().count()
            / (int) Math.max(1, state.brokers().values().stream().filter(one -> one.up()).count());
    return moves(
        state,
        placement,
        (now, planned) -> {
          boolean takes =
              now.partition().isr().contains(node)
                  && own.leaders() < share
                  && planned.replica(0).leaders() > share;
          if (takes) {
            planned.lead(planned.position(own));
          }
          return takes;
        });
  }

  /**
   * Gives each replica of the node to another broker. A partition with a replica on every other
   * broker stays.
   *
   * @param moving partitions that are being reassigned, and left alone
   * @param cordoned brokers that get no new replicas, such as those that were emptied before
   */
  public List<Reassignment> replicasAway(Set<TopicPartition> moving, Set<Integer> cordoned) {
    Placement placement = state.placement(broker -> !cordoned.contains(broker));
    PlacedBroker own = placement.broker(node);
    return moves(
        state,
        placement,
        (now, planned) -> {
          int position = planned.position(own);
          if (position == PlacedPartition.NONE || moving.contains(now.id())) {
            return false;
          }
          Optional<PlacedBroker> next = placement.nextReplica(planned, position);
          next.ifPresent(to -> planned.move(position, to));
          return next.isPresent();
        });
  }

  /**
   * Adds all partitions to a placement, and then plans them one by one.
   *
   * @param plan changes a partition, and says whether it has
   */
  private static List<Reassignment> moves(
      ClusterState state, Placement placement, BiPredicate<Located, PlacedPartition> plan) {
    Map<TopicPartition, PlacedPartition> placed = state.addTo(placement);
    List<Reassignment> moves = new ArrayList<>();
    for (Located now : state.partitions().toList()) {
      PlacedPartition planned = Objects.requireNonNull(placed.get(now.id()));
      if (plan.test(now, planned)) {
        moves.add(new Reassignment(now.id(), planned.ids()));
      }
    }
    return moves;
  }
}
