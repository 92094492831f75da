package dev.ritsem.broker.coordinator.group.consumer;

import dev.ritsem.base.TopicId;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Partitions of a member, each with the member epoch of its assignment (KIP-1251). Immutable;
 * without empty topics.
 */
final class HeldPartitions {
  static final HeldPartitions NONE = new HeldPartitions(new TreeMap<>());

  /** In the heap, without the partitions. */
  private static final long TOPIC_BYTES = 150;

  private static final long PARTITION_BYTES = 56;

  private final SortedMap<TopicId, SortedMap<Integer, Integer>> epochs;

  private HeldPartitions(SortedMap<TopicId, SortedMap<Integer, Integer>> epochs) {
    this.epochs = epochs;
  }

  /** Creates it from a record. */
  static HeldPartitions of(Map<TopicId, SortedMap<Integer, Integer>> recorded) {
    return recorded.isEmpty() ? NONE : new HeldPartitions(new TreeMap<>(recorded));
  }

  /** Creates it with the same epoch for all partitions. */
  static HeldPartitions at(int epoch, Map<TopicId, SortedSet<Integer>> partitions) {
    Builder held = new Builder();
    partitions.forEach(
        (topic, numbers) -> numbers.forEach(number -> held.add(topic, number, epoch)));
    return held.build();
  }

  boolean isEmpty() {
    return epochs.isEmpty();
  }

  Set<TopicId> topics() {
    return Collections.unmodifiableSet(epochs.keySet());
  }

  boolean contains(TopicId topic, int partition) {
    return epochs.getOrDefault(topic, Collections.emptySortedMap()).containsKey(partition);
  }

  /**
   * The epoch of the partition's assignment: null if the partition is missing, negative if the
   * epoch was not recorded.
   */
  @Nullable Integer epochOf(TopicId topic, int partition) {
    return epochs.getOrDefault(topic, Collections.emptySortedMap()).get(partition);
  }

  void forEach(BiConsumer<TopicId, Integer> action) {
    epochs.forEach((topic, numbers) -> numbers.keySet().forEach(n -> action.accept(topic, n)));
  }

  /** The partitions that match the condition. */
  HeldPartitions where(BiPredicate<TopicId, Integer> condition) {
    Builder kept = new Builder();
    epochs.forEach((topic, numbers) ->
        numbers.forEach((number, epoch) -> {
          if (condition.test(topic, number)) {
            kept.add(topic, number, epoch);
          }
        }));
    return kept.build();
  }

  /** Those that are among the given partitions, of which a client may send millions. */
  HeldPartitions among(Map<TopicId, List<Integer>> partitions) {
    Builder kept = new Builder();
    partitions.forEach((topic, numbers) -> {
      for (int number : numbers) {
        Integer epoch = epochOf(topic, number);
        if (epoch != null) {
          kept.add(topic, number, epoch);
        }
      }
    });
    return kept.build();
  }

  /** The union of both. */
  HeldPartitions plus(HeldPartitions others) {
    if (others.isEmpty()) {
      return this;
    }
    Builder all = new Builder();
    all.addAll(this);
    all.addAll(others);
    return all.build();
  }

  /** Whether it has all of the given partitions. */
  boolean containsAll(Map<TopicId, List<Integer>> partitions) {
    return partitions.entrySet().stream()
        .allMatch(topic -> topic.getValue().stream().allMatch(n -> contains(topic.getKey(), n)));
  }

  /** Whether it has any of the given partitions. */
  boolean containsAny(Map<TopicId, List<Integer>> partitions) {
    return partitions.entrySet().stream()
        .anyMatch(topic -> topic.getValue().stream().anyMatch(n -> contains(topic.getKey(), n)));
  }

  /** Whether the partitions are the same, regardless of epochs. */
  boolean sameAs(HeldPartitions others) {
    return toSets().equals(others.toSets());
  }

  /** About what it keeps in the heap. */
  long heapBytes() {
    return epochs.values().stream()
        .mapToLong(one -> TOPIC_BYTES + PARTITION_BYTES * one.size())
        .sum();
  }

  /** The form for responses. */
  Map<TopicId, SortedSet<Integer>> toSets() {
    Map<TopicId, SortedSet<Integer>> sets = new HashMap<>();
    epochs.forEach((topic, numbers) -> sets.put(topic, new TreeSet<>(numbers.keySet())));
    return sets;
  }

  /** The form for records. */
  Map<TopicId, SortedMap<Integer, Integer>> toRecord() {
    return epochs;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof HeldPartitions that && epochs.equals(that.epochs);
  }

  @Override
  public int hashCode() {
    return epochs.hashCode();
  }

  @Override
  public String toString() {
    return epochs.toString();
  }

  /** Collects partitions; the last epoch of a partition counts. */
  static final class Builder {
    private final SortedMap<TopicId, SortedMap<Integer, Integer>> epochs = new TreeMap<>();

    void add(TopicId topic, int partition, int epoch) {
      epochs.computeIfAbsent(topic, id -> new TreeMap<>()).put(partition, epoch);
    }

    void addAll(HeldPartitions held) {
      held.epochs.forEach(
          (topic, numbers) -> numbers.forEach((number, epoch) -> add(topic, number, epoch)));
    }

    HeldPartitions build() {
      return epochs.isEmpty() ? NONE : new HeldPartitions(epochs);
    }
  }
}
