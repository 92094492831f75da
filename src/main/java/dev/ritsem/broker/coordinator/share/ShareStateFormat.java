package dev.ritsem.broker.coordinator.share;

import dev.ritsem.broker.coordinator.CoordinatorEventFormat;
import dev.ritsem.broker.coordinator.share.ShareStateEvent.ShareSnapshot;
import dev.ritsem.broker.coordinator.share.ShareStateEvent.ShareStateRemoved;
import dev.ritsem.broker.coordinator.share.ShareStateEvent.ShareUpdate;
import dev.ritsem.wire.record.FieldReader;
import dev.ritsem.wire.record.FieldWriter;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The format of share state in {@code __share_group_state}, byte for byte that of Kafka 4.3:
 * ShareSnapshot and ShareUpdate records with the same key. An update is a change of the last
 * snapshot, so the topic must not be compacted.
 */
public final class ShareStateFormat implements CoordinatorEventFormat<ShareStateEvent> {
  private static final int SNAPSHOT = 0;
  private static final int UPDATE = 1;
  private static final int VERSION = 0;
  private static final int COMPLETE_COUNT_TAG = 0;

  @Override
  public String entityId(ShareStateEvent event) {
    return event.key().text();
  }

  /** An update has no effect without its snapshot. */
  @Override
  public boolean isReplaceable(ByteBuffer key) {
    return key.getShort(key.position()) == SNAPSHOT;
  }

  @Override
  public byte[] key(ShareStateEvent event) {
    return new FieldWriter(false)
        .int16(event instanceof ShareUpdate ? UPDATE : SNAPSHOT)
        .string(event.key().groupId())
        .uuid(event.key().topicId())
        .int32(event.key().partition())
        .toBytes();
  }

  @Override
  public byte @Nullable [] value(ShareStateEvent event, int bytesMax) {
    return event instanceof ShareStateRemoved
        ? null
        : FieldWriter.encode(true, bytesMax, out -> write(out.int16(VERSION), event));
  }

  private static void write(FieldWriter out, ShareStateEvent event) {
    if (event instanceof ShareSnapshot snapshot) {
      ShareState state = snapshot.state();
      out.int32(snapshot.snapshotEpoch())
          .int32(state.stateEpoch())
          .int32(state.leaderEpoch())
          .int64(state.startOffset())
          .int64(snapshot.createTimestampMs())
          .int64(snapshot.writeTimestampMs());
      end(out, state.batches(), state.deliveryCompleteCount());
    } else if (event instanceof ShareUpdate update) {
      out.int32(update.snapshotEpoch()).int32(update.leaderEpoch()).int64(update.startOffset());
      end(out, update.batches(), update.deliveryCompleteCount());
    }
  }

  private static void end(FieldWriter out, List<StateBatch> batches, int completeCount) {
    out.arrayLength(batches.size());
    for (StateBatch batch : batches) {
      out.int64(batch.firstOffset())
          .int64(batch.lastOffset())
          .int8(batch.state().number())
          .int16(batch.deliveryCount())
          .endOfStructure();
    }
    if (completeCount == ShareState.NO_COUNT) {
      out.endOfStructure();
    } else {
      out.taggedField(COMPLETE_COUNT_TAG, new FieldWriter(true).int32(completeCount).toBytes());
    }
  }

  @Override
  public @Nullable ShareStateEvent decode(ByteBuffer key, @Nullable ByteBuffer value) {
    int type = key.getShort();
    if (type != SNAPSHOT && type != UPDATE) {
      return null;
    }
    FieldReader in = new FieldReader(key, false);
    SharePartitionKey partition = new SharePartitionKey(in.string(), in.uuid(), in.int32());
    if (value == null) {
      return new ShareStateRemoved(partition);
    }
    int version = value.getShort();
    if (version != VERSION) {
      throw new IllegalArgumentException("unknown share state version " + version);
    }
    FieldReader body = new FieldReader(value, true);
    return type == SNAPSHOT ? snapshot(partition, body) : update(partition, body);
  }

  private static ShareSnapshot snapshot(SharePartitionKey key, FieldReader in) {
    int snapshotEpoch = in.int32();
    int stateEpoch = in.int32();
    int leaderEpoch = in.int32();
    long startOffset = in.int64();
    long createTimestampMs = in.int64();
    long writeTimestampMs = in.int64();
    List<StateBatch> batches = batches(in);
    return new ShareSnapshot(
        key,
        snapshotEpoch,
        new ShareState(stateEpoch, leaderEpoch, startOffset, completeCount(in), batches),
        createTimestampMs,
        writeTimestampMs);
  }

  private static ShareUpdate update(SharePartitionKey key, FieldReader in) {
    int snapshotEpoch = in.int32();
    int leaderEpoch = in.int32();
    long startOffset = in.int64();
    List<StateBatch> batches = batches(in);
    return new ShareUpdate(
        key, snapshotEpoch, leaderEpoch, startOffset, completeCount(in), batches);
  }

  private static List<StateBatch> batches(FieldReader in) {
    return in.array(() -> {
      StateBatch batch =
          new StateBatch(in.int64(), in.int64(), DeliveryState.of(in.int8()), in.int16());
      in.endOfStructure();
      return batch;
    });
  }

  private static int completeCount(FieldReader in) {
    Integer count = in.<Integer>taggedField(COMPLETE_COUNT_TAG, in::int32);
    return Objects.requireNonNullElse(count, ShareState.NO_COUNT);
  }
}
