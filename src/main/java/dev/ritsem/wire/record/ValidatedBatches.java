package dev.ritsem.wire.record;

import java.nio.ByteBuffer;

/**
 * Batches that a leader may append. Only {@link BatchValidator} creates them. The log then sets
 * base offsets and leader epochs in place.
 *
 * <p>The buffer is the validated one, or a new one if the records had to be rewritten. The log
 * changes it in place, so no other thread may use it until the append has ended.
 */
public final class ValidatedBatches {
  private final ByteBuffer buffer;
  private final int batchCount;
  private final int recordCount;
  private final long decompressedBytes;
  private final long maxTimestamp;
  private final long logAppendTimeMs;
  private final boolean isRewritten;

  ValidatedBatches(
      ByteBuffer buffer,
      int batchCount,
      int recordCount,
      long decompressedBytes,
      long maxTimestamp,
      long logAppendTimeMs,
      boolean isRewritten) {
    this.buffer = buffer;
    this.batchCount = batchCount;
    this.recordCount = recordCount;
    this.decompressedBytes = decompressedBytes;
    this.maxTimestamp = maxTimestamp;
    this.logAppendTimeMs = logAppendTimeMs;
    this.isRewritten = isRewritten;
  }

  /** Whole batches, one after another, from position to limit; big-endian and writable. */
  public ByteBuffer buffer() {
    return buffer;
  }

  /** Whether the buffer is a new one. Its capacity can be far above the size of the batches. */
  public boolean isRewritten() {
    return isRewritten;
  }

  public int sizeInBytes() {
    return buffer.remaining();
  }

  /** About the size of the batches without compression. */
  public long decompressedBytes() {
    return decompressedBytes;
  }

  public int batchCount() {
    return batchCount;
  }

  /**
   * Gives the batches their offsets and leader epoch, in place.
   *
   * @return the offset after their last record
   */
  public long assign(long firstOffset, int leaderEpoch) {
    long next = firstOffset;
    for (int at = buffer.position(); at < buffer.limit(); ) {
      RecordBatch batch = RecordBatch.at(buffer, at);
      batch.assign(next, leaderEpoch);
      next = batch.nextOffset();
      at += batch.sizeInBytes();
    }
    return next;
  }

  /** The number of records, which is the number of offsets. */
  public int recordCount() {
    return recordCount;
  }

  /** The newest timestamp of all records, ms; -1 if none has one. */
  public long maxTimestamp() {
    return maxTimestamp;
  }

  /**
   * The broker's time that was written into the batches, ms, for the produce response; -1 if the
   * topic keeps the producers' times.
   */
  public long logAppendTimeMs() {
    return logAppendTimeMs;
  }
}
