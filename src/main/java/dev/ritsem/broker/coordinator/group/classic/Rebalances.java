package dev.ritsem.broker.coordinator.group.classic;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.broker.coordinator.ResponseCallback;
import dev.ritsem.broker.coordinator.StateMachineOutput;
import dev.ritsem.broker.coordinator.group.record.GroupEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The rebalance of a classic group: all members have to join again. When all have joined or the
 * rebalance timeout is over, the next generation starts and the leader computes the assignment.
 *
 * <p>A group without members waits for more members after the first join. Kafka waits for {@code
 * group.initial.rebalance.delay.ms} and extends the wait while members join. Here the generation
 * starts when no new member has joined for a third of that time. Members that start together still
 * form one generation, and a single member waits less.
 */
final class Rebalances {
  private static final Logger logger = LoggerFactory.getLogger(Rebalances.class);

  /** Expires at the rebalance timeout, or when no new member has joined for a while. */
  static final String JOIN_TIMER = ClassicGroup.TIMER_PREFIX + "join";

  /** Expires when members have not sent SyncGroup in time. */
  static final String SYNC_TIMER = ClassicGroup.TIMER_PREFIX + "sync";

  /** The initial wait ends after this part of the delay without a new member. */
  private static final int QUIET_PARTS = 3;

  /** The shortest wait before a rebalance is tried again. Members choose its timeout, even 0. */
  private static final int REPEAT_MS_MIN = 1_000;

  private static final long FORMED = -1L;

  private final ClassicState group;
  private final GroupMembers groupMembers;
  private final ClassicGroupSettings settings;
  private final PendingSyncs pendingSyncs;
  private final RevocationWait revocationWait;
  private final RebalanceNotice notice;

  /** Latest end of the initial wait; {@link #FORMED} outside of it. */
  private long formUntilMs = FORMED;

  Rebalances(
      ClassicState group,
      ClassicGroupSettings settings,
      PendingSyncs pendingSyncs,
      RevocationWait revocationWait,
      RebalanceNotice notice) {
    this.group = group;
    this.groupMembers = group.groupMembers();
    this.settings = settings;
    this.pendingSyncs = pendingSyncs;
    this.revocationWait = revocationWait;
    this.notice = notice;
  }

  /** Starts a rebalance after a change, or completes the one in progress. */
  void prepareOrComplete(String reason, long nowMs, StateMachineOutput<GroupEvent> output) {
    if (group.is(ClassicGroupState.PREPARING_REBALANCE)) {
      completeIfAllJoined(nowMs, output);
    } else {
      prepare(reason, nowMs, output);
    }
  }

  /** Starts a rebalance: all members have to join again. */
  void prepare(String reason, long nowMs, StateMachineOutput<GroupEvent> output) {
    boolean forming = group.is(ClassicGroupState.EMPTY);
    revocationWait.answerAssigned(output);
    refuseSyncs(ErrorCode.REBALANCE_IN_PROGRESS, output);
    notice.begin(nowMs, output);
    pendingSyncs.clear(output);
    revocationWait.end(output);
    logger.info(
        "Group {}: rebalancing from generation {} ({}): {}",
        group.shortId(),
        group.generation(),
        group.state().text(),
        reason);
    group.enter(ClassicGroupState.PREPARING_REBALANCE, nowMs);
    if (forming) {
      formUntilMs =
          nowMs + Math.max(settings.initialRebalanceDelayMs(), groupMembers.rebalanceTimeoutMs());
      scheduleInitialWait(nowMs, output);
    } else {
      completeOrWait(nowMs, output);
    }
  }

  /** A new member joined or received its id: extends the initial wait. */
  void extendInitialWait(long nowMs, StateMachineOutput<GroupEvent> output) {
    if (isForming()) {
      scheduleInitialWait(nowMs, output);
    }
  }

  private boolean isForming() {
    return group.is(ClassicGroupState.PREPARING_REBALANCE) && formUntilMs != FORMED;
  }

  private void scheduleInitialWait(long nowMs, StateMachineOutput<GroupEvent> output) {
    long quietMs = (settings.initialRebalanceDelayMs() + QUIET_PARTS - 1L) / QUIET_PARTS;
    long waitMs = Math.min(quietMs, formUntilMs - nowMs);
    if (waitMs <= 0) {
      complete(nowMs, output);
    } else {
      output.schedule(JOIN_TIMER, waitMs);
    }
  }

  /** Completes the rebalance if no member is missing. */
  void completeIfAllJoined(long nowMs, StateMachineOutput<GroupEvent> output) {
    if (group.is(ClassicGroupState.PREPARING_REBALANCE)
        && !isForming()
        && groupMembers.allJoined()) {
      complete(nowMs, output);
    }
  }

  private void completeOrWait(long nowMs, StateMachineOutput<GroupEvent> output) {
    if (groupMembers.allJoined()) {
      complete(nowMs, output);
    } else {
      output.schedule(JOIN_TIMER, groupMembers.rebalanceTimeoutMs());
    }
  }

  /** The rebalance timeout is over. */
  void joinTimeReached(long nowMs, StateMachineOutput<GroupEvent> output) {
    if (group.is(ClassicGroupState.PREPARING_REBALANCE)) {
      complete(nowMs, output);
    }
  }

  private void complete(long nowMs, StateMachineOutput<GroupEvent> output) {
    formUntilMs = FORMED;
    removeAbsent(output);
    if (!groupMembers.isEmpty() && !groupMembers.electJoinedLeader()) {
      // Only absent static members are left; they stay until their sessions expire.
      output.schedule(JOIN_TIMER, Math.max(REPEAT_MS_MIN, groupMembers.rebalanceTimeoutMs()));
      return;
    }
    output.cancel(JOIN_TIMER);
    notice.end(output);
    group.beginGeneration();
    if (groupMembers.isEmpty()) {
      group.enter(ClassicGroupState.EMPTY, nowMs);
      logger.info("Group {} is empty in generation {}", group.shortId(), group.generation());
      output.append(group.metadata(Map.of()));
    } else {
      group.enter(ClassicGroupState.COMPLETING_REBALANCE, nowMs);
      logger.info(
          "Group {} has {} members in generation {}",
          group.shortId(),
          groupMembers.size(),
          group.generation());
      answerJoins(nowMs, output);
    }
  }

  /** Removes dynamic members that did not join again; static members stay. */
  private void removeAbsent(StateMachineOutput<GroupEvent> output) {
    List<ClassicMember> absent = new ArrayList<>();
    for (ClassicMember member : groupMembers.members()) {
      if (!member.isAwaitingJoin() && !member.isStatic()) {
        absent.add(member);
      }
    }
    group.logRemoval(absent, "they did not rejoin in time");
    for (ClassicMember member : absent) {
      ClassicSessions.answerHeartbeat(member, ErrorCode.UNKNOWN_MEMBER_ID, output);
      groupMembers.remove(member);
      group.endSession(member.memberId(), output);
    }
  }

  private void answerJoins(long nowMs, StateMachineOutput<GroupEvent> output) {
    for (ClassicMember member : groupMembers.members()) {
      ResponseCallback<JoinGroupResult> reply = groupMembers.takeJoin(member);
      member.joined();
      group.touch(member, nowMs, output);
      if (reply != null) {
        if (reply.isAbandoned()) {
          // No MemberDisconnected follows for a JoinGroup that has ended with its connection.
          group.disconnected(member, nowMs, output);
        }
        output.answerNow(
            reply, currentGeneration(member, groupMembers.isLeader(member.memberId())));
      }
      pendingSyncs.expect(member);
    }
    pendingSyncs.schedule(groupMembers.rebalanceTimeoutMs(), output);
  }

  /** The JoinGroup response for a member of this generation. */
  JoinGroupResult currentGeneration(ClassicMember member, boolean withMembers) {
    String leader = groupMembers.leader();
    return new JoinGroupResult(
        ErrorCode.NONE,
        group.generation(),
        group.protocolType(),
        group.protocolName(),
        leader == null ? "" : leader,
        false,
        member.memberId(),
        withMembers ? groupMembers.listed(group.protocolName()) : List.of());
  }

  /** Fails pending SyncGroup requests. */
  private void refuseSyncs(ErrorCode error, StateMachineOutput<GroupEvent> output) {
    for (ClassicMember member : groupMembers.members()) {
      ResponseCallback<SyncGroupResult> reply = member.takeSync();
      if (reply != null) {
        output.answerNow(reply, SyncGroupResult.refusal(error));
      }
    }
  }

  /** Fails all pending requests. */
  void refuseAll(ErrorCode error, StateMachineOutput<GroupEvent> output) {
    for (ClassicMember member : groupMembers.members()) {
      ResponseCallback<JoinGroupResult> reply = groupMembers.takeJoin(member);
      if (reply != null) {
        output.answerNow(reply, JoinGroupResult.refusal(member.memberId(), error));
      }
      ClassicSessions.answerHeartbeat(member, error, output);
    }
    refuseSyncs(error, output);
  }

  /** The group is removed: cancels all timers. */
  void stop(StateMachineOutput<GroupEvent> output) {
    formUntilMs = FORMED;
    output.cancel(JOIN_TIMER);
    pendingSyncs.clear(output);
    revocationWait.end(output);
    groupMembers.members().forEach(member -> group.endSession(member.memberId(), output));
  }

  /** Removes members that have not sent SyncGroup in time. */
  void syncTimeReached(long nowMs, StateMachineOutput<GroupEvent> output) {
    List<ClassicMember> late = new ArrayList<>();
    for (String memberId : pendingSyncs.members()) {
      ClassicMember member = groupMembers.find(memberId);
      if (member != null) {
        ClassicSessions.answerHeartbeat(member, ErrorCode.UNKNOWN_MEMBER_ID, output);
        groupMembers.remove(member);
        group.endSession(memberId, output);
        late.add(member);
      }
    }
    group.logRemoval(late, "they did not send SyncGroup in time");
    if (!late.isEmpty()) {
      prepare("members did not send SyncGroup in time", nowMs, output);
    }
  }
}
