package dev.ritsem.broker.coordinator.group.consumer;

import java.util.Set;
import java.util.function.Predicate;

/** The part of the broker that matches patterns with topics. Thread-safe; does not block. */
@FunctionalInterface
public interface TopicMatcher {
  /**
   * The client for which patterns are matched.
   *
   * @param account whose turn the work takes
   * @param mayDescribe the topics that the patterns can match
   */
  record Subscriber(String account, Predicate<String> mayDescribe) {}

  /**
   * Matches a group's patterns again, because topics or permissions may have changed. Responds with
   * {@link PatternsMatched}, several times for many patterns.
   */
  void match(String groupId, Set<String> patterns, Subscriber subscriber);
}
