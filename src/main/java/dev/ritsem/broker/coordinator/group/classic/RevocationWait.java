package dev.ritsem.broker.coordinator.group.classic;

import dev.ritsem.base.limit.Shrinking;
import dev.ritsem.broker.coordinator.StateMachineOutput;
import dev.ritsem.broker.coordinator.group.classic.ConsumerProtocol.Subscription;
import dev.ritsem.broker.coordinator.group.record.GroupEvent;
import java.util.Set;

/**
 * The wait for revocations in a cooperative rebalance (KIP-429). A member that has to revoke
 * partitions does so when it receives its assignment, and joins again at once so that others can
 * get them. The other members notice the second rebalance only with their next heartbeat, which
 * takes most of the time of such a rebalance.
 *
 * <p>So the assignments of members that revoke nothing are held for a short time, if their client
 * does not need them at once. When the first revoking member joins again, held members receive
 * REBALANCE_IN_PROGRESS and join at once. If none joins in time, they receive their assignment as
 * usual. Clients that report each generation to their application get the assignment without delay.
 *
 * <p>Revoking members receive their assignments together, when the last of them has sent SyncGroup.
 * Otherwise an early one would join again before the others have their assignments, and they would
 * have to revoke in another generation.
 *
 * <p>Subscriptions have the generation of the owned partitions. Current consumers send the
 * generation that they joined last (KIP-792), older ones the last one with an assignment. After a
 * held assignment, an assignor would treat the latter as outdated and their partitions as free. So
 * only members that own nothing or send the generation are held.
 */
final class RevocationWait {
  /** Expires when held members have waited long enough for revocations. */
  static final String TIMER = ClassicGroup.TIMER_PREFIX + "follow-up";

  /** Maximum time that an assignment is held: below the request timeout of impatient clients. */
  static final long WAIT_MS = 750;

  /** A group with more owned and assigned partitions does not wait: comparing takes too long. */
  private static final int COMPARED_PARTITIONS_MAX = 2 * ConsumerProtocol.PARTITIONS_MAX;

  private final ClassicState group;

  /** Ids of members that revoke nothing and whose assignment is held. */
  private final Set<String> held = Shrinking.set();

  /** Ids of members that have to revoke partitions. */
  private final Set<String> revoking = Shrinking.set();

  /** The members that have not sent SyncGroup yet. */
  private final Set<String> missing = Shrinking.set();

  RevocationWait(ClassicState group) {
    this.group = group;
  }

  /** A generation was assigned: finds the members that have to revoke partitions. */
  void begin(StateMachineOutput<GroupEvent> output) {
    end(output);
    if (!group.isOfConsumers()) {
      return;
    }
    int compared = 0;
    for (ClassicMember member : group.groupMembers().members()) {
      Subscription subscription =
          ConsumerProtocol.subscription(member.metadata(group.protocolName())).orElse(null);
      if (subscription == null) {
        continue;
      }
      EncodedPartitions owned = subscription.owned();
      EncodedPartitions assigned =
          owned.isEmpty()
              ? null
              : ConsumerProtocol.assignment(group.assignmentOf(member.memberId())).orElse(null);
      compared += assigned == null ? 0 : owned.count() + assigned.count();
      if (compared > COMPARED_PARTITIONS_MAX) {
        clear();
        return;
      }
      if (assigned != null && !assigned.containsAll(owned)) {
        revoking.add(member.memberId());
        if (!member.isAwaitingSync()) {
          missing.add(member.memberId());
        }
      } else if (owned.isEmpty() || subscription.hasGeneration()) {
        held.add(member.memberId());
      }
    }
    if (revoking.isEmpty()) {
      held.clear();
    } else {
      output.schedule(TIMER, WAIT_MS);
    }
  }

  /** Ends the wait. */
  void end(StateMachineOutput<GroupEvent> output) {
    if (!revoking.isEmpty()) {
      clear();
      output.cancel(TIMER);
    }
  }

  private void clear() {
    held.clear();
    revoking.clear();
    missing.clear();
  }

  /** Whether the member's assignment is held. */
  boolean holds(ClassicMember member) {
    return (member.skipsInterim() && held.contains(member.memberId()))
        || (!missing.isEmpty() && revoking.contains(member.memberId()));
  }

  /**
   * The next rebalance starts: sends the held assignments, except to members that can skip them.
   */
  void answerAssigned(StateMachineOutput<GroupEvent> output) {
    if (group.is(ClassicGroupState.STABLE)) {
      for (ClassicMember member : group.groupMembers().members()) {
        if (!member.skipsInterim()) {
          group.answerSync(member, output);
        }
      }
    }
  }

  /**
   * A member sent SyncGroup.
   *
   * @return whether it is the last one of those that have to revoke partitions
   */
  boolean completes(ClassicMember member) {
    return missing.remove(member.memberId()) && missing.isEmpty();
  }
}
