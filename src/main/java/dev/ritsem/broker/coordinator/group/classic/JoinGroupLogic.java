package dev.ritsem.broker.coordinator.group.classic;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.IdSource;
import dev.ritsem.base.limit.ClientNames;
import dev.ritsem.broker.coordinator.ResponseCallback;
import dev.ritsem.broker.coordinator.StateMachineOutput;
import dev.ritsem.broker.coordinator.group.record.Bytes;
import dev.ritsem.broker.coordinator.group.record.GroupEvent;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The handling of JoinGroup requests. */
final class JoinGroupLogic {
  private static final Logger logger = LoggerFactory.getLogger(JoinGroupLogic.class);

  /**
   * Maximum wait of a new member's JoinGroup. The client cannot send heartbeats yet, so the
   * coordinator cannot tell whether it still exists; a running client retries.
   */
  static final long NEW_MEMBER_TIMEOUT_MS = 5 * 60 * 1_000L;

  private final ClassicState group;
  private final GroupMembers groupMembers;
  private final Rebalances rebalances;
  private final ClassicGroupSettings settings;
  private final IdSource ids;

  JoinGroupLogic(
      ClassicState group, Rebalances rebalances, ClassicGroupSettings settings, IdSource ids) {
    this.group = group;
    this.groupMembers = group.groupMembers();
    this.rebalances = rebalances;
    this.settings = settings;
    this.ids = ids;
  }

  void handle(JoinGroup request, long nowMs, StateMachineOutput<GroupEvent> output) {
    ErrorCode error = check(request);
    if (error != ErrorCode.NONE) {
      refuse(request, error, output);
      return;
    }
    output.requireMemory(group.growthBy(request, present(request)));
    if (!hasRoomFor(request)) {
      refuseForSize(request, nowMs, output);
    } else if (isNew(request)) {
      joinNew(request, nowMs, output);
    } else {
      joinExisting(request, nowMs, output);
    }
  }

  private ErrorCode check(JoinGroup request) {
    if (!settings.allowsSessionTimeout(request.sessionTimeoutMs())) {
      return ErrorCode.INVALID_SESSION_TIMEOUT;
    }
    if (!isNew(request) && !group.isPresent()) {
      return ErrorCode.UNKNOWN_MEMBER_ID;
    }
    return groupMembers.hasRoomFor(request, present(request))
        ? ErrorCode.NONE
        : ErrorCode.GROUP_MAX_SIZE_REACHED;
  }

  /** The member that joins again; null for a new one. */
  private @Nullable ClassicMember present(JoinGroup request) {
    ClassicMember member = groupMembers.find(request.memberId());
    return member == null ? groupMembers.findStatic(request.instanceId()) : member;
  }

  private static boolean isNew(JoinGroup request) {
    return request.memberId().equals(JoinGroup.UNKNOWN_MEMBER_ID);
  }

  /** Existing members keep their place when the maximum size is lowered. */
  private boolean hasRoomFor(JoinGroup request) {
    ClassicMember member = groupMembers.find(request.memberId());
    return switch (group.state()) {
      case EMPTY -> true;
      case PREPARING_REBALANCE ->
          (member != null && member.isAwaitingJoin())
              || groupMembers.awaitingJoin() < settings.sizeMax();
      case COMPLETING_REBALANCE, STABLE ->
          member != null
              || groupMembers.findStatic(request.instanceId()) != null
              || groupMembers.size() < settings.sizeMax();
    };
  }

  /** Rejects a client because the group is full; also a member, if others have joined first. */
  private void refuseForSize(JoinGroup request, long nowMs, StateMachineOutput<GroupEvent> output) {
    ClassicMember member = groupMembers.find(request.memberId());
    if (member != null) {
      ClassicSessions.answerHeartbeat(member, ErrorCode.UNKNOWN_MEMBER_ID, output);
      groupMembers.remove(member);
      group.endSession(member.memberId(), output);
    } else if (groupMembers.forgetPending(request.memberId())) {
      group.endSession(request.memberId(), output);
    }
    output.answerNow(
        request.reply(),
        JoinGroupResult.refusal(JoinGroup.UNKNOWN_MEMBER_ID, ErrorCode.GROUP_MAX_SIZE_REACHED));
    rebalances.completeIfAllJoined(nowMs, output);
  }

  private boolean agreesOnProtocol(JoinGroup request) {
    if (groupMembers.isEmpty()) {
      return !request.protocolType().isEmpty() && !request.protocols().isEmpty();
    }
    return request.protocolType().equals(group.protocolType())
        && groupMembers.allKnowOneOf(request.protocols());
  }

  private void joinNew(JoinGroup request, long nowMs, StateMachineOutput<GroupEvent> output) {
    if (!agreesOnProtocol(request)) {
      refuse(request, ErrorCode.INCONSISTENT_GROUP_PROTOCOL, output);
      return;
    }
    if (!group.isPresent()) {
      // As in Kafka, readers of the offsets topic see the group before its first generation.
      output.append(group.metadata(Map.of()));
    }
    String prefix = request.instanceId() == null ? request.clientId() : request.instanceId();
    String memberId = ClientNames.kept(prefix) + "-" + ids.nextUuid();
    ClassicMember holder = groupMembers.findStatic(request.instanceId());
    if (holder != null) {
      replaceStaticMember(holder, memberId, request, nowMs, output);
    } else if (request.memberIdRequired() && request.instanceId() == null) {
      expect(memberId, request, nowMs, output);
    } else {
      add(memberId, request, nowMs, output);
    }
  }

  /** Returns a new id and expects the client to join with it (KIP-394). */
  private void expect(
      String memberId, JoinGroup request, long nowMs, StateMachineOutput<GroupEvent> output) {
    String forgotten = groupMembers.expect(memberId);
    if (forgotten != null) {
      group.endSession(forgotten, output);
    }
    group.beginSession(memberId, request.sessionTimeoutMs(), output);
    output.answerNow(
        request.reply(), JoinGroupResult.refusal(memberId, ErrorCode.MEMBER_ID_REQUIRED));
    rebalances.extendInitialWait(nowMs, output);
  }

  private void add(
      String memberId, JoinGroup request, long nowMs, StateMachineOutput<GroupEvent> output) {
    if (groupMembers.isEmpty()) {
      group.setProtocolType(request.protocolType());
    }
    ClassicMember member = ClassicMember.joining(request, memberId);
    groupMembers.add(member);
    groupMembers.awaitJoin(member, request.reply());
    group.beginSession(memberId, NEW_MEMBER_TIMEOUT_MS, output);
    if (group.is(ClassicGroupState.PREPARING_REBALANCE)) {
      rebalances.extendInitialWait(nowMs, output);
    }
    rebalances.prepareOrComplete(withReason("new member " + member, request), nowMs, output);
  }

  private void joinExisting(JoinGroup request, long nowMs, StateMachineOutput<GroupEvent> output) {
    if (!agreesOnProtocol(request)) {
      refuse(request, ErrorCode.INCONSISTENT_GROUP_PROTOCOL, output);
      return;
    }
    if (groupMembers.isPending(request.memberId())) {
      // Static members do not need to join twice.
      if (request.instanceId() == null) {
        add(request.memberId(), request, nowMs, output);
      } else {
        refuse(request, ErrorCode.UNKNOWN_MEMBER_ID, output);
      }
      return;
    }
    ErrorCode error = groupMembers.check(request.memberId(), request.instanceId());
    ClassicMember member = groupMembers.find(request.memberId());
    if (error != ErrorCode.NONE || member == null) {
      refuse(request, error, output);
      return;
    }
    rejoin(member, request, nowMs, output);
  }

  private void rejoin(
      ClassicMember member, JoinGroup request, long nowMs, StateMachineOutput<GroupEvent> output) {
    // The member is joining, so a held heartbeat has nothing more to announce.
    ClassicSessions.answerHeartbeat(member, ErrorCode.NONE, output);
    boolean same = member.matches(request.protocols());
    boolean leads = groupMembers.isLeader(member.memberId());
    switch (group.state()) {
      case PREPARING_REBALANCE ->
          update(member, request, "member " + member + " joined", nowMs, output);
      case COMPLETING_REBALANCE -> {
        if (same) {
          // The member may not have received the response: it is sent again.
          answerNow(request, rebalances.currentGeneration(member, leads), output);
        } else {
          update(member, request, "member " + member + " changed its metadata", nowMs, output);
        }
      }
      case STABLE -> {
        if (leads) {
          // The leader may have a reason that its subscription does not show, such as new
          // partitions of a topic.
          update(member, request, "leader " + member + " rejoined", nowMs, output);
        } else if (same) {
          answerNow(request, rebalances.currentGeneration(member, false), output);
        } else {
          update(member, request, "member " + member + " changed its metadata", nowMs, output);
        }
      }
      case EMPTY -> refuse(request, ErrorCode.UNKNOWN_MEMBER_ID, output);
    }
  }

  private void update(
      ClassicMember member,
      JoinGroup request,
      String reason,
      long nowMs,
      StateMachineOutput<GroupEvent> output) {
    takeOver(member, request, output);
    rebalances.prepareOrComplete(withReason(reason, request), nowMs, output);
  }

  /** Updates the member from the request and holds its response. */
  private void takeOver(
      ClassicMember member, JoinGroup request, StateMachineOutput<GroupEvent> output) {
    groupMembers.update(
        member, request.protocols(), request.rebalanceTimeoutMs(), request.sessionTimeoutMs());
    ResponseCallback<JoinGroupResult> earlier = groupMembers.awaitJoin(member, request.reply());
    if (earlier != null) {
      // The client has retried and no longer reads this response.
      output.answerNow(
          earlier, JoinGroupResult.refusal(member.memberId(), ErrorCode.REBALANCE_IN_PROGRESS));
    }
  }

  /**
   * A static member rejoined without its member id: it gets a new one and keeps its assignment; the
   * old id is fenced (KIP-345).
   */
  private void replaceStaticMember(
      ClassicMember holder,
      String memberId,
      JoinGroup request,
      long nowMs,
      StateMachineOutput<GroupEvent> output) {
    fence(holder, output);
    String earlierLeader = groupMembers.leader();
    String elected = group.protocolName();
    ClassicMember member = holder.renamed(memberId, request.clientId(), request.clientHost());
    groupMembers.replace(holder, member);
    group.endSession(holder.memberId(), output);
    takeOver(member, request, output);
    group.touch(member, nowMs, output);
    String reason =
        withReason("static member " + member + " rejoined with a new member id", request);
    switch (group.state()) {
      case STABLE -> {
        if (groupMembers.electProtocol().equals(elected)) {
          keepAssignment(member, holder, earlierLeader, request, output);
        } else {
          rebalances.prepare(reason, nowMs, output);
        }
      }
      // The leader may be computing an assignment for the old id; the new one would receive none.
      case COMPLETING_REBALANCE -> rebalances.prepare(reason, nowMs, output);
      case PREPARING_REBALANCE -> rebalances.completeIfAllJoined(nowMs, output);
      case EMPTY -> throw new IllegalStateException("an empty group cannot have a static member");
    }
  }

  private void fence(ClassicMember holder, StateMachineOutput<GroupEvent> output) {
    ResponseCallback<JoinGroupResult> join = groupMembers.takeJoin(holder);
    if (join != null) {
      output.answerNow(
          join, JoinGroupResult.refusal(holder.memberId(), ErrorCode.FENCED_INSTANCE_ID));
    }
    ResponseCallback<SyncGroupResult> sync = holder.takeSync();
    if (sync != null) {
      output.answerNow(sync, SyncGroupResult.refusal(ErrorCode.FENCED_INSTANCE_ID));
    }
  }

  /**
   * The assignment stays valid, so only the new id is logged, without a rebalance. A leader that
   * supports it skips the assignment (KIP-814). An older one receives its old id as the leader's,
   * so that it does not act as the leader.
   */
  private void keepAssignment(
      ClassicMember member,
      ClassicMember holder,
      @Nullable String earlierLeader,
      JoinGroup request,
      StateMachineOutput<GroupEvent> output) {
    Map<String, Bytes> assignments = new HashMap<>();
    groupMembers.members().forEach(each -> assignments.put(each.memberId(), lastAssignment(each)));
    assignments.put(member.memberId(), lastAssignment(holder));
    JoinGroupResult answer = rebalances.currentGeneration(member, false);
    boolean leads = groupMembers.isLeader(member.memberId());
    if (request.skipAssignmentSupported()) {
      answer = rebalances.currentGeneration(member, leads).skippingAssignment(leads);
    } else if (earlierLeader != null) {
      answer = answer.ledBy(earlierLeader);
    }
    output.append(group.metadata(assignments));
    ResponseCallback<JoinGroupResult> reply = groupMembers.takeJoin(member);
    if (reply != null) {
      output.answer(
          reply, answer, error -> JoinGroupResult.refusal(JoinGroup.UNKNOWN_MEMBER_ID, error));
    }
  }

  private Bytes lastAssignment(ClassicMember member) {
    return group.assignmentOf(member.memberId());
  }

  private static String withReason(String what, JoinGroup request) {
    return what
        + "; client reason: "
        + (request.reason() == null ? "not provided" : ClientNames.kept(request.reason()));
  }

  private static void answerNow(
      JoinGroup request, JoinGroupResult answer, StateMachineOutput<GroupEvent> output) {
    output.answerNow(request.reply(), answer);
  }

  private void refuse(JoinGroup request, ErrorCode error, StateMachineOutput<GroupEvent> output) {
    logger.debug(
        "Group {}: rejected JoinGroup from {}: {}", group.groupId(), request.memberId(), error);
    output.answerNow(request.reply(), JoinGroupResult.refusal(request.memberId(), error));
  }
}
