package dev.ritsem.broker.metadata.balance;

import dev.ritsem.base.SystemTopics;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.base.placement.PlacedBroker;
import dev.ritsem.base.placement.PlacedPartition;
import dev.ritsem.base.placement.Resource;
import dev.ritsem.broker.metadata.balance.BalancedBroker.Standing;
import dev.ritsem.wire.calls.BalancePlan.Obstacle;
import java.util.Comparator;

/** Explains why some nodes keep more or less than their share. */
final class RemainingImbalance {
  private static final int PERCENT = 100;

  private final PlanDraft draft;
  private final FairShares shares;
  private final BalanceScope scope;

  RemainingImbalance(PlanDraft draft, BalanceScope scope) {
    this.draft = draft;
    this.shares = draft.shares();
    this.scope = scope;
  }

  void explain() {
    for (PlacedBroker broker : draft.placement().brokers()) {
      Standing standing = draft.standing(broker);
      if (!standing.text().isEmpty()) {
        draft.addObstacle(
            new Obstacle(
                name(broker),
                "it receives no new replicas because it " + standing.text(),
                standing.remedy()));
      } else if (scope.allNodes() || standing == Standing.JOINING) {
        explain(broker);
      }
    }
  }

  private void explain(PlacedBroker broker) {
    Resource worst = shares.worst(broker);
    double deviation = shares.deviation(worst, broker);
    if (deviation > FairShares.ACT) {
      draft.addObstacle(tooMuch(broker, worst, deviation));
    } else if (deviation < -FairShares.ACT) {
      draft.addObstacle(tooLittle(broker, worst, -deviation));
    }
  }

  private Obstacle tooLittle(PlacedBroker broker, Resource resource, double deviation) {
    String little =
        "it has %s %% less %s than its fair share"
            .formatted(Math.round(deviation * PERCENT), resource.text());
    return draft.placement().partitions().stream()
        .filter(one -> !draft.isMovable(one) && one.position(broker) != 0)
        .max(Comparator.comparingDouble(one -> one.load(resource, true)))
        .map(draft::whyKept)
        .map(why -> kept(broker, little, why))
        .orElseGet(() ->
            new Obstacle(
                name(broker),
                little + ", and no partition is small enough to fill the gap",
                draft.placement().partitions().stream()
                    .max(Comparator.comparingDouble(one -> one.load(resource, true)))
                    .map(one -> remedyFor(draft.present(one).id().topic()))
                    .orElseThrow()));
  }

  private static Obstacle kept(PlacedBroker broker, String deviation, Obstacle why) {
    return new Obstacle(
        name(broker),
        "%s, and %s cannot move: %s".formatted(deviation, why.subject(), why.reason()),
        why.remedy());
  }

  private Obstacle tooMuch(PlacedBroker broker, Resource resource, double deviation) {
    TopicPartition largest = null;
    double most = 0;
    Obstacle why = null;
    for (int i = 0; i < broker.replicas(); i++) {
      PlacedPartition partition = broker.partition(i);
      double load = partition.load(resource, partition.position(broker) == 0);
      if (load > most) {
        most = load;
        largest = draft.present(partition).id();
      }
      if (!draft.isMovable(partition)) {
        why = draft.whyKept(partition);
      }
    }
    String much =
        "it has %s %% more %s than its fair share"
            .formatted(Math.round(deviation * PERCENT), resource.text());

    if (why != null) {
      return kept(broker, much, why);
    }
    if (largest != null && most > deviation * shares.share(resource, broker) / 2) {
      return new Obstacle(
          name(broker),
          "%s; %s alone is %s %% of a fair share"
              .formatted(
                  much, largest, Math.round(most / shares.share(resource, broker) * PERCENT)),
          remedyFor(largest.topic()));
    }
    return new Obstacle(
        name(broker),
        much
            + ", and the other nodes lack capacity or already have a replica locally or in"
            + " their rack",
        "add a node: 'ritsem join'");
  }

  /**
   * More partitions in an internal topic would separate groups and transactions from their state.
   */
  private static String remedyFor(String topic) {
    return SystemTopics.isManagedByBrokers(topic)
        ? "nothing; the largest load is in the internal topic %s, which cannot be split"
            .formatted(topic)
        : "add partitions to topic %s, unless a few keys have most of its records".formatted(topic);
  }

  private static String name(PlacedBroker broker) {
    return "node " + broker.id();
  }
}
