package dev.ritsem.broker.metadata.balance;

import dev.ritsem.base.placement.PlacedBroker;
import dev.ritsem.base.placement.PlacedPartition;
import dev.ritsem.base.placement.Resource;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;

/**
 * The share of each resource that each open broker should have: equal ones, and of disk space in
 * proportion to the disks. The cost of a placement is the sum of the squared deviations from the
 * shares; plans reduce it.
 */
final class FairShares {

  /** Deviation from which on a plan acts. */
  static final double ACT = 0.1;

  /**
   * Deviation at which a plan stops; smaller, so that the next change of load does not start one.
   */
  static final double AIM = 0.05;

  private static final Resource[] RESOURCES = Resource.values();

  /**
   * The price of moving a whole share, which the gain must exceed: copying is not for nothing, and
   * leaders should stay where they are.
   */
  private static final double PRICE = 0.02;

  /**
   * The deviation of counts that costs nothing as long as there is real load, so that not every
   * small replica moves.
   */
  private static final double COUNT_SLACK = 0.1;

  private final List<PlacedBroker> brokers;

  /** By resource and broker; 0 if the resource does not count, or the broker is not open. */
  private final double[][] shares = new double[RESOURCES.length][];

  private final double countSlack;
  private final boolean hasHeavyLoad;

  /**
   * @param gives whether a broker's load is shared; the others keep what they have
   */
  FairShares(List<PlacedBroker> brokers, Predicate<PlacedBroker> gives, BalanceScope scope) {
    this.brokers = brokers;
    List<PlacedBroker> open = brokers.stream().filter(PlacedBroker::isOpen).toList();
    boolean disksKnown = open.stream().allMatch(one -> one.diskBytes() > 0);
    boolean hasRealLoad = false;
    boolean heavy = false;
    for (Resource resource : RESOURCES) {
      double total = brokers.stream().filter(gives).mapToDouble(one -> one.load(resource)).sum();
      boolean counts = total > 0 && total >= open.size() * scope.meanMin(resource);
      hasRealLoad |= counts && !isCount(resource);
      heavy |= !isCount(resource) && total >= open.size() * BalanceScope.LOAD.meanMin(resource);
      shares[resource.index()] =
          divide(
              counts ? total : 0,
              open,
              resource == Resource.DATA && disksKnown ? PlacedBroker::diskBytes : one -> 1);
    }
    this.countSlack = hasRealLoad ? COUNT_SLACK : 0;
    this.hasHeavyLoad = heavy;
  }

  /** Whether there is so much data or traffic that it matters more than the spread of topics. */
  boolean hasHeavyLoad() {
    return hasHeavyLoad;
  }

  private double[] divide(
      double total, List<PlacedBroker> open, ToDoubleFunction<PlacedBroker> weight) {
    double weights = open.stream().mapToDouble(weight).sum();
    double[] parts = new double[brokers.size()];
    open.forEach(one -> parts[one.number()] = total * (weight.applyAsDouble(one) / weights));
    return parts;
  }

  private static boolean isCount(Resource resource) {
    return resource == Resource.REPLICAS || resource == Resource.LEADERS;
  }

  double share(Resource resource, PlacedBroker broker) {
    return shares[resource.index()][broker.number()];
  }

  /** The relative deviation of a load from the share, beyond what costs nothing; with its sign. */
  double deviation(Resource resource, PlacedBroker broker) {
    return deviation(resource, broker, 0);
  }

  private double deviation(Resource resource, PlacedBroker broker, double more) {
    double share = share(resource, broker);
    if (share <= 0) {
      return 0;
    }
    double relative = (broker.load(resource) + more) / share - 1;
    double free = isCount(resource) ? countSlack : 0;
    return relative > free ? relative - free : Math.min(0, relative + free);
  }

  /** The resource of which a broker deviates most from its share. */
  Resource worst(PlacedBroker broker) {
    Resource worst = Resource.DATA;
    double largest = 0;
    for (Resource resource : RESOURCES) {
      double deviation = Math.abs(deviation(resource, broker));
      if (deviation > largest) {
        largest = deviation;
        worst = resource;
      }
    }
    return worst;
  }

  /** The largest deviation of any resource, with its sign. */
  double deviation(PlacedBroker broker) {
    return deviation(worst(broker), broker);
  }

  double cost() {
    double cost = 0;
    for (Resource resource : RESOURCES) {
      for (PlacedBroker broker : brokers) {
        cost += cost(resource, broker, 0);
      }
    }
    return cost;
  }

  private double cost(Resource resource, PlacedBroker broker, double more) {
    double deviation = deviation(resource, broker, more);
    return deviation * deviation;
  }

  /** How much the cost falls if a replica moves, less the price of that. */
  double gain(PlacedPartition partition, int position, PlacedBroker to) {
    PlacedBroker from = partition.replica(position);
    double gain = 0;
    for (Resource resource : RESOURCES) {
      gain += gain(resource, partition.load(resource, position == 0), from, to);
    }
    return gain;
  }

  /** The same if another replica leads. */
  double leadershipGain(PlacedPartition partition, int position) {
    double gain = 0;
    for (Resource resource : RESOURCES) {
      double moved = partition.load(resource, true) - partition.load(resource, false);
      gain += gain(resource, moved, partition.replica(0), partition.replica(position));
    }
    return gain;
  }

  private double gain(Resource resource, double moved, PlacedBroker from, PlacedBroker to) {
    double share = share(resource, to);
    if (moved <= 0 || share <= 0) {
      return 0;
    }
    return cost(resource, from, 0)
        - cost(resource, from, -moved)
        + cost(resource, to, 0)
        - cost(resource, to, moved)
        - PRICE * moved / share;
  }
}
