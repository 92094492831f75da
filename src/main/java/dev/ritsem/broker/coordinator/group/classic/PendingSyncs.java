package dev.ritsem.broker.coordinator.group.classic;

import dev.ritsem.base.limit.Shrinking;
import dev.ritsem.broker.coordinator.StateMachineOutput;
import dev.ritsem.broker.coordinator.group.record.GroupEvent;
import java.util.List;
import java.util.Set;

/** The members of this generation that have not sent SyncGroup yet. */
final class PendingSyncs {
  private final Set<String> memberIds = Shrinking.linkedSet();

  void expect(ClassicMember member) {
    memberIds.add(member.memberId());
  }

  /** Starts the timeout after which these members are removed. */
  void schedule(long timeoutMs, StateMachineOutput<GroupEvent> output) {
    output.schedule(Rebalances.SYNC_TIMER, timeoutMs);
  }

  /** The member has sent SyncGroup or was removed. */
  void remove(String memberId, StateMachineOutput<GroupEvent> output) {
    if (memberIds.remove(memberId) && memberIds.isEmpty()) {
      output.cancel(Rebalances.SYNC_TIMER);
    }
  }

  List<String> members() {
    return List.copyOf(memberIds);
  }

  void clear(StateMachineOutput<GroupEvent> output) {
    memberIds.clear();
    output.cancel(Rebalances.SYNC_TIMER);
  }
}
