package dev.ritsem.metadata.topic;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * How many replicas and leaderships brokers have, and which gets the next one: the rule for new
 * partitions, for changes of the replication factor and for the plans of commands that empty a
 * broker. The balancer also weighs bytes and traffic, in its own planner. Its goals are those of
 * Kafka's ReplicaPlacer: replicas of a partition on different brokers and evenly over racks;
 * leaders (first replicas) evenly over active brokers; replicas evenly over brokers; others than
 * active brokers only if there are too few, and never first.
 *
 * @param <B> the ids of brokers
 */
public final class BrokerLoads<B extends Comparable<B>> {
  private final RandomGenerator random;

  /** Ordered by id, so that equal random numbers lead to equal placements. */
  private final Map<B, Load<B>> loads = new TreeMap<>();

  /**
   * A broker.
   *
   * @param rack brokers without one count as one rack
   * @param active neither fenced nor stopping
   * @param open whether it may get more replicas
   */
  public record Broker<B>(B id, @Nullable String rack, boolean active, boolean open) {}

  private static final class Load<B> {
    private final Broker<B> broker;
    private final String rack;
    private int leaders;
    private int replicas;

    Load(Broker<B> broker) {
      this.broker = broker;
      this.rack = Objects.requireNonNullElse(broker.rack(), "");
    }
  }

  /**
   * Loads of brokers without partitions.
   *
   * @param random chooses among equally good brokers
   */
  public BrokerLoads(Collection<Broker<B>> brokers, RandomGenerator random) {
    this.random = random;
    brokers.forEach(broker -> loads.put(broker.id(), new Load<>(broker)));
  }

  /** Counts a partition that exists, the preferred leader first. */
  public void add(List<B> replicas) {
    replicas.forEach(replica -> change(replica, 1, 0));
    change(replicas.get(0), 0, 1);
  }

  /** A broker gives a replica to another. */
  public void moveReplica(B from, B to) {
    change(from, -1, 0);
    change(to, 1, 0);
  }

  /** Another broker becomes the preferred leader of a partition. */
  public void moveLeader(B from, B to) {
    change(from, 0, -1);
    change(to, 0, 1);
  }

  private void change(B id, int replicas, int leaders) {
    Load<B> load = loads.get(id);
    if (load != null) {
      load.replicas += replicas;
      load.leaders += leaders;
    }
  }

  /** How many replicas a broker has. */
  public int replicas(B id) {
    Load<B> load = loads.get(id);
    return load == null ? 0 : load.replicas;
  }

  /** Of how many partitions a broker is the preferred leader. */
  public int leaders(B id) {
    Load<B> load = loads.get(id);
    return load == null ? 0 : load.leaders;
  }

  /**
   * Chooses the replicas of a new partition, the preferred leader first, and counts them.
   *
   * @param count from 1 to the number of open brokers
   */
  public List<B> place(int count) {
    List<B> replicas = new ArrayList<>(count);
    replicas.add(nextLeader(loads.keySet()).orElseThrow());
    while (replicas.size() < count) {
      replicas.add(nextReplica(replicas).orElseThrow());
    }
    add(replicas);
    return replicas;
  }

  /**
   * Gives a partition that is counted more or fewer replicas, in as many racks as possible, and
   * counts the change.
   *
   * @param leader stays; null if there is none
   * @return empty if too few brokers can take a replica
   */
  public Optional<List<B>> resize(
      List<B> replicas, Collection<B> inSync, @Nullable B leader, int count) {
    List<B> chosen = new ArrayList<>(replicas);
    while (chosen.size() < count) {
      Optional<B> next = nextReplica(chosen);
      if (next.isEmpty()) {
        return Optional.empty();
      }
      change(next.get(), 1, 0);
      chosen.add(next.get());
    }
    while (chosen.size() > count) {
      B surplus = surplus(chosen, inSync, leader);
      change(surplus, -1, 0);
      chosen.remove(surplus);
    }
    return Optional.of(chosen);
  }

  /** Those that are not in sync go first, then those that share a rack, then on full brokers. */
  private B surplus(List<B> replicas, Collection<B> inSync, @Nullable B leader) {
    return replicas.stream()
        .filter(one -> !one.equals(leader))
        .max(
            Comparator.<B, Boolean>comparing(one -> !inSync.contains(one))
                .thenComparingLong(
                    one -> replicas.stream().filter(other -> rack(other).equals(rack(one))).count())
                .thenComparingInt(this::replicas))
        .orElseThrow();
  }

  private String rack(B id) {
    Load<B> load = loads.get(id);
    return load == null ? "" : load.rack;
  }

  /** The broker for one more replica of a partition; empty if none is left. */
  public Optional<B> nextReplica(Collection<B> replicas) {
    Map<String, Integer> onRack = new HashMap<>();
    loads(replicas).forEach(load -> onRack.merge(load.rack, 1, Integer::sum));
    return best(
        loads.values().stream().filter(load -> !replicas.contains(load.broker.id())),
        Comparator.<Load<B>, Boolean>comparing(load -> !load.broker.active())
            .thenComparingInt(load -> onRack.getOrDefault(load.rack, 0))
            .thenComparingInt(load -> load.replicas));
  }

  /** The preferred leader of a partition among some brokers; empty if none may be. */
  public Optional<B> nextLeader(Collection<B> candidates) {
    return best(
        loads(candidates),
        Comparator.<Load<B>, Boolean>comparing(load -> !load.broker.active())
            .thenComparingInt(load -> load.leaders)
            .thenComparingInt(load -> load.replicas));
  }

  private Stream<Load<B>> loads(Collection<B> brokers) {
    return brokers.stream().map(loads::get).filter(Objects::nonNull);
  }

  private Optional<B> best(Stream<Load<B>> candidates, Comparator<Load<B>> order) {
    List<Load<B>> best = new ArrayList<>();
    candidates
        .filter(load -> load.broker.open())
        .forEach(
            load -> {
              int compared = best.isEmpty() ? 0 : order.compare(load, best.get(0));
              if (compared < 0) {
                best.clear();
              }
              if (compared <= 0) {
                best.add(load);
              }
            });
    return best.isEmpty()
        ? Optional.empty()
        : Optional.of(best.get(random.nextInt(best.size())).broker.id());
  }
}
