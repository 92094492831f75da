package dev.ritsem.broker.coordinator.group.record;

import dev.ritsem.base.TopicId;
import dev.ritsem.broker.coordinator.group.record.OffsetEvent.OffsetCommitted;
import dev.ritsem.broker.coordinator.group.record.OffsetEvent.OffsetRemoved;
import dev.ritsem.wire.record.FieldReader;
import dev.ritsem.wire.record.FieldWriter;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The format of committed offsets: OffsetCommitKey and OffsetCommitValue. Version 1 of the value
 * added an expiry time (KIP-211), version 3 leader epochs (KIP-320); version 4 is flexible and has
 * topic ids.
 */
final class OffsetRecords {
  private static final int VERSION_WITH_EXPIRY = 1;
  private static final int FIRST_WITH_LEADER_EPOCH = 3;
  private static final int FIRST_FLEXIBLE = 4;
  private static final int TOPIC_ID_TAG = 0;

  private OffsetRecords() {}

  static byte[] key(OffsetEvent event) {
    return new FieldWriter(false)
        .int16(RecordType.OFFSET_COMMIT.number())
        .string(event.groupId())
        .string(event.topic())
        .int32(event.partition())
        .toBytes();
  }

  static byte[] value(CommittedOffset committed) {
    int version = committed.hasExpireTimestamp() ? VERSION_WITH_EXPIRY : FIRST_FLEXIBLE;
    FieldWriter out = new FieldWriter(version >= FIRST_FLEXIBLE);
    out.int16(version).int64(committed.offset());
    if (version >= FIRST_WITH_LEADER_EPOCH) {
      out.int32(committed.leaderEpoch());
    }
    out.string(committed.metadata()).int64(committed.commitTimestampMs());
    if (version == VERSION_WITH_EXPIRY) {
      return out.int64(committed.expireTimestampMs()).toBytes();
    }
    if (committed.topicId().equals(TopicId.ZERO)) {
      return out.endOfStructure().toBytes();
    }
    byte[] id = new FieldWriter(false).uuid(committed.topicId()).toBytes();
    return out.taggedField(TOPIC_ID_TAG, id).toBytes();
  }

  static OffsetEvent decode(FieldReader key, @Nullable ByteBuffer value) {
    String group = key.string();
    String topic = key.string();
    int partition = key.int32();
    return value == null
        ? new OffsetRemoved(group, topic, partition)
        : new OffsetCommitted(group, topic, partition, decodeValue(value));
  }

  private static CommittedOffset decodeValue(ByteBuffer value) {
    int version = RecordSchema.version(value, FIRST_FLEXIBLE);
    FieldReader in = new FieldReader(value, version >= FIRST_FLEXIBLE);
    long offset = in.int64();
    int leaderEpoch =
        version >= FIRST_WITH_LEADER_EPOCH ? in.int32() : CommittedOffset.NO_LEADER_EPOCH;
    String metadata = in.string();
    long commitTimestampMs = in.int64();
    long expireTimestampMs =
        version == VERSION_WITH_EXPIRY ? in.int64() : CommittedOffset.BY_RETENTION;
    TopicId topicId = in.taggedField(TOPIC_ID_TAG, in::uuid);
    return new CommittedOffset(
        offset,
        leaderEpoch,
        metadata,
        commitTimestampMs,
        expireTimestampMs,
        topicId == null ? TopicId.ZERO : topicId);
  }
}
