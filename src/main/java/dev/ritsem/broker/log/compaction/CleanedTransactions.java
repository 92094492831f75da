package dev.ritsem.broker.log.compaction;

import dev.ritsem.broker.log.index.AbortedTransaction;
import dev.ritsem.wire.record.ControlRecordType;
import dev.ritsem.wire.record.EndTransactionMarker;
import dev.ritsem.wire.record.RecordBatch;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Tracks transactions while the batches of a log are read in order: which batches were aborted, and
 * which markers have no batch left. Aborted transactions come from a {@link MarkerScan}.
 */
final class CleanedTransactions {
  /** Aborted transactions that begin later. */
  private final PriorityQueue<AbortedTransaction> ahead =
      new PriorityQueue<>(Comparator.comparingLong(AbortedTransaction::firstOffset));

  /** Aborted transactions whose marker follows, by producer. */
  private final Map<Long, Aborted> aborted = new HashMap<>();

  /** Producers with a batch in a transaction that is committed later. */
  private final Set<Long> committing = new HashSet<>();

  private static final class Aborted {
    private final AbortedTransaction transaction;
    private boolean hasBatches;

    Aborted(AbortedTransaction transaction) {
      this.transaction = transaction;
    }
  }

  /**
   * How to clean a marker.
   *
   * @param decidesNothing whether no batch of its transaction is left
   * @param aborted the transaction, if it was aborted and batches of it were met
   */
  record Marker(boolean decidesNothing, @Nullable AbortedTransaction aborted) {
    private static final Marker NEEDED = new Marker(false, null);
    private static final Marker IDLE = new Marker(true, null);
  }

  /** Adds aborted transactions, before their first batch with records is processed. */
  void expect(List<AbortedTransaction> touching) {
    ahead.addAll(touching);
  }

  /** Processes a batch of records; returns whether it was aborted. */
  boolean isAborted(RecordBatch batch) {
    reach(batch.lastOffset());
    if (!batch.isTransactional()) {
      return false;
    }
    Aborted transaction = aborted.get(batch.producerId());
    if (transaction == null) {
      committing.add(batch.producerId());
      return false;
    }
    transaction.hasBatches = true;
    return true;
  }

  /**
   * Processes a control batch.
   *
   * @param marker its content, or null if it does not end a transaction
   */
  Marker meet(RecordBatch batch, @Nullable EndTransactionMarker marker) {
    reach(batch.lastOffset());
    if (marker == null) {
      return batch.isEmpty() ? Marker.IDLE : Marker.NEEDED;
    }
    if (marker.outcome() == ControlRecordType.COMMIT) {
      return committing.remove(batch.producerId()) ? Marker.NEEDED : Marker.IDLE;
    }
    Aborted transaction = aborted.remove(batch.producerId());
    return transaction != null && transaction.hasBatches
        ? new Marker(false, transaction.transaction)
        : Marker.IDLE;
  }

  private void reach(long offset) {
    for (AbortedTransaction next = ahead.peek();
        next != null && next.firstOffset() <= offset;
        next = ahead.peek()) {
      ahead.remove();
      aborted.putIfAbsent(next.producerId(), new Aborted(next));
    }
  }
}
