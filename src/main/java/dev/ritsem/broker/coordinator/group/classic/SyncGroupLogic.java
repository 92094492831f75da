package dev.ritsem.broker.coordinator.group.classic;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.broker.coordinator.ResponseCallback;
import dev.ritsem.broker.coordinator.StateMachineOutput;
import dev.ritsem.broker.coordinator.group.record.Bytes;
import dev.ritsem.broker.coordinator.group.record.GroupEvent;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The handling of SyncGroup requests: logs the leader's assignment and sends it to the members once
 * it is committed. Some members may receive REBALANCE_IN_PROGRESS instead, see {@link
 * RevocationWait}.
 */
final class SyncGroupLogic {
  private static final Logger logger = LoggerFactory.getLogger(SyncGroupLogic.class);

  private final ClassicState group;
  private final GroupMembers groupMembers;
  private final PendingSyncs pendingSyncs;
  private final RevocationWait revocationWait;

  SyncGroupLogic(ClassicState group, PendingSyncs pendingSyncs, RevocationWait revocationWait) {
    this.group = group;
    this.groupMembers = group.groupMembers();
    this.pendingSyncs = pendingSyncs;
    this.revocationWait = revocationWait;
  }

  void handle(SyncGroup request, long nowMs, StateMachineOutput<GroupEvent> output) {
    ErrorCode error = check(request);
    ClassicMember member = groupMembers.find(request.memberId());
    if (error != ErrorCode.NONE || member == null) {
      output.answerNow(request.reply(), SyncGroupResult.refusal(error));
      return;
    }
    switch (group.state()) {
      case EMPTY -> refuse(request, ErrorCode.UNKNOWN_MEMBER_ID, output);
      case PREPARING_REBALANCE -> refuse(request, ErrorCode.REBALANCE_IN_PROGRESS, output);
      case COMPLETING_REBALANCE -> {
        if (groupMembers.isLeader(member.memberId())) {
          output.requireMemory(group.growthBy(request.assignments()));
        }
        pendingSyncs.remove(member.memberId(), output);
        await(member, request, output);
        if (groupMembers.isLeader(member.memberId())) {
          assign(request.assignments(), nowMs, output);
        }
      }
      case STABLE -> {
        pendingSyncs.remove(member.memberId(), output);
        await(member, request, output);
        if (revocationWait.completes(member)) {
          answerAll(output);
        } else if (!revocationWait.holds(member)) {
          group.answerSync(member, output);
        }
      }
    }
  }

  private ErrorCode check(SyncGroup request) {
    ErrorCode error = groupMembers.check(request.memberId(), request.instanceId());
    if (error != ErrorCode.NONE) {
      return error;
    }
    if (request.generation() != group.generation()) {
      return ErrorCode.ILLEGAL_GENERATION;
    }
    return differs(request.protocolType(), group.protocolType())
            || differs(request.protocolName(), group.protocolName())
        ? ErrorCode.INCONSISTENT_GROUP_PROTOCOL
        : ErrorCode.NONE;
  }

  private static boolean differs(@Nullable String requested, @Nullable String actual) {
    return requested != null && !requested.equals(actual);
  }

  private static void refuse(
      SyncGroup request, ErrorCode error, StateMachineOutput<GroupEvent> output) {
    output.answerNow(request.reply(), SyncGroupResult.refusal(error));
  }

  private static void await(
      ClassicMember member, SyncGroup request, StateMachineOutput<GroupEvent> output) {
    ResponseCallback<SyncGroupResult> earlier = member.takeSync();
    member.awaitSync(request.reply(), request.skipsInterim());
    if (earlier != null) {
      // The client has retried and no longer reads this response.
      output.answerNow(earlier, SyncGroupResult.refusal(ErrorCode.REBALANCE_IN_PROGRESS));
    }
  }

  private void assign(
      Map<String, Bytes> assignments, long nowMs, StateMachineOutput<GroupEvent> output) {
    if (!groupMembers.members().stream()
        .allMatch(each -> assignments.containsKey(each.memberId()))) {
      logger.warn(
          "Group {}: the leader sent no assignment for some members of generation {}",
          group.shortId(),
          group.generation());
    }
    group.enter(ClassicGroupState.STABLE, nowMs);
    output.append(group.metadata(assignments));
    logger.info("Group {} is stable in generation {}", group.shortId(), group.generation());
    revocationWait.begin(output);
    for (ClassicMember member : groupMembers.members()) {
      if (member.isAwaitingSync()) {
        // Its session may have expired during the wait.
        group.touch(member, nowMs, output);
      }
    }
    answerAll(output);
  }

  /** Responds to all pending requests that are not held any longer. */
  private void answerAll(StateMachineOutput<GroupEvent> output) {
    for (ClassicMember member : groupMembers.members()) {
      if (member.isAwaitingSync() && !revocationWait.holds(member)) {
        group.answerSync(member, output);
      }
    }
  }

  /** No member has joined again in time: sends the held assignments. */
  void revocationTimeReached(StateMachineOutput<GroupEvent> output) {
    revocationWait.end(output);
    if (group.is(ClassicGroupState.STABLE)) {
      answerAll(output);
    }
  }
}
