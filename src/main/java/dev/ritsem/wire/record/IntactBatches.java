package dev.ritsem.wire.record;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * For readers in the broker that act on records for good. A log does not verify records again that
 * it has just written or verified, and confirms only the offset of the first batch that it returns.
 */
public final class IntactBatches {
  private IntactBatches() {}

  /**
   * The batches of a read up to the first one whose checksum or offset is in doubt. The next read
   * begins there, so that the log checks it.
   *
   * @throws WireException KAFKA_STORAGE_ERROR if the checksum of the first batch is wrong
   */
  public static List<RecordBatch> in(ByteBuffer read) {
    List<RecordBatch> intact = new ArrayList<>();
    for (RecordBatch batch : BatchIterator.over(read)) {
      if (!intact.isEmpty() && (mayHaveMoved(batch, intact.getLast()) || !batch.hasValidCrc())) {
        break;
      }
      if (intact.isEmpty() && !batch.hasValidCrc()) {
        throw new WireException(
            ErrorCode.KAFKA_STORAGE_ERROR,
            "The batch at offset %s is corrupt".formatted(batch.baseOffset()));
      }
      intact.add(batch);
    }
    return intact;
  }

  /**
   * Whether a batch overlaps the one before it, or follows a gap that the next batch in its buffer
   * does not confirm.
   */
  public static boolean mayHaveMoved(RecordBatch batch, RecordBatch previous) {
    if (batch.baseOffset() <= previous.nextOffset()) {
      return batch.baseOffset() < previous.nextOffset();
    }
    int end = batch.position() + batch.sizeInBytes();
    return !RecordBatch.fits(batch.buffer(), end)
        || RecordBatch.at(batch.buffer(), end).baseOffset() < batch.nextOffset();
  }
}
