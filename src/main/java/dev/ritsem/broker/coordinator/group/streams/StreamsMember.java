package dev.ritsem.broker.coordinator.group.streams;

import dev.ritsem.base.ClientTags;
import dev.ritsem.broker.coordinator.group.modern.ModernMember;
import dev.ritsem.broker.coordinator.group.record.AssignedTasks;
import dev.ritsem.broker.coordinator.group.record.StreamsGroupEvent.StreamsGroupCurrentMemberAssignment;
import dev.ritsem.broker.coordinator.group.record.StreamsGroupEvent.StreamsGroupMemberMetadata;
import java.util.Collections;
import org.jspecify.annotations.Nullable;

/**
 * The logged state of one member, from three keys: its data, its current and its target assignment.
 * It counts as a member only with data; without, only some of its records have been replayed.
 *
 * @param metadata null without a record of its data
 */
public record StreamsMember(
    String id,
    @Nullable StreamsGroupMemberMetadata metadata,
    StreamsGroupCurrentMemberAssignment current,
    AssignedTasks target)
    implements ModernMember {
  /** The numbers of the reconciliation states in records. */
  static final byte STABLE = 1;

  /** It has to revoke tasks and has not confirmed it. */
  static final byte UNREVOKED_TASKS = 2;

  /** It waits for tasks that other members have not released yet. */
  static final byte UNRELEASED_TASKS = 3;

  static StreamsMember unknown(String groupId, String id) {
    return new StreamsMember(id, null, newcomer(groupId, id), AssignedTasks.NONE);
  }

  /** The assignment of a new member. */
  static StreamsGroupCurrentMemberAssignment newcomer(String groupId, String id) {
    return new StreamsGroupCurrentMemberAssignment(
        groupId,
        id,
        0,
        0,
        STABLE,
        AssignedTasks.NONE,
        AssignedTasks.NONE,
        Collections.emptySortedMap());
  }

  /** The member's data; only called for present members. */
  public StreamsGroupMemberMetadata requireMetadata() {
    if (metadata == null) {
      throw new IllegalStateException("member " + id + " has no metadata");
    }
    return metadata;
  }

  @Override
  public @Nullable String instanceId() {
    return metadata == null ? null : metadata.instanceId();
  }

  /** A member that has named no process counts as a process of its own. */
  String processId() {
    String named = requireMetadata().processId();
    return named.isEmpty() ? id() : named;
  }

  @Override
  public int epoch() {
    return current.memberEpoch();
  }

  @Override
  public boolean isRevoking() {
    return current.state() == UNREVOKED_TASKS;
  }

  @Override
  public int rebalanceTimeoutMs() {
    return requireMetadata().rebalanceTimeoutMs();
  }

  /** The tasks that no other member may have: its own and those that it must still revoke. */
  AssignedTasks held() {
    return current.pendingRevocation().isEmpty()
        ? current.assigned()
        : current.assigned().plus(current.pendingRevocation());
  }

  @Override
  public int heartbeatIntervalMs(int ofGroup) {
    String promised =
        requireMetadata().clientTags().getOrDefault(ClientTags.HEARTBEAT_INTERVAL_MS, "");
    return promised.matches("[1-9]\\d{0,8}")
        ? Math.min(ofGroup, Integer.parseInt(promised))
        : ofGroup;
  }

  @Override
  public int previousEpoch() {
    return current.previousMemberEpoch();
  }

  @Override
  public boolean isReconciledTo(int assignmentEpoch) {
    return current.state() == STABLE && epoch() == assignmentEpoch;
  }

  StreamsMember withMetadata(@Nullable StreamsGroupMemberMetadata newMetadata) {
    return new StreamsMember(id, newMetadata, current, target);
  }

  StreamsMember at(StreamsGroupCurrentMemberAssignment newCurrent) {
    return new StreamsMember(id, metadata, newCurrent, target);
  }

  StreamsMember towards(AssignedTasks newTarget) {
    return new StreamsMember(id, metadata, current, newTarget);
  }
}
