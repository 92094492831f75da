package dev.ritsem.broker.metadata.balance;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.placement.PartitionLoad;
import dev.ritsem.base.placement.PlacedBroker;
import dev.ritsem.base.placement.PlacedPartition;
import dev.ritsem.base.placement.Placement;
import dev.ritsem.base.placement.Resource;
import dev.ritsem.broker.metadata.balance.BalancedBroker.Standing;
import dev.ritsem.broker.metadata.balance.BalancedPartition.Motion;
import dev.ritsem.wire.calls.BalancePlan;
import dev.ritsem.wire.calls.BalancePlan.BrokerLoad;
import dev.ritsem.wire.calls.BalancePlan.Cause;
import dev.ritsem.wire.calls.BalancePlan.Obstacle;
import dev.ritsem.wire.calls.BalancePlan.PlannedMove;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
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
  private final BalanceScope scope;

  /** The partitions of each topic. */
  private final List<List<PlacedPartition>> topics = new ArrayList<>();

  private final TopicSpread replicaSpread;
  private final TopicSpread leaderSpread;
  private final List<BrokerLoad> before;

  /** By partition; null for those that stay. The first cause counts. */
  private final @Nullable Cause[] causes;

  /** By partition; null for those that can be copied. */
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
    this.scope = scope;
    partitions.forEach(this::add);

    this.shares = new FairShares(placement.brokers(), this::sharesLoad, scope);
    int[] topicNumbers = groupByTopic();
    this.replicaSpread = spread(topicNumbers, PlacedPartition::replicas, replicas + stepsMax);
    this.leaderSpread =
        spread(topicNumbers, one -> one.replicas().subList(0, 1), partitions.size() + stepsMax);
    this.before = brokerLoads();
  }

  private void add(BalancedPartition one) {
    PlacedPartition partition =
        placement.add(
            one.replicas().stream().map(BrokerId::value).toList(),
            new PartitionLoad(one.bytes(), one.bytesIn(), one.bytesOut()));

    fixed[partition.number()] = whyFixed(one);
  }

  /** The load of nodes that are emptied goes to the others. */
  private boolean sharesLoad(PlacedBroker broker) {
    return broker.isOpen() || standing(broker).isEmptied();
  }

  /** Returns the number of each partition's topic. */
  private int[] groupByTopic() {
    Map<String, Integer> numbers = new HashMap<>();
    int[] topicNumbers = new int[partitions.size()];
    for (PlacedPartition partition : placement.partitions()) {
      int topic = numbers.computeIfAbsent(present(partition).id().topic(), first -> numbers.size());
      if (topic == topics.size()) {
        topics.add(new ArrayList<>());
      }
      topics.get(topic).add(partition);
      topicNumbers[partition.number()] = topic;
    }
    return topicNumbers;
  }

  private TopicSpread spread(
      int[] topicNumbers, Function<PlacedPartition, List<PlacedBroker>> counted, int pairsMax) {
    TopicCounts counts = new TopicCounts(brokers.size(), pairsMax);
    int[] totals = new int[topics.size()];
    for (PlacedPartition partition : placement.partitions()) {
      int topic = topicNumbers[partition.number()];
      for (PlacedBroker broker : counted.apply(partition)) {
        counts.add(topic, broker.number(), 1);
        totals[topic] += sharesLoad(broker) ? 1 : 0;
      }
    }
    int open = (int) placement.brokers().stream().filter(PlacedBroker::isOpen).count();
    return new TopicSpread(topicNumbers, counts, totals, open, shares.hasHeavyLoad());
  }

  private @Nullable Obstacle whyFixed(BalancedPartition partition) {
    String name = partition.id().toString();
    if (partition.motion() == Motion.MOVING) {
      return new Obstacle(name, "its replicas are being copied", WAIT);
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
            "no in-sync replica is left to copy it from",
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

  /** Why a partition cannot move now, not even off a node that leaves; null if it can. */
  @Nullable Obstacle whyFixed(PlacedPartition partition) {
    return fixed[partition.number()];
  }

  /** Why a partition does not move for the sake of balance now; null if it may. */
  @Nullable Obstacle whyKept(PlacedPartition partition) {
    BalancedPartition one = present(partition);
    return switch (one.motion()) {
      case RESTING ->
          new Obstacle(one.id().toString(), "it was moved in the last ten minutes", WAIT);
      case EXCLUDED ->
          new Obstacle(
              one.id().toString(),
              "its topic is excluded from balancing",
              "remove the topic from " + BalanceSettings.EXCLUDED_TOPICS);
      case STEADY, MOVING -> whyFixed(partition);
    };
  }

  boolean isMovable(PlacedPartition partition) {
    return whyFixed(partition) == null && present(partition).motion() == Motion.STEADY;
  }

  /** A partition that has just moved may move on to a new node; that cannot go back and forth. */
  private boolean isMovable(PlacedPartition partition, PlacedBroker from, PlacedBroker to) {
    return from.isOpen()
        && (isMovable(partition)
            || (isOnlyResting(partition) && isJoining(to) && !isJoining(from)));
  }

  boolean isOnlyResting(PlacedPartition partition) {
    return whyFixed(partition) == null && present(partition).motion() == Motion.RESTING;
  }

  /** Whether the scope and the rules of placement allow a move. */
  boolean mayMove(PlacedPartition partition, int position, PlacedBroker to) {
    PlacedBroker from = partition.replica(position);
    return isMovable(partition, from, to)
        && partition.fits(to)
        && partition.keepsRacks(position, to)
        && (scope.allNodes()
            || (!isJoining(from) && isJoining(to))
            || present(partition).replicas().contains(new BrokerId(to.id())));
  }

  /** Whether a follower may become the preferred leader. */
  boolean mayLead(PlacedPartition partition, int position) {
    PlacedBroker to = partition.replica(position);
    return position > 0 && to.isOpen() && isMovable(partition, partition.replica(0), to);
  }

  boolean isJoining(PlacedBroker broker) {
    return standing(broker) == Standing.JOINING;
  }

  /** Whether the plan is to give a broker its share. */
  boolean isConcerned(PlacedBroker broker) {
    return isJoining(broker) || (scope.allNodes() && broker.isOpen());
  }

  List<List<PlacedPartition>> topics() {
    return topics;
  }

  TopicSpread replicaSpread() {
    return replicaSpread;
  }

  TopicSpread leaderSpread() {
    return leaderSpread;
  }

  /** Whether the plan is as long as any should be. */
  boolean isExhausted() {
    return steps >= stepsMax;
  }

  void move(PlacedPartition partition, int position, PlacedBroker to, Cause cause) {
    replicaSpread.move(partition, partition.replica(position), to);
    if (position == 0) {
      leaderSpread.move(partition, partition.replica(0), to);
    }
    partition.move(position, to);
    addStep(partition, cause);
  }

  void lead(PlacedPartition partition, int position) {
    leaderSpread.move(partition, partition.replica(0), partition.replica(position));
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
        .map(broker ->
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
