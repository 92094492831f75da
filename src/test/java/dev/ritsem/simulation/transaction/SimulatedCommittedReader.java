package dev.ritsem.simulation.transaction;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.ritsem.broker.log.index.AbortedTransaction;
import dev.ritsem.broker.log.read.LogRead;
import dev.ritsem.broker.log.read.LogView;
import dev.ritsem.wire.record.ControlRecordType;
import dev.ritsem.wire.record.EndTransactionMarker;
import dev.ritsem.wire.record.LogRecord;
import dev.ritsem.wire.record.RecordBatch;
import dev.ritsem.wire.record.RecordIterator;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.Set;

/**
 * A consumer of one partition with the isolation level read_committed: it fetches up to the last
 * stable offset and skips aborted transactions.
 */
final class SimulatedCommittedReader {
  private static final int PAUSE_MS = 60;
  private static final int FETCH_BYTES = 600;

  private final TransactionEnvironment environment;
  private final DataPartition partition;
  private long position;

  SimulatedCommittedReader(TransactionEnvironment environment, DataPartition partition) {
    this.environment = environment;
    this.partition = partition;
  }

  void start() {
    environment.scheduler.afterMs(
        1 + environment.random.nextInt(PAUSE_MS),
        () -> {
          read();
          start();
        });
  }

  boolean isAtTheEnd() {
    return position == partition.view().logEndOffset();
  }

  private void read() {
    LogView view = partition.view();
    long upTo = environment.mutation.readableUpTo(view.lastStableOffset(), view.highWatermark());
    if (position >= upTo) {
      return;
    }
    LogRead read =
        view.read(
            position,
            1 + environment.random.nextInt(FETCH_BYTES),
            /* atLeastOneBatch= */ true,
            upTo);
    PriorityQueue<AbortedTransaction> ahead =
        new PriorityQueue<>(Comparator.comparingLong(AbortedTransaction::firstOffset));
    ahead.addAll(
        environment.mutation.aborted(
            view.abortedTransactions(read.fetchOffset(), read.upToOffset())));
    Set<Long> aborting = new HashSet<>();
    ByteBuffer bytes = bytes(read);
    while (bytes.hasRemaining()) {
      RecordBatch batch = RecordBatch.at(bytes, bytes.position());
      bytes.position(bytes.position() + batch.sizeInBytes());
      while (!ahead.isEmpty() && ahead.element().firstOffset() <= batch.lastOffset()) {
        aborting.add(ahead.remove().producerId());
      }
      take(batch, aborting);
      position = batch.nextOffset();
    }
  }

  private void take(RecordBatch batch, Set<Long> aborting) {
    environment.observer.stored(partition.number(), batch.producerId(), batch.producerEpoch());
    if (batch.isControl()) {
      EndTransactionMarker marker = EndTransactionMarker.of(RecordIterator.toList(batch).get(0));
      if (marker.outcome() == ControlRecordType.ABORT) {
        aborting.remove(batch.producerId());
      }
    } else if (!aborting.contains(batch.producerId())) {
      for (LogRecord record : RecordIterator.toList(batch)) {
        String value = UTF_8.decode(Objects.requireNonNull(record.value()).duplicate()).toString();
        environment.observer.delivered(partition.number(), record.offset(), value);
      }
    }
  }

  private static ByteBuffer bytes(LogRead read) {
    try {
      return read.records().toByteBuffer();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } finally {
      read.records().release();
    }
  }
}
