package dev.ritsem.broker.coordinator.group.classic;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.IdSource;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.coordinator.ResponseCallback;
import dev.ritsem.broker.coordinator.StateMachineOutput;
import dev.ritsem.broker.coordinator.group.record.Bytes;
import dev.ritsem.broker.coordinator.group.record.ClassicGroupEvent;
import dev.ritsem.broker.coordinator.group.record.ClassicGroupEvent.ClassicGroupMetadata;
import dev.ritsem.broker.coordinator.group.record.ClassicGroupEvent.ClassicGroupRemoved;
import dev.ritsem.broker.coordinator.group.record.GroupEvent;
import dev.ritsem.broker.coordinator.group.type.CommitterIdentity;
import dev.ritsem.broker.coordinator.group.type.GroupListing;
import dev.ritsem.broker.coordinator.group.type.GroupProtocol;
import dev.ritsem.broker.coordinator.group.type.GroupRequest;
import dev.ritsem.broker.coordinator.group.type.GroupType;
import dev.ritsem.broker.coordinator.group.type.MemberDisconnected;
import dev.ritsem.broker.coordinator.group.type.PartitionCommitValidator;
import dev.ritsem.broker.metadata.image.ClusterImage;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A group of the classic protocol, like Kafka's ClassicGroup.
 *
 * <p>Members join ({@link JoinGroupLogic}) until all have joined ({@link Rebalances}), the leader
 * sends the assignment ({@link SyncGroupLogic}), and heartbeats extend sessions and announce
 * rebalances. Members that leave or time out are removed ({@link LeaveGroupLogic}). One event is
 * logged per generation, with its members, subscriptions and assignments. Other state, such as
 * pending joins, is lost when the coordinator moves; members then join again.
 *
 * <p>A generation is stable as soon as its event is appended, but members receive their assignments
 * only after it is committed. If the commit fails, they receive an error and join again.
 */
public final class ClassicGroup implements GroupProtocol, ClassicSide {
  /** Groups of the classic protocol. */
  public static final GroupType TYPE =
      new GroupType(
          "classic",
          ClassicGroupSettings.ALL,
          List.of(),
          null,
          List.of("PreparingRebalance", "CompletingRebalance", "Stable", "Dead", "Empty"),
          List.of(),
          event -> event instanceof ClassicGroupMetadata group && !group.members().isEmpty(),
          null);

  /** The prefix of this protocol's timer names. */
  static final String TIMER_PREFIX = "classic:";

  private final ClassicState group;
  private final Rebalances rebalances;
  private final JoinGroupLogic joins;
  private final SyncGroupLogic syncs;
  private final RevocationWait revocationWait;
  private final LeaveGroupLogic departures;
  private final ClassicSessions sessions;
  private final RebalanceNotice notice;
  private final ClassicCommitValidator validator;
  private final ClassicGroupRecovery recovery;

  public ClassicGroup(String groupId, ClassicGroupSettings settings, IdSource ids) {
    group = new ClassicState(groupId);
    revocationWait = new RevocationWait(group);
    PendingSyncs pendingSyncs = new PendingSyncs();
    notice = new RebalanceNotice(group);
    rebalances = new Rebalances(group, settings, pendingSyncs, revocationWait, notice);
    joins = new JoinGroupLogic(group, rebalances, settings, ids);
    syncs = new SyncGroupLogic(group, pendingSyncs, revocationWait);
    departures = new LeaveGroupLogic(group, rebalances, pendingSyncs);
    sessions = new ClassicSessions(group, notice);
    validator = new ClassicCommitValidator(group);
    recovery = new ClassicGroupRecovery(group, settings, rebalances);
  }

  @Override
  public boolean isPresent() {
    return group.isPresent();
  }

  @Override
  public boolean hasMembers() {
    return group.hasMembers();
  }

  @Override
  public long heapBytes() {
    return group.heapBytes();
  }

  @Override
  public int memberCount() {
    return group.groupMembers().size();
  }

  @Override
  public GroupListing listing() {
    String type = group.protocolType();
    return new GroupListing(group.groupId(), type == null ? "" : type, group.state().text(), TYPE);
  }

  @Override
  public void handle(GroupRequest request, long nowMs, StateMachineOutput<GroupEvent> output) {
    switch (request) {
      case Heartbeat heartbeat -> sessions.handle(heartbeat, nowMs, output);
      case JoinGroup join -> joins.handle(join, nowMs, output);
      case SyncGroup sync -> syncs.handle(sync, nowMs, output);
      case LeaveGroup leave -> departures.handle(leave, nowMs, output);
      case ReleaseHeartbeat release -> sessions.release(release.memberId(), output);
      case MemberDisconnected disconnected -> sessions.handle(disconnected, nowMs, output);
      case DescribeClassicGroup describe -> describe(describe, output);
      default -> throw new IllegalArgumentException("not a classic protocol request: " + request);
    }
  }

  @Override
  public String timerPrefix() {
    return TIMER_PREFIX;
  }

  @Override
  public void timer(String name, long nowMs, StateMachineOutput<GroupEvent> output) {
    if (name.startsWith(ClassicState.SESSION_TIMER_PREFIX)) {
      String memberId = name.substring(ClassicState.SESSION_TIMER_PREFIX.length());
      departures.sessionEnded(memberId, nowMs, output);
      return;
    }
    switch (name) {
      case ClassicSessions.HEARTBEAT_TIMER -> sessions.sweep(nowMs, output);
      case Rebalances.JOIN_TIMER -> rebalances.joinTimeReached(nowMs, output);
      case Rebalances.SYNC_TIMER -> rebalances.syncTimeReached(nowMs, output);
      case RebalanceNotice.TIMER -> notice.timeReached(output);
      case RevocationWait.TIMER -> syncs.revocationTimeReached(output);
      case ClassicGroupRecovery.RETRY_TIMER -> recovery.retry(output);
      default -> throw new IllegalArgumentException("no such timer: " + name);
    }
  }

  @Override
  public Class<? extends GroupEvent> events() {
    return ClassicGroupEvent.class;
  }

  @Override
  public void replay(GroupEvent event) {
    if (event instanceof ClassicGroupMetadata metadata) {
      group.log(Assignments.of(metadata));
    } else if (event instanceof ClassicGroupRemoved) {
      group.log(null);
    } else {
      throw new IllegalArgumentException("not a classic protocol event: " + event);
    }
  }

  @Override
  public void loaded(long nowMs, StateMachineOutput<GroupEvent> output) {
    recovery.begin(nowMs, output);
  }

  @Override
  public void topicsChanged(ClusterImage image, long nowMs, StateMachineOutput<GroupEvent> output) {
    // In the classic protocol clients watch the topics and join again.
  }

  @Override
  public void remove(StateMachineOutput<GroupEvent> output) {
    if (group.logged() != null) {
      output.append(new ClassicGroupRemoved(group.groupId()));
    }
    recovery.forget();
  }

  @Override
  public @Nullable Object savepoint() {
    return group.logged();
  }

  @Override
  public void rollBack(
      @Nullable Object savepoint,
      ErrorCode error,
      long nowMs,
      StateMachineOutput<GroupEvent> output) {
    recovery.rollBack((Assignments) savepoint, error, nowMs, output);
  }

  @Override
  public void unloaded() {
    for (ClassicMember member : group.groupMembers().members()) {
      ResponseCallback<JoinGroupResult> join = group.groupMembers().takeJoin(member);
      if (join != null) {
        join.send(JoinGroupResult.refusal(member.memberId(), ErrorCode.NOT_COORDINATOR));
      }
      ResponseCallback<SyncGroupResult> sync = member.takeSync();
      if (sync != null) {
        sync.send(SyncGroupResult.refusal(ErrorCode.NOT_COORDINATOR));
      }
      ResponseCallback<ErrorCode> heartbeat = member.takeHeartbeat();
      if (heartbeat != null) {
        heartbeat.send(ErrorCode.NOT_COORDINATOR);
      }
    }
  }

  @Override
  public GroupMigration migration() {
    List<GroupMigration.Member> members =
        group.groupMembers().members().stream()
            .map(member ->
                new GroupMigration.Member(
                    member.memberId(),
                    member.instanceId(),
                    member.clientId(),
                    member.clientHost(),
                    member.rebalanceTimeoutMs(),
                    member.sessionTimeoutMs(),
                    member.protocols(),
                    recovery.lastAssignmentOf(member)))
            .toList();
    String type = group.protocolType();
    return new GroupMigration(
        group.generation(), type == null ? "" : type, group.protocolName(), members);
  }

  @Override
  public void migrateAway(StateMachineOutput<GroupEvent> output) {
    rebalances.refuseAll(ErrorCode.REBALANCE_IN_PROGRESS, output);
    rebalances.stop(output);
    remove(output);
  }

  @Override
  public void takeOver(
      GroupMigration members,
      boolean rebalance,
      long nowMs,
      StateMachineOutput<GroupEvent> output) {
    recovery.takeOver(members, rebalance, nowMs, output);
  }

  private void describe(DescribeClassicGroup request, StateMachineOutput<GroupEvent> output) {
    if (!group.isPresent()) {
      throw new WireException(
          ErrorCode.GROUP_ID_NOT_FOUND, "Group %s not found.".formatted(group.groupId()));
    }
    boolean stable = group.is(ClassicGroupState.STABLE);
    String protocolName = stable ? group.protocolName() : null;
    List<ClassicGroupDescription.Member> members =
        group.groupMembers().members().stream()
            .map(member ->
                new ClassicGroupDescription.Member(
                    member.memberId(),
                    member.instanceId(),
                    member.clientId(),
                    member.clientHost(),
                    stable ? member.metadata(protocolName) : Bytes.EMPTY,
                    stable ? group.assignmentOf(member.memberId()) : Bytes.EMPTY))
            .toList();
    String type = group.protocolType();
    output.answer(
        request.reply(),
        new ClassicGroupDescription(
            group.groupId(),
            group.state().text(),
            type == null ? "" : type,
            protocolName == null ? "" : protocolName,
            members));
  }

  @Override
  public PartitionCommitValidator checkCommit(
      CommitterIdentity committer, long nowMs, StateMachineOutput<GroupEvent> output) {
    return validator.checkCommit(committer, nowMs, output);
  }

  @Override
  public void checkFetch(@Nullable String memberId, int memberEpoch) {
    validator.checkFetch(memberId, memberEpoch);
  }

  @Override
  public void checkDeleteOffsets() {
    validator.checkDeleteOffsets();
  }

  @Override
  public void checkDeleteGroup() {
    validator.checkDeleteGroup();
  }

  @Override
  public Predicate<String> subscribedTopics() {
    return validator.subscribedTopics();
  }

  @Override
  public long retainedFromMs(long commitTimestampMs) {
    return validator.retainedFromMs(commitTimestampMs);
  }
}
