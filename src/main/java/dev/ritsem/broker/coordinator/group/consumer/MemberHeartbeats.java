package dev.ritsem.broker.coordinator.group.consumer;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.IdSource;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.coordinator.ResponseCallback;
import dev.ritsem.broker.coordinator.StateMachineOutput;
import dev.ritsem.broker.coordinator.group.consumer.OwnedPartitionsReport.Occasion;
import dev.ritsem.broker.coordinator.group.record.ConsumerGroupEvent.ConsumerGroupMemberMetadata;
import dev.ritsem.broker.coordinator.group.record.GroupEvent;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The handling of heartbeats of the consumer protocol. All checks come before the first change. */
final class MemberHeartbeats {
  private final GroupCore core;
  private final ProtocolChange change;
  private final ConsumerGroupSettings settings;
  private final IdSource ids;
  private final WaitingHeartbeats waiting = new WaitingHeartbeats();
  private long processedChanges;

  MemberHeartbeats(
      GroupCore core, ProtocolChange change, ConsumerGroupSettings settings, IdSource ids) {
    this.core = core;
    this.change = change;
    this.settings = settings;
    this.ids = ids;
  }

  void validate(ConsumerHeartbeat heartbeat) {
    HeartbeatChecks.check(heartbeat, settings.assignors());
  }

  void handle(ConsumerHeartbeat heartbeat, long nowMs, StateMachineOutput<GroupEvent> output) {
    validate(heartbeat);
    if (!heartbeat.joins() && !core.state().isPresent()) {
      throw new WireException(
          ErrorCode.GROUP_ID_NOT_FOUND,
          change.isClassic()
              ? "Group %s is not a consumer group.".formatted(core.groupId())
              : "Consumer group %s not found.".formatted(core.groupId()));
    }
    if (heartbeat.memberEpoch() < ConsumerHeartbeat.JOIN_EPOCH) {
      leave(heartbeat, nowMs, output);
    } else {
      live(heartbeat, nowMs, output);
    }
  }

  private void live(
      ConsumerHeartbeat heartbeat, long nowMs, StateMachineOutput<GroupEvent> output) {
    String memberId =
        heartbeat.memberId().isEmpty()
            ? TopicId.of(ids.nextUuid()).toString()
            : heartbeat.memberId();
    boolean upgrades = !core.state().isPresent();
    if (heartbeat.joins()) {
      checkJoin(heartbeat, memberId, output);
    } else {
      checkMember(heartbeat);
    }
    core.requireMemory(
        mergedMetadata(heartbeat, memberId, core.predecessor(memberId, heartbeat.instanceId())),
        output);
    PatternMatch match = heartbeat.match();
    WireException invalid = match == null ? null : match.refusal();
    if (invalid != null) {
      throw invalid;
    }
    if (match != null && core.state().patterns().get(match.regex()) == null) {
      output.requireMemory(core.growthBy(match));
    }
    if (heartbeat.joins()) {
      change.makeRoom(nowMs, output);
      replaceInstance(heartbeat.instanceId(), memberId, output);
    }
    answerWaiting(memberId, nowMs, output);
    Member before = core.state().find(memberId);
    HeldPartitions had = before == null ? HeldPartitions.NONE : before.current().assigned();
    if (before != null && before.isClassic()) {
      core.classicTimers().cancel(memberId, output);
    }
    boolean subscriptionChanged =
        core.updateMember(mergedMetadata(heartbeat, memberId, before), match, nowMs, output);
    if (subscriptionChanged || upgrades) {
      // a classic group may come from an unfinished rebalance, with unassigned partitions
      core.raiseEpoch(nowMs, output);
    }
    core.updateTargets(nowMs, output);
    core.reconcile(
        memberId,
        heartbeat.ownedPartitions(),
        occasion(heartbeat),
        core.subscriptions(),
        nowMs,
        output);

    Member now = core.require(memberId);
    core.timers().restartSession(now, output);
    boolean fullAssignment =
        heartbeat.joins() || isFull(heartbeat) || !now.current().assigned().sameAs(had);
    // The client's next request, which ends a wait, may have overtaken a pattern.
    if (heartbeat.mayWait()
        && match == null
        && !fullAssignment
        && !canAdvance(now)
        && waiting.mayWait(memberId)) {
      waiting.add(memberId, heartbeat.reply(), output);
    } else {
      answer(heartbeat.reply(), now, fullAssignment, heartbeat.mayWait(), nowMs, output);
    }
  }

  private void answer(
      ResponseCallback<ConsumerHeartbeatResult> reply,
      Member member,
      boolean fullAssignment,
      boolean mayHold,
      long nowMs,
      StateMachineOutput<GroupEvent> output) {
    int nextMs =
        core.intervals()
            .intervalMs(core.timers().heartbeatIntervalMs(), core.state().size(), mayHold, nowMs);
    waiting.intervalSent(member.id(), nextMs);
    // Thousands of responses may wait for one write.
    output.answer(
        reply.lazily(),
        () ->
            new ConsumerHeartbeatResult(
                member.id(),
                member.epoch(),
                nextMs,
                fullAssignment ? member.current().assigned().toSets() : null));
  }

  /**
   * Whether a heartbeat would move the member on: its epoch is old, or a partition that it waits
   * for is free. False while it has to revoke partitions.
   */
  private boolean canAdvance(Member member) {
    MemberState state = member.current().state();
    return member.epoch() != core.state().epoch()
        || !(state == MemberState.STABLE
            || (state == MemberState.UNRELEASED_PARTITIONS && !core.mayReceive(member)));
  }

  /** Processes held heartbeats whose members have changes. */
  void processChanges(long nowMs, StateMachineOutput<GroupEvent> output) {
    if (processedChanges != core.intervals().changes()
        && waiting.members().stream().anyMatch(id -> core.state().find(id) != null)) {
      // Once for all: an assignment that is refused would be computed again for each.
      core.updateTargets(nowMs, output);
    }
    while (processedChanges != core.intervals().changes()) {
      processedChanges = core.intervals().changes();
      GroupSubscriptions subscriptions = core.subscriptions();
      for (String memberId : waiting.members()) {
        Member member = core.state().find(memberId);
        if (member == null || member.isClassic() || canAdvance(member)) {
          advance(memberId, member, subscriptions, nowMs, output);
        }
      }
    }
    if (waiting.remembered() > core.state().size()) {
      waiting.retain(id -> core.state().find(id) != null);
    }
  }

  private void advance(
      String memberId,
      @Nullable Member member,
      GroupSubscriptions subscriptions,
      long nowMs,
      StateMachineOutput<GroupEvent> output) {
    ResponseCallback<ConsumerHeartbeatResult> reply = waiting.take(memberId, output);
    if (reply == null) {
      return;
    }
    if (member == null || member.isClassic()) {
      reply.refuse(ErrorCode.UNKNOWN_MEMBER_ID, null);
      return;
    }
    HeldPartitions had = member.current().assigned();
    core.reconcile(memberId, null, Occasion.CHANGE, subscriptions, nowMs, output);
    Member now = core.require(memberId);
    answer(reply, now, !now.current().assigned().sameAs(had), /* mayHold= */ true, nowMs, output);
  }

  /** Responds to the member's held heartbeat, if any, because it has sent another request. */
  void answerWaiting(String memberId, long nowMs, StateMachineOutput<GroupEvent> output) {
    advance(memberId, core.state().find(memberId), core.subscriptions(), nowMs, output);
  }

  /** A heartbeat was held long enough; the next one may be held again. */
  void waited(String memberId, long nowMs, StateMachineOutput<GroupEvent> output) {
    Member member = core.state().find(memberId);
    ResponseCallback<ConsumerHeartbeatResult> reply = waiting.take(memberId, output);
    if (reply != null && member != null) {
      answer(reply, member, /* fullAssignment= */ false, /* mayHold= */ true, nowMs, output);
    } else if (reply != null) {
      reply.refuse(ErrorCode.UNKNOWN_MEMBER_ID, null);
    }
  }

  /** Fails all held heartbeats. */
  void refuseWaiting(ErrorCode error) {
    waiting.refuseAll(error);
  }

  /** Checks a member that joins or rejoins. */
  private void checkJoin(
      ConsumerHeartbeat heartbeat, String memberId, StateMachineOutput<GroupEvent> output) {
    if (!core.state().isPresent()) {
      change.checkRoom(output);
    }
    core.checkRoom(memberId, heartbeat.instanceId(), settings.maxSize());
  }

  /** Checks the heartbeat of an existing member. */
  private void checkMember(ConsumerHeartbeat heartbeat) {
    Member member = core.require(heartbeat.memberId(), heartbeat.instanceId());
    Map<TopicId, List<Integer>> owned = heartbeat.ownedPartitions();
    core.checkEpoch(
        member,
        heartbeat.memberEpoch(),
        owned != null && member.current().assigned().containsAll(owned));
    if (member.current().state() == MemberState.UNKNOWN && (owned == null || !owned.isEmpty())) {
      throw new WireException(
          ErrorCode.FENCED_MEMBER_EPOCH,
          "The consumer group member is in a unknown state. "
              + "The member must abandon all its partitions and rejoin.");
    }
  }

  private void replaceInstance(
      @Nullable String instanceId, String memberId, StateMachineOutput<GroupEvent> output) {
    Member holder = instanceId == null ? null : core.state().findInstance(instanceId);
    if (holder != null && !holder.id().equals(memberId)) {
      core.replace(holder, memberId, output);
    }
  }

  /** Merges the request with the member's earlier data; null fields are unchanged. */
  private ConsumerGroupMemberMetadata mergedMetadata(
      ConsumerHeartbeat heartbeat, String memberId, @Nullable Member before) {
    ConsumerGroupMemberMetadata old = before == null ? null : before.requireMetadata();
    List<String> names = heartbeat.subscribedTopicNames();
    String regex = heartbeat.subscribedTopicRegex();
    int rebalanceMs = heartbeat.rebalanceTimeoutMs();
    return new ConsumerGroupMemberMetadata(
        core.groupId(),
        memberId,
        orElse(heartbeat.instanceId(), old == null ? null : old.instanceId()),
        orElse(heartbeat.rackId(), old == null ? null : old.rackId()),
        heartbeat.clientId(),
        heartbeat.clientHost(),
        names != null
            ? names.stream().distinct().sorted().toList()
            : old == null ? List.of() : old.subscribedTopicNames(),
        regex != null ? regex : before == null ? "" : before.pattern(),
        rebalanceMs != -1 ? rebalanceMs : old == null ? -1 : old.rebalanceTimeoutMs(),
        orElse(heartbeat.serverAssignor(), old == null ? null : old.serverAssignor()),
        null);
  }

  private static @Nullable String orElse(@Nullable String given, @Nullable String old) {
    return given != null ? given : old;
  }

  /**
   * Whether the request has all fields. A client sends all after an error, and then expects its
   * whole assignment.
   */
  private static boolean isFull(ConsumerHeartbeat heartbeat) {
    return heartbeat.rebalanceTimeoutMs() != -1
        && (heartbeat.subscribedTopicNames() != null || heartbeat.subscribedTopicRegex() != null)
        && heartbeat.ownedPartitions() != null;
  }

  private static Occasion occasion(ConsumerHeartbeat heartbeat) {
    if (heartbeat.joins()) {
      return Occasion.JOIN;
    }
    return isFull(heartbeat) ? Occasion.DOUBT : Occasion.CHANGE;
  }

  private void leave(
      ConsumerHeartbeat heartbeat, long nowMs, StateMachineOutput<GroupEvent> output) {
    Member member = core.require(heartbeat.memberId(), heartbeat.instanceId());
    if (heartbeat.memberEpoch() == ConsumerHeartbeat.LEAVE_STATIC_EPOCH) {
      core.move(member.id(), member.current().away(), output);
    } else {
      change.removeMembers(List.of(member), nowMs, output);
    }
    output.answer(
        heartbeat.reply(),
        new ConsumerHeartbeatResult(heartbeat.memberId(), heartbeat.memberEpoch(), 0, null));
  }
}
