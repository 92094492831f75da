package dev.ritsem.client.internal.browse;

import dev.ritsem.wire.protocol.AbortedTransactions;
import dev.ritsem.wire.record.BatchIterator;
import dev.ritsem.wire.record.LogRecord;
import dev.ritsem.wire.record.RecordBatch;
import dev.ritsem.wire.record.RecordIterator;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.message.FetchResponseData.AbortedTransaction;

/**
 * The records of some batches that a client may get: those from an offset on, without those of
 * aborted transactions.
 *
 * @param next the offset with which to go on
 * @param isComplete whether all records of the batches are here
 */
public record ReadRecords(List<ReadRecord> records, long next, boolean isComplete) {
  /** A small batch can inflate to more than a node's heap. */
  private static final int COMPRESSED_VALUE_BYTES_MAX = 4 * 1024 * 1024;

  /**
   * A record.
   *
   * @param isWhole false if it is too large for HTTP, and a part of it is missing
   */
  public record ReadRecord(LogRecord record, boolean isWhole) {}

  /**
   * Reads batches.
   *
   * @param offset of the first record that is wanted
   * @param aborted the aborted transactions among the batches
   * @param bytesMax ends with the record that reaches this size
   */
  public static ReadRecords of(
      ByteBuffer batches, long offset, List<AbortedTransaction> aborted, int bytesMax) {
    AbortedTransactions transactions = new AbortedTransactions(aborted);
    List<ReadRecord> found = new ArrayList<>();
    long next = offset;
    long bytes = 0;
    for (RecordBatch batch : BatchIterator.over(batches)) {
      if (!transactions.leaveOut(batch)) {
        try (RecordIterator records =
            batch.isCompressed()
                ? RecordIterator.outlines(batch, COMPRESSED_VALUE_BYTES_MAX)
                : RecordIterator.bounded(batch)) {
          while (records.hasNext()) {
            LogRecord record = records.next();
            if (record.offset() < next) {
              continue;
            }
            if (bytes >= bytesMax) {
              return new ReadRecords(found, record.offset(), false);
            }
            found.add(new ReadRecord(record, !records.isCut()));
            bytes += record.bytesInMemory();
            next = record.offset() + 1;
          }
        }
      }
      next = Math.max(next, batch.nextOffset());
    }
    return new ReadRecords(found, next, true);
  }
}
