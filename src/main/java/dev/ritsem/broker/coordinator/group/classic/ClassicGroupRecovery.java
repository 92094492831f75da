package dev.ritsem.broker.coordinator.group.classic;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.broker.coordinator.StateMachineOutput;
import dev.ritsem.broker.coordinator.group.record.Bytes;
import dev.ritsem.broker.coordinator.group.record.ClassicGroupEvent.ClassicGroupMetadata;
import dev.ritsem.broker.coordinator.group.record.ClassicGroupEvent.Member;
import dev.ritsem.broker.coordinator.group.record.GroupEvent;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The recovery of a classic group: from the log after loading, from a savepoint after a failed
 * append, and from the consumer protocol after a downgrade.
 */
final class ClassicGroupRecovery {
  /** Expires when the event of an empty group is to be appended again. */
  static final String RETRY_TIMER = ClassicGroup.TIMER_PREFIX + "retry";

  private static final long RETRY_MS = 5_000;

  private final ClassicState group;
  private final ClassicGroupSettings settings;
  private final Rebalances rebalances;

  /** Whether the group came from the consumer protocol; a failed append returns it there. */
  private boolean takenOver;

  ClassicGroupRecovery(ClassicState group, ClassicGroupSettings settings, Rebalances rebalances) {
    this.group = group;
    this.settings = settings;
    this.rebalances = rebalances;
  }

  /** All records are replayed: each member's session starts anew. */
  void begin(long nowMs, StateMachineOutput<GroupEvent> output) {
    group.restore();
    Assignments logged = group.logged();
    group.groupMembers().members().forEach(member -> group.touch(member, nowMs, output));
    if (group.groupMembers().size() > settings.sizeMax()) {
      rebalances.prepare("the group exceeds its maximum size", nowMs, output);
    } else if (logged != null
        && !logged.byMember().isEmpty()
        && logged.metadata().leader() == null) {
      rebalances.prepare("the group was downgraded from the consumer protocol", nowMs, output);
    }
  }

  /** The group is removed; a new one of the same name starts from nothing. */
  void forget() {
    takenOver = false;
    group.restore();
  }

  void rollBack(
      @Nullable Assignments savepoint,
      ErrorCode error,
      long nowMs,
      StateMachineOutput<GroupEvent> output) {
    if (Objects.equals(group.logged(), savepoint)) {
      return;
    }
    group.log(savepoint);
    if (savepoint == null && takenOver) {
      rebalances.refuseAll(error, output);
      rebalances.stop(output);
      forget();
      return;
    }
    if (group.groupMembers().isEmpty() && savepoint != null) {
      restoreMembers(savepoint, nowMs, output);
    } else if (group.is(ClassicGroupState.STABLE)) {
      if (savepoint == null || savepoint.generation() != group.generation()) {
        // The assignment is lost; members that wait for it receive the error.
        rebalances.prepare("failed to store the assignment: " + error, nowMs, output);
      } else {
        restoreStaticIds(savepoint, nowMs, output);
      }
    }
  }

  /** The removal of the group or of its last member was not committed. */
  private void restoreMembers(
      Assignments savepoint, long nowMs, StateMachineOutput<GroupEvent> output) {
    if (group.generation() > savepoint.generation()) {
      // Its members have left; only the log still has them.
      output.schedule(RETRY_TIMER, RETRY_MS);
    } else {
      begin(nowMs, output);
    }
  }

  /** Appends the event of the empty group again. */
  void retry(StateMachineOutput<GroupEvent> output) {
    Assignments logged = group.logged();
    if (group.is(ClassicGroupState.EMPTY) && logged != null && !logged.byMember().isEmpty()) {
      output.append(group.metadata(Map.of()));
    }
  }

  /** Static members keep the ids that have an assignment in the log. */
  private void restoreStaticIds(
      Assignments savepoint, long nowMs, StateMachineOutput<GroupEvent> output) {
    for (ClassicMember member : List.copyOf(group.groupMembers().members())) {
      if (member.isStatic() && !savepoint.byMember().containsKey(member.memberId())) {
        for (Member logged : savepoint.metadata().members()) {
          if (Objects.equals(logged.instanceId(), member.instanceId())) {
            ClassicMember before =
                member.renamed(logged.memberId(), logged.clientId(), logged.clientHost());
            group.groupMembers().replace(member, before);
            group.endSession(member.memberId(), output);
            group.touch(before, nowMs, output);
          }
        }
      }
    }
  }

  /** The member's last assignment in any generation. */
  Bytes lastAssignmentOf(ClassicMember member) {
    Assignments logged = group.logged();
    return logged == null ? Bytes.EMPTY : logged.of(member.memberId());
  }

  /**
   * Takes over the members of a group that returns to the classic protocol.
   *
   * @param rebalance whether partitions lack an owner. Then the record has no leader, which tells
   *     the next coordinator so
   */
  void takeOver(
      GroupMigration migration,
      boolean rebalance,
      long nowMs,
      StateMachineOutput<GroupEvent> output) {
    Map<String, Bytes> assignments = new HashMap<>();
    List<ClassicMember> members = new ArrayList<>();
    for (GroupMigration.Member member : migration.members()) {
      members.add(ClassicMember.migrated(member));
      assignments.put(member.memberId(), member.assignment());
    }
    group.become(
        migration.generation(), migration.protocolType(), migration.protocol(), members, nowMs);
    takenOver = true;
    ClassicGroupMetadata metadata = group.metadata(assignments);
    output.append(rebalance ? metadata.withoutLeader() : metadata);
    members.forEach(member -> group.touch(member, nowMs, output));
    if (rebalance) {
      rebalances.prepare("the group was downgraded from the consumer protocol", nowMs, output);
    }
  }
}
