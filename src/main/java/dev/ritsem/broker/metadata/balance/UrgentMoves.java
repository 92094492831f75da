package dev.ritsem.broker.metadata.balance;

import dev.ritsem.base.placement.PlacedBroker;
import dev.ritsem.base.placement.PlacedPartition;
import dev.ritsem.base.placement.Placement;
import dev.ritsem.broker.metadata.balance.BalancedBroker.Standing;
import dev.ritsem.broker.metadata.balance.BalancedPartition.Motion;
import dev.ritsem.wire.calls.BalancePlan.Cause;
import dev.ritsem.wire.calls.BalancePlan.Obstacle;
import java.util.Optional;

/**
 * The moves that come before all evening out: from nodes that leave or are lost, out of racks with
 * two replicas of a partition, and from disks that are too full.
 */
final class UrgentMoves {

  /** More than any change of the loads costs. */
  private static final double CROWDING_COST = 1e9;

  private final PlanDraft draft;
  private final Placement placement;

  UrgentMoves(PlanDraft draft) {
    this.draft = draft;
    this.placement = draft.placement();
  }

  void emptyNodes() {
    for (PlacedPartition partition : placement.partitions()) {
      for (int position = 0; position < partition.size(); position++) {
        Standing standing = draft.standing(partition.replica(position));
        if (standing.isEmptied()) {
          moveAway(partition, position, standing == Standing.LOST ? Cause.LOST : Cause.LEAVING);
        }
      }
    }
  }

  private void moveAway(PlacedPartition partition, int position, Cause cause) {
    Obstacle fixed = draft.whyFixed(partition);
    if (fixed != null) {
      if (draft.present(partition).motion() != Motion.MOVING) {
        draft.addBlocked(fixed);
      } else {
        draft.addObstacle(fixed);
      }
    } else if (needsAllRacks(partition)) {
      moveWithinRacks(partition, position, cause);
    } else if (!move(partition, position, partition.size(), cause)) {
      draft.addBlocked(
          new Obstacle(
              draft.present(partition).id().toString(),
              "all eligible nodes already host one of its replicas or lack disk space",
              "add a node: 'ritsem join'"));
    }
  }

  private boolean needsAllRacks(PlacedPartition partition) {
    int needed = Math.min(draft.present(partition).minRacks(), partition.size());
    return needed > 1 && partition.racks() <= needed;
  }

  private void moveWithinRacks(PlacedPartition partition, int position, Cause cause) {
    int neighbours = partition.rackNeighbours(position, partition.replica(position));
    if (!move(partition, position, neighbours, cause)) {
      draft.addBlocked(
          new Obstacle(
              draft.present(partition).id().toString(),
              "ritsem.min.insync.racks keeps its replicas spread over racks, and no node there can take one",
              "add a node to the rack of node %s: 'ritsem join', or lower that config"
                  .formatted(partition.replica(position).id())));
    }
  }

  /** Moves the second replica in a rack to a rack with fewer. */
  void spreadOverRacks() {
    for (PlacedPartition partition : placement.partitions()) {
      for (int position = 0; position < partition.size(); position++) {
        PlacedBroker from = partition.replica(position);
        int neighbours = partition.rackNeighbours(position, from);
        if (neighbours > 0 && from.isOpen() && draft.isMovable(partition)) {
          move(partition, position, neighbours - 1, Cause.RACK);
        }
      }
    }
  }

  void relieveDisks() {
    for (PlacedBroker broker : placement.brokers()) {
      for (int i = broker.replicas() - 1; i >= 0 && !broker.hasRoomFor(0); i--) {
        PlacedPartition partition = broker.partition(i);
        int position = partition.position(broker);
        if (draft.isMovable(partition)) {
          move(partition, position, partition.rackNeighbours(position, broker), Cause.DISK);
        }
      }
      if (!broker.hasRoomFor(0)) {
        draft.addBlocked(
            new Obstacle(
                "node " + broker.id(),
                "its disk is too full, and no other node has room",
                "add a node or disk space, or shorten the retention of large topics"));
      }
    }
  }

  /**
   * Moves a replica to where it makes the loads most even, if any broker can take it.
   *
   * @param neighboursMax how many other replicas the broker's rack may have
   */
  private boolean move(PlacedPartition partition, int position, int neighboursMax, Cause cause) {
    Optional<PlacedBroker> target =
        placement.nextReplica(
            partition, position, neighboursMax, to -> cost(partition, position, to));
    target.ifPresent(to -> draft.move(partition, position, to, cause));
    return target.isPresent();
  }

  private double cost(PlacedPartition partition, int position, PlacedBroker to) {
    TopicSpread spread = draft.replicaSpread();
    return spread.hasRoom(partition, to)
        ? -draft.shares().gain(partition, position, to)
        : CROWDING_COST * spread.count(partition, to);
  }
}
