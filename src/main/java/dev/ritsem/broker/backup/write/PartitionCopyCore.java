package dev.ritsem.broker.backup.write;

import dev.ritsem.base.OffsetRange;
import dev.ritsem.base.TopicIdPartition;
import dev.ritsem.broker.backup.ClusterSnapshot.Range;
import dev.ritsem.wire.record.RecordBatch;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.jspecify.annotations.Nullable;

/**
 * Which batches of one partition a generation needs next, and whether they make a valid restore
 * point. Has no threads and no clock.
 */
final class PartitionCopyCore {
  private static final int FETCH_BYTES_MAX = 4 << 20;
  private static final int NO_EPOCH = -1;

  private final TopicIdPartition id;
  private final LongSupplier copies;

  private long copy;
  private long start;
  private long position;
  private int lastEpoch;
  private long currentAtMs;

  /** A leader of this epoch has confirmed that it has the copied records. */
  private int confirmedEpoch = NO_EPOCH;

  private @Nullable Aim aim;
  private long target;
  private boolean hasStartedOver;
  private @Nullable String problem;

  /**
   * The partition when a point was read.
   *
   * @param deleteRetentionMs how long the source keeps tombstones and markers
   */
  record Aim(OffsetRange offsets, int leaderEpoch, long deleteRetentionMs, long timeMs) {}

  /** Batches to be stored. */
  record Taken(long copy, long fromOffset, long nextOffset, ByteBuffer batches, long oldestMs) {}

  /**
   * @param saved null if the generation does not have the partition yet
   * @param copies numbers new copies
   */
  PartitionCopyCore(TopicIdPartition id, @Nullable Range saved, LongSupplier copies) {
    this.id = id;
    this.copies = copies;
    Range range = saved == null ? new Range(copies.getAsLong(), 0, 0, NO_EPOCH, 0) : saved;
    this.copy = range.copy();
    this.start = range.startOffset();
    this.position = range.endOffset();
    this.lastEpoch = range.lastEpoch();
    this.currentAtMs = range.currentAtMs();
  }

  TopicIdPartition id() {
    return id;
  }

  Range range() {
    return new Range(copy, start, position, lastEpoch, currentAtMs);
  }

  /** Why the point is partial. */
  Optional<String> problem() {
    return Optional.ofNullable(problem);
  }

  /** Begins a point; without an aim, the partition stays as it is. */
  void aimAt(@Nullable Aim next) {
    aim = next;
    problem = null;
    hasStartedOver = false;
    if (next == null) {
      return;
    }
    target = next.offsets().to();
    if (target < position) {
      startOver(next);
    } else if (position <= next.offsets().from() || position == start) {
      beginAt(Math.max(start, next.offsets().from()), next);
    } else {
      start = Math.max(start, next.offsets().from());
    }
    endIfReached(next);
  }

  private void startOver(Aim from) {
    copy = copies.getAsLong();
    hasStartedOver = true;
    beginAt(from.offsets().from(), from);
  }

  private void beginAt(long offset, Aim from) {
    start = offset;
    position = offset;
    lastEpoch = NO_EPOCH;
    currentAtMs = from.timeMs();
  }

  private void endIfReached(Aim reached) {
    if (position >= target && (position == start || confirmedEpoch >= reached.leaderEpoch())) {
      currentAtMs = reached.timeMs();
      aim = null;
    }
  }

  /** Whether the point needs no further fetch of this partition. */
  boolean isDone() {
    return aim == null;
  }

  /** With the epoch of the last batch, the source checks that it has the same records (KIP-595). */
  FetchPartition request(int leaderEpoch) {
    return new FetchPartition()
        .setPartition(id.partition())
        .setCurrentLeaderEpoch(leaderEpoch)
        .setFetchOffset(position)
        .setLastFetchedEpoch(lastEpoch)
        .setPartitionMaxBytes(FETCH_BYTES_MAX);
  }

  /** The point gets no further records of this partition. */
  void giveUp(String why) {
    problem = why;
    aim = null;
  }

  /** The source lacks copied records. They stay in the earlier points. */
  void diverged() {
    startOver(Objects.requireNonNull(aim));
    giveUp("records are missing, because the source was truncated and is copied again");
  }

  /**
   * A leader has accepted the position.
   *
   * @return null if there is nothing to store
   * @throws CorruptRecordException if the first batch is not usable
   */
  @Nullable Taken fetched(ByteBuffer bytes, long highWatermark, int leaderEpoch, long nowMs) {
    Aim current = Objects.requireNonNull(aim);
    confirmedEpoch = leaderEpoch;
    long from = position;
    long oldestMs = Long.MAX_VALUE;
    int at = bytes.position();
    while (position < target && isUsable(bytes, at, leaderEpoch)) {
      RecordBatch batch = RecordBatch.at(bytes, at);
      if (batch.baseOffset() > position || batch.recordsCount() <= batch.lastOffsetDelta()) {
        if (mayHaveMissedDeletions(current, nowMs)) {
          startOver(current);
          return null;
        }
        compacted(highWatermark);
      }
      if (batch.partitionLeaderEpoch() > current.leaderEpoch() && problem == null) {
        problem = "the source was truncated during the point";
      }
      position = batch.nextOffset();
      lastEpoch = batch.partitionLeaderEpoch();
      oldestMs =
          batch.isControl() || batch.newestRecordTimestamp() < 0
              ? oldestMs
              : Math.min(oldestMs, batch.maxTimestamp());
      at += batch.sizeInBytes();
    }
    endIfReached(current);
    return position == from
        ? null
        : new Taken(copy, from, position, bytes.duplicate().limit(at), oldestMs);
  }

  /** The checksum covers neither the magic byte nor the epoch, and a restore needs both. */
  private boolean isUsable(ByteBuffer bytes, int at, int leaderEpoch) {
    boolean isOld =
        bytes.limit() - at > RecordBatch.MAGIC_AT
            && bytes.get(at + RecordBatch.MAGIC_AT) < RecordBatch.MAGIC_V2;
    if (!isOld && !RecordBatch.fits(bytes, at)) {
      return false;
    }
    RecordBatch batch = RecordBatch.at(bytes, at);
    // A log can start within its first batch.
    boolean isSound =
        batch.magic() == RecordBatch.MAGIC_V2
            && batch.partitionLeaderEpoch() <= leaderEpoch
            && batch.hasValidCrc()
            && batch.nextOffset() > position
            && (batch.baseOffset() >= position || lastEpoch == NO_EPOCH);
    if (!isSound && at == bytes.position()) {
      throw new CorruptRecordException(
          isOld ? "a batch has message format 0 or 1" : "a batch is corrupt");
    }
    return isSound;
  }

  /**
   * The source removes a tombstone some time after the value that the copy has. Like any consumer,
   * a copy from the beginning relies on being faster than that.
   */
  private boolean mayHaveMissedDeletions(Aim current, long nowMs) {
    return !hasStartedOver
        && position > start
        && currentAtMs < current.timeMs()
        && nowMs - currentAtMs >= current.deleteRetentionMs();
  }

  /** A record may have been removed in favor of any later one. */
  private void compacted(long highWatermark) {
    if (highWatermark > target) {
      target = highWatermark;
      problem =
          "records after the point are included, because the source has compacted earlier ones";
    }
  }
}
