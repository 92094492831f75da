package dev.ritsem.base.placement;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;
import java.util.function.ToIntFunction;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The planned replicas of some partitions, and the rules by which a broker gets one more. The goals
 * are those of Kafka's ReplicaPlacer, in this order:
 *
 * <ol>
 *   <li>Replicas of a partition are on different brokers, which are open and have room.
 *   <li>Others than active brokers get a replica only if there are too few.
 *   <li>Replicas of a partition are spread evenly over racks.
 *   <li>The broker with the least load gets it: with the fewest replicas, unless the caller weighs
 *       more than that.
 * </ol>
 *
 * <p>Not safe for several threads.
 */
public final class Placement {

  /** Chooses the first of equally good brokers, for plans that are shown before they are used. */
  public static final RandomGenerator FIRST = () -> 0;

  private final RandomGenerator random;
  private final List<PlacedBroker> brokers = new ArrayList<>();
  private final List<PlacedPartition> partitions = new ArrayList<>();
  private final Map<Integer, PlacedBroker> brokersById = new HashMap<>();
  private final Map<String, Integer> racks = new HashMap<>();

  /**
   * A broker.
   *
   * @param rack brokers without one count as one rack
   * @param active neither fenced nor stopping
   * @param open whether it may get more replicas and leaderships
   * @param freeBytes that replicas may still use on its disks; negative if not known
   */
  public record Broker(
      int id, @Nullable String rack, boolean active, boolean open, long freeBytes) {

    /** One whose disks were not measured. */
    public Broker(int id, @Nullable String rack, boolean active, boolean open) {
      this(id, rack, active, open, -1);
    }
  }

  /**
   * Brokers without partitions.
   *
   * @param brokers in an order that is the same each time, if results shall be
   * @param random chooses among equally good brokers
   */
  public Placement(List<Broker> brokers, RandomGenerator random) {
    this.random = random;
    brokers.forEach(this::addBroker);
  }

  private PlacedBroker addBroker(Broker broker) {
    String rack = Objects.requireNonNullElse(broker.rack(), "");
    PlacedBroker placed =
        new PlacedBroker(
            broker, brokers.size(), racks.computeIfAbsent(rack, first -> racks.size()));
    brokers.add(placed);
    brokersById.put(broker.id(), placed);
    return placed;
  }

  /** The broker of an id. One that only replicas name is added; it is down and gets nothing. */
  public PlacedBroker broker(int id) {
    PlacedBroker known = brokersById.get(id);
    return known == null ? addBroker(new Broker(id, null, false, false)) : known;
  }

  /** In the order in which they were given. */
  public List<PlacedBroker> brokers() {
    return Collections.unmodifiableList(brokers);
  }

  /** In the order in which they were added. */
  public List<PlacedPartition> partitions() {
    return Collections.unmodifiableList(partitions);
  }

  /**
   * Adds a partition that exists.
   *
   * @param replicas ids of different brokers, the preferred leader first
   */
  public PlacedPartition add(List<Integer> replicas, PartitionLoad load) {
    List<PlacedBroker> placed = new ArrayList<>(replicas.size());
    for (int id : replicas) {
      PlacedBroker broker = broker(id);
      broker.addUsed(load.bytes());
      placed.add(broker);
    }
    PlacedPartition partition = new PlacedPartition(partitions.size(), load);
    partition.assign(placed);
    partitions.add(partition);
    return partition;
  }

  /** Adds a partition that exists and was not measured. */
  public PlacedPartition add(List<Integer> replicas) {
    return add(replicas, PartitionLoad.NONE);
  }

  /**
   * Adds a new partition and chooses its replicas.
   *
   * @param count from 1 to the number of open brokers
   */
  public PlacedPartition create(int count) {
    PlacedPartition partition = add(List.of(nextLeader(brokers).orElseThrow().id()));
    if (!grow(partition, count)) {
      throw new IllegalArgumentException("not enough eligible brokers for " + count + " replicas");
    }
    return partition;
  }

  /**
   * Gives a partition more replicas, until it has a number.
   *
   * @return false if too few brokers can take one; it has got those that there are
   */
  public boolean grow(PlacedPartition partition, int count) {
    while (partition.size() < count) {
      Optional<PlacedBroker> next = nextReplica(partition, partition.size());
      if (next.isEmpty()) {
        return false;
      }
      partition.add(next.get());
    }
    return true;
  }

  /**
   * Gives a partition more or fewer replicas. Those that are not in sync go first, then those that
   * share a rack, then those on brokers with many.
   *
   * @param leader the id of a replica that stays; negative if there is none
   * @param count from 1
   * @return as {@link #grow}
   */
  public boolean resize(
      PlacedPartition partition, Collection<Integer> inSync, int leader, int count) {
    Comparator<PlacedBroker> surplus =
        Comparator.<PlacedBroker, Boolean>comparing(one -> !inSync.contains(one.id()))
            .thenComparingInt(one -> partition.rackNeighbours(partition.position(one), one))
            .thenComparingInt(PlacedBroker::replicas);
    while (partition.size() > count) {
      partition.remove(
          partition.replicas().stream()
              .filter(one -> one.id() != leader)
              .max(surplus)
              .orElseThrow());
    }
    return grow(partition, count);
  }

  /**
   * The broker for a replica, by the number of replicas that brokers have.
   *
   * @param position of the replica that moves; the size of the partition for one more
   * @return empty if none can take it
   */
  public Optional<PlacedBroker> nextReplica(PlacedPartition partition, int position) {
    return nextReplica(partition, position, partition.size(), PlacedBroker::replicas);
  }

  /**
   * The same by a cost of the caller.
   *
   * @param neighboursMax how many other replicas the broker's rack may have
   * @param cost of giving the replica to a broker
   */
  public Optional<PlacedBroker> nextReplica(
      PlacedPartition partition,
      int position,
      int neighboursMax,
      ToDoubleFunction<PlacedBroker> cost) {
    return best(
        brokers,
        one -> partition.rackNeighbours(position, one) <= neighboursMax && partition.fits(one),
        one -> partition.rackNeighbours(position, one),
        cost);
  }

  /** The candidate with the fewest leaderships; empty if none is open. */
  public Optional<PlacedBroker> nextLeader(List<PlacedBroker> candidates) {
    return best(candidates, PlacedBroker::isOpen, PlacedBroker::leaders, PlacedBroker::replicas);
  }

  /**
   * Active brokers come first, then those of the lowest rank, then those of the lowest cost, which
   * is computed only where it decides.
   */
  private Optional<PlacedBroker> best(
      List<PlacedBroker> candidates,
      Predicate<PlacedBroker> allowed,
      ToIntFunction<PlacedBroker> ranks,
      ToDoubleFunction<PlacedBroker> costs) {
    List<PlacedBroker> best = new ArrayList<>();
    long lowestRank = Long.MAX_VALUE;
    double lowestCost = 0;
    for (PlacedBroker broker : candidates) {
      long rank = (broker.isActive() ? 0L : Integer.MAX_VALUE) + ranks.applyAsInt(broker);
      if (rank > lowestRank || !allowed.test(broker)) {
        continue;
      }
      double cost = costs.applyAsDouble(broker);
      if (rank < lowestRank || cost < lowestCost) {
        best.clear();
        lowestRank = rank;
        lowestCost = cost;
      }
      if (cost <= lowestCost) {
        best.add(broker);
      }
    }
    return best.isEmpty() ? Optional.empty() : Optional.of(best.get(random.nextInt(best.size())));
  }
}
