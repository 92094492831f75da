package dev.ritsem.broker.log;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.broker.log.index.AbortedTransaction;
import dev.ritsem.broker.log.read.LogRead;
import dev.ritsem.broker.log.read.LogView;
import dev.ritsem.wire.record.ControlRecordType;
import dev.ritsem.wire.record.EndTransactionMarker;
import dev.ritsem.wire.record.LogRecord;
import dev.ritsem.wire.record.RecordBatch;
import dev.ritsem.wire.record.RecordIterator;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Set;

/** A reader of a whole log with the isolation level read_committed, which checks every batch. */
public final class CommittedLogReader {
  private final LogView view;
  public final List<RecordBatch> batches = new ArrayList<>();

  /** Every record that is there, markers too. */
  public final List<LogRecord> all = new ArrayList<>();

  /** The records that a reader of committed data is given. */
  public final List<LogRecord> committed = new ArrayList<>();

  public CommittedLogReader(LogView view) {
    this.view = view;
  }

  public CommittedLogReader read(int fetchBytes) {
    long offset = view.logStartOffset();
    while (offset < view.logEndOffset()) {
      LogRead read = view.read(offset, fetchBytes, true, Long.MAX_VALUE);
      assertThat(read.isEmpty()).as("nothing is found at %d", offset).isFalse();
      ByteBuffer bytes = bytes(read);
      while (bytes.hasRemaining()) {
        RecordBatch batch = RecordBatch.at(bytes, bytes.position());
        assertThat(batch.hasValidCrc()).isTrue();
        assertThat(batch.lastOffset()).isGreaterThanOrEqualTo(offset);
        offset = batch.nextOffset();
        batches.add(batch);
        bytes.position(bytes.position() + batch.sizeInBytes());
      }
    }
    filter();
    return this;
  }

  public static ByteBuffer bytes(LogRead read) {
    try {
      return read.records().toByteBuffer();
    } catch (IOException e) {
      throw new AssertionError(e);
    } finally {
      read.records().release();
    }
  }

  private void filter() {
    PriorityQueue<AbortedTransaction> ahead =
        new PriorityQueue<>(Comparator.comparingLong(AbortedTransaction::firstOffset));
    ahead.addAll(view.abortedTransactions(view.logStartOffset(), view.logEndOffset()));
    Set<Long> aborting = new HashSet<>();
    for (RecordBatch batch : batches) {
      while (!ahead.isEmpty() && ahead.peek().firstOffset() <= batch.lastOffset()) {
        aborting.add(ahead.remove().producerId());
      }
      List<LogRecord> records = RecordIterator.toList(batch);
      all.addAll(records);
      if (batch.isControl()) {
        if (!records.isEmpty()
            && EndTransactionMarker.of(records.get(0)).outcome() == ControlRecordType.ABORT) {
          aborting.remove(batch.producerId());
        }
      } else if (!batch.isTransactional() || !aborting.contains(batch.producerId())) {
        records.stream()
            .filter(record -> record.offset() < view.lastStableOffset())
            .forEach(committed::add);
      }
    }
  }
}
