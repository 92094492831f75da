package dev.ritsem.broker.metadata.balance;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.placement.PlacedBroker;
import dev.ritsem.base.placement.PlacedPartition;
import dev.ritsem.wire.calls.BalancePlan.Cause;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * A greedy search for a placement in which loads are even. It takes the broker with the largest
 * deviation, tries random replicas on random brokers, and takes the best move. If none helps, it
 * tries all of them, so that a second search of its result finds nothing. No step makes a topic
 * uneven ({@link TopicSpread}).
 */
final class LoadSearch {
  private static final int REPLICAS_TRIED = 64;
  private static final int BROKERS_TRIED = 8;

  /** Another leader copies no data. */
  private static final double LEADERSHIP_VALUE = 4;

  private final PlanDraft draft;
  private final FairShares shares;
  private final List<PlacedBroker> brokers;
  private final BalanceScope scope;
  private final RandomGenerator random;

  /** The best step that was tried since the last one was taken; null if none helps. */
  private @Nullable Step best;

  /**
   * A replica moves or becomes the leader.
   *
   * @param target null if it becomes the leader
   */
  private record Step(
      double value, PlacedPartition partition, int position, @Nullable PlacedBroker target) {}

  LoadSearch(PlanDraft draft, BalanceScope scope, RandomGenerator random) {
    this.draft = draft;
    this.shares = draft.shares();
    this.brokers = draft.placement().brokers();
    this.scope = scope;
    this.random = random;
  }

  /**
   * Evens out loads if some deviate so much that it is worth it; returns whether the plan has
   * changed.
   */
  boolean run() {
    boolean improved = improve(FairShares.ACT);
    if (improved) {
      improve(FairShares.AIM);
    }
    return improved;
  }

  private boolean improve(double tolerance) {
    boolean improved = false;
    while (improveOnce(tolerance)) {
      improved = true;
    }
    return improved;
  }

  /** Takes each broker until nothing helps it. */
  private boolean improveOnce(double tolerance) {
    List<PlacedBroker> left = new ArrayList<>(brokers.stream().filter(draft::isConcerned).toList());
    boolean improved = false;
    for (var worst = worst(left, tolerance); worst != null; worst = worst(left, tolerance)) {
      if (draft.isExhausted()) {
        return false;
      }
      if (tryRandomSteps(worst) || tryAllSteps(worst, tolerance)) {
        improved = true;
      } else {
        left.remove(worst);
      }
    }
    return improved;
  }

  private @Nullable PlacedBroker worst(List<PlacedBroker> candidates, double tolerance) {
    PlacedBroker worst = null;
    double largest = tolerance;
    for (PlacedBroker broker : candidates) {
      double deviation = Math.abs(shares.deviation(broker));
      if (deviation > largest) {
        largest = deviation;
        worst = broker;
      }
    }
    return worst;
  }

  private boolean tryRandomSteps(PlacedBroker broker) {
    if (shares.deviation(broker) > 0) {
      tryGivingSome(broker);
    } else {
      tryTakingSome(broker);
    }
    return takeBest();
  }

  /** Takes each step that helps, until the broker needs no other. */
  private boolean tryAllSteps(PlacedBroker broker, double tolerance) {
    boolean improved = false;
    double deviation = shares.deviation(broker);
    for (PlacedPartition partition : draft.placement().partitions()) {
      if (Math.abs(deviation) <= tolerance) {
        break;
      }
      tryAll(partition, broker, deviation > 0);
      if (takeBest()) {
        improved = true;
        deviation = shares.deviation(broker);
      }
    }
    return improved;
  }

  private boolean takeBest() {
    Step step = best;
    best = null;
    if (step == null) {
      return false;
    }
    PlacedBroker target = step.target();
    if (target == null) {
      draft.lead(step.partition(), step.position());
    } else {
      draft.move(
          step.partition(),
          step.position(),
          target,
          draft.isJoining(target) ? Cause.SHARE : Cause.LOAD);
    }
    return true;
  }

  private void tryGivingSome(PlacedBroker broker) {
    for (int i = 0; i < REPLICAS_TRIED && broker.replicas() > 0; i++) {
      PlacedPartition partition = anyPartition(broker);
      int position = partition.position(broker);
      if (scope.allNodes()) {
        for (int j = 0; j < BROKERS_TRIED; j++) {
          tryMove(partition, position, anyBroker());
        }
      } else {
        tryReturns(partition, position);
      }
      tryLeaders(partition, position);
    }
  }

  /** A new node has got too much in this plan: its replica stays where it is now. */
  private void tryReturns(PlacedPartition partition, int position) {
    for (BrokerId target : draft.present(partition).replicas()) {
      tryMove(partition, position, draft.placement().broker(target.value()));
    }
  }

  private void tryTakingSome(PlacedBroker broker) {
    for (int i = 0; i < BROKERS_TRIED; i++) {
      PlacedBroker from = anyBroker();
      for (int j = 0; j < REPLICAS_TRIED / 2 && from.replicas() > 0; j++) {
        PlacedPartition partition = anyPartition(from);
        tryMove(partition, partition.position(from), broker);
      }
    }
    for (int i = 0; i < REPLICAS_TRIED && broker.replicas() > 0; i++) {
      PlacedPartition partition = anyPartition(broker);
      tryLeader(partition, partition.position(broker));
    }
  }

  private PlacedBroker anyBroker() {
    return brokers.get(random.nextInt(brokers.size()));
  }

  private PlacedPartition anyPartition(PlacedBroker broker) {
    return broker.partition(random.nextInt(broker.replicas()));
  }

  private void tryAll(PlacedPartition partition, PlacedBroker broker, boolean hasTooMuch) {
    int own = partition.position(broker);
    if (own != PlacedPartition.NONE) {
      if (!scope.allNodes()) {
        tryReturns(partition, own);
      } else if (hasTooMuch) {
        brokers.forEach(target -> tryMove(partition, own, target));
      }
      tryLeaders(partition, own);
    } else if (!hasTooMuch) {
      for (int position = 0; position < partition.size(); position++) {
        tryMove(partition, position, broker);
      }
    }
  }

  private void tryMove(PlacedPartition partition, int position, PlacedBroker target) {
    PlacedBroker from = partition.replica(position);
    if (draft.mayMove(partition, position, target)
        && draft.replicaSpread().allows(partition, from, target)
        && (position > 0 || draft.leaderSpread().allows(partition, from, target))) {
      keepIfBest(shares.gain(partition, position, target), partition, position, target);
    }
  }

  /** Tries each other leader if this replica leads, and this one if it does not. */
  private void tryLeaders(PlacedPartition partition, int position) {
    if (position > 0) {
      tryLeader(partition, position);
      return;
    }
    for (int other = 1; other < partition.size(); other++) {
      tryLeader(partition, other);
    }
  }

  private void tryLeader(PlacedPartition partition, int position) {
    if (draft.mayLead(partition, position)
        && draft
            .leaderSpread()
            .allows(partition, partition.replica(0), partition.replica(position))) {
      keepIfBest(
          shares.leadershipGain(partition, position) * LEADERSHIP_VALUE, partition, position, null);
    }
  }

  private void keepIfBest(
      double value, PlacedPartition partition, int position, @Nullable PlacedBroker target) {
    if (value > (best == null ? 0 : best.value())) {
      best = new Step(value, partition, position, target);
    }
  }
}
