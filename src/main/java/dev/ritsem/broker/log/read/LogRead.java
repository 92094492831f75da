package dev.ritsem.broker.log.read;

import dev.ritsem.wire.record.RecordsSlice;

/**
 * The result of a read.
 *
 * @param records complete batches, or {@link RecordsSlice#EMPTY}; the receiver releases it
 * @param fetchOffset the requested offset
 * @param upToOffset higher than all offsets in the records; aborted transactions below it concern
 *     read-committed readers
 */
public record LogRead(RecordsSlice records, long fetchOffset, long upToOffset) {
  /** A read that found nothing at the offset. */
  public static LogRead empty(long fetchOffset) {
    return new LogRead(RecordsSlice.EMPTY, fetchOffset, fetchOffset);
  }

  public boolean isEmpty() {
    return records.sizeInBytes() == 0;
  }
}
