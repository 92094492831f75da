package dev.ritsem.broker.replication.fetch;

import dev.ritsem.base.concurrent.PrefixTurns;
import java.util.ArrayDeque;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Partitions of a {@link FollowerFetchSession} that wait to send. They go in the order of arrival,
 * which allocates nothing, until more than a few are left at the end of a turn. From then until the
 * queue is empty, the prefixes of topic names take turns, so the partitions of one user share one.
 *
 * <p>A name's share of those turns halves wherever another busy name parts from it. So every other
 * turn still goes by the order of arrival, and no partition waits more than twice as long as there.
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

  private PrefixTurns<Entry> backlog = new PrefixTurns<>();

  /** The entries of {@link #backlog}, the oldest first. */
  private final Set<Entry> backlogByAge = new LinkedHashSet<>();

  private boolean isTurnOfOldest;
  private int size;

  /** What was sent since a turn ended or the queue was empty. */
  private long turnBytes;

  /** Compared by identity: a partition whose fetch was removed can be queued again. */
  private static final class Entry {
    private final PendingFollowerFetch pending;
    private final String topic;

    Entry(PendingFollowerFetch pending, String topic) {
      this.pending = pending;
      this.topic = topic;
    }
  }

  FollowerFetchQueue(FollowerFetchTargets source) {
    this.source = source;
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
      addToBacklog(pending);
    }
  }

  private void addToBacklog(PendingFollowerFetch pending) {
    Entry entry = new Entry(pending, topic(pending));
    backlog.add(entry.topic, entry);
    backlogByAge.add(entry);
  }

  /** Removes the partition that sends next. There must be one. */
  PendingFollowerFetch remove() {
    size--;
    if (backlog.isEmpty()) {
      return inOrder.removeFirst();
    }
    Entry next = isTurnOfOldest ? removeOldest() : backlog.removeWithinTurn();
    backlogByAge.remove(next);
    return next.pending;
  }

  private Entry removeOldest() {
    Entry oldest = backlogByAge.iterator().next();
    backlog.remove(oldest.topic, oldest, /* hadTurn= */ false);
    return oldest;
  }

  /** Counts the response of a partition that was removed, which may end the turn. */
  void charge(PendingFollowerFetch served, int bytes) {
    turnBytes += bytes;
    if (turnBytes < FollowerFetchSession.FAIR_BYTES) {
      return;
    }
    turnBytes = 0;
    if (inOrder.size() > IN_ORDER_MAX) {
      inOrder.forEach(this::addToBacklog);
      inOrder.clear();
      isTurnOfOldest = false;
      backlog.endTurn(topic(served));
    } else if (!backlog.isEmpty()) {
      if (!isTurnOfOldest) {
        backlog.endTurn(topic(served));
      }
      isTurnOfOldest = !isTurnOfOldest;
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
    backlogByAge.clear();
  }
}
