package dev.ritsem.testing;

import dev.ritsem.wire.record.RecordBatch;
import java.nio.ByteBuffer;

/** What a hostile producer can put into a record's value. */
public final class ForgedHeaders {
  private ForgedHeaders() {}

  /** Zeroes the start of a segment, and fills it with headers of batches that reach to its end. */
  public static byte[] over(byte[] segment, int bytes, long baseOffset) {
    ByteBuffer forged = ByteBuffer.wrap(segment.clone()).put(0, new byte[bytes]);
    // The fields overlap with the next header, from its timestamps on.
    int step = RecordBatch.BASE_TIMESTAMP_AT;
    for (int at = step; at + step <= bytes; at += step) {
      forged
          .putLong(at + RecordBatch.BASE_OFFSET_AT, baseOffset)
          .putInt(at + RecordBatch.LENGTH_AT, segment.length - at - RecordBatch.LOG_OVERHEAD_BYTES)
          .putInt(at + RecordBatch.PARTITION_LEADER_EPOCH_AT, -1)
          .put(at + RecordBatch.MAGIC_AT, RecordBatch.MAGIC_V2);
    }
    return forged.array();
  }
}
