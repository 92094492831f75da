package dev.ritsem.broker.metadata.balance;

import dev.ritsem.base.placement.PlacedBroker;
import dev.ritsem.base.placement.PlacedPartition;

/**
 * How the replicas of each topic, or its preferred leaders, are spread over the open brokers. A
 * topic is even if each broker has the mean, rounded up or down. Under heavy load a broker may
 * deviate by a quarter of the mean, or by one, so that data and traffic can be evened out too.
 */
final class TopicSpread {
  private static final int SLACK_DIVISOR = 4;

  private final int[] topics;
  private final TopicCounts counts;
  private final int[] lower;
  private final int[] upper;

  /**
   * @param topics the number of each partition's topic, by the number of the partition
   * @param totals by topic: how many are to be spread
   * @param open the number of brokers that take replicas
   */
  TopicSpread(int[] topics, TopicCounts counts, int[] totals, int open, boolean hasHeavyLoad) {
    this.topics = topics;
    this.counts = counts;
    this.lower = new int[totals.length];
    this.upper = new int[totals.length];
    for (int topic = 0; topic < totals.length && open > 0; topic++) {
      int mean = totals[topic] / open;
      int slack = hasHeavyLoad ? Math.max(1, mean / SLACK_DIVISOR) : 0;
      lower[topic] = mean - slack;
      upper[topic] = mean + Integer.signum(totals[topic] % open) + slack;
    }
  }

  /** How many a broker has of a partition's topic. */
  int count(PlacedPartition partition, PlacedBroker broker) {
    return counts.get(topics[partition.number()], broker.number());
  }

  void move(PlacedPartition partition, PlacedBroker from, PlacedBroker to) {
    counts.add(topics[partition.number()], from.number(), -1);
    counts.add(topics[partition.number()], to.number(), 1);
  }

  /** Whether a broker has fewer than it may have of a partition's topic. */
  boolean hasRoom(PlacedPartition partition, PlacedBroker broker) {
    return count(partition, broker) < upper[topics[partition.number()]];
  }

  /** Whether a broker has more than it must have of a partition's topic. */
  boolean hasSpare(PlacedPartition partition, PlacedBroker broker) {
    return count(partition, broker) > lower[topics[partition.number()]];
  }

  /** Whether a move leaves both brokers within the even range, or no further from it. */
  boolean allows(PlacedPartition partition, PlacedBroker from, PlacedBroker to) {
    return hasSpare(partition, from) && hasRoom(partition, to);
  }

  /** Whether a broker has too many or too few of a partition's topic. */
  boolean isUneven(PlacedPartition partition, PlacedBroker broker) {
    int topic = topics[partition.number()];
    int count = count(partition, broker);
    return count < lower[topic] || count > upper[topic];
  }

  /** Whether a move brings the topic closer to being even. */
  boolean needs(PlacedPartition partition, PlacedBroker from, PlacedBroker to) {
    return allows(partition, from, to) && (isUneven(partition, from) || isUneven(partition, to));
  }
}
