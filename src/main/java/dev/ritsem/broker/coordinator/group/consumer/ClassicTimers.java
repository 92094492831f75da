package dev.ritsem.broker.coordinator.group.consumer;

import dev.ritsem.base.limit.Shrinking;
import dev.ritsem.broker.coordinator.StateMachineOutput;
import dev.ritsem.broker.coordinator.group.modern.MemberTimers;
import dev.ritsem.broker.coordinator.group.record.GroupEvent;
import java.util.Set;

/**
 * The timers that only classic members have, besides a session: a timeout to join again after
 * REBALANCE_IN_PROGRESS, and one to send SyncGroup after it has joined.
 */
final class ClassicTimers {
  private static final String JOIN = ConsumerGroup.TIMERS + "join:";
  private static final String SYNC = ConsumerGroup.TIMERS + "sync:";

  private final MemberTimers sessions;

  /** Members with a running join timeout, which another notification does not restart. */
  private final Set<String> toJoin = Shrinking.set();

  ClassicTimers(MemberTimers sessions) {
    this.sessions = sessions;
  }

  /** The member was notified to join again. */
  void rejoinRequested(Member member, StateMachineOutput<GroupEvent> output) {
    if (toJoin.add(member.id())) {
      output.schedule(JOIN + member.id(), member.rebalanceTimeoutMs());
    }
  }

  /** The member has joined and has to send SyncGroup. */
  void joined(Member member, StateMachineOutput<GroupEvent> output) {
    cancel(member.id(), output);
    sessions.reconciled(member, output);
    output.schedule(SYNC + member.id(), member.rebalanceTimeoutMs());
    sessions.restartSession(member, output);
  }

  /** The member has its assignment. */
  void synced(Member member, StateMachineOutput<GroupEvent> output) {
    output.cancel(SYNC + member.id());
    sessions.restartSession(member, output);
  }

  /** The member has left, or changed to the consumer protocol. */
  void cancel(String memberId, StateMachineOutput<GroupEvent> output) {
    toJoin.remove(memberId);
    output.cancel(JOIN + memberId);
    output.cancel(SYNC + memberId);
  }

  /** All timers were lost with the coordinator's earlier state. */
  void reset() {
    toJoin.clear();
  }
}
