package dev.ritsem.client.internal.group;

import dev.ritsem.base.time.Clock;
import dev.ritsem.client.UncommittedRecordException;
import dev.ritsem.client.internal.consumer.FetchCore;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * The partitions that the member owns, reconciled with its target assignment. New partitions are
 * taken at once, since the coordinator assigns only free ones. Revoked ones are drained before the
 * heartbeat reports them as free.
 */
final class OwnedPartitions {
  private final FetchCore fetch;
  private final GroupConsumerLimits limits;
  private final Map<TopicPartition, AssignedPartition> owned = new LinkedHashMap<>();
  private final List<AssignedPartition> lost = new ArrayList<>();
  private boolean reconciled;
  private long releasedMs = Long.MIN_VALUE;

  OwnedPartitions(FetchCore fetch, GroupConsumerLimits limits) {
    this.fetch = fetch;
    this.limits = limits;
  }

  Collection<AssignedPartition> all() {
    return owned.values();
  }

  /** Null if it is not owned. */
  @Nullable AssignedPartition get(TopicPartition partition) {
    return owned.get(partition);
  }

  /** Whether the owned partitions are the target assignment and all have a position. */
  boolean isReconciled() {
    return reconciled
        && owned.values().stream().allMatch(p -> p.phase() == AssignedPartition.Phase.READING);
  }

  /** The owned partitions for the heartbeat, by topic id. */
  Map<Uuid, Set<Integer>> report() {
    Map<Uuid, Set<Integer>> report = new HashMap<>();
    owned
        .values()
        .forEach(partition ->
            report
                .computeIfAbsent(partition.topicId, id -> new HashSet<>())
                .add(partition.partition().partition()));
    return report;
  }

  /**
   * Moves towards the target assignment.
   *
   * @return whether committers should send what they hold back, because partitions are being
   *     revoked
   */
  boolean reconcile(Map<Uuid, Set<Integer>> target, long nowMs) {
    boolean asks = false;
    for (AssignedPartition partition : owned.values()) {
      Set<Integer> kept = target.getOrDefault(partition.topicId, Set.of());
      if (!partition.isEnding() && !kept.contains(partition.partition().partition())) {
        drain(partition, Clock.later(nowMs, limits.drainTimeoutMs()));
        asks = true;
      }
    }
    asks |= release(nowMs);
    boolean complete = true;
    for (Map.Entry<Uuid, Set<Integer>> topic : target.entrySet()) {
      complete &= take(topic.getKey(), topic.getValue());
    }
    reconciled = complete && owned.values().stream().noneMatch(AssignedPartition::isEnding);
    return asks;
  }

  private boolean take(Uuid topicId, Set<Integer> partitions) {
    String name = fetch.metadata().current().name(topicId);
    if (name == null) {
      fetch.metadata().want(topicId);
      return false;
    }
    for (int partition : partitions) {
      owned.computeIfAbsent(
          new TopicPartition(name, partition),
          key -> new AssignedPartition(key, topicId, limits.supervised()));
    }
    return true;
  }

  /** Replaces an assignment by a new one of the same partition. */
  AssignedPartition renew(AssignedPartition before) {
    before.revoke();
    fetch.unassign(before.partition());
    AssignedPartition next =
        new AssignedPartition(before.partition(), before.topicId, limits.supervised());
    owned.put(before.partition(), next);
    return next;
  }

  /** Partitions whose start the handler has to return; each once. */
  List<AssignedPartition> takeNew(long nowMs) {
    List<AssignedPartition> taken =
        owned.values().stream()
            .filter(p -> p.phase() == AssignedPartition.Phase.NEW && p.startNotBeforeMs() <= nowMs)
            .toList();
    taken.forEach(
        partition -> partition.announce(Clock.later(nowMs, limits.assignmentTimeoutMs())));
    return taken;
  }

  /** Partitions of whose revocation the handler has to be notified; each once. */
  List<AssignedPartition> takeReleasing() {
    return owned.values().stream().filter(AssignedPartition::takeReleasing).toList();
  }

  /** Partitions that were revoked without the consent of the handler; each once. */
  List<AssignedPartition> takeLost() {
    List<AssignedPartition> taken = List.copyOf(lost);
    lost.clear();
    return taken;
  }

  /**
   * The failure of a member whose stream or handler does not respond: a record is never committed
   * and holds up all later ones, or the handler returns no start positions. Null if there is none.
   */
  @Nullable RuntimeException overdue(long nowMs) {
    List<TopicPartition> unanswered = new ArrayList<>();
    for (AssignedPartition partition : owned.values()) {
      boolean tooMany = partition.window.outstanding() > limits.uncommittedMax();
      boolean tooLong = partition.blockedForMs(nowMs) > limits.blockedMaxMs();
      if (tooMany || tooLong) {
        return new UncommittedRecordException(
            "offset %s of %s was delivered but not committed, and is blocking %s records"
                .formatted(
                    partition.window.firstOutstanding(),
                    partition.partition(),
                    partition.window.outstanding() - 1));
      }
      if (partition.phase() == AssignedPartition.Phase.ANNOUNCED
          && partition.answerBeforeMs() <= nowMs) {
        unanswered.add(partition.partition());
      }
    }
    return unanswered.isEmpty()
        ? null
        : new TimeoutException(
            "The assignment handler returned no start positions within %s ms for %s"
                .formatted(limits.assignmentTimeoutMs(), unanswered));
  }

  private void drain(AssignedPartition partition, long untilMs) {
    partition.drain(untilMs);
    fetch.unassign(partition.partition());
  }

  /** Drains all partitions. */
  void drainAll(long untilMs) {
    owned.values().stream()
        .filter(partition -> !partition.isEnding())
        .forEach(partition -> drain(partition, untilMs));
  }

  /**
   * Revokes partitions that are drained or overdue.
   *
   * @return whether a transaction that holds one should end now
   */
  boolean release(long nowMs) {
    releasedMs = nowMs;
    boolean asks = false;
    Iterator<AssignedPartition> all = owned.values().iterator();
    while (all.hasNext()) {
      AssignedPartition partition = all.next();
      boolean overdue = partition.isOverdue(nowMs);
      if (partition.isReleasing() ? overdue : partition.canBeRevoked(nowMs)) {
        if (partition.isAnnounced() && !overdue) {
          partition.release();
        } else {
          revoke(partition);
          all.remove();
        }
      } else {
        asks |= partition.takeAwaitsTransaction();
      }
    }
    return asks;
  }

  private void revoke(AssignedPartition partition) {
    partition.revoke();
    if (partition.isAnnounced()) {
      lost.add(partition);
    }
  }

  /** Revokes a partition of which the handler was notified. */
  void released(AssignedPartition partition) {
    if (owned.remove(partition.partition(), partition)) {
      partition.revoke();
    }
  }

  /** Revokes everything at once: the group has fenced the member. */
  void lose() {
    owned
        .values()
        .forEach(partition -> {
          revoke(partition);
          fetch.unassign(partition.partition());
        });
    owned.clear();
    reconciled = false;
  }

  /** Whether there is an offset to commit. */
  boolean isDirty() {
    return owned.values().stream().anyMatch(AssignedPartition::isDirty);
  }

  /** Whether a transaction has records of a partition. */
  boolean isHeld() {
    return owned.values().stream().anyMatch(AssignedPartition::isHeld);
  }

  /** When something is due with some partition, even if nothing happens. */
  long wakeAtMs() {
    return owned.values().stream()
        .mapToLong(partition -> partition.wakeAtMs(releasedMs))
        .min()
        .orElse(Long.MAX_VALUE);
  }
}
