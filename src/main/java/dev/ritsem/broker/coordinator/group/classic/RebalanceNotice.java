package dev.ritsem.broker.coordinator.group.classic;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.broker.coordinator.StateMachineOutput;
import dev.ritsem.broker.coordinator.group.record.GroupEvent;

/**
 * The responses to held heartbeats when a rebalance starts. librdkafka ignores such a response
 * while its application handles the previous assignment, and sends the next heartbeat a whole
 * interval later. So a rebalance that directly follows another one is announced with a short delay.
 */
final class RebalanceNotice {
  /** Expires when applications have had time to handle their last assignment. */
  static final String TIMER = ClassicGroup.TIMER_PREFIX + "notice";

  /**
   * Time for applications to handle an assignment. librdkafka joins at most once a second, so the
   * delay costs nothing.
   */
  static final long HANDLING_MS = 500;

  private final ClassicState group;
  private boolean delayed;

  RebalanceNotice(ClassicState group) {
    this.group = group;
  }

  /** A rebalance starts. */
  void begin(long nowMs, StateMachineOutput<GroupEvent> output) {
    long stableMs = nowMs - group.stateSinceMs();
    delayed = group.is(ClassicGroupState.STABLE) && stableMs >= 0 && stableMs < HANDLING_MS;
    if (delayed) {
      output.schedule(TIMER, HANDLING_MS - stableMs);
    } else {
      send(output);
    }
  }

  /** Whether the response to a heartbeat that may wait is delayed. */
  boolean isDelayed() {
    return delayed;
  }

  void timeReached(StateMachineOutput<GroupEvent> output) {
    if (delayed) {
      delayed = false;
      send(output);
    }
  }

  /** All expected members have joined. */
  void end(StateMachineOutput<GroupEvent> output) {
    if (delayed) {
      output.cancel(TIMER);
      timeReached(output);
    }
  }

  private void send(StateMachineOutput<GroupEvent> output) {
    for (ClassicMember member : group.groupMembers().members()) {
      ClassicSessions.answerHeartbeat(member, ErrorCode.REBALANCE_IN_PROGRESS, output);
    }
  }
}
