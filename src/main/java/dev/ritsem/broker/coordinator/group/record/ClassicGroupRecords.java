package dev.ritsem.broker.coordinator.group.record;

import dev.ritsem.broker.coordinator.group.record.ClassicGroupEvent.ClassicGroupMetadata;
import dev.ritsem.broker.coordinator.group.record.ClassicGroupEvent.ClassicGroupRemoved;
import dev.ritsem.broker.coordinator.group.record.ClassicGroupEvent.Member;
import dev.ritsem.wire.record.FieldReader;
import dev.ritsem.wire.record.FieldWriter;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The format of groups of the classic protocol: GroupMetadataKey and GroupMetadataValue, written in
 * version 3. Version 1 added rebalance timeouts, 2 the time of the last change (KIP-211), 3 static
 * members (KIP-345); 4 is flexible.
 */
final class ClassicGroupRecords {
  private static final int WRITTEN_VERSION = 3;
  private static final int FIRST_WITH_REBALANCE_TIMEOUT = 1;
  private static final int FIRST_WITH_TIMESTAMP = 2;
  private static final int FIRST_WITH_INSTANCE_ID = 3;
  private static final int FIRST_FLEXIBLE = 4;

  private ClassicGroupRecords() {}

  static byte[] key(ClassicGroupEvent event) {
    return new FieldWriter(false)
        .int16(RecordType.CLASSIC_GROUP_METADATA.number())
        .string(event.groupId())
        .toBytes();
  }

  static byte[] value(ClassicGroupMetadata group, int bytesMax) {
    return FieldWriter.encode(false, bytesMax, out -> write(out, group));
  }

  private static void write(FieldWriter out, ClassicGroupMetadata group) {
    out.int16(WRITTEN_VERSION)
        .string(group.protocolType())
        .int32(group.generation())
        .string(group.protocol())
        .string(group.leader())
        .int64(group.currentStateTimestampMs())
        .arrayLength(group.members().size());
    for (Member member : group.members()) {
      out.string(member.memberId())
          .string(member.instanceId())
          .string(member.clientId())
          .string(member.clientHost())
          .int32(member.rebalanceTimeoutMs())
          .int32(member.sessionTimeoutMs())
          .bytes(member.subscription().array())
          .bytes(member.assignment().array());
    }
  }

  static ClassicGroupEvent decode(FieldReader key, @Nullable ByteBuffer value) {
    String group = key.string().intern();
    return value == null ? new ClassicGroupRemoved(group) : decodeValue(group, value);
  }

  private static ClassicGroupMetadata decodeValue(String group, ByteBuffer value) {
    int version = RecordSchema.version(value, FIRST_FLEXIBLE);
    FieldReader in = new FieldReader(value, version >= FIRST_FLEXIBLE);
    String protocolType = in.string();
    int generation = in.int32();
    String protocol = in.nullableString();
    String leader = in.nullableString();
    long timestampMs =
        version >= FIRST_WITH_TIMESTAMP ? in.int64() : ClassicGroupMetadata.NO_TIMESTAMP;
    List<Member> members = in.array(() -> decodeMember(in, version));
    in.endOfStructure();
    return new ClassicGroupMetadata(
        group, protocolType, generation, protocol, leader, timestampMs, members);
  }

  private static Member decodeMember(FieldReader in, int version) {
    String memberId = in.string();
    String instanceId = version >= FIRST_WITH_INSTANCE_ID ? in.nullableString() : null;
    String clientId = in.string();
    String clientHost = in.string();
    int rebalanceTimeoutMs = version >= FIRST_WITH_REBALANCE_TIMEOUT ? in.int32() : -1;
    int sessionTimeoutMs = in.int32();
    Bytes subscription = Bytes.wrap(in.bytes());
    Bytes assignment = Bytes.wrap(in.bytes());
    in.endOfStructure();
    return new Member(
        memberId,
        instanceId,
        clientId,
        clientHost,
        // In version 0 the session timeout was also the rebalance timeout.
        rebalanceTimeoutMs < 0 ? sessionTimeoutMs : rebalanceTimeoutMs,
        sessionTimeoutMs,
        subscription,
        assignment);
  }
}
