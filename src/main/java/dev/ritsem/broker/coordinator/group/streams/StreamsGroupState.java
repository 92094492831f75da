package dev.ritsem.broker.coordinator.group.streams;

import dev.ritsem.broker.coordinator.group.modern.Members;
import dev.ritsem.broker.coordinator.group.modern.ModernGroupState;
import dev.ritsem.broker.coordinator.group.record.AssignedTasks;
import dev.ritsem.broker.coordinator.group.record.GroupEvent;
import dev.ritsem.broker.coordinator.group.record.GroupEvent.RecordRemoved;
import dev.ritsem.broker.coordinator.group.record.StreamsGroupEvent.StreamsGroupCurrentMemberAssignment;
import dev.ritsem.broker.coordinator.group.record.StreamsGroupEvent.StreamsGroupMemberMetadata;
import dev.ritsem.broker.coordinator.group.record.StreamsGroupEvent.StreamsGroupMetadata;
import dev.ritsem.broker.coordinator.group.record.StreamsGroupEvent.StreamsGroupTargetAssignmentMember;
import dev.ritsem.broker.coordinator.group.record.StreamsGroupEvent.StreamsGroupTargetAssignmentMetadata;
import dev.ritsem.broker.coordinator.group.record.StreamsGroupEvent.StreamsGroupTopology;
import dev.ritsem.broker.coordinator.group.record.StreamsTopology;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The logged state of a streams group. Immutable; the result of its events in any order, because a
 * compacted log does not keep the order of keys.
 *
 * @param group the group epoch and what it depends on; null without a record
 * @param assignment the epoch of the target assignments; null without a record
 * @param topology null without a record
 * @param all members, including the remaining records of removed ones
 */
public record StreamsGroupState(
    @Nullable StreamsGroupMetadata group,
    @Nullable StreamsGroupTargetAssignmentMetadata assignment,
    @Nullable StreamsTopology topology,
    Members<StreamsMember> all)
    implements ModernGroupState<StreamsMember, StreamsGroupState> {
  public static final StreamsGroupState NONE =
      new StreamsGroupState(null, null, null, Members.none());

  /** The epoch of a new group, before its first change. */
  private static final int FIRST_EPOCH = 1;

  @Override
  public @Nullable Object common() {
    return topology;
  }

  @Override
  public boolean isPresent() {
    return group != null || size() > 0;
  }

  @Override
  public int epoch() {
    return group == null ? FIRST_EPOCH : group.epoch();
  }

  @Override
  public int assignmentEpoch() {
    return assignment == null ? FIRST_EPOCH : assignment.assignmentEpoch();
  }

  @Override
  public StreamsGroupState apply(GroupEvent event) {
    return switch (event) {
      case StreamsGroupMetadata metadata ->
          new StreamsGroupState(metadata, assignment, topology, all);
      case StreamsGroupTargetAssignmentMetadata target ->
          new StreamsGroupState(group, target, topology, all);
      case StreamsGroupTopology now ->
          new StreamsGroupState(group, assignment, now.topology(), all);
      case StreamsGroupMemberMetadata member ->
          with(member.groupId(), member.memberId(), known -> known.withMetadata(member));
      case StreamsGroupTargetAssignmentMember target ->
          with(target.groupId(), target.memberId(), known -> known.towards(target.tasks()));
      case StreamsGroupCurrentMemberAssignment current ->
          with(current.groupId(), current.memberId(), known -> known.at(current));
      case RecordRemoved removed -> without(removed);
      default -> throw new IllegalStateException("unknown event: " + event);
    };
  }

  private StreamsGroupState without(RecordRemoved removed) {
    String groupId = removed.groupId();
    String part = String.valueOf(removed.part());
    return switch (removed.type()) {
      case STREAMS_GROUP_METADATA -> new StreamsGroupState(null, assignment, topology, all);
      case STREAMS_GROUP_TARGET_ASSIGNMENT_METADATA ->
          new StreamsGroupState(group, null, topology, all);
      case STREAMS_GROUP_TOPOLOGY -> new StreamsGroupState(group, assignment, null, all);
      case STREAMS_GROUP_MEMBER_METADATA -> with(groupId, part, known -> known.withMetadata(null));
      case STREAMS_GROUP_TARGET_ASSIGNMENT_MEMBER ->
          with(groupId, part, known -> known.towards(AssignedTasks.NONE));
      case STREAMS_GROUP_CURRENT_MEMBER_ASSIGNMENT ->
          with(groupId, part, known -> known.at(StreamsMember.newcomer(groupId, part)));
      default -> throw new IllegalStateException("not a streams group record: " + removed);
    };
  }

  private StreamsGroupState with(
      String groupId, String memberId, UnaryOperator<StreamsMember> event) {
    return new StreamsGroupState(
        group,
        assignment,
        topology,
        all.with(memberId, id -> StreamsMember.unknown(groupId, id), event));
  }
}
