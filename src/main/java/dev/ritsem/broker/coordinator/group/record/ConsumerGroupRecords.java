package dev.ritsem.broker.coordinator.group.record;

import dev.ritsem.broker.coordinator.group.record.ConsumerGroupEvent.ClassicMemberMetadata;
import dev.ritsem.broker.coordinator.group.record.ConsumerGroupEvent.ClassicProtocol;
import dev.ritsem.broker.coordinator.group.record.ConsumerGroupEvent.ConsumerGroupCurrentMemberAssignment;
import dev.ritsem.broker.coordinator.group.record.ConsumerGroupEvent.ConsumerGroupMemberMetadata;
import dev.ritsem.broker.coordinator.group.record.ConsumerGroupEvent.ConsumerGroupMetadata;
import dev.ritsem.broker.coordinator.group.record.ConsumerGroupEvent.ConsumerGroupRegularExpression;
import dev.ritsem.broker.coordinator.group.record.ConsumerGroupEvent.ConsumerGroupTargetAssignmentMember;
import dev.ritsem.broker.coordinator.group.record.ConsumerGroupEvent.ConsumerGroupTargetAssignmentMetadata;
import dev.ritsem.wire.record.FieldReader;
import dev.ritsem.wire.record.FieldWriter;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The formats of the records of the consumer protocol. */
public final class ConsumerGroupRecords {
  private static final int METADATA_HASH_TAG = 0;
  private static final int CLASSIC_MEMBER_TAG = 0;
  private static final int ASSIGNMENT_TIMESTAMP_TAG = 0;

  public static final List<RecordSchema<?>> SCHEMAS =
      List.of(
          new RecordSchema<>(
              RecordType.CONSUMER_GROUP_METADATA,
              ConsumerGroupMetadata.class,
              (out, group) ->
                  out.int32(group.epoch()).endWithLong(METADATA_HASH_TAG, group.metadataHash()),
              (group, none, in) ->
                  new ConsumerGroupMetadata(group, in.int32(), in.endWithLong(METADATA_HASH_TAG))),
          new RecordSchema<>(
              RecordType.CONSUMER_GROUP_MEMBER_METADATA,
              ConsumerGroupMemberMetadata.class,
              ConsumerGroupMemberMetadata::memberId,
              ConsumerGroupRecords::write,
              ConsumerGroupRecords::member),
          new RecordSchema<>(
              RecordType.CONSUMER_GROUP_TARGET_ASSIGNMENT_METADATA,
              ConsumerGroupTargetAssignmentMetadata.class,
              (out, target) ->
                  out.int32(target.assignmentEpoch())
                      .endWithLong(ASSIGNMENT_TIMESTAMP_TAG, target.assignmentTimestampMs()),
              (group, none, in) ->
                  new ConsumerGroupTargetAssignmentMetadata(
                      group, in.int32(), in.endWithLong(ASSIGNMENT_TIMESTAMP_TAG))),
          new RecordSchema<>(
              RecordType.CONSUMER_GROUP_TARGET_ASSIGNMENT_MEMBER,
              ConsumerGroupTargetAssignmentMember.class,
              ConsumerGroupTargetAssignmentMember::memberId,
              (out, target) -> {
                AssignedPartitions.write(out, target.partitions());
                out.endOfStructure();
              },
              (group, member, in) ->
                  new ConsumerGroupTargetAssignmentMember(
                      group, member, AssignedPartitions.read(in))),
          new RecordSchema<>(
              RecordType.CONSUMER_GROUP_CURRENT_MEMBER_ASSIGNMENT,
              ConsumerGroupCurrentMemberAssignment.class,
              ConsumerGroupCurrentMemberAssignment::memberId,
              ConsumerGroupRecords::write,
              ConsumerGroupRecords::current),
          new RecordSchema<>(
              RecordType.CONSUMER_GROUP_REGULAR_EXPRESSION,
              ConsumerGroupRegularExpression.class,
              ConsumerGroupRegularExpression::regularExpression,
              (out, expression) ->
                  out.strings(expression.topics())
                      .int64(expression.version())
                      .int64(expression.timestampMs())
                      .endOfStructure(),
              (group, regex, in) ->
                  new ConsumerGroupRegularExpression(
                      group, regex, in.array(in::string), in.int64(), in.int64())));

  private ConsumerGroupRecords() {}

  private static void write(FieldWriter out, ConsumerGroupMemberMetadata member) {
    out.string(member.instanceId())
        .string(member.rackId())
        .string(member.clientId())
        .string(member.clientHost())
        .strings(member.subscribedTopicNames())
        .string(member.subscribedTopicRegex())
        .int32(member.rebalanceTimeoutMs())
        .string(member.serverAssignor())
        .taggedField(CLASSIC_MEMBER_TAG, classicMember(member.classic()));
  }

  private static ConsumerGroupMemberMetadata member(String group, String memberId, FieldReader in) {
    return new ConsumerGroupMemberMetadata(
        group,
        memberId,
        in.nullableString(),
        in.nullableString(),
        in.string(),
        in.string(),
        in.array(in::string),
        in.nullableString(),
        in.int32(),
        in.nullableString(),
        in.taggedField(CLASSIC_MEMBER_TAG, () -> classicMember(in)));
  }

  private static void write(FieldWriter out, ConsumerGroupCurrentMemberAssignment current) {
    out.int32(current.memberEpoch()).int32(current.previousMemberEpoch()).int8(current.state());
    AssignedPartitions.writeWithEpochs(out, current.assigned());
    AssignedPartitions.writeWithEpochs(out, current.pendingRevocation());
    out.endOfStructure();
  }

  private static ConsumerGroupCurrentMemberAssignment current(
      String group, String memberId, FieldReader in) {
    return new ConsumerGroupCurrentMemberAssignment(
        group,
        memberId,
        in.int32(),
        in.int32(),
        in.int8(),
        AssignedPartitions.readWithEpochs(in),
        AssignedPartitions.readWithEpochs(in));
  }

  /**
   * The first byte tells whether a value follows. Null is written explicitly, because Kafka reads a
   * missing field as a member with empty metadata.
   */
  private static byte[] classicMember(@Nullable ClassicMemberMetadata classic) {
    FieldWriter out = new FieldWriter(true);
    if (classic == null) {
      return out.unsignedVarint(0).toBytes();
    }
    out.unsignedVarint(1).int32(classic.sessionTimeoutMs());
    out.arrayLength(classic.supportedProtocols().size());
    for (ClassicProtocol protocol : classic.supportedProtocols()) {
      out.string(protocol.name()).bytes(protocol.metadata().array()).endOfStructure();
    }
    return out.endOfStructure().toBytes();
  }

  private static @Nullable ClassicMemberMetadata classicMember(FieldReader in) {
    if (in.unsignedVarint() == 0) {
      return null;
    }
    int sessionTimeoutMs = in.int32();
    List<ClassicProtocol> protocols =
        in.array(() -> {
          ClassicProtocol protocol = new ClassicProtocol(in.string(), Bytes.wrap(in.bytes()));
          in.endOfStructure();
          return protocol;
        });
    in.endOfStructure();
    return new ClassicMemberMetadata(sessionTimeoutMs, protocols);
  }
}
