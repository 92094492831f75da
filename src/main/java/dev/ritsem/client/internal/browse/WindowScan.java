package dev.ritsem.client.internal.browse;

import dev.ritsem.base.limit.PeakMemory;
import dev.ritsem.base.limit.TimeSlice;
import dev.ritsem.base.time.Clock;
import dev.ritsem.client.internal.browse.RecordPage.PageRow;
import dev.ritsem.client.internal.browse.RecordPage.TransactionOutcome;
import dev.ritsem.wire.protocol.AbortedTransactions;
import dev.ritsem.wire.record.BatchIterator;
import dev.ritsem.wire.record.Compression;
import dev.ritsem.wire.record.LogRecord;
import dev.ritsem.wire.record.RecordBatch;
import dev.ritsem.wire.record.RecordIterator;
import dev.ritsem.wire.registryclient.SchemaDecoder;
import dev.ritsem.wire.routing.FetchedBatches;
import dev.ritsem.wire.routing.ReadRecords;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.OptionalLong;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * The matches in an offset range of one fetch response. If they exceed a page, the range shrinks to
 * the part that comes first in the direction of reading.
 */
final class WindowScan {
  /** A small batch can inflate to more than a node's heap. */
  private static final int VALUE_BYTES_MAX = 4 * 1024 * 1024;

  /** A scan ends after so many bytes of records, so that other searches get their turn. */
  private static final int DECODED_BYTES_MAX = 8_000_000;

  private static final int TEXT_MAX = 20_000;

  /** The limit on a page with a single record. */
  private static final int SINGLE_TEXT_MAX = 2_000_000;

  private final PageQuery query;
  private final TopicPartition partition;
  private final @Nullable SchemaDecoder schemas;
  private final Clock clock;
  private final Set<Integer> missingSchemas = new HashSet<>();

  /** All matches from {@link #from} up to {@link #to}, in the direction of reading. */
  private final Deque<PageRow> rows = new ArrayDeque<>();

  /** Begins with the first record in the range: those before it are skipped again in each scan. */
  private @Nullable TimeSlice time;

  private long from;
  private long to;
  private long characters;
  private long bytes;
  private long decodedBytes;
  private boolean endedEarly;
  private @Nullable Long edgeTimestamp;
  private @Nullable String warning;

  WindowScan(
      PageQuery query,
      TopicPartition partition,
      @Nullable SchemaDecoder schemas,
      Clock clock,
      long from,
      long to) {
    this.query = query;
    this.partition = partition;
    this.schemas = schemas;
    this.clock = clock;
    this.from = from;
    this.to = to;
  }

  /**
   * @param isStable whether the batches were fetched with {@code read_committed}
   */
  WindowScan scan(FetchedBatches fetched, boolean isStable, PeakMemory memory) {
    AbortedTransactions aborted = new AbortedTransactions(fetched.aborted());
    for (RecordBatch batch : BatchIterator.over(fetched.batches())) {
      if (batch.baseOffset() >= to) {
        break;
      }
      bytes += batch.sizeInBytes();
      TransactionOutcome outcome =
          aborted.leaveOut(batch)
              ? TransactionOutcome.ABORTED
              : isStable ? TransactionOutcome.COMMITTED : TransactionOutcome.PENDING;
      if (!batch.isControl()) {
        scan(batch, batch.isTransactional() ? outcome : null, memory);
      }
    }
    return this;
  }

  private void scan(RecordBatch batch, @Nullable TransactionOutcome outcome, PeakMemory memory) {
    memory.hold(PeakMemory.Buffer.INFLATED, Compression.inflatedAtOnce(batch));
    try (RecordIterator records = RecordIterator.outlines(batch, VALUE_BYTES_MAX)) {
      while (records.hasNext()) {
        LogRecord record = records.next(length -> ReadRecords.holdToShow(memory, length));
        if (record.offset() >= to) {
          return;
        }
        if (record.offset() < from) {
          continue;
        }
        if (time == null) {
          time = new TimeSlice(clock, TimeSlice.STEP_NANOS);
        } else if (decodedBytes >= DECODED_BYTES_MAX || time.isOver()) {
          to = record.offset();
          endedEarly = true;
          return;
        }
        if (!query.backward() || edgeTimestamp == null) {
          edgeTimestamp = record.timestamp();
        }
        FoundRecord found =
            FoundRecord.of(
                partition,
                record,
                query.keys().decode(record.key(), schemas, missingSchemas),
                query.values().decode(record.value(), schemas, missingSchemas));
        // A schema can turn a few bytes into a long text.
        decodedBytes += Math.max(record.bytesInMemory(), found.characters());
        if (query.filter().accepts(found)) {
          FoundRecord shown = found.cut(query.size() == 1 ? SINGLE_TEXT_MAX : TEXT_MAX);
          add(
              new PageRow(
                  shown, outcome, records.isCut() || shown.characters() < found.characters()));
        } else if (records.isCut() && warning == null) {
          warning = RecordFilter.tooLarge(found);
        }
      }
    }
  }

  /** Keeps one row more than fits, which tells the pager that another page follows. */
  private void add(PageRow row) {
    characters += weight(row);
    if (query.backward()) {
      rows.addFirst(row);
      while (query.isExceededBy(rows.size() - 1, characters - weight(rows.getLast()))) {
        characters -= weight(rows.removeLast());
        from = rows.getLast().record().offset();
        edgeTimestamp = rows.getLast().record().timestamp();
      }
    } else {
      rows.addLast(row);
      if (query.isExceededBy(rows.size(), characters)) {
        to = row.record().offset() + 1;
      }
    }
  }

  /** The approximate size of a row in characters. Empty headers take memory too. */
  static long weight(PageRow row) {
    return row.record().characters() + 64L * row.record().headers().size();
  }

  Iterable<PageRow> rows() {
    return rows;
  }

  /** The schemas to load before the scan is repeated. */
  Set<Integer> missingSchemas() {
    return missingSchemas;
  }

  /** The offset from which reading continues. */
  long edge() {
    return query.backward() ? from : to;
  }

  /** The timestamp of the scanned record next to {@link #edge}; null if there was no record. */
  @Nullable Long edgeTimestamp() {
    return edgeTimestamp;
  }

  /** Why the filter may have missed a match; null if it saw all rejected records in full. */
  @Nullable String warning() {
    return warning != null ? warning : query.filter().undecoded(partition, missingSchemas);
  }

  /** Where the scan has ended if the records were too many; empty if it has seen them all. */
  OptionalLong earlyEnd() {
    return endedEarly ? OptionalLong.of(to) : OptionalLong.empty();
  }

  /**
   * Whether twice as many records would fit into a fetch, and into a scan. On the thread of the
   * scan.
   */
  boolean isSmall(int fetchBytes) {
    return bytes < fetchBytes / 2
        && decodedBytes < DECODED_BYTES_MAX / 2
        && (time == null || time.leftNanos() > TimeSlice.STEP_NANOS / 2);
  }
}
