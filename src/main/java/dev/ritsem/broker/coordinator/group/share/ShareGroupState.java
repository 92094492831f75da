package dev.ritsem.broker.coordinator.group.share;

import dev.ritsem.base.TopicId;
import dev.ritsem.broker.coordinator.group.modern.Members;
import dev.ritsem.broker.coordinator.group.modern.ModernGroupState;
import dev.ritsem.broker.coordinator.group.record.GroupEvent;
import dev.ritsem.broker.coordinator.group.record.GroupEvent.RecordRemoved;
import dev.ritsem.broker.coordinator.group.record.ShareGroupEvent.ShareGroupCurrentMemberAssignment;
import dev.ritsem.broker.coordinator.group.record.ShareGroupEvent.ShareGroupMemberMetadata;
import dev.ritsem.broker.coordinator.group.record.ShareGroupEvent.ShareGroupMetadata;
import dev.ritsem.broker.coordinator.group.record.ShareGroupEvent.ShareGroupStatePartitionMetadata;
import dev.ritsem.broker.coordinator.group.record.ShareGroupEvent.ShareGroupTargetAssignmentMember;
import dev.ritsem.broker.coordinator.group.record.ShareGroupEvent.ShareGroupTargetAssignmentMetadata;
import dev.ritsem.broker.coordinator.group.record.ShareGroupEvent.TopicPartitions;
import java.util.Map;
import java.util.Objects;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The logged state of a share group. Immutable; the result of its events in any order.
 *
 * @param epoch the group epoch; 0 before the first change
 * @param metadataHash of the subscribed topics in that epoch
 * @param assignmentEpoch the group epoch of the target assignments
 * @param assignedAtMs when they were computed
 * @param all members, including the remaining records of removed ones
 * @param partitions those with delivery state; null before the first
 */
public record ShareGroupState(
    int epoch,
    long metadataHash,
    int assignmentEpoch,
    long assignedAtMs,
    Members<ShareMember> all,
    @Nullable ShareGroupStatePartitionMetadata partitions)
    implements ModernGroupState<ShareMember, ShareGroupState> {
  static final ShareGroupState NONE = new ShareGroupState(0, 0, 0, 0, Members.none(), null);

  @Override
  public @Nullable Object common() {
    return partitions;
  }

  @Override
  public boolean isPresent() {
    return epoch > 0;
  }

  Map<TopicId, TopicPartitions> initialized() {
    return partitions == null ? Map.of() : partitions.initialized();
  }

  Map<TopicId, TopicPartitions> initializing() {
    return partitions == null ? Map.of() : partitions.initializing();
  }

  Map<TopicId, String> deleting() {
    return partitions == null ? Map.of() : partitions.deleting();
  }

  @Override
  public ShareGroupState apply(GroupEvent event) {
    return switch (event) {
      case ShareGroupMetadata group ->
          with(group.epoch(), group.metadataHash(), assignmentEpoch, assignedAtMs);
      case ShareGroupTargetAssignmentMetadata target ->
          with(epoch, metadataHash, target.assignmentEpoch(), target.assignmentTimestampMs());
      case ShareGroupMemberMetadata member ->
          with(member.memberId(), known -> known.withMetadata(member));
      case ShareGroupTargetAssignmentMember target ->
          with(target.memberId(), known -> known.towards(target.partitions()));
      case ShareGroupCurrentMemberAssignment current ->
          with(
              current.memberId(),
              known ->
                  known.at(
                      current.memberEpoch(), current.previousMemberEpoch(), current.partitions()));
      case ShareGroupStatePartitionMetadata state -> with(state);
      default -> without((RecordRemoved) event);
    };
  }

  private ShareGroupState without(RecordRemoved removed) {
    String memberId = Objects.requireNonNullElse(removed.part(), "");
    return switch (removed.type()) {
      case SHARE_GROUP_METADATA -> with(0, 0, assignmentEpoch, assignedAtMs);
      case SHARE_GROUP_TARGET_ASSIGNMENT_METADATA -> with(epoch, metadataHash, 0, 0);
      case SHARE_GROUP_STATE_PARTITION_METADATA -> with((ShareGroupStatePartitionMetadata) null);
      case SHARE_GROUP_MEMBER_METADATA -> with(memberId, known -> known.withMetadata(null));
      case SHARE_GROUP_TARGET_ASSIGNMENT_MEMBER -> with(memberId, known -> known.towards(Map.of()));
      case SHARE_GROUP_CURRENT_MEMBER_ASSIGNMENT ->
          with(memberId, known -> known.at(0, 0, Map.of()));
      default -> throw new IllegalStateException("not a share group record: " + removed);
    };
  }

  private ShareGroupState with(String memberId, UnaryOperator<ShareMember> event) {
    return new ShareGroupState(
        epoch,
        metadataHash,
        assignmentEpoch,
        assignedAtMs,
        all.with(memberId, ShareMember::unknown, event),
        partitions);
  }

  private ShareGroupState with(@Nullable ShareGroupStatePartitionMetadata state) {
    return new ShareGroupState(epoch, metadataHash, assignmentEpoch, assignedAtMs, all, state);
  }

  private ShareGroupState with(int newEpoch, long newHash, int newAssignmentEpoch, long atMs) {
    return new ShareGroupState(newEpoch, newHash, newAssignmentEpoch, atMs, all, partitions);
  }
}
