package dev.ritsem.broker.copy;

import dev.ritsem.broker.metadata.link.MirrorStop.Reason;
import dev.ritsem.broker.replication.role.MirrorAppend;
import dev.ritsem.wire.record.RecordBatch;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The batches of a source's response that a mirror can append. Pure.
 *
 * @param usable the whole batches up to the first one that it cannot append now
 * @param stop why not even the first one will ever do; null otherwise
 * @param isTooNew whether the first one must wait until the mirror has a higher leader epoch
 * @param isCompacted whether records are missing before or among the usable ones
 */
public record SourceBatches(
    ByteBuffer usable, @Nullable Reason stop, boolean isTooNew, boolean isCompacted) {
  /**
   * Examines the headers.
   *
   * @param endOffset of the mirror, and {@code leaderEpoch} its epoch
   */
  public static SourceBatches of(ByteBuffer bytes, long endOffset, int leaderEpoch) {
    int start = bytes.position();
    int at = start;
    long next = endOffset;
    boolean isCompacted = false;
    Reason stop = null;
    boolean isTooNew = false;
    while (bytes.limit() - at > RecordBatch.MAGIC_AT) {
      if (bytes.get(at + RecordBatch.MAGIC_AT) < RecordBatch.MAGIC_V2) {
        stop = Reason.OLD_FORMAT;
        break;
      }
      if (!RecordBatch.fits(bytes, at)) {
        break;
      }
      RecordBatch batch = RecordBatch.at(bytes, at);
      stop =
          batch.baseOffset() < next || batch.baseOffset() - next > MirrorAppend.GAP_MAX
              ? Reason.BAD_OFFSETS
              : null;
      isTooNew = batch.partitionLeaderEpoch() >= leaderEpoch;
      boolean exceedsSegment =
          at > start && batch.nextOffset() - bytes.getLong(start) > Integer.MAX_VALUE;
      if (stop != null || isTooNew || exceedsSegment) {
        break;
      }
      isCompacted |= batch.recordsCount() != batch.nextOffset() - next;
      next = batch.nextOffset();
      at += batch.sizeInBytes();
    }
    boolean isFirst = at == start;
    return new SourceBatches(
        bytes.duplicate().limit(at), isFirst ? stop : null, isFirst && isTooNew, isCompacted);
  }
}
