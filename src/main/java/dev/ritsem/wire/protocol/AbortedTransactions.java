package dev.ritsem.wire.protocol;

import dev.ritsem.wire.record.ControlRecordType;
import dev.ritsem.wire.record.LogRecord;
import dev.ritsem.wire.record.RecordBatch;
import dev.ritsem.wire.record.RecordIterator;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import org.apache.kafka.common.message.FetchResponseData.AbortedTransaction;
import org.jspecify.annotations.Nullable;

/**
 * The aborted transactions of a fetch response, as a filter of its batches (KIP-98). Not
 * thread-safe.
 */
public final class AbortedTransactions {
  private final Queue<AbortedTransaction> later =
      new PriorityQueue<>(Comparator.comparingLong(AbortedTransaction::firstOffset));

  /** The producers whose transaction at the present batch was aborted. */
  private final Set<Long> producers = new HashSet<>();

  /**
   * @param transactions of a partition in the response; null if uncommitted records were requested
   */
  public AbortedTransactions(@Nullable List<AbortedTransaction> transactions) {
    if (transactions != null) {
      later.addAll(transactions);
    }
  }

  /**
   * Whether a batch has no records for consumers: it is aborted, or a marker. Called for each
   * batch, in order.
   */
  public boolean leaveOut(RecordBatch batch) {
    while (!later.isEmpty() && later.element().firstOffset() <= batch.lastOffset()) {
      producers.add(later.remove().producerId());
    }
    if (batch.isControl()) {
      if (producers.contains(batch.producerId()) && isAbortMarker(batch)) {
        producers.remove(batch.producerId());
      }
      return true;
    }
    return batch.isTransactional() && producers.contains(batch.producerId());
  }

  private static boolean isAbortMarker(RecordBatch batch) {
    return RecordIterator.toList(batch).stream()
        .map(LogRecord::key)
        .anyMatch(key -> key != null && ControlRecordType.of(key) == ControlRecordType.ABORT);
  }
}
