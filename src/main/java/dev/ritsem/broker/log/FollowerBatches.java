package dev.ritsem.broker.log;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.base.WireException;
import dev.ritsem.wire.record.RecordBatch;
import java.nio.ByteBuffer;

/**
 * Batches from a leader, validated before they are appended: complete, of this format, undamaged,
 * and in order. Offsets may have gaps, where the leader's log was compacted.
 *
 * @param buffer the whole batches, from position to limit
 * @param firstOffset of the first record
 * @param lastOffset of the last record
 * @param maxTimestamp of all, or -1
 * @param hasGaps whether offsets are missing before or between the batches
 */
record FollowerBatches(
    ByteBuffer buffer, long firstOffset, long lastOffset, long maxTimestamp, boolean hasGaps) {

  static FollowerBatches check(ByteBuffer source, long logEndOffset, TopicPartition partition) {
    long nextOffset = logEndOffset;
    long firstOffset = -1;
    long maxTimestamp = RecordBatch.NO_TIMESTAMP;
    boolean hasGaps = false;
    int at = source.position();
    while (RecordBatch.fits(source, at)) {
      RecordBatch batch = RecordBatch.at(source, at);
      if (batch.magic() != RecordBatch.MAGIC_V2
          || batch.lastOffsetDelta() < 0
          || !batch.hasValidCrc()) {
        throw new WireException(
            ErrorCode.CORRUPT_MESSAGE,
            "The batch at offset %s for %s is damaged".formatted(batch.baseOffset(), partition));
      }
      if (batch.baseOffset() < nextOffset) {
        throw new WireException(
            ErrorCode.OFFSET_OUT_OF_RANGE,
            "The batch at offset %s for %s starts before the next expected offset %s"
                .formatted(batch.baseOffset(), partition, nextOffset));
      }
      firstOffset = firstOffset < 0 ? batch.baseOffset() : firstOffset;
      hasGaps |= batch.baseOffset() > nextOffset;
      nextOffset = batch.nextOffset();
      maxTimestamp = Math.max(maxTimestamp, batch.maxTimestamp());
      at += batch.sizeInBytes();
    }
    return new FollowerBatches(
        source.duplicate().limit(at), firstOffset, nextOffset - 1, maxTimestamp, hasGaps);
  }

  boolean isEmpty() {
    return !buffer.hasRemaining();
  }
}
