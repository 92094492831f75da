package dev.ritsem.broker.metadata.balance;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.broker.metadata.balance.BalancedBroker.Standing;
import dev.ritsem.broker.metadata.balance.BalancedPartition.Motion;
import dev.ritsem.wire.calls.BalancePlan;
import dev.ritsem.wire.calls.BalancePlan.PlannedMove;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;

/** A cluster with random replicas and loads. */
record RandomCluster(List<BalancedBroker> brokers, List<BalancedPartition> partitions) {
  private static final double GIGABYTE = 1e9;

  /**
   * A cluster whose partitions are on some of its brokers only.
   *
   * @param used the brokers with replicas, the first ones
   * @param racks 0 for none
   * @param skew of the loads of partitions; 0 for equal ones
   */
  static RandomCluster of(
      Random random,
      int brokerCount,
      int used,
      int racks,
      int partitions,
      int replicas,
      double skew) {
    List<BalancedBroker> brokers = new ArrayList<>();
    for (int id = 0; id < brokerCount; id++) {
      brokers.add(broker(id, racks, Standing.OPEN));
    }
    List<BalancedPartition> all = new ArrayList<>();
    for (int i = 0; i < partitions; i++) {
      List<BrokerId> own = new ArrayList<>();
      int next = random.nextInt(used);
      while (own.size() < replicas) {
        BrokerId candidate = new BrokerId(next % used);
        if (!own.contains(candidate)) {
          own.add(candidate);
        }
        next += random.nextInt(4) == 0 ? random.nextInt(used) : 1;
      }
      double size = Math.exp(skew * random.nextGaussian());
      all.add(
          new BalancedPartition(
              new TopicPartition("topic" + i / 10, i % 10),
              own,
              own,
              Motion.STEADY,
              (long) (GIGABYTE * size),
              1e6 * Math.exp(skew * random.nextGaussian()),
              2e6 * Math.exp(skew * random.nextGaussian())));
    }
    return new RandomCluster(brokers, all);
  }

  static BalancedBroker broker(int id, int racks, Standing standing) {
    return new BalancedBroker(
        new BrokerId(id), racks == 0 ? null : "rack" + id % racks, standing, (long) 1e15);
  }

  RandomCluster with(int broker, Standing standing) {
    List<BalancedBroker> changed = new ArrayList<>(brokers);
    BalancedBroker old = changed.get(broker);
    changed.set(broker, new BalancedBroker(old.id(), old.rack(), standing, old.freeBytes()));
    return new RandomCluster(changed, partitions);
  }

  RandomCluster with(Motion motion) {
    return new RandomCluster(
        brokers,
        partitions.stream()
            .map(one ->
                new BalancedPartition(
                    one.id(),
                    one.replicas(),
                    one.inSync(),
                    motion,
                    one.bytes(),
                    one.bytesIn(),
                    one.bytesOut()))
            .toList());
  }

  /** The cluster after all moves of a plan. */
  RandomCluster after(BalancePlan plan) {
    Map<TopicPartition, PlannedMove> moves = new HashMap<>();
    plan.moves().forEach(move -> moves.put(move.partition(), move));
    return new RandomCluster(
        IntStream.range(0, brokers.size())
            .mapToObj(index -> {
              BalancedBroker one = brokers.get(index);
              long more = plan.after().get(index).bytes() - plan.before().get(index).bytes();
              return new BalancedBroker(
                  one.id(), one.rack(), one.standing(), one.freeBytes() - more);
            })
            .toList(),
        partitions.stream()
            .map(one -> {
              PlannedMove move = moves.get(one.id());
              List<BrokerId> replicas = move == null ? one.replicas() : move.after();
              return new BalancedPartition(
                  one.id(),
                  replicas,
                  replicas,
                  one.motion(),
                  one.bytes(),
                  one.bytesIn(),
                  one.bytesOut());
            })
            .toList());
  }

  BalancePlan plan(BalanceScope scope, Random random) {
    return new BalancePlanner(random).plan(brokers, partitions, scope);
  }

  /** The largest deviation of a load from its mean. */
  static double spread(
      List<BalancePlan.BrokerLoad> loads, ToDoubleFunction<BalancePlan.BrokerLoad> load) {
    double mean = loads.stream().mapToDouble(load).average().orElseThrow();
    return loads.stream()
        .mapToDouble(load)
        .map(one -> Math.abs(one / mean - 1))
        .max()
        .orElseThrow();
  }

  /** The number of pairs of replicas in one rack. */
  int sharedRacks() {
    int pairs = 0;
    for (BalancedPartition one : partitions) {
      for (int i = 0; i < one.replicas().size(); i++) {
        for (int j = 0; j < i; j++) {
          String rack = brokers.get(one.replicas().get(i).value()).rack();
          if (rack != null && rack.equals(brokers.get(one.replicas().get(j).value()).rack())) {
            pairs++;
          }
        }
      }
    }
    return pairs;
  }
}
