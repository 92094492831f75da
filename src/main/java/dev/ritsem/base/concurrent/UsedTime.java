package dev.ritsem.base.concurrent;

import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * How long owners have used some threads, for fair queuing. The owner that will have used least
 * after its turn is next, where a turn is expected to take as long as the owner's last one. No
 * owner can save time up by staying away. Not thread-safe.
 */
final class UsedTime {
  private static final int OWNERS_MAX = 10_000;

  private record Use(long totalNanos, long lastNanos) {
    static final Use NONE = new Use(0, 0);
  }

  /** The owner that ran last is the last one. */
  private final Map<Object, Use> uses = new LinkedHashMap<>();

  /** The least total among those that waited for the latest turn. No owner counts as less. */
  private long floorNanos;

  /**
   * Whose turn begins.
   *
   * @param waiting not empty; among equals, the first one is chosen
   */
  Object next(Collection<Object> waiting) {
    floorNanos = waiting.stream().mapToLong(this::totalNanos).min().orElseThrow();
    return Collections.min(
        waiting,
        Comparator.comparingLong(
            owner -> totalNanos(owner) + uses.getOrDefault(owner, Use.NONE).lastNanos()));
  }

  /** Ends a turn. */
  void add(Object owner, long nanos) {
    Use use = new Use(totalNanos(owner) + nanos, nanos);
    uses.remove(owner);
    uses.put(owner, use);
    if (uses.size() > OWNERS_MAX) {
      uses.remove(uses.keySet().iterator().next());
    }
  }

  /** For when the threads are idle: no owner has to catch up with another. */
  void forget() {
    uses.clear();
    floorNanos = 0;
  }

  private long totalNanos(Object owner) {
    return Math.max(floorNanos, uses.getOrDefault(owner, Use.NONE).totalNanos());
  }
}
