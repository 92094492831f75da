package dev.ritsem.broker.coordinator.group.consumer;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.coordinator.group.consumer.OwnedPartitionsReport.Occasion;
import java.util.Collections;
import java.util.Map;
import java.util.SortedSet;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The reconciliation of a member with its target assignment (KIP-848). The member first revokes
 * partitions that are not in the target and keeps its epoch. When it has confirmed that, it moves
 * to the target's epoch and receives the free partitions of the target, and the others as their
 * owners release them. A partition is free if it has no owner other than this member, so it never
 * has two.
 *
 * <p>In Kafka a partition counts as revoked as soon as a report lacks it. Here the member must have
 * added it before: see {@link OwnedPartitionsReport}. If that is uncertain, the member receives its
 * assignment once more; its next report is then reliable.
 *
 * @param targetEpoch the epoch of the target assignment
 * @param target the member's target
 * @param subscribed topics that the member subscribes to; others are revoked even before a new
 *     target exists
 * @param reported the member's report; null without one
 * @param free whether no other member owns a partition
 */
record Reconciliation(
    int targetEpoch,
    Map<TopicId, SortedSet<Integer>> target,
    Predicate<TopicId> subscribed,
    @Nullable OwnedPartitionsReport reported,
    BiPredicate<TopicId, Integer> free) {

  /**
   * The member's next step; equal to the given one if there is none.
   *
   * @throws WireException FENCED_MEMBER_EPOCH if the member has to rejoin
   */
  CurrentAssignment next(CurrentAssignment now) {
    return switch (now.state()) {
      case STABLE -> now.memberEpoch() == targetEpoch ? now : towardsTarget(now);
      case UNREVOKED_PARTITIONS -> revoking(now);
      case UNRELEASED_PARTITIONS -> towardsTarget(now);
      case UNKNOWN -> {
        if (reported == null || !reported.partitions().isEmpty()) {
          throw new WireException(
              ErrorCode.FENCED_MEMBER_EPOCH,
              "The consumer group member is in a unknown state. "
                  + "The member must abandon all its partitions and rejoin.");
        }
        yield towardsTarget(now);
      }
    };
  }

  /** Checks whether the member has revoked its pending partitions. */
  private CurrentAssignment revoking(CurrentAssignment now) {
    HeldPartitions pending = now.pendingRevocation();
    if (reported == null || reported.hasAny(pending)) {
      return withoutUnsubscribed(now);
    }
    if (reported.hasAddedAll(pending)) {
      return towardsTarget(now);
    }
    if (reported.occasion() == Occasion.DOUBT) {
      return now.next(
          now.memberEpoch(),
          MemberState.UNRELEASED_PARTITIONS,
          now.assigned().plus(pending),
          HeldPartitions.NONE);
    }
    // The member may have skipped an assignment and applied the one after it.
    return reported.hasAll(now.assigned()) ? towardsTarget(now) : withoutUnsubscribed(now);
  }

  private CurrentAssignment towardsTarget(CurrentAssignment now) {
    HeldPartitions kept = now.assigned().where(this::isTarget);
    HeldPartitions given = now.assigned().where((topic, partition) -> !isTarget(topic, partition));
    boolean isGivenUp =
        given.isEmpty()
            || (reported != null && !reported.hasAny(given) && reported.hasAddedAll(given));
    if (!isGivenUp) {
      return isStillTaking(now, given)
          ? now
          : now.next(now.memberEpoch(), MemberState.UNREVOKED_PARTITIONS, kept, given);
    }
    HeldPartitions.Builder next = new HeldPartitions.Builder();
    next.addAll(kept);
    boolean waits = false;
    for (Map.Entry<TopicId, SortedSet<Integer>> topic : target.entrySet()) {
      if (!subscribed.test(topic.getKey())) {
        continue;
      }
      for (int partition : topic.getValue()) {
        if (kept.contains(topic.getKey(), partition)) {
          continue;
        }
        if (free.test(topic.getKey(), partition)) {
          next.add(topic.getKey(), partition, targetEpoch);
        } else {
          waits = true;
        }
      }
    }
    return now.next(
        targetEpoch,
        waits ? MemberState.UNRELEASED_PARTITIONS : MemberState.STABLE,
        next.build(),
        HeldPartitions.NONE);
  }

  /** Revokes partitions of topics that the member no longer subscribes to. */
  private CurrentAssignment withoutUnsubscribed(CurrentAssignment now) {
    HeldPartitions given = now.assigned().where((topic, n) -> !subscribed.test(topic));
    if (given.isEmpty()) {
      return now;
    }
    HeldPartitions kept = now.assigned().where((topic, n) -> subscribed.test(topic));
    return now.next(
        now.memberEpoch(),
        MemberState.UNREVOKED_PARTITIONS,
        kept,
        now.pendingRevocation().plus(given));
  }

  /**
   * Whether partitions to revoke are missing in the report because the member has not added them
   * yet. A member that has missed their assignment would see no change in their revocation, and
   * would never acknowledge it.
   */
  private boolean isStillTaking(CurrentAssignment now, HeldPartitions given) {
    return now.state() != MemberState.UNREVOKED_PARTITIONS
        && reported != null
        && !reported.hasAny(given);
  }

  private boolean isTarget(TopicId topic, int partition) {
    return subscribed.test(topic)
        && target.getOrDefault(topic, Collections.emptySortedSet()).contains(partition);
  }
}
