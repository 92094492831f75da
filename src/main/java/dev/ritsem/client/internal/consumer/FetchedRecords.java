package dev.ritsem.client.internal.consumer;

import dev.ritsem.wire.protocol.AbortedTransactions;
import dev.ritsem.wire.record.BatchIterator;
import dev.ritsem.wire.record.LogRecord;
import dev.ritsem.wire.record.RecordBatch;
import dev.ritsem.wire.record.RecordIterator;
import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.FetchResponseData.AbortedTransaction;
import org.apache.kafka.common.record.TimestampType;
import org.jspecify.annotations.Nullable;

/**
 * The fetched records of one partition. Skips records before the position (a batch is always
 * fetched completely), control records, records of aborted transactions if only committed ones are
 * requested, and records from the stop offset on.
 *
 * <p>A compressed batch is decompressed as a whole, because codecs keep working memory per thread
 * and a stream changes threads.
 */
public final class FetchedRecords {
  private final PartitionReader reader;
  private final BatchIterator batches;
  private final int sizeInBytes;
  private final boolean checkCrcs;
  private final AbortedTransactions aborted;
  private final long nextOffset;

  private @Nullable RecordBatch batch;
  private Iterator<LogRecord> records = List.<LogRecord>of().iterator();
  private RecordOrigin origin;
  private @Nullable LogRecord returned;

  FetchedRecords(
      PartitionReader reader,
      ByteBuffer bytes,
      List<AbortedTransaction> abortedTransactions,
      boolean checkCrcs) {
    this.reader = reader;
    this.batches = new BatchIterator(bytes);
    this.sizeInBytes = bytes.remaining();
    this.checkCrcs = checkCrcs;
    this.aborted = new AbortedTransactions(abortedTransactions);
    this.origin = new RecordOrigin(reader.partition, TimestampType.CREATE_TIME, Optional.empty());
    this.nextOffset = endOf(bytes, reader.fetchPosition());
  }

  /** The offset after the last whole batch, from headers alone. */
  private static long endOf(ByteBuffer bytes, long position) {
    long end = position;
    for (RecordBatch batch : BatchIterator.over(bytes)) {
      end = Math.max(end, batch.nextOffset());
    }
    return end;
  }

  public TopicPartition partition() {
    return reader.partition;
  }

  /** The origin of the last record of {@link #next}. */
  public RecordOrigin origin() {
    return origin;
  }

  long nextOffset() {
    return nextOffset;
  }

  int sizeInBytes() {
    return sizeInBytes;
  }

  PartitionReader reader() {
    return reader;
  }

  /**
   * The next record; null when there is none left.
   *
   * @throws KafkaException naming the place, if the bytes are damaged
   */
  public @Nullable LogRecord next() {
    while (true) {
      while (returned != null || records.hasNext()) {
        LogRecord record = returned != null ? returned : records.next();
        returned = null;
        if (record.offset() >= reader.stopOffset()) {
          reader.onDelivered(reader.stopOffset());
          return null;
        }
        if (record.offset() >= reader.deliveredPosition()) {
          reader.onDelivered(record.offset() + 1);
          return record;
        }
      }
      if (batch != null) {
        reader.onDelivered(Math.max(reader.deliveredPosition(), batch.nextOffset()));
        batch = null;
      }
      if (!batches.hasNext()) {
        return null;
      }
      open(batches.next());
    }
  }

  /** Undoes the last {@link #next}, so that the record counts as not delivered. */
  public void putBack(LogRecord record) {
    returned = record;
    reader.onDelivered(record.offset());
  }

  private void open(RecordBatch next) {
    if (checkCrcs && !next.hasValidCrc()) {
      throw new KafkaException(
          "Record batch for partition %s at offset %s is invalid, cause: its checksum does not match"
              .formatted(reader.partition, next.baseOffset()));
    }
    batch = next;
    if (aborted.leaveOut(next)) {
      records = List.<LogRecord>of().iterator();
      return;
    }
    origin = RecordOrigin.of(reader.partition, next);
    records =
        next.isCompressed() ? RecordIterator.toList(next).iterator() : RecordIterator.over(next);
  }
}
