package dev.ritsem.wire.protocol;

import java.util.Comparator;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.common.TopicPartition;

/**
 * Sorted collections of Kafka's partitions. These are not comparable, so a hash table takes
 * quadratic time for topics with equal hashes, which a client can create.
 */
public final class PartitionOrder {
  /** By topic, then by number. */
  public static final Comparator<TopicPartition> BY_NAME =
      Comparator.comparing(TopicPartition::topic).thenComparingInt(TopicPartition::partition);

  private PartitionOrder() {}

  public static SortedSet<TopicPartition> newSet() {
    return new TreeSet<>(BY_NAME);
  }

  public static <V> SortedMap<TopicPartition, V> newMap() {
    return new TreeMap<>(BY_NAME);
  }

  /** A modifiable copy. */
  public static <V> SortedMap<TopicPartition, V> copyOf(Map<TopicPartition, V> entries) {
    SortedMap<TopicPartition, V> copy = newMap();
    copy.putAll(entries);
    return copy;
  }
}
