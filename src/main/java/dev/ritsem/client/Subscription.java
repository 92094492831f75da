package dev.ritsem.client;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;

/**
 * The partitions that a source reads, with start and end. Created by {@link Subscriptions};
 * immutable.
 *
 * @param pattern a regular expression (RE2) that matches whole topic names, including topics
 *     created later; empty if topics are named
 * @param topics topics that are read with all partitions, including those added later
 * @param partitions single partitions, each with its start
 * @param start where partitions of {@code topics} start
 * @param stop where reading ends
 */
public record Subscription(
    Optional<String> pattern,
    Set<String> topics,
    Map<TopicPartition, StartAt> partitions,
    StartAt start,
    StopAt stop) {
  public Subscription {
    topics = Set.copyOf(topics);
    partitions = Map.copyOf(partitions);
    if (pattern.isPresent() && !(topics.isEmpty() && partitions.isEmpty())) {
      throw new IllegalArgumentException(
          "a subscription cannot have both a pattern and topic names");
    }
    if (pattern.isEmpty() && topics.isEmpty() && partitions.isEmpty()) {
      throw new IllegalArgumentException("a subscription requires at least one topic or partition");
    }
    if (partitions.keySet().stream().map(TopicPartition::topic).anyMatch(topics::contains)) {
      throw new IllegalArgumentException(
          "cannot subscribe to both a whole topic and individual partitions of it: " + topics);
    }
  }

  /** The same partitions, all with this start. */
  public Subscription startingAt(StartAt start) {
    Map<TopicPartition, StartAt> moved = new HashMap<>(partitions);
    moved.replaceAll((partition, before) -> start);
    return new Subscription(pattern, topics, moved, start, stop);
  }

  /**
   * The same partitions, read up to this end. The source completes when all partitions have reached
   * it.
   */
  public Subscription stoppingAt(StopAt stop) {
    return new Subscription(pattern, topics, partitions, start, stop);
  }
}
