package dev.ritsem.broker.coordinator.group.consumer;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.IdSource;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.coordinator.StateMachineOutput;
import dev.ritsem.broker.coordinator.group.classic.ClassicGroupSettings;
import dev.ritsem.broker.coordinator.group.classic.ConsumerProtocol;
import dev.ritsem.broker.coordinator.group.classic.Heartbeat;
import dev.ritsem.broker.coordinator.group.classic.JoinGroup;
import dev.ritsem.broker.coordinator.group.classic.JoinGroupResult;
import dev.ritsem.broker.coordinator.group.classic.LeaveGroup;
import dev.ritsem.broker.coordinator.group.classic.LeaveGroupResult;
import dev.ritsem.broker.coordinator.group.classic.SyncGroup;
import dev.ritsem.broker.coordinator.group.classic.SyncGroupResult;
import dev.ritsem.broker.coordinator.group.consumer.OwnedPartitionsReport.Occasion;
import dev.ritsem.broker.coordinator.group.consumer.ProtocolChange.UnwrittenAssignment;
import dev.ritsem.broker.coordinator.group.modern.ModernHeartbeat;
import dev.ritsem.broker.coordinator.group.record.ConsumerGroupEvent.ClassicMemberMetadata;
import dev.ritsem.broker.coordinator.group.record.ConsumerGroupEvent.ClassicProtocol;
import dev.ritsem.broker.coordinator.group.record.ConsumerGroupEvent.ConsumerGroupMemberMetadata;
import dev.ritsem.broker.coordinator.group.record.GroupEvent;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Members that use the classic protocol in a group of the consumer protocol (KIP-848, online
 * migration). To them the coordinator looks like a group leader: a join gets its response at once,
 * the generation is the member epoch, the assignment comes from the coordinator, and
 * REBALANCE_IN_PROGRESS starts the next step of the reconciliation.
 */
final class ClassicMembers {
  private final GroupCore core;
  private final ProtocolChange change;
  private final ClassicGroupSettings settings;
  private final int sizeMax;
  private final IdSource ids;

  ClassicMembers(
      GroupCore core,
      ProtocolChange change,
      ClassicGroupSettings settings,
      int sizeMax,
      IdSource ids) {
    this.settings = settings;
    this.core = core;
    this.change = change;
    this.sizeMax = sizeMax;
    this.ids = ids;
  }

  void join(JoinGroup join, long nowMs, StateMachineOutput<GroupEvent> output) {
    if (!settings.allowsSessionTimeout(join.sessionTimeoutMs())) {
      output.answerNow(
          join.reply(),
          JoinGroupResult.refusal(join.memberId(), ErrorCode.INVALID_SESSION_TIMEOUT));
      return;
    }
    change.checkClassicJoin();
    boolean isNew = join.memberId().equals(JoinGroup.UNKNOWN_MEMBER_ID);
    String memberId = isNew ? TopicId.of(ids.nextUuid()).toString() : join.memberId();
    if (join.instanceId() == null
        && memberId.length() > ModernHeartbeat.MEMBER_ID_LENGTH_MAX
        && core.state().find(memberId) == null) {
      // After this error a client asks for a new id.
      throw new WireException(ErrorCode.UNKNOWN_MEMBER_ID, "The id is too long for a new member.");
    }
    Member holder = join.instanceId() == null ? null : core.state().findInstance(join.instanceId());
    if (holder == null) {
      core.checkRoom(memberId, sizeMax);
    }
    if (!join.protocolType().equals(ConsumerProtocol.TYPE) || !isSupported(join.protocols())) {
      throw new WireException(
          ErrorCode.INCONSISTENT_GROUP_PROTOCOL,
          "Member %s's protocols are not supported.".formatted(memberId));
    }
    if (isNew && join.memberIdRequired() && join.instanceId() == null) {
      output.answerNow(
          join.reply(), JoinGroupResult.refusal(memberId, ErrorCode.MEMBER_ID_REQUIRED));
      return;
    }
    ConsumerProtocol.Subscription subscription = subscription(join, memberId);
    if (!isNew && wasRemoved(memberId, subscription)) {
      throw new WireException(
          ErrorCode.UNKNOWN_MEMBER_ID,
          "Member %s was removed and no longer owns its partitions.".formatted(memberId));
    }
    core.requireMemory(mergedMetadata(join, memberId, subscription), output);
    if (!isNew && join.instanceId() != null) {
      core.require(memberId, join.instanceId());
    } else if (holder != null) {
      core.replace(holder, memberId, output);
    }
    boolean subscriptionChanged =
        core.updateMember(mergedMetadata(join, memberId, subscription), null, nowMs, output);
    if (subscriptionChanged) {
      core.raiseEpoch(nowMs, output);
    }
    if (holder != null
        && !holder.isClassic()
        && change.mayDowngrade(core.state().members(), output)) {
      // the last member of the consumer protocol was static and rejoined with the classic one
      List<Member> members = core.state().members();
      String protocol = ProtocolChange.protocol(members);
      answer(join, memberId, core.state().epoch(), protocol, output);
      // the new leader does not know its role yet, so unassigned partitions need a rebalance
      change.downgrade(members, /* rebalance= */ true, nowMs, output);
      return;
    }
    core.updateTargets(nowMs, output);
    // a classic member joins after its revocation callbacks have ended
    core.reconcile(
        memberId, reported(subscription), Occasion.JOIN, core.subscriptions(), nowMs, output);
    Member now = core.require(memberId);
    core.classicTimers().joined(now, output);
    answer(join, memberId, now.epoch(), join.protocols().get(0).name(), output);
  }

  /**
   * Whether a member that is not known claims partitions of an earlier generation. Others may have
   * read on since. It would go on where it was, so it must begin anew from the committed offsets.
   * An unknown member without partitions is new, and has received its id a moment ago.
   */
  private boolean wasRemoved(String memberId, ConsumerProtocol.Subscription subscription) {
    return core.state().find(memberId) == null
        && subscription.generation() != ConsumerProtocol.NO_GENERATION
        && !subscription.owned().isEmpty();
  }

  private static void answer(
      JoinGroup join,
      String memberId,
      int generation,
      String protocol,
      StateMachineOutput<GroupEvent> output) {
    output.answer(
        join.reply(),
        new JoinGroupResult(
            ErrorCode.NONE,
            generation,
            ConsumerProtocol.TYPE,
            protocol,
            "",
            false,
            memberId,
            List.of()));
  }

  void sync(SyncGroup sync, StateMachineOutput<GroupEvent> output) {
    Member member = require(sync.memberId(), sync.instanceId(), sync.generation());
    ClassicMemberMetadata metadata = member.requireClassic();
    String protocol = metadata.supportedProtocols().get(0).name();
    if (sync.protocolType() != null && !sync.protocolType().equals(ConsumerProtocol.TYPE)) {
      throw new WireException(
          ErrorCode.INCONSISTENT_GROUP_PROTOCOL,
          "The protocol type %s from member %s request is not equal to the group protocol type %s."
              .formatted(sync.protocolType(), member.id(), ConsumerProtocol.TYPE));
    } else if (sync.protocolName() != null && !sync.protocolName().equals(protocol)) {
      throw new WireException(
          ErrorCode.INCONSISTENT_GROUP_PROTOCOL,
          "The protocol name %s from member %s request is not equal to the protocol name %s returned in the join response."
              .formatted(sync.protocolName(), member.id(), protocol));
    }
    if (core.state().epoch() > member.epoch()
        && member.current().state() != MemberState.UNREVOKED_PARTITIONS) {
      core.classicTimers().rejoinRequested(member, output);
      output.answer(sync.reply(), SyncGroupResult.refusal(ErrorCode.REBALANCE_IN_PROGRESS));
      return;
    }
    core.classicTimers().synced(member, output);
    // Thousands of responses may wait for one write, and then for their connections.
    output.answer(sync.reply().lazily().lazily(), () -> unwrittenResult(sync, member));
  }

  /** Runs after the commit. The result is charged, because it may outlast the assignment. */
  private Supplier<SyncGroupResult> unwrittenResult(SyncGroup sync, Member member) {
    UnwrittenAssignment assignment = change.assignmentOf(member);
    sync.reply().hold(assignment.heapBytes());
    return () ->
        new SyncGroupResult(
            ErrorCode.NONE, sync.protocolType(), sync.protocolName(), assignment.write());
  }

  void heartbeat(Heartbeat heartbeat, StateMachineOutput<GroupEvent> output) {
    Member member = require(heartbeat.memberId(), heartbeat.instanceId(), heartbeat.generation());
    core.timers().restartSession(member, output);
    MemberState state = member.current().state();
    boolean hasToJoin =
        member.epoch() < core.state().epoch()
            || state == MemberState.UNREVOKED_PARTITIONS
            || (state == MemberState.UNRELEASED_PARTITIONS && !core.waitsForOthers(member));
    if (hasToJoin) {
      core.classicTimers().rejoinRequested(member, output);
    }
    output.answer(heartbeat.reply(), hasToJoin ? ErrorCode.REBALANCE_IN_PROGRESS : ErrorCode.NONE);
  }

  /** Administrators can remove members of either protocol. */
  void leave(LeaveGroup leave, long nowMs, StateMachineOutput<GroupEvent> output) {
    List<LeaveGroupResult.Left> answers = new ArrayList<>();
    Map<String, Member> leaving = new LinkedHashMap<>();
    for (LeaveGroup.Leaver leaver : leave.members()) {
      ErrorCode error = ErrorCode.NONE;
      try {
        Member member = find(leaver);
        leaving.put(member.id(), member);
      } catch (WireException refused) {
        error = refused.error();
      }
      answers.add(new LeaveGroupResult.Left(leaver.memberId(), leaver.instanceId(), error));
    }
    change.removeMembers(List.copyOf(leaving.values()), nowMs, output);
    output.answer(leave.reply(), new LeaveGroupResult(answers));
  }

  private Member find(LeaveGroup.Leaver leaver) {
    String instanceId = leaver.instanceId();
    Member holder = instanceId == null ? null : core.state().findInstance(instanceId);
    return core.require(
        holder != null && leaver.memberId().isEmpty() ? holder.id() : leaver.memberId(),
        instanceId);
  }

  /** Returns the classic member that sent a request. */
  private Member require(String memberId, @Nullable String instanceId, int generation) {
    Member member = core.require(memberId, instanceId);
    if (!member.isClassic()) {
      throw new WireException(
          ErrorCode.UNKNOWN_MEMBER_ID,
          "Member %s does not use the classic protocol.".formatted(member.id()));
    }
    if (member.epoch() != generation) {
      throw new WireException(
          ErrorCode.ILLEGAL_GENERATION,
          "The request generation id %s is not equal to the member epoch %s of member %s."
              .formatted(generation, member.epoch(), member.id()));
    }
    return member;
  }

  /** Whether all classic members support one of these protocols. */
  private boolean isSupported(List<ClassicProtocol> protocols) {
    Set<String> common = names(protocols);
    for (Member other : core.state().members()) {
      if (other.isClassic()) {
        common.retainAll(names(other.requireClassic().supportedProtocols()));
      }
    }
    return !common.isEmpty();
  }

  private static Set<String> names(List<ClassicProtocol> protocols) {
    return protocols.stream()
        .map(ClassicProtocol::name)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private static ConsumerProtocol.Subscription subscription(JoinGroup join, String memberId) {
    return ConsumerProtocol.subscription(join.protocols().get(0).metadata())
        .orElseThrow(() ->
            new WireException(
                ErrorCode.INCONSISTENT_GROUP_PROTOCOL,
                "Member %s's subscription is malformed.".formatted(memberId)));
  }

  private ConsumerGroupMemberMetadata mergedMetadata(
      JoinGroup join, String memberId, ConsumerProtocol.Subscription subscription) {
    Member before = core.predecessor(memberId, join.instanceId());
    String oldRack = before == null ? null : before.requireMetadata().rackId();
    return new ConsumerGroupMemberMetadata(
        core.groupId(),
        memberId,
        join.instanceId() != null ? join.instanceId() : before == null ? null : before.instanceId(),
        subscription.rackId() != null ? subscription.rackId() : oldRack,
        join.clientId(),
        join.clientHost(),
        subscription.topics().stream().sorted().toList(),
        "",
        join.rebalanceTimeoutMs(),
        before == null ? null : before.requireMetadata().serverAssignor(),
        new ClassicMemberMetadata(join.sessionTimeoutMs(), join.protocols()));
  }

  private Map<TopicId, List<Integer>> reported(ConsumerProtocol.Subscription subscription) {
    Map<TopicId, List<Integer>> reported = new HashMap<>();
    for (Map.Entry<TopicId, SortedSet<Integer>> topic :
        change.byId(subscription.owned()).entrySet()) {
      reported.put(topic.getKey(), List.copyOf(topic.getValue()));
    }
    return reported;
  }
}
