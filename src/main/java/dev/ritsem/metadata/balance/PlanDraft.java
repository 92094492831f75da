package dev.ritsem.metadata.balance;

import dev.ritsem.metadata.balance.BalancePlan.BrokerLoad;
import dev.ritsem.metadata.balance.BalancePlan.Cause;
import dev.ritsem.metadata.balance.BalancePlan.Obstacle;
import dev.ritsem.metadata.balance.BalancePlan.PlannedMove;
import dev.ritsem.metadata.balance.BalancedBroker.Standing;
import dev.ritsem.metadata.placement.PartitionLoad;
import dev.ritsem.metadata.placement.PlacedBroker;
import dev.ritsem.metadata.placement.PlacedPartition;
import dev.ritsem.metadata.placement.Placement;
import dev.ritsem.metadata.placement.Resource;
import dev.ritsem.model.BrokerId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A plan that is being made: the placement, the causes of its changes, and what stands in the way.
 */
final class PlanDraft {

  private static final String WAIT = "wait";

  /** Room for the moves of a plan; {@link #steps} stays below it. */
  private static final int STEPS_PER_REPLICA = 2;

  // As they are now, by their numbers in the placement.
  private final List<BalancedBroker> brokers;
  private final List<BalancedPartition> partitions;

  private final Placement placement;
  private final FairShares shares;
  private final TopicSpread spread;
  private final List<BrokerLoad> before;

  /** By partition; null for those that stay. The first cause counts. */
  private final @Nullable Cause[] causes;

  /** By partition; null for those that may move. */
  private final @Nullable Obstacle[] fixed;

  private final List<Obstacle> obstacles = new ArrayList<>();
  private final int stepsMax;
  private int steps;
  private boolean isStuck;

  /**
   * @param brokers also those that only replicas name
   */
  PlanDraft(List<BalancedBroker> brokers, List<BalancedPartition> partitions, BalanceScope scope) {
    this.brokers = brokers;
    this.partitions = partitions;
    this.placement =
        new Placement(brokers.stream().map(BalancedBroker::placed).toList(), Placement.FIRST);
    this.causes = new Cause[partitions.size()];
    this.fixed = new Obstacle[partitions.size()];
    int replicas = partitions.stream().mapToInt(one -> one.replicas().size()).sum();
    this.stepsMax = STEPS_PER_REPLICA * replicas;
    this.spread = new TopicSpread(partitions, brokers.size(), replicas + stepsMax);
    partitions.forEach(this::add);
    // The load of nodes that are emptied goes to the others.
    this.shares =
        new FairShares(
            placement.brokers(), one -> one.isOpen() || standing(one).isEmptied(), scope);
    this.before = brokerLoads();
  }

  private void add(BalancedPartition one) {
    PlacedPartition partition =
        placement.add(
            one.replicas().stream().map(BrokerId::value).toList(),
            new PartitionLoad(one.bytes(), one.bytesIn(), one.bytesOut()));
    partition.replicas().forEach(broker -> spread.add(partition, broker, 1));
    fixed[partition.number()] = whyFixed(one);
  }

  private @Nullable Obstacle whyFixed(BalancedPartition partition) {
    String name = partition.id().toString();
    switch (partition.motion()) {
      case MOVING -> {
        return new Obstacle(name, "its replicas are being copied", WAIT);
      }
      case RESTING -> {
        return new Obstacle(name, "it has moved a few minutes ago", WAIT);
      }
      case STEADY -> {
        // Its replicas decide.
      }
    }
    boolean copyable = false;
    for (BrokerId replica : partition.replicas()) {
      Standing standing = standing(placement.broker(replica.value()));
      boolean inSync = partition.inSync().contains(replica);
      copyable |= inSync && standing != Standing.LOST && standing != Standing.DOWN;
      if (!inSync && standing != Standing.LOST && standing != Standing.LEAVING) {
        return new Obstacle(
            name,
            "its replica on node %s is not in sync".formatted(replica),
            standing == Standing.DOWN ? "start the node" : "see 'ritsem health'");
      }
    }
    return copyable
        ? null
        : new Obstacle(
            name,
            "no replica in sync is left to copy it from",
            "start one of the nodes "
                + partition.inSync().stream().map(BrokerId::toString).toList()
                + ", or elect another replica and lose records: 'ritsem elect --unclean'");
  }

  Placement placement() {
    return placement;
  }

  FairShares shares() {
    return shares;
  }

  Standing standing(PlacedBroker broker) {
    return brokers.get(broker.number()).standing();
  }

  /** A partition as it is now. */
  BalancedPartition present(PlacedPartition partition) {
    return partitions.get(partition.number());
  }

  /** Why a partition must not move now; null if it may. */
  @Nullable Obstacle whyFixed(PlacedPartition partition) {
    return fixed[partition.number()];
  }

  boolean isMovable(PlacedPartition partition) {
    return whyFixed(partition) == null;
  }

  /** Whether a move makes the replicas of a topic less even. */
  boolean crowdsTopic(PlacedPartition partition, int position, PlacedBroker to) {
    return spread.count(partition, to) >= spread.count(partition, partition.replica(position));
  }

  /** Whether the plan is as long as any should be. */
  boolean isExhausted() {
    return steps >= stepsMax;
  }

  void move(PlacedPartition partition, int position, PlacedBroker to, Cause cause) {
    spread.add(partition, partition.replica(position), -1);
    spread.add(partition, to, 1);
    partition.move(position, to);
    addStep(partition, cause);
  }

  void lead(PlacedPartition partition, int position) {
    partition.lead(position);
    addStep(partition, Cause.LEADERSHIP);
  }

  private void addStep(PlacedPartition partition, Cause cause) {
    steps++;
    if (causes[partition.number()] == null) {
      causes[partition.number()] = cause;
    }
  }

  /** Something has to move and cannot. */
  void addBlocked(Obstacle obstacle) {
    isStuck = true;
    addObstacle(obstacle);
  }

  void addObstacle(Obstacle obstacle) {
    if (obstacles.size() < BalancePlan.OBSTACLES_MAX) {
      obstacles.add(obstacle);
    }
  }

  /** The plan as it is now. What copies nothing comes first among equally urgent moves. */
  BalancePlan plan() {
    List<PlannedMove> moves = new ArrayList<>();
    for (PlacedPartition partition : placement.partitions()) {
      Cause cause = causes[partition.number()];
      BalancedPartition one = present(partition);
      List<BrokerId> after =
          cause == null ? one.replicas() : partition.ids().stream().map(BrokerId::new).toList();
      if (cause != null && !after.equals(one.replicas())) {
        boolean copies = !one.replicas().containsAll(after);
        Cause shown = copies ? cause : Cause.LEADERSHIP;
        moves.add(new PlannedMove(one.id(), one.replicas(), after, shown, one.bytes()));
      }
    }
    moves.sort(Comparator.comparing(PlannedMove::cause));
    return new BalancePlan(moves, obstacles, isStuck, before, brokerLoads());
  }

  private List<BrokerLoad> brokerLoads() {
    return placement.brokers().stream()
        .map(
            broker ->
                new BrokerLoad(
                    new BrokerId(broker.id()),
                    broker.replicas(),
                    broker.leaders(),
                    Math.round(broker.load(Resource.DATA)),
                    broker.load(Resource.TRAFFIC_IN),
                    broker.load(Resource.TRAFFIC_OUT)))
        .toList();
  }
}
