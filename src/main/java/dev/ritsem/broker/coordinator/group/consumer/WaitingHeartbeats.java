package dev.ritsem.broker.coordinator.group.consumer;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.limit.Shrinking;
import dev.ritsem.broker.coordinator.ResponseCallback;
import dev.ritsem.broker.coordinator.StateMachineOutput;
import dev.ritsem.broker.coordinator.group.record.GroupEvent;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Heartbeats whose responses are held because there was no change; at most one per member. Members
 * learn of a change only from such a response, so a held one can be sent at once.
 */
final class WaitingHeartbeats {
  /**
   * Maximum time that a response is held, in ms: well within any client's request timeout. A client
   * sends a changed subscription only after the response.
   */
  static final int WAIT_MS_MAX = 3_000;

  /**
   * Time between the response and the member's next heartbeat, in ms. The Java client uses a whole
   * processor while a heartbeat is due and the previous one has no response.
   */
  static final int EARLIER_MS = 200;

  /** Minimum time for which a response is held, in ms. */
  private static final int WORTH_MS = 100;

  /** An ID may stay for a while after its member has left, and is not charged then. */
  private static final int ID_LENGTH_MAX = 1_000;

  static final String TIMER = ConsumerGroup.TIMERS + "wait:";

  private final Map<String, ResponseCallback<ConsumerHeartbeatResult>> replies =
      Shrinking.linkedMap();

  /** The heartbeat interval in each member's last response. */
  private final Map<String, Integer> sentIntervalsMs = Shrinking.map();

  /** The member received an interval. */
  void intervalSent(String memberId, int intervalMs) {
    if (memberId.length() <= ID_LENGTH_MAX) {
      sentIntervalsMs.put(memberId, intervalMs);
    }
  }

  /** Whether the member's next heartbeat is late enough to hold a response. */
  boolean mayWait(String memberId) {
    return waitMs(memberId) >= WORTH_MS;
  }

  private int waitMs(String memberId) {
    return Math.min(WAIT_MS_MAX, sentIntervalsMs.getOrDefault(memberId, 0) - EARLIER_MS);
  }

  /** Holds a response; the member has no other one. */
  void add(
      String memberId,
      ResponseCallback<ConsumerHeartbeatResult> reply,
      StateMachineOutput<GroupEvent> output) {
    if (replies.put(memberId, reply) != null) {
      throw new IllegalStateException("member " + memberId + " has two pending heartbeats");
    }
    output.schedule(TIMER + memberId, waitMs(memberId));
  }

  /** Removes all other members. */
  void retain(Predicate<String> members) {
    sentIntervalsMs.keySet().removeIf(members.negate());
  }

  int remembered() {
    return sentIntervalsMs.size();
  }

  /** Removes and returns the held response; null if there is none. */
  @Nullable ResponseCallback<ConsumerHeartbeatResult> take(
      String memberId, StateMachineOutput<GroupEvent> output) {
    ResponseCallback<ConsumerHeartbeatResult> reply = replies.remove(memberId);
    if (reply != null) {
      output.cancel(TIMER + memberId);
    }
    return reply;
  }

  /** The members with held heartbeats, oldest first. */
  List<String> members() {
    return List.copyOf(replies.keySet());
  }

  void refuseAll(ErrorCode error) {
    List<ResponseCallback<ConsumerHeartbeatResult>> all = List.copyOf(replies.values());
    replies.clear();
    all.forEach(reply -> reply.refuse(error, null));
  }
}
