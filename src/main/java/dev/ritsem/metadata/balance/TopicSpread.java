package dev.ritsem.metadata.balance;

import dev.ritsem.metadata.placement.PlacedBroker;
import dev.ritsem.metadata.placement.PlacedPartition;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The numbers of replicas that topics have on brokers. A hash table of primitive numbers, because
 * there are up to a million pairs.
 */
final class TopicSpread {
  private static final long EMPTY = -1;
  private static final long SPREAD = 0x9E37_79B9_7F4A_7C15L;

  private final int brokers;
  private final int shift;
  private final long[] pairs;
  private final int[] counts;

  /** The number of the topic, by that of a partition. */
  private final int[] topics;

  /**
   * @param partitions by their numbers
   * @param replicasMax of all topics and all their planned moves
   */
  TopicSpread(List<BalancedPartition> partitions, int brokers, int replicasMax) {
    Map<String, Integer> numbers = new HashMap<>();
    this.topics =
        partitions.stream()
            .mapToInt(one -> numbers.computeIfAbsent(one.id().topic(), first -> numbers.size()))
            .toArray();
    this.brokers = brokers;
    int bits = Math.max(4, Integer.SIZE - Integer.numberOfLeadingZeros(2 * replicasMax));
    this.shift = Long.SIZE - bits;
    this.pairs = new long[1 << bits];
    this.counts = new int[1 << bits];
    Arrays.fill(pairs, EMPTY);
  }

  /** The replicas that a broker has of a partition's topic. */
  int count(PlacedPartition partition, PlacedBroker broker) {
    return counts[slot(pair(partition, broker))];
  }

  void add(PlacedPartition partition, PlacedBroker broker, int replicas) {
    long pair = pair(partition, broker);
    int slot = slot(pair);
    pairs[slot] = pair;
    counts[slot] += replicas;
  }

  private long pair(PlacedPartition partition, PlacedBroker broker) {
    return (long) topics[partition.number()] * brokers + broker.number();
  }

  private int slot(long pair) {
    int slot = (int) ((pair * SPREAD) >>> shift);
    while (pairs[slot] != EMPTY && pairs[slot] != pair) {
      slot = (slot + 1) & (pairs.length - 1);
    }
    return slot;
  }
}
