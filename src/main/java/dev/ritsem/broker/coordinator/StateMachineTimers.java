package dev.ritsem.broker.coordinator;

import dev.ritsem.base.limit.HeapSize;
import dev.ritsem.base.limit.Shrinking;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The timers of one entity, by name. Postponing a timer only changes a map entry, because each
 * heartbeat does it. Times are in ms of a monotonic clock.
 */
final class StateMachineTimers {
  /** The deadline of no timer. */
  static final long NEVER = Long.MAX_VALUE;

  /** A deadline and its entry in the map, without the name. */
  private static final int TIMER_BYTES = 72;

  private final Map<String, Deadline> deadlines = Shrinking.map();

  /** The earliest deadlines of paused timers, whether they are set or not. */
  private Map<String, Long> pausedUntilMs = Map.of();

  /** Lower bound of all deadlines; may be too early after a timer was postponed or cancelled. */
  private long boundMs = NEVER;

  private long scheduled;
  private long heapBytes;

  /**
   * @param order timers that are due at the same time run in this order
   */
  private record Deadline(String timer, long atMs, long order) {}

  void schedule(String timer, long wantedMs) {
    Long earliestMs = pausedUntilMs.isEmpty() ? null : pausedUntilMs.get(timer);
    long atMs = earliestMs == null ? wantedMs : Math.max(wantedMs, earliestMs);
    Deadline known = deadlines.get(timer);
    // The map keeps its first copy of the name, which may be long.
    deadlines.put(timer, new Deadline(known == null ? timer : known.timer(), atMs, scheduled++));
    boundMs = Math.min(boundMs, atMs);
    if (known == null) {
      heapBytes += bytesOf(timer);
    }
  }

  /** The timer is not due before that time, however it is set, also after {@link #clear}. */
  void pause(String timer, long untilMs) {
    if (pausedUntilMs.isEmpty()) {
      pausedUntilMs = new HashMap<>();
    }
    pausedUntilMs.put(timer, untilMs);
    Deadline known = deadlines.get(timer);
    if (known != null) {
      schedule(timer, known.atMs());
    }
  }

  /** Moves the timer to that time, if it is set for a later one. */
  void advance(String timer, long atMs) {
    Deadline known = deadlines.get(timer);
    if (known != null && atMs < known.atMs()) {
      schedule(timer, atMs);
    }
  }

  /** A copy of the deadlines, in the order in which they were set. */
  Map<String, Long> deadlinesMs() {
    Map<String, Long> copy = new LinkedHashMap<>();
    deadlines.values().stream()
        .sorted(Comparator.comparingLong(Deadline::order))
        .forEach(deadline -> copy.put(deadline.timer(), deadline.atMs()));
    return copy;
  }

  boolean isSet(String timer) {
    return deadlines.containsKey(timer);
  }

  void cancel(String timer) {
    if (deadlines.remove(timer) != null) {
      heapBytes -= bytesOf(timer);
    }
  }

  long heapBytes() {
    return heapBytes;
  }

  static long bytesOf(String timer) {
    return TIMER_BYTES + HeapSize.of(timer);
  }

  void clear() {
    deadlines.clear();
    heapBytes = 0;
    boundMs = NEVER;
  }

  /**
   * When to check for due timers: never too late, sometimes too early; {@link #NEVER} without
   * timers.
   */
  long nextMs() {
    return boundMs;
  }

  /** Computes the exact time for {@link #nextMs}. */
  void recount() {
    boundMs = NEVER;
    for (Deadline deadline : deadlines.values()) {
      boundMs = Math.min(boundMs, deadline.atMs());
    }
  }

  /** Removes the timer if it is due, and returns whether it was. */
  boolean fires(String timer, long nowMs) {
    Deadline deadline = deadlines.get(timer);
    boolean isDue = deadline != null && deadline.atMs() <= nowMs;
    if (isDue) {
      cancel(timer);
    }
    return isDue;
  }

  /** The due timers in order; does not remove them. */
  List<String> due(long nowMs) {
    if (!pausedUntilMs.isEmpty()) {
      pausedUntilMs.values().removeIf(untilMs -> untilMs <= nowMs);
    }
    List<Deadline> due = new ArrayList<>();
    for (Deadline deadline : deadlines.values()) {
      if (deadline.atMs() <= nowMs) {
        due.add(deadline);
      }
    }
    due.sort(Comparator.comparingLong(Deadline::atMs).thenComparingLong(Deadline::order));
    return due.stream().map(Deadline::timer).toList();
  }
}
