package dev.ritsem.broker.log;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The records appended to a compacted log, and what its readers may see. */
public final class KeyedModel {
  public final NavigableMap<Long, Written> records = new TreeMap<>();
  private final List<Transaction> transactions = new ArrayList<>();
  private final List<Sent> sent = new ArrayList<>();

  /**
   * @param value null for a tombstone
   * @param transaction null outside of one
   */
  public record Written(
      long offset,
      String key,
      @Nullable String value,
      long timestampMs,
      @Nullable Transaction transaction) {
    public boolean isAborted() {
      return transaction != null && transaction.isEnded() && transaction.aborted;
    }
  }

  /** A batch of a producer. */
  record Sent(long producerId, long lastOffset, int lastSequence) {}

  /** A transaction of one producer. */
  public static final class Transaction {
    final long producerId;
    final long firstOffset;
    private long markerOffset = Long.MAX_VALUE;
    private boolean aborted;

    Transaction(long producerId, long firstOffset) {
      this.producerId = producerId;
      this.firstOffset = firstOffset;
    }

    boolean isEnded() {
      return markerOffset != Long.MAX_VALUE;
    }
  }

  public @Nullable Transaction openTransaction(long producerId) {
    return transactions.stream()
        .filter(one -> one.producerId == producerId && !one.isEnded())
        .findFirst()
        .orElse(null);
  }

  public Transaction join(long producerId, long offset) {
    Transaction open = openTransaction(producerId);
    if (open == null) {
      open = new Transaction(producerId, offset);
      transactions.add(open);
    }
    return open;
  }

  public void end(Transaction transaction, long markerOffset, boolean aborted) {
    transaction.markerOffset = markerOffset;
    transaction.aborted = aborted;
  }

  public void sent(long producerId, long lastOffset, int lastSequence) {
    sent.add(new Sent(producerId, lastOffset, lastSequence));
  }

  /** The sequence of each producer's newest record. */
  public Map<Long, Integer> lastSequences() {
    Map<Long, Integer> last = new HashMap<>();
    sent.forEach(one -> last.put(one.producerId(), one.lastSequence()));
    return last;
  }

  /** The log ends there now. */
  public void truncateTo(long endOffset) {
    records.tailMap(endOffset, true).clear();
    sent.removeIf(one -> one.lastOffset() >= endOffset);
    transactions.removeIf(one -> one.firstOffset >= endOffset);
    for (Transaction one : transactions) {
      if (one.isEnded() && one.markerOffset >= endOffset) {
        one.markerOffset = Long.MAX_VALUE;
      }
    }
  }

  /** The first offset of an open transaction, or the given end. */
  public long lastStableOffset(long logEndOffset) {
    return transactions.stream()
        .filter(one -> !one.isEnded())
        .mapToLong(one -> one.firstOffset)
        .min()
        .orElse(logEndOffset);
  }

  /** The newest record of each key that a reader of committed data may see. */
  public Map<String, Written> newest(long lastStableOffset) {
    Map<String, Written> newest = new HashMap<>();
    for (Written record : records.headMap(lastStableOffset, false).values()) {
      if (!record.isAborted()) {
        newest.put(record.key(), record);
      }
    }
    return newest;
  }
}
