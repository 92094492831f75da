package dev.ritsem.wire.routing;

import dev.ritsem.base.limit.OperationLimit;
import dev.ritsem.base.limit.PeakMemory;
import dev.ritsem.wire.protocol.AbortedTransactions;
import dev.ritsem.wire.record.BatchIterator;
import dev.ritsem.wire.record.Compression;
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

  /** The largest record that Kafka's producer sends by default. */
  private static final int ORDINARY_RECORD_BYTES_MAX = 1 << 20;

  /** No more is read of one record, with its headers. */
  private static final long SHOWN_BYTES_MAX = Math.max(6 << 20, WHOLE_BATCH_BYTES_MAX);

  /** A record, its text and its JSON take so many times its size. */
  private static final int SHOWN_FACTOR = 5;

  /** Learns what reading will hold: the records so far, a codec's block and the next record. */
  private interface NextBuffers {
    void announce(long heldBytes, long blockBytes, int recordBytes);
  }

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
   * @throws PeakMemory.NoMemoryNow for the first batch; a later one ends the result instead
   */
  public static ReadRecords of(
      ByteBuffer batches,
      long offset,
      List<AbortedTransaction> aborted,
      int bytesMax,
      PeakMemory memory) {
    ReadRecords read =
        of(
            BatchIterator.over(batches),
            ReadRecords::withShortValues,
            offset,
            aborted,
            bytesMax,
            (held, block, record) -> {
              memory.hold(PeakMemory.Buffer.INFLATED, block);
              holdToShow(memory, record);
            });
    return new ReadRecords(
        read.records.stream().map(ReadRecords::withShortHeaderKeys).toList(),
        read.next,
        read.isComplete);
  }

  /** Charges what a record takes until it is JSON, unless it has an ordinary size. */
  public static void holdToShow(PeakMemory memory, int recordBytes) {
    if (recordBytes > ORDINARY_RECORD_BYTES_MAX) {
      memory.hold(PeakMemory.Buffer.SHOWN, SHOWN_FACTOR * Math.min(recordBytes, SHOWN_BYTES_MAX));
    }
  }

  private static ReadRecord withShortHeaderKeys(ReadRecord one) {
    long characters = one.record().headers().stream().mapToLong(each -> each.key().length()).sum();
    return characters > HEADER_KEY_CHARACTERS_MAX ? new ReadRecord(one.record(), false) : one;
  }

  /**
   * The same for a broker that acts on the records: see {@link IntactBatches}, and {@link
   * RecordIterator#bounded} for what is cut.
   *
   * @param beforeReading gets the size of the records so far, the next one and a large block of
   *     Snappy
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
        (held, block, record) ->
            beforeReading.accept(
                held + record + (block > PeakMemory.ORDINARY_BYTES_MAX ? block : 0)));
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
      NextBuffers buffers) {
    AbortedTransactions transactions = new AbortedTransactions(aborted);
    List<ReadRecord> found = new ArrayList<>();
    long next = offset;
    long bytes = 0;
    for (RecordBatch batch : batches) {
      if (!transactions.leaveOut(batch)) {
        long block = Compression.inflatedAtOnce(batch);
        boolean followsRecords = !found.isEmpty();
        try (RecordIterator records = open.apply(batch)) {
          while (records.hasNext()) {
            if (bytes >= bytesMax) {
              return new ReadRecords(found, next, false);
            }
            long held = bytes;
            buffers.announce(held, block, 0);
            LogRecord record = records.next(length -> buffers.announce(held, block, length));
            if (record.offset() >= next) {
              found.add(new ReadRecord(record, !records.isCut()));
              // What was cut off was inflated all the same.
              bytes +=
                  Math.max(
                      record.bytesInMemory(), records.isCut() ? COMPRESSED_VALUE_BYTES_MAX : 0);
              next = record.offset() + 1;
            }
          }
        } catch (PeakMemory.NoMemoryNow e) {
          if (followsRecords) {
            return new ReadRecords(found, next, false);
          }
          throw e;
        }
      }
      next = Math.max(next, batch.nextOffset());
    }
    return new ReadRecords(found, next, true);
  }
}
