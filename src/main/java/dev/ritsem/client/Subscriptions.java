package dev.ritsem.client;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;

/**
 * Factory methods for {@link Subscription}s. They start at {@code auto.offset.reset} (or, in a
 * group, at the committed offset) and have no end, unless {@link Subscription#startingAt} and
 * {@link Subscription#stoppingAt} change that.
 */
public final class Subscriptions {
  private Subscriptions() {}

  /** All partitions of these topics, including partitions added later. */
  public static Subscription topics(String... topics) {
    return topics(Set.of(topics));
  }

  /** All partitions of these topics, including partitions added later. */
  public static Subscription topics(Set<String> topics) {
    return new Subscription(Optional.empty(), topics, Map.of(), StartAt.reset(), StopAt.never());
  }

  /**
   * All partitions of the topics with a matching name, including topics created later. Without a
   * group, internal topics are excluded; in a group the coordinator decides.
   *
   * @param regex matches whole names; RE2 syntax, as the coordinator evaluates it
   * @throws IllegalArgumentException if it is not a regular expression
   */
  public static Subscription topicPattern(String regex) {
    try {
      Pattern.compile(regex);
    } catch (PatternSyntaxException e) {
      throw new IllegalArgumentException("invalid regular expression: " + e.getMessage(), e);
    }
    return new Subscription(
        Optional.of(regex), Set.of(), Map.of(), StartAt.reset(), StopAt.never());
  }

  /** These partitions, without group membership. */
  public static Subscription assignment(TopicPartition... partitions) {
    return assignment(Set.of(partitions));
  }

  /** These partitions, without group membership. */
  public static Subscription assignment(Set<TopicPartition> partitions) {
    Map<TopicPartition, StartAt> starts = new HashMap<>();
    partitions.forEach(partition -> starts.put(partition, StartAt.reset()));
    return new Subscription(Optional.empty(), Set.of(), starts, StartAt.reset(), StopAt.never());
  }

  /** One partition starting at the given offset. */
  public static Subscription assignmentWithOffset(TopicPartition partition, long offset) {
    return assignmentWithOffset(Map.of(partition, offset));
  }

  /** Partitions, each starting at the given offset. */
  public static Subscription assignmentWithOffset(Map<TopicPartition, Long> offsets) {
    Map<TopicPartition, StartAt> starts = new HashMap<>();
    offsets.forEach((partition, offset) -> starts.put(partition, StartAt.offset(offset)));
    return new Subscription(Optional.empty(), Set.of(), starts, StartAt.reset(), StopAt.never());
  }

  /**
   * One partition starting at the first record at or after the given timestamp, in milliseconds
   * since the epoch.
   */
  public static Subscription assignmentOffsetsForTimes(TopicPartition partition, long timestampMs) {
    return assignmentOffsetsForTimes(Map.of(partition, timestampMs));
  }

  /**
   * Partitions, each starting at the first record at or after the given timestamp, in milliseconds
   * since the epoch.
   */
  public static Subscription assignmentOffsetsForTimes(Map<TopicPartition, Long> timestampsMs) {
    Map<TopicPartition, StartAt> starts = new HashMap<>();
    timestampsMs.forEach((partition, time) -> starts.put(partition, StartAt.timestamp(time)));
    return new Subscription(Optional.empty(), Set.of(), starts, StartAt.reset(), StopAt.never());
  }
}
