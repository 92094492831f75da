package dev.ritsem.broker.coordinator.group.classic;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.limit.ClientNames;
import dev.ritsem.broker.coordinator.ResponseCallback;
import dev.ritsem.broker.coordinator.StateMachineOutput;
import dev.ritsem.broker.coordinator.group.classic.LeaveGroup.Leaver;
import dev.ritsem.broker.coordinator.group.classic.LeaveGroupResult.Left;
import dev.ritsem.broker.coordinator.group.record.GroupEvent;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The removal of members, after LeaveGroup and after expired sessions. */
final class LeaveGroupLogic {

  /** So many reasons of one request are logged; each may have 64 KB. */
  private static final int REASONS_MAX = 10;

  private final ClassicState group;
  private final GroupMembers groupMembers;
  private final Rebalances rebalances;
  private final PendingSyncs pendingSyncs;

  LeaveGroupLogic(ClassicState group, Rebalances rebalances, PendingSyncs pendingSyncs) {
    this.group = group;
    this.groupMembers = group.groupMembers();
    this.rebalances = rebalances;
    this.pendingSyncs = pendingSyncs;
  }

  void handle(LeaveGroup request, long nowMs, StateMachineOutput<GroupEvent> output) {
    List<Left> left = new ArrayList<>();
    List<ClassicMember> removed = new ArrayList<>();
    List<String> reasons = new ArrayList<>();
    for (Leaver leaver : request.members()) {
      ErrorCode error = leave(leaver, removed, reasons, output);
      left.add(new Left(leaver.memberId(), leaver.instanceId(), error));
    }
    group.logRemoval(removed, "of a LeaveGroup request");
    afterDeparture(reasons, nowMs, output);
    output.answer(request.reply(), new LeaveGroupResult(left));
  }

  /**
   * Removes one member.
   *
   * @param removed receives the member
   * @param reasons receives the reason if it was one of the first members
   */
  private ErrorCode leave(
      Leaver leaver,
      List<ClassicMember> removed,
      List<String> reasons,
      StateMachineOutput<GroupEvent> output) {
    ClassicMember member = find(leaver);
    if (member != null) {
      remove(member, output);
      removed.add(member);
      if (reasons.size() < REASONS_MAX) {
        reasons.add(
            "member %s left; client reason: %s"
                .formatted(
                    member,
                    leaver.reason() == null ? "not provided" : ClientNames.kept(leaver.reason())));
      }
      return ErrorCode.NONE;
    }
    if (groupMembers.forgetPending(leaver.memberId())) {
      group.endSession(leaver.memberId(), output);
      return ErrorCode.NONE;
    }
    ErrorCode error = groupMembers.check(leaver.memberId(), leaver.instanceId());
    return leaver.memberId().isEmpty() ? ErrorCode.UNKNOWN_MEMBER_ID : error;
  }

  private @Nullable ClassicMember find(Leaver leaver) {
    if (leaver.memberId().equals(JoinGroup.UNKNOWN_MEMBER_ID)) {
      // Administrators identify static members by instance id.
      return groupMembers.findStatic(leaver.instanceId());
    }
    return groupMembers.check(leaver.memberId(), leaver.instanceId()) == ErrorCode.NONE
        ? groupMembers.find(leaver.memberId())
        : null;
  }

  /** A session timed out. */
  void sessionEnded(String memberId, long nowMs, StateMachineOutput<GroupEvent> output) {
    ClassicMember member = groupMembers.find(memberId);
    if (member == null) {
      groupMembers.forgetPending(memberId);
      afterDeparture(List.of(), nowMs, output);
    } else if (member.isFresh() || !(member.isAwaitingJoin() || member.isAwaitingSync())) {
      remove(member, output);
      group.logRemoval(List.of(member), "its session expired");
      afterDeparture(List.of("session of member " + member + " expired"), nowMs, output);
    }
    // A member with a pending request is alive; its session restarts with the response.
  }

  private void remove(ClassicMember member, StateMachineOutput<GroupEvent> output) {
    ResponseCallback<JoinGroupResult> join = groupMembers.takeJoin(member);
    if (join != null) {
      // If the client still reads the response, it joins again.
      output.answerNow(
          join, JoinGroupResult.refusal(JoinGroup.UNKNOWN_MEMBER_ID, ErrorCode.UNKNOWN_MEMBER_ID));
    }
    ResponseCallback<SyncGroupResult> sync = member.takeSync();
    if (sync != null) {
      output.answerNow(sync, SyncGroupResult.refusal(ErrorCode.UNKNOWN_MEMBER_ID));
    }
    ClassicSessions.answerHeartbeat(member, ErrorCode.UNKNOWN_MEMBER_ID, output);
    groupMembers.remove(member);
    group.endSession(member.memberId(), output);
    pendingSyncs.remove(member.memberId(), output);
  }

  /**
   * Continues the group without the removed members or clients.
   *
   * @param members reasons of removed members; empty if none was removed
   */
  private void afterDeparture(
      List<String> members, long nowMs, StateMachineOutput<GroupEvent> output) {
    boolean assigned =
        group.is(ClassicGroupState.STABLE) || group.is(ClassicGroupState.COMPLETING_REBALANCE);
    if (assigned && !members.isEmpty()) {
      rebalances.prepare(String.join(", ", members), nowMs, output);
    } else {
      rebalances.completeIfAllJoined(nowMs, output);
    }
  }
}
