package dev.ritsem.broker.coordinator.group.modern;

import dev.ritsem.base.limit.Shrinking;
import dev.ritsem.broker.coordinator.StateMachineOutput;
import dev.ritsem.broker.coordinator.group.record.GroupEvent;
import dev.ritsem.broker.coordinator.group.type.GroupContext;
import dev.ritsem.broker.coordinator.group.type.GroupType;
import dev.ritsem.broker.coordinator.group.type.MemberIntervals;
import java.util.Collection;
import java.util.Objects;
import java.util.Set;
import java.util.function.IntSupplier;

/**
 * The timers of members, which are removed when one of them expires: a session, and a rebalance
 * timeout while the member has to revoke something.
 */
public final class MemberTimers {
  /**
   * Number of heartbeat intervals after which a member with a closed connection is removed: a third
   * of the session timeout with the shortest interval allowed by default.
   */
  public static final int INTERVALS_WITHOUT_CONNECTION = 3;

  private final GroupType type;
  private final String prefix;
  private final IntSupplier sessionTimeoutMs;
  private final IntSupplier heartbeatIntervalMs;

  /** Members that have to report what they own before any of it can be revoked. */
  private final Set<String> behind = Shrinking.set();

  /**
   * @param sessionTimeoutMs current value for this group
   * @param heartbeatIntervalMs the same for the heartbeat interval of a stable group
   */
  public MemberTimers(
      GroupType type, IntSupplier sessionTimeoutMs, IntSupplier heartbeatIntervalMs) {
    this.type = type;
    this.prefix = prefix(type);
    this.sessionTimeoutMs = sessionTimeoutMs;
    this.heartbeatIntervalMs = heartbeatIntervalMs;
  }

  /** Timers with the intervals of a group's configs. */
  public static MemberTimers of(GroupType type, GroupContext group) {
    MemberIntervals intervals = Objects.requireNonNull(type.intervals());
    return new MemberTimers(
        type,
        () -> group.number(intervals.sessionTimeout()),
        () -> group.number(intervals.heartbeatInterval()));
  }

  /** The first part of the names of all timers of a group. */
  public static String prefix(GroupType type) {
    return type.text() + ":";
  }

  /** The current heartbeat interval of a stable group. */
  public int heartbeatIntervalMs() {
    return heartbeatIntervalMs.getAsInt();
  }

  GroupType type() {
    return type;
  }

  String prefix() {
    return prefix;
  }

  /** Restarts the member's session. */
  public void restartSession(ModernMember member, StateMachineOutput<GroupEvent> output) {
    output.schedule(session(member.id()), sessionMs(member));
  }

  /** The member's connection was closed. Static and classic members may return. */
  public void disconnected(ModernMember member, StateMachineOutput<GroupEvent> output) {
    if (member.instanceId() == null && !member.isClassic()) {
      long withinMs =
          (long) INTERVALS_WITHOUT_CONNECTION * member.heartbeatIntervalMs(heartbeatIntervalMs());
      output.schedule(session(member.id()), Math.min(sessionMs(member), withinMs));
    }
  }

  /** Starts or cancels the rebalance timeout after a step of the member. */
  public void reconciled(ModernMember member, StateMachineOutput<GroupEvent> output) {
    behind.remove(member.id());
    if (member.isRevoking() && member.epoch() > 0) {
      output.schedule(rebalance(member.id()), member.rebalanceTimeoutMs());
    } else {
      output.cancel(rebalance(member.id()));
    }
  }

  /** A member did not take its next step, whatever it reported. */
  public void notReconciled(ModernMember member, StateMachineOutput<GroupEvent> output) {
    if (!member.isRevoking() && behind.add(member.id())) {
      output.schedule(rebalance(member.id()), member.rebalanceTimeoutMs());
    }
  }

  public void cancelAll(String memberId, StateMachineOutput<GroupEvent> output) {
    behind.remove(memberId);
    output.cancel(session(memberId));
    output.cancel(rebalance(memberId));
  }

  /**
   * Starts all timers after loading or a rollback. Those that run keep their deadlines, or writes
   * that are refused again and again would keep dead members alive.
   */
  public void startAll(
      Collection<? extends ModernMember> members, StateMachineOutput<GroupEvent> output) {
    behind.clear();
    for (ModernMember member : members) {
      if (!output.isScheduled(session(member.id()))) {
        restartSession(member, output);
      }
      if (!member.isRevoking() || !output.isScheduled(rebalance(member.id()))) {
        reconciled(member, output);
      }
    }
  }

  /** The member of an expired timer, whose name is a prefix, a kind and the member's id. */
  public String memberOf(String timer) {
    return timer.substring(timer.indexOf(':', prefix.length()) + 1);
  }

  private String session(String memberId) {
    return prefix + "session:" + memberId;
  }

  private String rebalance(String memberId) {
    return prefix + "rebalance:" + memberId;
  }

  private int sessionMs(ModernMember member) {
    return member.sessionTimeoutMs(sessionTimeoutMs.getAsInt());
  }
}
