package dev.ritsem.simulation.invariant;

import dev.ritsem.simulation.invariant.StoredBatch.StoredRecord;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.LongPredicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The plain model of a compacted topic: the map that a read_committed consumer builds from it. */
public final class KeyValueState {

  /** The committed record with the highest offset of each key, which may be a tombstone. */
  private final Map<String, StoredRecord> newest = new TreeMap<>();

  private final Map<Long, List<StoredRecord>> openTransactions = new HashMap<>();

  private KeyValueState(CommittedLog log, long fromOffset, LongPredicate isPresent) {
    for (StoredBatch batch : log.batches()) {
      for (StoredRecord record : batch.records()) {
        if (record.offset() >= fromOffset && isPresent.test(record.offset())) {
          read(batch, record);
        }
      }
    }
  }

  /**
   * How the map of a reader that gets only some offsets differs from that of a reader of all
   * records that were ever committed; null if they are equal, or the topic is not compacted.
   *
   * @param fromOffset where both readers begin
   */
  public static @Nullable String difference(CommittedLog log, BitSet offsets, long fromOffset) {
    if (!log.isCompacted()) {
      return null;
    }
    KeyValueState expected = new KeyValueState(log, fromOffset, offset -> true);
    KeyValueState found = new KeyValueState(log, fromOffset, offset -> offsets.get((int) offset));
    return Stream.concat(expected.newest.keySet().stream(), found.newest.keySet().stream())
        .filter(key -> !Objects.equals(expected.get(key), found.get(key)))
        .findFirst()
        .map(key -> "a key has %s instead of %s".formatted(found.get(key), expected.get(key)))
        .orElse(null);
  }

  private void read(StoredBatch batch, StoredRecord record) {
    switch (batch.kind()) {
      case PLAIN -> put(record);
      case TRANSACTIONAL -> transactionOf(batch).add(record);
      case COMMIT_MARKER -> {
        transactionOf(batch).forEach(this::put);
        transactionOf(batch).clear();
      }
      case ABORT_MARKER -> transactionOf(batch).clear();
    }
  }

  private List<StoredRecord> transactionOf(StoredBatch batch) {
    return openTransactions.computeIfAbsent(batch.producerId(), id -> new ArrayList<>());
  }

  private void put(StoredRecord record) {
    newest.merge(record.key(), record, (one, other) -> one.offset() > other.offset() ? one : other);
  }

  private @Nullable StoredRecord get(String key) {
    StoredRecord record = newest.get(key);
    return record == null || record.tombstone() ? null : record;
  }
}
