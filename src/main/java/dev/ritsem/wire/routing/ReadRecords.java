package dev.ritsem.wire.routing;

import dev.ritsem.base.limit.OperationLimit;
import dev.ritsem.wire.protocol.AbortedTransactions;
import dev.ritsem.wire.record.BatchIterator;
import dev.ritsem.wire.record.IntactBatches;
import dev.ritsem.wire.record.LogRecord;
import dev.ritsem.wire.record.RecordBatch;
import dev.ritsem.wire.record.RecordIterator;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.LongConsumer;
import org.apache.kafka.common.message.FetchResponseData.AbortedTransaction;

/**
 * The records of some batches that a consumer may get: those from an offset on, without those of
 * aborted transactions.
 *
 * @param next the offset with which to go on
 * @param isComplete whether all records of the batches are here
 */
public record ReadRecords(List<ReadRecord> records, long next, boolean isComplete) {
  /** A small batch can inflate to more than a node's heap. */
  private static final int COMPRESSED_VALUE_BYTES_MAX = 4 * 1024 * 1024;

  /** JSON may need six bytes for each. */
  private static final int HEADER_KEY_CHARACTERS_MAX = 256 * 1024;

  private static final long WHOLE_BATCH_BYTES_MAX = OperationLimit.SHOWN_BATCH.bytes();

  /**
   * A record.
   *
   * @param isWhole false if it is too large, and a part of it is missing
   */
  public record ReadRecord(LogRecord record, boolean isWhole) {}

  /**
   * Reads batches for a client of a service; long values of compressed or very large batches are
   * cut.
   *
   * @param offset of the first record that is wanted
   * @param aborted the aborted transactions among the batches
   * @param bytesMax ends with the record that reaches this size
   */
  public static ReadRecords of(
      ByteBuffer batches, long offset, List<AbortedTransaction> aborted, int bytesMax) {
    ReadRecords read =
        of(
            BatchIterator.over(batches),
            ReadRecords::withShortValues,
            offset,
            aborted,
            bytesMax,
            held -> {});
    return new ReadRecords(
        read.records.stream().map(ReadRecords::withShortHeaderKeys).toList(),
        read.next,
        read.isComplete);
  }

  private static ReadRecord withShortHeaderKeys(ReadRecord one) {
    long characters = one.record().headers().stream().mapToLong(each -> each.key().length()).sum();
    return characters > HEADER_KEY_CHARACTERS_MAX ? new ReadRecord(one.record(), false) : one;
  }

  /**
   * The same for a broker that acts on the records: see {@link IntactBatches}, and {@link
   * RecordIterator#bounded} for what is cut.
   *
   * @param beforeReading gets the size of the records so far and the next one
   */
  public static ReadRecords ofIntact(
      ByteBuffer batches,
      long offset,
      List<AbortedTransaction> aborted,
      int bytesMax,
      LongConsumer beforeReading) {
    return of(
        IntactBatches.in(batches),
        RecordIterator::bounded,
        offset,
        aborted,
        bytesMax,
        beforeReading);
  }

  private static RecordIterator withShortValues(RecordBatch batch) {
    return batch.isCompressed() || batch.sizeInBytes() > WHOLE_BATCH_BYTES_MAX
        ? RecordIterator.outlines(batch, COMPRESSED_VALUE_BYTES_MAX)
        : RecordIterator.bounded(batch);
  }

  private static ReadRecords of(
      Iterable<RecordBatch> batches,
      Function<RecordBatch, RecordIterator> open,
      long offset,
      List<AbortedTransaction> aborted,
      int bytesMax,
      LongConsumer beforeReading) {
    AbortedTransactions transactions = new AbortedTransactions(aborted);
    List<ReadRecord> found = new ArrayList<>();
    long next = offset;
    long bytes = 0;
    for (RecordBatch batch : batches) {
      if (!transactions.leaveOut(batch)) {
        try (RecordIterator records = open.apply(batch)) {
          while (records.hasNext()) {
            if (bytes >= bytesMax) {
              return new ReadRecords(found, next, false);
            }
            long held = bytes;
            LogRecord record = records.next(length -> beforeReading.accept(held + length));
            if (record.offset() >= next) {
              found.add(new ReadRecord(record, !records.isCut()));
              // What was cut off was inflated all the same.
              bytes +=
                  Math.max(
                      record.bytesInMemory(), records.isCut() ? COMPRESSED_VALUE_BYTES_MAX : 0);
              next = record.offset() + 1;
            }
          }
        }
      }
      next = Math.max(next, batch.nextOffset());
    }
    return new ReadRecords(found, next, true);
  }
}
