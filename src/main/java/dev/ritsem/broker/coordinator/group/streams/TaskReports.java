package dev.ritsem.broker.coordinator.group.streams;

import dev.ritsem.base.limit.Shrinking;
import dev.ritsem.broker.coordinator.group.record.AssignedTasks;
import dev.ritsem.broker.coordinator.group.record.StreamsGroupEvent.StreamsGroupCurrentMemberAssignment;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * By member, the tasks that it has reported as owned since it received them. Not logged: after the
 * coordinator moves, members report all their tasks again.
 *
 * <p>A report only has tasks that the member has finished adding. A task that is missing may still
 * be on its way, because the report answers an older assignment or follows a lost response. So a
 * task counts as revoked only if the member has reported it before. Apache Kafka does without this
 * check, and two members may process one task for a short time.
 */
final class TaskReports {
  private final Map<String, AssignedTasks> confirmed = Shrinking.map();

  /** The assignment of each member that came with its epoch, until the next step. */
  private final Map<String, StreamsGroupCurrentMemberAssignment> firstOfEpoch = Shrinking.map();

  /**
   * A member's report in one heartbeat.
   *
   * @param owned null if the member reports nothing, because nothing has changed
   * @param confirmed the tasks that it has reported since it received them; null if unknown
   * @param joins whether the member joins and has released all earlier tasks
   */
  record Report(@Nullable AssignedTasks owned, @Nullable AssignedTasks confirmed, boolean joins) {
    /** Whether the member has revoked all of these tasks. */
    boolean hasReleased(AssignedTasks tasks) {
      return joins || (hasNone(tasks) && confirmed != null && confirmed.containsAll(tasks));
    }

    /** Whether there is a report, and it has none of these tasks. */
    boolean hasNone(AssignedTasks tasks) {
      return owned != null && owned.common(tasks).isEmpty();
    }

    /**
     * Whether the member will notice that it must revoke these tasks. If it has not begun to add
     * them, it sees no change and never confirms one.
     */
    boolean canRevoke(AssignedTasks tasks) {
      return confirmed == null || confirmed.containsAll(tasks);
    }
  }

  /** A member sends a heartbeat. */
  Report report(StreamsMember member, @Nullable AssignedTasks owned, boolean joins) {
    if (joins) {
      confirmed.put(member.id(), AssignedTasks.NONE);
    } else if (owned != null) {
      AssignedTasks before = confirmed.getOrDefault(member.id(), AssignedTasks.NONE);
      // In this order, it keeps the member's objects and not those of the request.
      confirmed.put(member.id(), member.held().common(before.plus(owned)));
    }
    return new Report(owned, confirmed.get(member.id()), joins);
  }

  /** The assignment of a member has changed: it has to confirm new tasks. */
  void changed(StreamsMember before, StreamsMember after) {
    AssignedTasks known = confirmed.getOrDefault(before.id(), before.held());
    // Also those that it has just revoked and receives again.
    AssignedTasks received = after.current().assigned().minus(before.current().assigned());
    confirmed.put(after.id(), known.common(after.held()).minus(received));
    if (after.epoch() > before.epoch()) {
      firstOfEpoch.put(after.id(), after.current());
    } else {
      firstOfEpoch.remove(after.id());
    }
  }

  /**
   * Whether a member that knows its epoch may not know its tasks, because they changed within the
   * epoch. After a failed heartbeat the Java client only reports its tasks again, so a report of
   * other tasks is the only sign of a lost response.
   */
  boolean mayBeOutdated(StreamsMember member, @Nullable AssignedTasks owned) {
    return owned != null
        && !owned.equals(member.current().assigned())
        && !member.current().equals(firstOfEpoch.get(member.id()));
  }

  /** Forgets the assignments that a rollback has dropped, for which nothing is charged. */
  void rolledBack(StreamsGroupState earlier) {
    retain(id -> earlier.find(id) != null);
    for (StreamsMember member : earlier.members()) {
      confirmed.computeIfPresent(member.id(), (id, tasks) -> member.held().common(tasks));
      // It only matters while it is the current one.
      firstOfEpoch.computeIfPresent(
          member.id(), (id, first) -> first.equals(member.current()) ? member.current() : null);
    }
  }

  void retain(Predicate<String> members) {
    confirmed.keySet().removeIf(members.negate());
    firstOfEpoch.keySet().removeIf(members.negate());
  }
}
