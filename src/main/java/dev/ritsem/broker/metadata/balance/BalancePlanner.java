package dev.ritsem.broker.metadata.balance;

import dev.ritsem.broker.metadata.balance.BalancedBroker.Standing;
import dev.ritsem.wire.calls.BalancePlan;
import dev.ritsem.wire.calls.BalancePlan.Obstacle;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * Plans which replicas and leaderships move. In this order: nodes that leave or are lost are
 * emptied, racks get at most one replica of a partition, disks stay below their limit, each topic
 * is spread over the nodes, loads are evened out. A later rule never breaks an earlier one.
 *
 * <p>A plan for a balanced cluster is empty, and so is a second plan after the first was carried
 * out.
 */
public final class BalancePlanner {
  /** With more lost nodes, the network or the power has probably failed, not the nodes. */
  private static final double LOST_MAX = 0.4;

  private final RandomGenerator random;

  /**
   * @param random chooses the moves that are tried
   */
  public BalancePlanner(RandomGenerator random) {
    this.random = random;
  }

  /**
   * Makes a plan.
   *
   * @param brokers all brokers that the partitions name
   */
  public BalancePlan plan(
      List<BalancedBroker> brokers, List<BalancedPartition> partitions, BalanceScope scope) {
    PlanDraft draft = new PlanDraft(brokers, partitions, scope);
    UrgentMoves urgent = new UrgentMoves(draft);
    long lost = brokers.stream().filter(one -> one.standing() == Standing.LOST).count();
    if (lost > LOST_MAX * brokers.size()) {
      draft.addBlocked(
          new Obstacle(
              lost + " of " + brokers.size() + " nodes",
              "too many are down to replace their replicas automatically",
              "start them, or remove those that are gone: 'ritsem leave NODE'"));
      return draft.plan();
    }
    urgent.emptyNodes();
    if (scope.allNodes()) {
      urgent.spreadOverRacks();
      urgent.relieveDisks();
    }
    TopicSearch topics = new TopicSearch(draft);
    LoadSearch loads = new LoadSearch(draft, scope, random);
    boolean changed = true;
    while (changed && !draft.isExhausted()) {
      changed = loads.run();
      changed |= topics.run();
    }
    new RemainingImbalance(draft, scope).explain();
    return draft.plan();
  }
}
