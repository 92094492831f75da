package dev.ritsem.broker.coordinator.transaction.record;

import dev.ritsem.base.TopicPartition;
import java.util.AbstractSet;
import java.util.Arrays;
import java.util.Iterator;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The partitions of a transaction, in order. Immutable. Each write that waits for the replicas
 * keeps a version as its savepoint, and only its record is counted. An array takes about as much as
 * the record; a tree would take ten times that.
 */
final class TransactionPartitions extends AbstractSet<TopicPartition> {
  private final TopicPartition[] sorted;

  private TransactionPartitions(TopicPartition[] partitions) {
    Arrays.sort(partitions);
    this.sorted = partitions;
  }

  static Set<TopicPartition> of(Set<TopicPartition> partitions) {
    return partitions instanceof TransactionPartitions
        ? partitions
        : new TransactionPartitions(partitions.toArray(TopicPartition[]::new));
  }

  static Set<TopicPartition> union(Set<TopicPartition> known, Set<TopicPartition> more) {
    return new TransactionPartitions(
        Stream.concat(known.stream(), more.stream().filter(one -> !known.contains(one)))
            .toArray(TopicPartition[]::new));
  }

  @Override
  public boolean contains(@Nullable Object other) {
    return other instanceof TopicPartition partition && Arrays.binarySearch(sorted, partition) >= 0;
  }

  @Override
  public Iterator<TopicPartition> iterator() {
    return Arrays.asList(sorted).iterator();
  }

  @Override
  public int size() {
    return sorted.length;
  }
}
