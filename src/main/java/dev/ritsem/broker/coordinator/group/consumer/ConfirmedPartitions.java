package dev.ritsem.broker.coordinator.group.consumer;

import dev.ritsem.base.TopicId;
import dev.ritsem.base.limit.Shrinking;
import dev.ritsem.broker.coordinator.group.consumer.OwnedPartitionsReport.Occasion;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;

/**
 * By member, the assigned partitions that it has reported as owned at least once. Not logged: after
 * the coordinator moves, members report all their partitions again.
 */
final class ConfirmedPartitions {
  private final Map<String, HeldPartitions> ofMembers = Shrinking.map();

  /** A member reports its partitions. */
  OwnedPartitionsReport report(
      String memberId,
      CurrentAssignment now,
      Map<TopicId, List<Integer>> partitions,
      Occasion occasion) {
    HeldPartitions has = now.assigned().plus(now.pendingRevocation());
    HeldPartitions before =
        occasion == Occasion.JOIN
            ? HeldPartitions.NONE
            : ofMembers.getOrDefault(memberId, HeldPartitions.NONE);
    HeldPartitions reported = has.among(partitions);
    HeldPartitions confirmed =
        has.where((topic, n) ->
            reported.contains(topic, n)
                || Objects.equals(before.epochOf(topic, n), has.epochOf(topic, n)));
    ofMembers.put(memberId, confirmed);
    return new OwnedPartitionsReport(partitions, occasion, confirmed);
  }

  /** Forgets the partitions that a member no longer has. It may never send another report. */
  void keepOnly(String memberId, CurrentAssignment now) {
    ofMembers.computeIfPresent(
        memberId,
        (id, confirmed) ->
            confirmed.where((topic, n) ->
                now.assigned().contains(topic, n) || now.pendingRevocation().contains(topic, n)));
  }

  /** Removes all other members. */
  void retain(Predicate<String> members) {
    ofMembers.keySet().removeIf(members.negate());
  }

  void forget(String memberId) {
    ofMembers.remove(memberId);
  }
}
