package dev.ritsem.broker.tier.metadata;

import dev.ritsem.wire.protocol.WireIds;
import dev.ritsem.wire.record.FieldReader;
import dev.ritsem.wire.record.FieldWriter;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.server.log.remote.storage.RemoteLogMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentId;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata.CustomMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadataUpdate;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentState;
import org.apache.kafka.server.log.remote.storage.RemotePartitionDeleteMetadata;
import org.apache.kafka.server.log.remote.storage.RemotePartitionDeleteState;
import org.jspecify.annotations.Nullable;

/**
 * The format of the values in {@code __remote_log_metadata}, byte for byte that of Kafka's
 * RemoteLogMetadataSerde: a frame version, a record type and its version, then a flexible message
 * (storage's {@code message/Remote*.json}).
 */
final class MetadataRecordFormat {
  private static final int FRAME_VERSION = 1;
  private static final int VERSION = 0;

  private static final int SEGMENT = 0;
  private static final int SEGMENT_UPDATE = 1;
  private static final int PARTITION_DELETION = 2;

  /** Kafka defines it and does not write it. */
  private static final int SEGMENT_SNAPSHOT = 3;

  private static final int TRANSACTION_INDEX_EMPTY_TAG = 0;
  private static final byte[] TRUE = {1};

  private MetadataRecordFormat() {}

  /**
   * The value of a record.
   *
   * @throws IllegalArgumentException for metadata that Kafka does not write
   */
  static byte[] write(RemoteLogMetadata metadata) {
    return switch (metadata) {
      case RemoteLogSegmentMetadata segment -> segment(segment);
      case RemoteLogSegmentMetadataUpdate update -> update(update);
      case RemotePartitionDeleteMetadata deletion -> deletion(deletion);
      default -> throw new IllegalArgumentException("No record type for " + metadata.getClass());
    };
  }

  private static FieldWriter begin(int type) {
    return new FieldWriter(true)
        .unsignedVarint(FRAME_VERSION)
        .unsignedVarint(type)
        .unsignedVarint(VERSION);
  }

  private static byte[] segment(RemoteLogSegmentMetadata segment) {
    FieldWriter out =
        segmentId(segment.remoteLogSegmentId(), begin(SEGMENT))
            .int64(segment.startOffset())
            .int64(segment.endOffset())
            .int32(segment.brokerId())
            .int64(segment.maxTimestampMs())
            .int64(segment.eventTimestampMs())
            .arrayLength(segment.segmentLeaderEpochs().size());
    segment
        .segmentLeaderEpochs()
        .forEach((epoch, start) -> out.int32(epoch).int64(start).endOfStructure());
    out.int32(segment.segmentSizeInBytes());
    customMetadata(segment.customMetadata(), out).int8(segment.state().id());
    return (segment.isTxnIdxEmpty()
            ? out.taggedField(TRANSACTION_INDEX_EMPTY_TAG, TRUE)
            : out.endOfStructure())
        .toBytes();
  }

  private static byte[] update(RemoteLogSegmentMetadataUpdate update) {
    FieldWriter out =
        segmentId(update.remoteLogSegmentId(), begin(SEGMENT_UPDATE))
            .int32(update.brokerId())
            .int64(update.eventTimestampMs());
    return customMetadata(update.customMetadata(), out)
        .int8(update.state().id())
        .endOfStructure()
        .toBytes();
  }

  private static byte[] deletion(RemotePartitionDeleteMetadata deletion) {
    return partition(deletion.topicIdPartition(), begin(PARTITION_DELETION))
        .int32(deletion.brokerId())
        .int64(deletion.eventTimestampMs())
        .int8(deletion.state().id())
        .endOfStructure()
        .toBytes();
  }

  private static FieldWriter segmentId(RemoteLogSegmentId segment, FieldWriter out) {
    return partition(segment.topicIdPartition(), out)
        .uuid(WireIds.topicId(segment.id()))
        .endOfStructure();
  }

  private static FieldWriter partition(TopicIdPartition partition, FieldWriter out) {
    return out.string(partition.topic())
        .uuid(WireIds.topicId(partition.topicId()))
        .int32(partition.partition())
        .endOfStructure();
  }

  private static FieldWriter customMetadata(Optional<CustomMetadata> metadata, FieldWriter out) {
    return metadata.isPresent()
        ? out.bytes(metadata.get().value())
        : out.arrayLength(FieldWriter.NULL_LENGTH);
  }

  /**
   * Reads the value of a record.
   *
   * @return null for the type that Kafka does not write
   * @throws RuntimeException of any kind if the record is damaged, or newer than this node
   */
  static @Nullable RemoteLogMetadata read(ByteBuffer value) {
    ByteBuffer bytes = value.duplicate();
    FieldReader in = new FieldReader(bytes, true);
    int frameVersion = in.unsignedVarint();
    int type = in.unsignedVarint();
    int version = in.unsignedVarint();
    if (frameVersion != FRAME_VERSION || version != VERSION) {
      throw new IllegalArgumentException(
          "unsupported frame version %s or version %s of record type %s"
              .formatted(frameVersion, version, type));
    }
    if (type == SEGMENT_SNAPSHOT) {
      return null;
    }
    RemoteLogMetadata metadata =
        switch (type) {
          case SEGMENT -> readSegment(in);
          case SEGMENT_UPDATE -> readUpdate(in);
          case PARTITION_DELETION -> readDeletion(in);
          default -> throw new IllegalArgumentException("unknown record type " + type);
        };
    if (bytes.hasRemaining()) {
      throw new IllegalArgumentException(bytes.remaining() + " trailing bytes after the record");
    }
    return metadata;
  }

  private static RemoteLogSegmentMetadata readSegment(FieldReader in) {
    RemoteLogSegmentId id = readSegmentId(in);
    long start = in.int64();
    long end = in.int64();
    int broker = in.int32();
    long maxTimestampMs = in.int64();
    long eventTimestampMs = in.int64();
    Map<Integer, Long> epochs = new TreeMap<>();
    for (int left = in.arrayLength(); left > 0; left--) {
      epochs.put(in.int32(), in.int64());
      in.endOfStructure();
    }
    int sizeInBytes = in.int32();
    Optional<CustomMetadata> custom = readCustomMetadata(in);
    RemoteLogSegmentState state = RemoteLogSegmentState.forId(in.int8());
    Byte transactionIndexEmpty = in.<Byte>taggedField(TRANSACTION_INDEX_EMPTY_TAG, in::int8);
    return new RemoteLogSegmentMetadata(
        id,
        start,
        end,
        maxTimestampMs,
        broker,
        eventTimestampMs,
        sizeInBytes,
        custom,
        state,
        epochs,
        transactionIndexEmpty != null && transactionIndexEmpty != 0);
  }

  private static RemoteLogSegmentMetadataUpdate readUpdate(FieldReader in) {
    RemoteLogSegmentId id = readSegmentId(in);
    int broker = in.int32();
    long eventTimestampMs = in.int64();
    Optional<CustomMetadata> custom = readCustomMetadata(in);
    RemoteLogSegmentState state = RemoteLogSegmentState.forId(in.int8());
    in.endOfStructure();
    return new RemoteLogSegmentMetadataUpdate(id, eventTimestampMs, custom, state, broker);
  }

  private static RemotePartitionDeleteMetadata readDeletion(FieldReader in) {
    TopicIdPartition partition = readPartition(in);
    int broker = in.int32();
    long eventTimestampMs = in.int64();
    RemotePartitionDeleteState state = RemotePartitionDeleteState.forId(in.int8());
    in.endOfStructure();
    return new RemotePartitionDeleteMetadata(partition, state, eventTimestampMs, broker);
  }

  private static RemoteLogSegmentId readSegmentId(FieldReader in) {
    TopicIdPartition partition = readPartition(in);
    Uuid id = WireIds.uuid(in.uuid());
    in.endOfStructure();
    return new RemoteLogSegmentId(partition, id);
  }

  private static TopicIdPartition readPartition(FieldReader in) {
    String topic = in.string();
    Uuid topicId = WireIds.uuid(in.uuid());
    int partition = in.int32();
    in.endOfStructure();
    return new TopicIdPartition(topicId, partition, topic);
  }

  private static Optional<CustomMetadata> readCustomMetadata(FieldReader in) {
    return Optional.ofNullable(in.nullableBytes()).map(CustomMetadata::new);
  }
}
