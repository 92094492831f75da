package dev.ritsem.broker.tier;

import dev.ritsem.broker.tier.ScannedObject.Piece;
import dev.ritsem.wire.record.RecordBatch;
import java.nio.ByteBuffer;
import java.util.Map;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;

/**
 * The checks of downloaded batches. The checksum does not cover the base offset, and a wrong one
 * would make a consumer skip records. So the offsets of a batch count only if a neighbor or a scan
 * confirms them.
 */
final class BatchChecks {
  /** What has to be downloaded of the next batch to confirm a single one: its base offset. */
  static final int SUCCESSOR_BYTES = Long.BYTES;

  private static final int NO_EPOCH = -1;

  private BatchChecks() {}

  /**
   * Whether a batch of the segment can begin at an index of the buffer.
   *
   * @param position of that index in the segment
   */
  static boolean isHeader(
      RemoteLogSegmentMetadata segment,
      ByteBuffer bytes,
      int index,
      int position,
      long fromOffset) {
    if (bytes.limit() - index < RecordBatch.HEADER_BYTES
        || bytes.get(index + RecordBatch.MAGIC_AT) != RecordBatch.MAGIC_V2) {
      return false;
    }
    RecordBatch batch = RecordBatch.at(bytes, index);
    return batch.sizeInBytes() >= RecordBatch.HEADER_BYTES
        && batch.sizeInBytes() <= segment.segmentSizeInBytes() - position
        && batch.baseOffset() >= fromOffset
        && batch.lastOffset() >= batch.baseOffset()
        && batch.lastOffset() <= segment.endOffset()
        && hasRightEpoch(segment, batch);
  }

  /** The checksum does not cover the leader epoch either. Old batches may have none. */
  private static boolean hasRightEpoch(RemoteLogSegmentMetadata segment, RecordBatch batch) {
    for (Map.Entry<Integer, Long> epoch :
        segment.segmentLeaderEpochs().descendingMap().entrySet()) {
      if (epoch.getValue() <= batch.baseOffset()) {
        return batch.partitionLeaderEpoch() == epoch.getKey()
            || batch.partitionLeaderEpoch() == NO_EPOCH;
      }
    }
    return true;
  }

  private static boolean isIntact(
      RemoteLogSegmentMetadata segment,
      ByteBuffer bytes,
      int index,
      int position,
      long fromOffset) {
    return isHeader(segment, bytes, index, position + index, fromOffset)
        && RecordBatch.fits(bytes, index)
        && RecordBatch.at(bytes, index).hasValidCrc();
  }

  /**
   * The size of the intact batches with consecutive offsets at the start of a download; 0 if there
   * are none.
   *
   * @param position of the download in the segment
   */
  static int consecutiveBytes(RemoteLogSegmentMetadata segment, ByteBuffer bytes, int position) {
    if (!isIntact(segment, bytes, 0, position, segment.startOffset())) {
      return 0;
    }
    RecordBatch first = RecordBatch.at(bytes, 0);
    int end = first.sizeInBytes();
    long next = first.nextOffset();
    boolean confirmed =
        (position == 0 && first.baseOffset() == segment.startOffset())
            || (position + end == segment.segmentSizeInBytes() && next > segment.endOffset())
            || beginsWith(bytes, end, next);
    while (beginsWith(bytes, end, next) && isIntact(segment, bytes, end, position, next)) {
      RecordBatch batch = RecordBatch.at(bytes, end);
      end += batch.sizeInBytes();
      next = batch.nextOffset();
    }
    return confirmed ? end : 0;
  }

  private static boolean beginsWith(ByteBuffer bytes, int index, long baseOffset) {
    return bytes.limit() - index >= SUCCESSOR_BYTES
        && bytes.getLong(index + RecordBatch.BASE_OFFSET_AT) == baseOffset;
  }

  /**
   * The size of a download in which its first batch can be checked; 0 if there is no such batch.
   */
  static int bytesForFirstBatch(RemoteLogSegmentMetadata segment, ByteBuffer bytes, int position) {
    return isHeader(segment, bytes, 0, position, segment.startOffset())
        ? (int)
            Math.min(
                segment.segmentSizeInBytes() - position,
                (long) RecordBatch.at(bytes, 0).sizeInBytes() + SUCCESSOR_BYTES)
        : 0;
  }

  /** Whether a download still has the batches that a scan found there. */
  static boolean matches(RemoteLogSegmentMetadata segment, ByteBuffer bytes, Piece piece) {
    int end = 0;
    long next = piece.offsets().from();
    while (isIntact(segment, bytes, end, piece.position(), next)) {
      RecordBatch batch = RecordBatch.at(bytes, end);
      end += batch.sizeInBytes();
      next = batch.nextOffset();
    }
    return end == piece.bytes() && next == piece.offsets().to();
  }
}
