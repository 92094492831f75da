package dev.ritsem.broker.replication.role;

import dev.ritsem.base.limit.Shrinking;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;

/**
 * Appends that are in the log and wait for an end offset to reach them, in the order of their
 * arrival. Bounded; owned by one thread. Offsets that are required never fall from one entry to the
 * next, so what an advance releases is a prefix.
 *
 * @param <T> a waiting append
 */
final class WaitingAppends<T> {
  /** Nothing is due at any time. */
  static final long NO_DEADLINE = Long.MAX_VALUE;

  private final int countMax;
  private final Deque<Entry<T>> entries = Shrinking.deque();

  /** No entry's deadline is earlier. Exact after {@link #expired}; releases leave it as it is. */
  private long nextDeadlineMs = NO_DEADLINE;

  WaitingAppends(int countMax) {
    this.countMax = countMax;
  }

  /**
   * @param requiredEnd the end offset that releases it
   * @param deadlineMs when it has waited long enough
   */
  private record Entry<T>(long requiredEnd, long deadlineMs, T waiting) {}

  boolean isFull() {
    return entries.size() >= countMax;
  }

  boolean isEmpty() {
    return entries.isEmpty();
  }

  /**
   * Keeps an append until its end is reached. A repeated one, whose records lie further back in the
   * log, waits for as much as the one that came before it: never less than it needs.
   *
   * @throws IllegalStateException if it is full, which the caller must check before it appends
   */
  void add(long requiredEnd, long deadlineMs, T waiting) {
    if (isFull()) {
      throw new IllegalStateException("more than " + countMax + " appends are pending");
    }
    long end = entries.isEmpty() ? requiredEnd : Math.max(requiredEnd, lastRequiredEnd());
    entries.addLast(new Entry<>(end, deadlineMs, waiting));
    nextDeadlineMs = Math.min(nextDeadlineMs, deadlineMs);
  }

  /** Removes and returns the appends that the end offset has reached, oldest first. */
  List<T> released(long end) {
    if (entries.isEmpty() || entries.getFirst().requiredEnd() > end) {
      return List.of();
    }
    List<T> released = new ArrayList<>();
    while (!entries.isEmpty() && entries.getFirst().requiredEnd() <= end) {
      released.add(entries.removeFirst().waiting());
    }
    return List.copyOf(released);
  }

  /** Removes and returns the appends whose deadline has passed, oldest first. */
  List<T> expired(long nowMs) {
    List<T> expired = new ArrayList<>();
    nextDeadlineMs = NO_DEADLINE;
    for (Iterator<Entry<T>> all = entries.iterator(); all.hasNext(); ) {
      Entry<T> entry = all.next();
      if (entry.deadlineMs() <= nowMs) {
        all.remove();
        expired.add(entry.waiting());
      } else {
        nextDeadlineMs = Math.min(nextDeadlineMs, entry.deadlineMs());
      }
    }
    return expired;
  }

  /** Removes and returns the oldest append, which must exist. */
  T removeOldest() {
    return entries.removeFirst().waiting();
  }

  /** Removes and returns everything, oldest first. */
  List<T> drain() {
    List<T> all = entries.stream().map(Entry::waiting).toList();
    entries.clear();
    nextDeadlineMs = NO_DEADLINE;
    return all;
  }

  /** The earliest deadline; {@link #NO_DEADLINE} if nothing waits. */
  long nextDeadlineMs() {
    return entries.isEmpty() ? NO_DEADLINE : nextDeadlineMs;
  }

  private long lastRequiredEnd() {
    return entries.getLast().requiredEnd();
  }
}
