package dev.ritsem.broker.coordinator.group.classic;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.broker.coordinator.ResponseCallback;
import dev.ritsem.broker.coordinator.StateMachineOutput;
import dev.ritsem.broker.coordinator.group.record.GroupEvent;
import dev.ritsem.broker.coordinator.group.type.MemberDisconnected;
import org.jspecify.annotations.Nullable;

/**
 * The sessions of members: handles heartbeats and closed connections.
 *
 * <p>Members learn of a rebalance from the response to a heartbeat, so with an interval of three
 * seconds most of a rebalance is waiting. Therefore the response to a heartbeat is held if the
 * client allows it, and sent at once when a rebalance starts. Otherwise it is sent when the member
 * sends its next heartbeat or another request, or after about {@link #WAIT_MS_MAX}. The session
 * counts from the arrival of the heartbeat.
 */
final class ClassicSessions {
  /** Expires regularly while responses are held. */
  static final String HEARTBEAT_TIMER = ClassicGroup.TIMER_PREFIX + "heartbeats";

  /**
   * Maximum time that a response is held: slightly less than the usual heartbeat interval of three
   * seconds. librdkafka skips a heartbeat while the previous one has no response, and would miss a
   * rebalance until the next.
   */
  static final int WAIT_MS_MAX = 2_900;

  /** Responses that are due within this time are sent together. */
  static final int SWEEP_MS = 100;

  /** A response is held for at most this part of the session timeout. */
  private static final int WAIT_PARTS = 4;

  /** The protocol name of Kafka Streams. */
  private static final String STREAMS_PROTOCOL = "stream";

  private final ClassicState group;
  private final RebalanceNotice notice;

  /** When {@link #HEARTBEAT_TIMER} expires; {@link Long#MAX_VALUE} if no response is held. */
  private long sweepAtMs = Long.MAX_VALUE;

  ClassicSessions(ClassicState group, RebalanceNotice notice) {
    this.group = group;
    this.notice = notice;
  }

  void handle(Heartbeat request, long nowMs, StateMachineOutput<GroupEvent> output) {
    ClassicMember member = group.groupMembers().find(request.memberId());
    ErrorCode error = validate(request, member, nowMs, output);
    boolean holds =
        switch (group.state()) {
          case STABLE -> error == ErrorCode.NONE;
          case PREPARING_REBALANCE ->
              error == ErrorCode.REBALANCE_IN_PROGRESS && notice.isDelayed();
          default -> false;
        };
    if (member == null || !holds || !request.mayWait() || !sendsLeaveGroup(member)) {
      output.answerNow(request.reply(), error);
      return;
    }
    ResponseCallback<ErrorCode> earlier = member.awaitHeartbeat(request.reply(), nowMs);
    if (earlier != null) {
      output.answerNow(earlier, ErrorCode.NONE);
    }
    scheduleSweep(waitMs(member), nowMs, output);
  }

  private void scheduleSweep(long delayMs, long nowMs, StateMachineOutput<GroupEvent> output) {
    if (nowMs + delayMs < sweepAtMs) {
      sweepAtMs = nowMs + delayMs;
      output.schedule(HEARTBEAT_TIMER, delayMs);
    }
  }

  private static long waitMs(ClassicMember member) {
    return Math.min(WAIT_MS_MAX, member.sessionTimeoutMs() / WAIT_PARTS);
  }

  /**
   * Whether the member sends LeaveGroup when it is closed. Static members and Kafka Streams do not;
   * a Java client that is closed waits for its pending requests.
   */
  private boolean sendsLeaveGroup(ClassicMember member) {
    return !member.isStatic() && !STREAMS_PROTOCOL.equals(group.protocolName());
  }

  /** Responds to heartbeats that have been held long enough. */
  void sweep(long nowMs, StateMachineOutput<GroupEvent> output) {
    sweepAtMs = Long.MAX_VALUE;
    for (ClassicMember member : group.groupMembers().members()) {
      if (member.isAwaitingHeartbeat()) {
        long heldMs = nowMs - member.heartbeatHeldSinceMs();
        // If the clock went back, the wait is unknown.
        long leftMs = heldMs < 0 ? 0 : waitMs(member) - heldMs;
        if (leftMs < SWEEP_MS) {
          answerHeartbeat(member, ErrorCode.NONE, output);
        } else {
          scheduleSweep(leftMs, nowMs, output);
        }
      }
    }
  }

  private ErrorCode validate(
      Heartbeat request,
      @Nullable ClassicMember member,
      long nowMs,
      StateMachineOutput<GroupEvent> output) {
    ErrorCode error = group.groupMembers().check(request.memberId(), request.instanceId());
    if (error != ErrorCode.NONE || member == null) {
      return error;
    }
    if (request.generation() != group.generation()) {
      return ErrorCode.ILLEGAL_GENERATION;
    }
    if (!member.isFresh()) {
      group.touch(member, nowMs, output);
    }
    return group.is(ClassicGroupState.PREPARING_REBALANCE)
        ? ErrorCode.REBALANCE_IN_PROGRESS
        : ErrorCode.NONE;
  }

  /** Responds to the member's held heartbeat, if any. */
  void release(String memberId, StateMachineOutput<GroupEvent> output) {
    ClassicMember member = group.groupMembers().find(memberId);
    if (member != null) {
      answerHeartbeat(member, ErrorCode.NONE, output);
    }
  }

  /** Responds to the member's held heartbeat, if any. */
  static void answerHeartbeat(
      ClassicMember member, ErrorCode error, StateMachineOutput<GroupEvent> output) {
    ResponseCallback<ErrorCode> reply = member.takeHeartbeat();
    if (reply != null) {
      output.answerNow(reply, error);
    }
  }

  void handle(MemberDisconnected event, long nowMs, StateMachineOutput<GroupEvent> output) {
    ClassicMember member = group.groupMembers().find(event.memberId());
    if (member != null) {
      answerHeartbeat(member, ErrorCode.NONE, output);
      group.disconnected(member, nowMs, output);
    }
  }
}
