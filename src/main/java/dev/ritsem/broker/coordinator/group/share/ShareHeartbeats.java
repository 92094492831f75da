package dev.ritsem.broker.coordinator.group.share;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.coordinator.StateMachineOutput;
import dev.ritsem.broker.coordinator.group.modern.HeartbeatIntervals;
import dev.ritsem.broker.coordinator.group.modern.ModernHeartbeat;
import dev.ritsem.broker.coordinator.group.record.GroupEvent;
import dev.ritsem.broker.coordinator.group.record.ShareGroupEvent.ShareGroupCurrentMemberAssignment;
import dev.ritsem.broker.coordinator.group.record.ShareGroupEvent.ShareGroupMemberMetadata;
import dev.ritsem.broker.coordinator.group.share.ShareGroupRequest.ShareHeartbeat;
import dev.ritsem.broker.coordinator.group.share.ShareGroupRequest.ShareHeartbeatResult;
import dev.ritsem.broker.coordinator.group.share.ShareGroupRequest.ShareStateChange;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedSet;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/** The heartbeats of a share group's members: join, stay, take the newest assignment, leave. */
final class ShareHeartbeats {
  private final ShareGroupCore core;
  private final SharePartitionStates states;
  private final int sizeMax;
  private final IntSupplier assignmentIntervalMs;

  ShareHeartbeats(
      ShareGroupCore core,
      SharePartitionStates states,
      int sizeMax,
      IntSupplier assignmentIntervalMs) {
    this.core = core;
    this.states = states;
    this.sizeMax = sizeMax;
    this.assignmentIntervalMs = assignmentIntervalMs;
  }

  void handle(ShareHeartbeat request, long nowMs, StateMachineOutput<GroupEvent> output) {
    check(request);
    if (!request.joins() && !core.state().isPresent()) {
      throw new WireException(
          ErrorCode.GROUP_ID_NOT_FOUND, "Group %s not found.".formatted(core.groupId()));
    }
    ShareMember member =
        request.joins() ? core.state().find(request.memberId()) : core.require(request.memberId());
    if (member != null && request.memberEpoch() == ModernHeartbeat.LEAVE_EPOCH) {
      core.removeMember(member, output);
      output.answer(
          request.reply(), new ShareHeartbeatResult(ModernHeartbeat.LEAVE_EPOCH, 0, null, null));
      return;
    }
    if (request.joins()) {
      core.checkRoom(request.memberId(), sizeMax);
    } else if (member != null) {
      core.checkEpoch(member, request.memberEpoch(), /* ownsNothingElse= */ true);
    }
    stay(request, member, nowMs, output);
  }

  private static void check(ShareHeartbeat request) {
    ModernHeartbeat.refuseIf(
        request.memberEpoch() < ModernHeartbeat.LEAVE_EPOCH, "MemberEpoch is invalid.");
    request.checkFields(/* mayLackId= */ false);
    List<String> topics = request.subscribedTopicNames();
    ModernHeartbeat.refuseIf(
        request.joins() && (topics == null || topics.isEmpty()),
        "SubscribedTopicNames must be set in first request.");
  }

  private void stay(
      ShareHeartbeat request,
      @Nullable ShareMember before,
      long nowMs,
      StateMachineOutput<GroupEvent> output) {
    ShareGroupMemberMetadata metadata = metadata(request, before);
    core.requireMemory(metadata, output);
    boolean isChanged = before == null || !metadata.equals(before.metadata());
    if (isChanged) {
      output.append(metadata);
    }
    boolean subscribes =
        before == null
            || !before
                .requireMetadata()
                .subscribedTopicNames()
                .equals(metadata.subscribedTopicNames());
    boolean isNewEpoch = subscribes || core.topicsDiffer();
    if (isNewEpoch) {
      core.raiseEpoch(output);
    }
    ShareStateChange uninitialized = states.begin(nowMs, output);
    long waitMs = waitBeforeAssignmentMs(nowMs);
    // The handler repeats this heartbeat when the state exists, and one assignment covers both.
    boolean awaitsState =
        uninitialized != null
            && (isNewEpoch || core.state().initialized().isEmpty())
            && core.state().assignmentEpoch() > 0;
    if (core.state().assignmentEpoch() < core.state().epoch() && waitMs <= 0 && !awaitsState) {
      core.assign(nowMs, output);
    }
    Map<TopicId, SortedSet<Integer>> assignment = take(request.memberId(), output);
    ShareMember after = Objects.requireNonNull(core.state().find(request.memberId()));
    core.timers().restartSession(after, output);
    boolean isNews =
        request.memberEpoch() != after.epoch() || request.subscribedTopicNames() != null;
    output.answer(
        request.reply(),
        new ShareHeartbeatResult(
            after.epoch(),
            intervalMs(uninitialized != null, waitMs),
            isNews ? assignment : null,
            uninitialized));
  }

  /** The next heartbeat comes early if an assignment is about to change. */
  private int intervalMs(boolean initializes, long waitMs) {
    int interval = core.timers().heartbeatIntervalMs();
    if (initializes || states.isCreating()) {
      return Math.min(interval, HeartbeatIntervals.SHORTEST_MS);
    }
    return core.state().assignmentEpoch() < core.state().epoch()
        ? (int) Math.max(HeartbeatIntervals.SHORTEST_MS, Math.min(interval, waitMs))
        : Math.min(interval, HeartbeatIntervals.NOTICE_MS);
  }

  /** An assignment without partitions is replaced without the configured interval. */
  private long waitBeforeAssignmentMs(long nowMs) {
    boolean isFirst = core.state().members().stream().allMatch(member -> member.target().isEmpty());
    long waitMs =
        isFirst ? 0 : core.state().assignedAtMs() + assignmentIntervalMs.getAsInt() - nowMs;
    // A member needs a first epoch.
    return core.state().assignmentEpoch() == 0
        ? waitMs
        : Math.max(waitMs, core.pause().remainingMs(nowMs));
  }

  private ShareGroupMemberMetadata metadata(ShareHeartbeat request, @Nullable ShareMember before) {
    List<String> topics = request.subscribedTopicNames();
    String rack = request.rackId();
    return new ShareGroupMemberMetadata(
        core.groupId(),
        request.memberId(),
        rack == null && before != null ? before.requireMetadata().rackId() : rack,
        request.clientId(),
        request.clientHost(),
        topics == null
            ? before == null ? List.of() : before.requireMetadata().subscribedTopicNames()
            : topics.stream().distinct().sorted().toList());
  }

  /** The member takes its target, without topics to which it does not subscribe any more. */
  private Map<TopicId, SortedSet<Integer>> take(
      String memberId, StateMachineOutput<GroupEvent> output) {
    ShareMember member = Objects.requireNonNull(core.state().find(memberId));
    Map<TopicId, SortedSet<Integer>> next = new HashMap<>(member.target());
    next.keySet().retainAll(core.topicIds(member));
    int epoch = core.state().assignmentEpoch();
    if (epoch != member.epoch() || !next.equals(member.assigned())) {
      output.append(
          new ShareGroupCurrentMemberAssignment(
              core.groupId(), memberId, epoch, member.epoch(), next));
      return next;
    }
    // Not the copy: thousands of responses may wait for one write.
    return member.assigned();
  }
}
