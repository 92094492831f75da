package dev.ritsem.broker.server.share;

import dev.ritsem.base.limit.Shrinking;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The unfinished records of a share partition by key, for groups whose records of one key are
 * delivered in order. The first record of each key may be acquired; the next one only when the
 * first is finished and the share coordinator has stored that. Otherwise a new leader could deliver
 * the first one again after the next. Records without a key do not wait for each other.
 *
 * <p>Invariants: a queue has the unfinished records below {@link #end} with its key, in order; only
 * first records of queues are ready or acquired.
 */
final class KeyOrder {
  private final Map<Integer, Waiting> byKey = Shrinking.map();
  private final NavigableMap<Long, Waiting> unfinished = new TreeMap<>();

  /** Records that may be acquired. */
  private final NavigableSet<Long> ready = new TreeSet<>();

  private long end;

  /**
   * The unfinished records of a key.
   *
   * @param keyHash null for a record without a key, which has a queue of its own
   */
  private record Waiting(@Nullable Integer keyHash, Deque<Long> offsets) {}

  /**
   * The key of a record.
   *
   * @param keyHash null without a key. Keys with the same hash are treated as one
   */
  record RecordKey(long offset, @Nullable Integer keyHash) {}

  KeyOrder(long startOffset) {
    this.end = startOffset;
  }

  /** The keys of the records from here on are not known yet. */
  long end() {
    return end;
  }

  /** The keys of all unfinished records below this offset have been added. */
  void knownTo(long offset) {
    end = Math.max(end, offset);
  }

  /** Adds an unfinished record; in the order of their offsets. */
  void add(RecordKey record) {
    Integer hash = record.keyHash();
    Waiting queue =
        hash == null
            ? new Waiting(null, new ArrayDeque<>(1))
            : byKey.computeIfAbsent(hash, first -> new Waiting(hash, Shrinking.deque()));
    queue.offsets().add(record.offset());
    unfinished.put(record.offset(), queue);
    if (queue.offsets().size() == 1) {
      ready.add(record.offset());
    }
  }

  /** The number of unfinished records. */
  int size() {
    return unfinished.size();
  }

  /** The first record that may be acquired; null if there is none. */
  @Nullable Long firstReady() {
    return ready.isEmpty() ? null : ready.first();
  }

  /** The records between two offsets that may be acquired, in order. */
  List<Long> ready(long first, long last) {
    return List.copyOf(ready.subSet(first, true, last, true));
  }

  void acquired(long offset) {
    ready.remove(offset);
  }

  /** Acquired records have become available again, and are still the first ones of their keys. */
  void released(long first, long last) {
    ready.addAll(unfinished.subMap(first, true, last, true).keySet());
  }

  /** Records need no further delivery, and a new leader will know it. */
  void finished(long first, long last) {
    NavigableMap<Long, Waiting> finished = unfinished.subMap(first, true, last, true);
    finished.forEach((offset, queue) -> {
      ready.remove(offset);
      boolean wasFirst = offset.equals(queue.offsets().peekFirst());
      queue.offsets().remove(offset);
      Long next = queue.offsets().peekFirst();
      if (next == null) {
        if (queue.keyHash() != null) {
          byKey.remove(queue.keyHash());
        }
      } else if (wasFirst) {
        ready.add(next);
      }
    });
    finished.clear();
  }
}
