package dev.ritsem.broker.coordinator.group.record;

import dev.ritsem.base.TopicId;
import dev.ritsem.broker.coordinator.group.record.ShareGroupEvent.ShareGroupCurrentMemberAssignment;
import dev.ritsem.broker.coordinator.group.record.ShareGroupEvent.ShareGroupMemberMetadata;
import dev.ritsem.broker.coordinator.group.record.ShareGroupEvent.ShareGroupMetadata;
import dev.ritsem.broker.coordinator.group.record.ShareGroupEvent.ShareGroupStatePartitionMetadata;
import dev.ritsem.broker.coordinator.group.record.ShareGroupEvent.ShareGroupTargetAssignmentMember;
import dev.ritsem.broker.coordinator.group.record.ShareGroupEvent.ShareGroupTargetAssignmentMetadata;
import dev.ritsem.broker.coordinator.group.record.ShareGroupEvent.TopicPartitions;
import dev.ritsem.wire.record.FieldReader;
import dev.ritsem.wire.record.FieldWriter;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;

/** The formats of the records of share groups. */
public final class ShareGroupRecords {
  private static final int ASSIGNMENT_TIMESTAMP_TAG = 0;

  /** Members take their targets at once, so that the reconciliation state is always "stable". */
  private static final int STABLE = 0;

  public static final List<RecordSchema<?>> SCHEMAS =
      List.of(
          new RecordSchema<>(
              RecordType.SHARE_GROUP_METADATA,
              ShareGroupMetadata.class,
              (out, group) -> out.int32(group.epoch()).int64(group.metadataHash()).endOfStructure(),
              (group, none, in) -> new ShareGroupMetadata(group, in.int32(), in.int64())),
          new RecordSchema<>(
              RecordType.SHARE_GROUP_MEMBER_METADATA,
              ShareGroupMemberMetadata.class,
              ShareGroupMemberMetadata::memberId,
              (out, member) ->
                  out.string(member.rackId())
                      .string(member.clientId())
                      .string(member.clientHost())
                      .strings(member.subscribedTopicNames())
                      .endOfStructure(),
              (group, member, in) ->
                  new ShareGroupMemberMetadata(
                      group,
                      member,
                      in.nullableString(),
                      in.string(),
                      in.string(),
                      in.array(in::string))),
          new RecordSchema<>(
              RecordType.SHARE_GROUP_TARGET_ASSIGNMENT_METADATA,
              ShareGroupTargetAssignmentMetadata.class,
              (out, target) ->
                  out.int32(target.assignmentEpoch())
                      .endWithLong(ASSIGNMENT_TIMESTAMP_TAG, target.assignmentTimestampMs()),
              (group, none, in) ->
                  new ShareGroupTargetAssignmentMetadata(
                      group, in.int32(), in.endWithLong(ASSIGNMENT_TIMESTAMP_TAG))),
          new RecordSchema<>(
              RecordType.SHARE_GROUP_TARGET_ASSIGNMENT_MEMBER,
              ShareGroupTargetAssignmentMember.class,
              ShareGroupTargetAssignmentMember::memberId,
              (out, target) -> {
                AssignedPartitions.write(out, target.partitions());
                out.endOfStructure();
              },
              (group, member, in) ->
                  new ShareGroupTargetAssignmentMember(group, member, AssignedPartitions.read(in))),
          new RecordSchema<>(
              RecordType.SHARE_GROUP_CURRENT_MEMBER_ASSIGNMENT,
              ShareGroupCurrentMemberAssignment.class,
              ShareGroupCurrentMemberAssignment::memberId,
              (out, current) -> {
                out.int32(current.memberEpoch()).int32(current.previousMemberEpoch()).int8(STABLE);
                AssignedPartitions.write(out, current.partitions());
                out.endOfStructure();
              },
              ShareGroupRecords::current),
          new RecordSchema<>(
              RecordType.SHARE_GROUP_STATE_PARTITION_METADATA,
              ShareGroupStatePartitionMetadata.class,
              ShareGroupRecords::write,
              (group, none, in) ->
                  new ShareGroupStatePartitionMetadata(
                      group, read(in), read(in), readDeleting(in))));

  private ShareGroupRecords() {}

  private static ShareGroupCurrentMemberAssignment current(
      String group, String member, FieldReader in) {
    int epoch = in.int32();
    int previousEpoch = in.int32();
    in.int8(); // always stable
    return new ShareGroupCurrentMemberAssignment(
        group, member, epoch, previousEpoch, AssignedPartitions.read(in));
  }

  private static void write(FieldWriter out, ShareGroupStatePartitionMetadata state) {
    write(out, state.initializing());
    write(out, state.initialized());
    out.arrayLength(state.deleting().size());
    new TreeMap<>(state.deleting())
        .forEach((id, name) -> out.uuid(id).string(name).endOfStructure());
    out.endOfStructure();
  }

  private static void write(FieldWriter out, Map<TopicId, TopicPartitions> topics) {
    out.arrayLength(topics.size());
    new TreeMap<>(topics)
        .forEach((id, topic) ->
            out.uuid(id).string(topic.topic()).ints(topic.partitions()).endOfStructure());
  }

  private static Map<TopicId, TopicPartitions> read(FieldReader in) {
    Map<TopicId, TopicPartitions> topics = new HashMap<>();
    for (int rest = in.arrayLength(); rest > 0; rest--) {
      TopicId id = in.uuid();
      String name = in.string();
      topics.put(
          id,
          new TopicPartitions(
              name, Collections.unmodifiableSortedSet(new TreeSet<>(in.array(in::int32)))));
      in.endOfStructure();
    }
    return topics;
  }

  private static Map<TopicId, String> readDeleting(FieldReader in) {
    Map<TopicId, String> topics = new HashMap<>();
    for (int rest = in.arrayLength(); rest > 0; rest--) {
      topics.put(in.uuid(), in.string());
      in.endOfStructure();
    }
    return topics;
  }
}
