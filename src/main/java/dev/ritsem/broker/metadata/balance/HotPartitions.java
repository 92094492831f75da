package dev.ritsem.broker.metadata.balance;

import dev.ritsem.base.SystemTopics;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.broker.metadata.broker.BrokersImage;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.wire.calls.BalancePlan.Obstacle;
import dev.ritsem.wire.calls.MeasuredLoads;
import dev.ritsem.wire.calls.MeasuredLoads.Traffic;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.ToDoubleFunction;

/**
 * Finds hot partitions: their leader alone has clearly more traffic than a node's share, so no
 * placement of replicas and leaderships evens it out. It takes a reading every minute; a new
 * controller begins anew.
 */
public final class HotPartitions {
  /** From how many shares of a node on a partition becomes hot. */
  static final double HOT = 1.5;

  /** Below it a hot one cools down; smaller, so that a load at the limit does not come and go. */
  static final double COOL = 1.2;

  /** So many more readings must agree than disagree, before a partition is hot, or no longer. */
  static final int READINGS = 10;

  private static final int PERCENT = 100;

  private SortedMap<TopicPartition, Watched> watched = new TreeMap<>();

  /**
   * A partition that is hot, or may become so.
   *
   * @param readings that found it hot, less those that did not; from 1 to {@link #READINGS}
   * @param advice of the last one that did
   */
  private record Watched(int readings, boolean isHot, Obstacle advice) {}

  /**
   * Takes a reading.
   *
   * @param traffic missing for partitions without any
   * @param busyBytes that clients write and read per second in a partition before it can be hot
   * @return the hot partitions, each with the cause and what to do
   */
  public List<Obstacle> next(
      ClusterImage image, Map<TopicPartition, Traffic> traffic, long busyBytes) {
    boolean isBusy = traffic.values().stream().anyMatch(one -> one.in() + one.out() >= busyBytes);
    return !isBusy && watched.isEmpty()
        ? List.of()
        : next(
            ClusterView.partitions(
                image,
                new MeasuredLoads(Map.of(), Map.of(), traffic, Map.of()),
                /* minRacks= */ 1,
                one -> BalancedPartition.Motion.STEADY),
            BrokersImage.of(image).active().size(),
            busyBytes);
  }

  /** The same. A single node is checked as one of two: would a second one help? */
  List<Obstacle> next(List<BalancedPartition> partitions, int nodes, long busyBytes) {
    double all = sum(partitions, HotPartitions::ofReplicas);
    SortedMap<TopicPartition, Watched> next = new TreeMap<>();
    for (BalancedPartition one : partitions) {
      Watched before = watched.get(one.id());
      double limit = before != null && before.isHot ? COOL : HOT;
      boolean isAbove =
          one.bytesIn() + one.bytesOut() >= busyBytes * limit / HOT
              && ofLeader(one) >= limit * all / Math.max(2, nodes);
      if (isAbove) {
        int readings = before == null ? 1 : Math.min(READINGS, before.readings + 1);
        boolean isHot = readings == READINGS || (before != null && before.isHot);
        next.put(one.id(), new Watched(readings, isHot, advice(one, partitions, nodes, all)));
      } else if (before != null && before.readings > 1) {
        next.put(one.id(), new Watched(before.readings - 1, before.isHot, before.advice));
      }
    }
    watched = next;
    return next.values().stream().filter(Watched::isHot).map(Watched::advice).toList();
  }

  private static double sum(
      List<BalancedPartition> partitions, ToDoubleFunction<BalancedPartition> traffic) {
    return partitions.stream().mapToDouble(traffic).sum();
  }

  /** The leader receives each record, and sends it to the followers and to readers. */
  private static double ofLeader(BalancedPartition one) {
    return one.bytesIn() * one.replicas().size() + one.bytesOut();
  }

  private static double ofReplicas(BalancedPartition one) {
    return ofLeader(one) + one.bytesIn() * (one.replicas().size() - 1);
  }

  private static Obstacle advice(
      BalancedPartition hot, List<BalancedPartition> partitions, int nodes, double all) {
    String name = hot.id().topic();
    List<BalancedPartition> topic =
        partitions.stream().filter(one -> one.id().topic().equals(name)).toList();
    double work = sum(topic, HotPartitions::ofLeader);
    int replicas = hot.replicas().size();
    String cause;
    String remedy;
    if (SystemTopics.isInternal(name)) {
      cause = "groups or transactions commit very often";
      remedy = "Commit less often";
    } else if (replicas > 1 && hot.bytesOut() > replicas * hot.bytesIn()) {
      cause = "many consumers read from it";
      remedy =
          "Enable follower fetching: set broker.rack and"
              + " replica.selector.class=org.apache.kafka.common.replica.RackAwareReplicaSelector"
              + " on the nodes, and client.rack on the consumers";
    } else if (topic.size() > 1 && work - ofLeader(hot) < (topic.size() - 1) * ofLeader(hot) / 2) {
      cause = "the other partitions of its topic get much less traffic";
      remedy =
          "Adding partitions does not split a hot key: have producers add a suffix to"
              + " the most frequent keys. If consumers fall behind, use a share group to"
              + " divide the partition among its members; 'ritsem configs --alter --group"
              + " GROUP --add-config ritsem.key.order.enable=true' preserves per-key order";
    } else {
      cause = "its topic has few partitions";
      // Each gets at most half a share. A multiple divides the keys of all partitions evenly.
      double halves = 2 * work * Math.max(2, nodes) / all;
      int times = Math.max(2, (int) Math.ceil(halves / topic.size()));
      remedy =
          "Add partitions: 'ritsem topics --alter --topic %s --partitions %s'"
              .formatted(name, times * topic.size());
    }
    return new Obstacle(
        hot.id().toString(),
        "its leader has %s %% of the cluster's traffic, because %s"
            .formatted(Math.round(PERCENT * ofLeader(hot) / all), cause),
        remedy);
  }
}
