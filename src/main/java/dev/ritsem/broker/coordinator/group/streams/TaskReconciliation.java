package dev.ritsem.broker.coordinator.group.streams;

import dev.ritsem.broker.coordinator.group.record.AssignedTasks;
import dev.ritsem.broker.coordinator.group.record.StreamsGroupEvent.StreamsGroupCurrentMemberAssignment;
import dev.ritsem.broker.coordinator.group.record.TaskId;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The reconciliation of a member with its target assignment, like Kafka's CurrentAssignmentBuilder.
 * The member first revokes tasks that are not in the target and keeps its epoch. When it has
 * confirmed that, it moves to the target's epoch and receives the free tasks of the target, and the
 * others as they become free.
 *
 * <p>A standby task that becomes active in the same member stays until the active task is free, and
 * changes without being revoked. So a takeover does not interrupt the copy of its state.
 *
 * @param targetEpoch the epoch of the target assignment
 */
record TaskReconciliation(int targetEpoch, TaskHolders holders, TaskReports.Report report) {

  /** The member's next step; equal to its current assignment if there is none. */
  StreamsGroupCurrentMemberAssignment next(StreamsMember member) {
    StreamsGroupCurrentMemberAssignment now = member.current();
    return switch (now.state()) {
      case StreamsMember.STABLE ->
          now.memberEpoch() == targetEpoch && !report.joins() ? now : towardsTarget(member);
      case StreamsMember.UNREVOKED_TASKS -> revoking(member);
      default -> towardsTarget(member);
    };
  }

  private StreamsGroupCurrentMemberAssignment revoking(StreamsMember member) {
    StreamsGroupCurrentMemberAssignment now = member.current();
    if (report.hasReleased(now.pendingRevocation())) {
      return towardsTarget(member);
    }
    // In doubt the member receives the tasks once more; its next report is reliable.
    return report.hasNone(now.pendingRevocation())
        ? step(
            member,
            now.memberEpoch(),
            StreamsMember.UNRELEASED_TASKS,
            member.held(),
            AssignedTasks.NONE)
        : now;
  }

  private StreamsGroupCurrentMemberAssignment towardsTarget(StreamsMember member) {
    StreamsGroupCurrentMemberAssignment now = member.current();
    AssignedTasks has = report.joins() ? AssignedTasks.NONE : now.assigned();
    AssignedTasks kept = has.common(member.target());
    AssignedTasks given = has.minus(kept);
    SortedSet<TaskId> promoted = new TreeSet<>(given.standby());
    promoted.addAll(given.warmup());
    promoted.retainAll(member.target().active());
    AssignedTasks promotions = AssignedTasks.of(new TreeSet<>(), promoted, promoted);
    AssignedTasks toRevoke = given.minus(promotions);
    if (!toRevoke.isEmpty() && !report.hasReleased(toRevoke)) {
      return report.canRevoke(toRevoke)
          ? step(
              member,
              now.memberEpoch(),
              StreamsMember.UNREVOKED_TASKS,
              has.minus(toRevoke),
              toRevoke)
          : now;
    }
    AssignedTasks missing = member.target().minus(kept);
    AssignedTasks free =
        AssignedTasks.of(
            holders.freeFor(member, missing.active(), true),
            holders.freeFor(member, missing.standby(), false),
            holders.freeFor(member, missing.warmup(), false));
    AssignedTasks waiting = missing.minus(free);
    AssignedTasks notYetPromoted =
        given.common(AssignedTasks.of(new TreeSet<>(), waiting.active(), waiting.active()));
    return step(
        member,
        targetEpoch,
        waiting.isEmpty() ? StreamsMember.STABLE : StreamsMember.UNRELEASED_TASKS,
        kept.plus(free).plus(notYetPromoted),
        AssignedTasks.NONE);
  }

  /** The previous epoch stays valid until this one is acknowledged. */
  private StreamsGroupCurrentMemberAssignment step(
      StreamsMember member, int epoch, byte state, AssignedTasks assigned, AssignedTasks toRevoke) {
    StreamsGroupCurrentMemberAssignment now = member.current();
    SortedMap<TaskId, Integer> since = new TreeMap<>();
    for (TaskId task : assigned.plus(toRevoke).active()) {
      since.put(task, report.joins() ? epoch : now.activeSince().getOrDefault(task, epoch));
    }
    return new StreamsGroupCurrentMemberAssignment(
        now.groupId(),
        now.memberId(),
        epoch,
        epoch == now.memberEpoch() ? now.previousMemberEpoch() : now.memberEpoch(),
        state,
        assigned,
        toRevoke,
        since);
  }
}
