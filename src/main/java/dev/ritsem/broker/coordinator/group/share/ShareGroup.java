package dev.ritsem.broker.coordinator.group.share;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.coordinator.StateMachineOutput;
import dev.ritsem.broker.coordinator.group.modern.MemberTimers;
import dev.ritsem.broker.coordinator.group.modern.ModernGroup;
import dev.ritsem.broker.coordinator.group.record.GroupEvent;
import dev.ritsem.broker.coordinator.group.record.ShareGroupEvent;
import dev.ritsem.broker.coordinator.group.record.ShareGroupEvent.ShareGroupMetadata;
import dev.ritsem.broker.coordinator.group.record.ShareGroupRecords;
import dev.ritsem.broker.coordinator.group.share.ShareGroupRequest.DeleteShareStates;
import dev.ritsem.broker.coordinator.group.share.ShareGroupRequest.DescribeShareGroup;
import dev.ritsem.broker.coordinator.group.share.ShareGroupRequest.ListShareState;
import dev.ritsem.broker.coordinator.group.share.ShareGroupRequest.ResetShareState;
import dev.ritsem.broker.coordinator.group.share.ShareGroupRequest.ShareHeartbeat;
import dev.ritsem.broker.coordinator.group.share.ShareGroupRequest.ShareStateDeleted;
import dev.ritsem.broker.coordinator.group.share.ShareGroupRequest.ShareStateFenced;
import dev.ritsem.broker.coordinator.group.share.ShareGroupRequest.ShareStateInitialized;
import dev.ritsem.broker.coordinator.group.type.AdditionalProtocol;
import dev.ritsem.broker.coordinator.group.type.CommitterIdentity;
import dev.ritsem.broker.coordinator.group.type.GroupContext;
import dev.ritsem.broker.coordinator.group.type.GroupListing;
import dev.ritsem.broker.coordinator.group.type.GroupRequest;
import dev.ritsem.broker.coordinator.group.type.GroupType;
import dev.ritsem.broker.coordinator.group.type.MemberDisconnected;
import dev.ritsem.broker.coordinator.group.type.PartitionCommitValidator;
import dev.ritsem.broker.metadata.image.ClusterImage;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A share group (KIP-932), like Kafka's ShareGroup. Each member takes its target assignment at
 * once, because several members may read one partition. A partition is assigned only after the
 * share coordinator has its delivery state ({@link SharePartitionStates}).
 *
 * <p>This class handles the requests of other parts; {@link ShareHeartbeats} those of members.
 */
public final class ShareGroup extends ModernGroup<ShareMember, ShareGroupState>
    implements AdditionalProtocol {
  /** Share groups. */
  public static final GroupType TYPE =
      new GroupType(
          "share",
          ShareGroupSettings.ALL,
          ShareGroupSettings.CONFIGS,
          ShareGroupSettings.INTERVALS,
          List.of("Empty", "Stable", "Dead"),
          ShareGroupRecords.SCHEMAS,
          event -> event instanceof ShareGroupMetadata,
          ShareGroup::new);

  private final ShareGroupCore core;
  private final SharePartitionStates states;
  private final ShareHeartbeats heartbeats;

  private ShareGroup(GroupContext group) {
    this.core = new ShareGroupCore(group.groupId(), MemberTimers.of(TYPE, group));
    this.states = new SharePartitionStates(core);
    this.heartbeats =
        new ShareHeartbeats(
            core,
            states,
            group.value(ShareGroupSettings.MAX_SIZE),
            () -> group.number(ShareGroupSettings.GROUP_ASSIGNMENT_INTERVAL));
  }

  @Override
  public boolean handles(GroupRequest request) {
    return request instanceof ShareGroupRequest;
  }

  @Override
  public Class<? extends GroupEvent> events() {
    return ShareGroupEvent.class;
  }

  @Override
  protected ShareGroupCore core() {
    return core;
  }

  /** Members take their assignments at once. */
  @Override
  protected String stateName() {
    return hasMembers() ? GroupListing.STABLE_STATE : GroupListing.EMPTY_STATE;
  }

  @Override
  public void handle(GroupRequest request, long nowMs, StateMachineOutput<GroupEvent> output) {
    if (request instanceof ShareHeartbeat heartbeat) {
      heartbeats.handle(heartbeat, nowMs, output);
    } else if (request instanceof DescribeShareGroup describe) {
      output.answer(describe.reply(), describe(SimpleAssignor.NAME));
    } else if (request instanceof ShareStateInitialized initialized) {
      states.initialized(initialized, output);
    } else if (request instanceof ShareStateFenced fenced) {
      states.fenced(fenced, output);
    } else if (request instanceof ListShareState list) {
      requirePresent();
      output.answer(list.reply(), core.visiblePartitions());
    } else if (request instanceof ResetShareState reset) {
      requireNoMembers();
      states.reset(reset, nowMs, output);
    } else if (request instanceof DeleteShareStates delete) {
      requirePresent();
      requireNoMembers();
      states.delete(delete, nowMs, output);
    } else if (request instanceof ShareStateDeleted deleted) {
      states.deleted(deleted, output);
    } else if (request instanceof MemberDisconnected disconnected) {
      disconnected(disconnected, output);
    }
  }

  private void requireNoMembers() {
    super.checkDeleteGroup();
  }

  /** A member may have joined and left since the state was deleted. The client then retries. */
  @Override
  public void checkDeleteGroup() {
    requireNoMembers();
    if (states.mayExist()) {
      throw new WireException(
          ErrorCode.COORDINATOR_NOT_AVAILABLE, "The group was used during its deletion.");
    }
  }

  @Override
  protected void remove(ShareMember member, long nowMs, StateMachineOutput<GroupEvent> output) {
    core.removeMember(member, output);
  }

  @Override
  public void topicsChanged(ClusterImage image, long nowMs, StateMachineOutput<GroupEvent> output) {
    states.topicsChanged(image, output);
    if (hasMembers() && core.topicsDiffer()) {
      core.raiseEpoch(output);
    }
  }

  @Override
  public void remove(StateMachineOutput<GroupEvent> output) {
    core.remove(output);
  }

  /** A share group is kept until it is deleted, because its delivery state is. */
  @Override
  public boolean isRemovedWhenEmpty() {
    return false;
  }

  @Override
  public void rollBack(
      @Nullable Object savepoint,
      ErrorCode error,
      long nowMs,
      StateMachineOutput<GroupEvent> output) {
    super.rollBack(savepoint, error, nowMs, output);
    states.forgetAttempts();
  }

  /** Share groups have no committed offsets. */
  @Override
  public PartitionCommitValidator checkCommit(
      CommitterIdentity committer, long nowMs, StateMachineOutput<GroupEvent> output) {
    throw notOfThisType();
  }

  @Override
  public void checkFetch(@Nullable String memberId, int memberEpoch) {
    throw notOfThisType();
  }

  @Override
  public void checkDeleteOffsets() {
    throw notOfThisType();
  }

  private WireException notOfThisType() {
    return new WireException(
        ErrorCode.GROUP_ID_NOT_FOUND, "Group %s is a share group.".formatted(core.groupId()));
  }
}
