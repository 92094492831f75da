package dev.ritsem.client.internal.diagnostics;

import dev.ritsem.wire.protocol.AbortedTransactions;
import dev.ritsem.wire.record.BatchIterator;
import dev.ritsem.wire.record.LogRecord;
import dev.ritsem.wire.record.RecordBatch;
import dev.ritsem.wire.record.RecordIterator;
import dev.ritsem.wire.routing.FetchedBatches;
import org.jspecify.annotations.Nullable;

/**
 * What a consumer gets next. Offsets of transaction markers, and of aborted, expired, compacted and
 * deleted records, are no records to read.
 *
 * @param offset of the next record, or where to search on; never behind the end
 * @param timeMs when the record was written; null if it does not say so, or there is none
 */
record NextRecord(Kind kind, long offset, @Nullable Long timeMs) {
  enum Kind {
    RECORD,
    /** There is no further record. */
    NONE,
    /** A consumer of committed records waits for the end of an open transaction. */
    TRANSACTION,
    /** The batches had no record; there are more. */
    SEARCHING
  }

  /** The first record at or after an offset, from the batches that a consumer gets there. */
  static NextRecord of(long offset, FetchedBatches fetched) {
    AbortedTransactions aborted = new AbortedTransactions(fetched.aborted());
    long next = offset;
    for (RecordBatch batch : BatchIterator.over(fetched.batches())) {
      if (!aborted.leaveOut(batch)) {
        NextRecord found = first(batch, offset);
        if (found != null) {
          return found;
        }
      }
      next = Math.max(next, batch.nextOffset());
    }
    if (next >= fetched.highWatermark()) {
      return new NextRecord(Kind.NONE, next, null);
    }
    return new NextRecord(
        next >= fetched.lastStableOffset() ? Kind.TRANSACTION : Kind.SEARCHING, next, null);
  }

  private static @Nullable NextRecord first(RecordBatch batch, long offset) {
    try (RecordIterator records = RecordIterator.outlines(batch)) {
      records.skipTowards(offset);
      while (records.hasNext()) {
        LogRecord record = records.next();
        if (record.offset() >= offset) {
          // Records without a time have a negative one, and those of 1970 had no clock.
          return new NextRecord(
              Kind.RECORD, record.offset(), record.timestamp() > 0 ? record.timestamp() : null);
        }
      }
      return null;
    }
  }
}
