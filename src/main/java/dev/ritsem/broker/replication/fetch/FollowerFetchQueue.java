package dev.ritsem.broker.replication.fetch;

import dev.ritsem.base.concurrent.PrefixTurns;
import java.util.ArrayDeque;

/**
 * Partitions of a {@link FollowerFetchSession} that wait to send. They go in the order of arrival,
 * which allocates nothing, until more than a few are left at the end of a turn. From then until the
 * queue is empty, the prefixes of topic names take turns, so the partitions of one user share one.
 *
 * <p>A turn lasts for {@value FollowerFetchSession#FAIR_BYTES} bytes, not for one partition.
 * Otherwise each of a user's small appends would wait for a full turn of every busy topic.
 */
final class FollowerFetchQueue {
  /** How many partitions keep the order of arrival beyond the end of a turn. */
  static final int IN_ORDER_MAX = 8;

  private final FollowerFetchTargets source;

  /** Empty unless {@link #backlog} is. */
  private final ArrayDeque<PendingFollowerFetch> inOrder = new ArrayDeque<>();

  private PrefixTurns<PendingFollowerFetch> backlog = new PrefixTurns<>();
  private int size;

  /** What was sent since a turn ended or the queue was empty. */
  private long turnBytes;

  FollowerFetchQueue(FollowerFetchTargets source) {
    this.source = source;
  }

  int size() {
    return size;
  }

  boolean isEmpty() {
    return size == 0;
  }

  void add(PendingFollowerFetch pending) {
    if (size++ == 0) {
      turnBytes = 0;
    }
    if (backlog.isEmpty()) {
      inOrder.addLast(pending);
    } else {
      backlog.add(topic(pending), pending);
    }
  }

  /** Removes the partition that sends next. There must be one. */
  PendingFollowerFetch remove() {
    size--;
    return backlog.isEmpty() ? inOrder.removeFirst() : backlog.removeWithinTurn();
  }

  /** Counts the response of a partition that was removed, which may end the turn. */
  void charge(PendingFollowerFetch served, int bytes) {
    turnBytes += bytes;
    if (turnBytes < FollowerFetchSession.FAIR_BYTES) {
      return;
    }
    turnBytes = 0;
    if (inOrder.size() > IN_ORDER_MAX) {
      inOrder.forEach(pending -> backlog.add(topic(pending), pending));
      inOrder.clear();
    }
    if (!backlog.isEmpty()) {
      backlog.endTurn(topic(served));
    }
  }

  /** Partitions that this broker lacks share the empty name. */
  private String topic(PendingFollowerFetch pending) {
    if (pending.topic.isEmpty()) {
      FollowerFetchTarget found = source.find(pending.key.topicId(), pending.key.partition());
      pending.topic = found == null ? "" : found.topic();
    }
    return pending.topic;
  }

  void clear() {
    size = 0;
    inOrder.clear();
    backlog = new PrefixTurns<>();
  }
}
