package dev.ritsem.broker.metadata.balance;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.broker.metadata.balance.BalancedBroker.Standing;
import dev.ritsem.broker.metadata.balance.BalancedPartition.Motion;
import dev.ritsem.broker.metadata.broker.BrokerRegistration;
import dev.ritsem.broker.metadata.broker.BrokersImage;
import dev.ritsem.broker.metadata.config.CordonedLogDirs;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.topic.InSyncRacks;
import dev.ritsem.broker.metadata.topic.PartitionRegistration;
import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.broker.metadata.topic.TopicsImage;
import dev.ritsem.wire.calls.MeasuredLoads;
import dev.ritsem.wire.calls.MeasuredLoads.Traffic;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/** The cluster as a plan sees it: the metadata with the times and loads that they do not have. */
final class ClusterView {
  private final ClusterImage image;
  private final SortedMap<BrokerId, Standing> standings = new TreeMap<>();

  /**
   * @param times of the brokers' states
   * @param lostAfter how long a broker may be down
   */
  ClusterView(ClusterImage image, BrokerTimes times, Duration lostAfter, long nowMs) {
    this.image = image;
    BalanceImage balance = BalanceImage.of(image);
    Set<BrokerId> usable =
        CordonedLogDirs.usableBrokers(image).stream()
            .map(BrokerRegistration::id)
            .collect(Collectors.toSet());
    BrokersImage.of(image)
        .byId()
        .forEach((id, broker) -> {
          boolean lost = times.sinceChange(id, nowMs).compareTo(lostAfter) >= 0;
          Standing standing;
          if (!broker.mayLead()) {
            standing = lost ? Standing.LOST : Standing.DOWN;
          } else if (balance.leaving().contains(id)) {
            standing = Standing.LEAVING;
          } else if (!usable.contains(id)) {
            standing = Standing.CORDONED;
          } else {
            standing = balance.settled().contains(id) ? Standing.OPEN : Standing.JOINING;
          }
          standings.put(id, standing);
        });
  }

  /** The brokers of a kind. */
  List<BrokerId> brokers(Standing standing) {
    return standings.entrySet().stream()
        .filter(one -> one.getValue() == standing)
        .map(Map.Entry::getKey)
        .toList();
  }

  boolean knows(BrokerId broker) {
    return standings.containsKey(broker);
  }

  /**
   * The brokers that are not new when the balancer begins: all with a replica, or all if none has
   * one.
   */
  List<BrokerId> firstSettled() {
    List<BrokerId> brokers = brokers(Standing.JOINING);
    List<BrokerId> used = brokers.stream().filter(one -> hasReplicaOn(List.of(one))).toList();
    return used.isEmpty() ? brokers : used;
  }

  /** Whether there is a replica on one of these brokers. */
  boolean hasReplicaOn(List<BrokerId> brokers) {
    return !brokers.isEmpty()
        && TopicsImage.of(image).all().stream()
            .flatMap(topic -> topic.partitions().stream())
            .anyMatch(one -> one.replicas().stream().anyMatch(brokers::contains));
  }

  /** Brokers that have not responded get nothing; those that only replicas name are lost. */
  List<BalancedBroker> brokers(MeasuredLoads loads) {
    List<BalancedBroker> brokers = new ArrayList<>();
    standings.forEach((id, standing) -> {
      BrokerRegistration known = BrokersImage.of(image).find(id);
      Long free = loads.freeBytes().get(id);
      brokers.add(
          new BalancedBroker(
              id,
              known == null ? null : known.rack(),
              free == null && standing.takes() ? Standing.SLOW : standing,
              free == null ? -1 : free));
    });
    Set<BrokerId> unregistered = new HashSet<>();
    for (TopicImage topic : TopicsImage.of(image).all()) {
      topic.partitions().forEach(one -> unregistered.addAll(one.replicas()));
    }
    unregistered.removeAll(standings.keySet());
    unregistered.forEach(id -> brokers.add(new BalancedBroker(id, null, Standing.LOST, -1)));
    return brokers;
  }

  /**
   * @param minRacks for topics that do not set ritsem.min.insync.racks
   * @param motions of the partitions that are not being copied
   */
  static List<BalancedPartition> partitions(
      ClusterImage image,
      MeasuredLoads loads,
      int minRacks,
      Function<TopicPartition, Motion> motions) {
    List<BalancedPartition> partitions = new ArrayList<>();
    for (TopicImage topic : TopicsImage.of(image).all()) {

      int racks = InSyncRacks.of(image, topic.configs(), minRacks).minimum();
      for (int number = 0; number < topic.partitions().size(); number++) {
        TopicPartition id = new TopicPartition(topic.name(), number);
        PartitionRegistration one = topic.partitions().get(number);

        Traffic traffic = loads.traffic().getOrDefault(id, Traffic.NONE);
        partitions.add(
            new BalancedPartition(
                id,
                one.replicas(),
                one.isr(),
                racks,
                one.reassigning() ? Motion.MOVING : motions.apply(id),
                loads.bytes().getOrDefault(id, 0L),
                traffic.in(),
                traffic.out()));
      }
    }
    return partitions;
  }
}
