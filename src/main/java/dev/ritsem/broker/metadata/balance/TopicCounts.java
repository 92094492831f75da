package dev.ritsem.broker.metadata.balance;

import java.util.Arrays;

/**
 * A count for each pair of a topic and a broker, by their numbers. A hash table of primitive
 * numbers, because there are up to a million pairs.
 */
final class TopicCounts {
  private static final long EMPTY = -1;
  private static final long HASH_FACTOR = 0x9E37_79B9_7F4A_7C15L;

  private final int brokers;
  private final int shift;
  private final long[] pairs;
  private final int[] counts;

  /**
   * @param pairsMax the number of pairs that are ever counted
   */
  TopicCounts(int brokers, int pairsMax) {
    this.brokers = brokers;
    int bits = Math.max(4, Integer.SIZE - Integer.numberOfLeadingZeros(2 * pairsMax));
    this.shift = Long.SIZE - bits;
    this.pairs = new long[1 << bits];
    this.counts = new int[1 << bits];
    Arrays.fill(pairs, EMPTY);
  }

  int get(int topic, int broker) {
    return counts[slot(pair(topic, broker))];
  }

  void add(int topic, int broker, int count) {
    long pair = pair(topic, broker);
    int slot = slot(pair);
    pairs[slot] = pair;
    counts[slot] += count;
  }

  private long pair(int topic, int broker) {
    return (long) topic * brokers + broker;
  }

  private int slot(long pair) {
    int slot = (int) ((pair * HASH_FACTOR) >>> shift);
    while (pairs[slot] != EMPTY && pairs[slot] != pair) {
      slot = (slot + 1) & (pairs.length - 1);
    }
    return slot;
  }
}
