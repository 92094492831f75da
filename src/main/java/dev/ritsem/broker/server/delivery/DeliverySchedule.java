package dev.ritsem.broker.server.delivery;

import dev.ritsem.base.limit.Shrinking;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The order in which the records of a delay partition are delivered. It learns of the records by
 * reading the partition from its start, and keeps the next ones in memory. If more wait, it reads
 * the partition again when these are delivered.
 *
 * <p>A record that arrives behind its due time may be ahead of the last delivered one in the order
 * of due times. Such <em>late</em> records come first, in the order of their offsets: only so can a
 * {@link DeliveredRecords} describe what was delivered. Not thread-safe; no I/O.
 */
final class DeliverySchedule {
  private final int waitingMax;
  private final int lateMax;
  private final TreeSet<WaitingRecord> waiting = new TreeSet<>();
  private final Deque<WaitingRecord> late = Shrinking.deque();
  private DeliveredRecords state;

  /** The next offset to read. */
  private long next;

  /** Records from this one on are not in memory; null if all are. */
  private @Nullable WaitingRecord horizon;

  /** The lowest offset of a record that is not in memory. */
  private long lowestDropped = Long.MAX_VALUE;

  /**
   * @param start the partition's first offset
   * @param waitingMax maximum number of records in memory
   * @param lateMax maximum number of late records, which stops the reading
   */
  DeliverySchedule(DeliveredRecords state, long start, int waitingMax, int lateMax) {
    this.state = state;
    this.next = start;
    this.waitingMax = waitingMax;
    this.lateMax = lateMax;
  }

  DeliveredRecords state() {
    return state;
  }

  /** The next offset to read. */
  long next() {
    return next;
  }

  /** Whether more records may be read now. */
  boolean mayRead() {
    return late.size() < lateMax;
  }

  /** A record was read. Records come in the order of their offsets. */
  void add(WaitingRecord read) {
    if (state.hasDelivered(read)) {
      return;
    }
    if (read.compareTo(state.last()) <= 0) {
      late.add(read);
    } else if (horizon == null || read.compareTo(horizon) < 0) {
      waiting.add(read);
      dropWaitingBeyond(waitingMax);
    } else {
      drop(read);
    }
  }

  /** Drops the latest records of each kind, which are read again later. Not during a read. */
  void keepAtMost(int records) {
    if (late.size() > records) {
      while (late.size() > records) {
        next = late.removeLast().offset();
      }
      // A state can only describe the delivery of records below the next offset.
      waiting.removeIf(record -> record.offset() >= next);
    }
    dropWaitingBeyond(records);
  }

  private void dropWaitingBeyond(int records) {
    while (waiting.size() > records) {
      drop(waiting.last());
      waiting.remove(waiting.last());
    }
  }

  /** How many records are in memory. */
  int size() {
    return waiting.size() + late.size();
  }

  private void drop(WaitingRecord dropped) {
    if (horizon == null || dropped.compareTo(horizon) < 0) {
      horizon = dropped;
    }
    lowestDropped = Math.min(lowestDropped, dropped.offset());
  }

  /** All records below this offset were read. */
  void readTo(long offset) {
    next = Math.max(next, offset);
  }

  /** Whether the partition has to be read again from its start, because records were dropped. */
  boolean mustReadAgain() {
    return waiting.isEmpty() && late.isEmpty() && horizon != null;
  }

  /** Starts to read the partition again. */
  void readAgain(long start) {
    horizon = null;
    lowestDropped = Long.MAX_VALUE;
    next = start;
  }

  /**
   * The records to deliver now, in order; empty if none is due.
   *
   * @param bytesMax maximum size, unless the first record is larger
   */
  List<WaitingRecord> due(long nowMs, int max, long bytesMax) {
    List<WaitingRecord> due = new ArrayList<>();
    long bytes = 0;
    if (next < state.end()) {
      return due; // an unknown record may come first
    }
    for (WaitingRecord record : late.isEmpty() ? waiting : late) {
      if (due.size() == max || (late.isEmpty() && record.dueMs() > nowMs)) {
        break;
      }
      bytes += record.bytes();
      if (bytes > bytesMax && !due.isEmpty()) {
        break;
      }
      due.add(record);
    }
    return due;
  }

  /** The state after the delivery of the first records that are due. */
  DeliveredRecords stateAfter(List<WaitingRecord> delivered) {
    if (late.isEmpty()) {
      return new DeliveredRecords(next, delivered.getLast());
    }
    long end =
        late.stream()
            .skip(delivered.size())
            .mapToLong(WaitingRecord::offset)
            .findFirst()
            .orElse(next);
    return new DeliveredRecords(end, state.last());
  }

  /** The first records that were due are delivered. */
  void delivered(List<WaitingRecord> delivered) {
    state = stateAfter(delivered);
    if (late.isEmpty()) {
      delivered.forEach(waiting::remove);
    } else {
      delivered.forEach(record -> late.remove());
    }
  }

  /** The due time of the next record; {@link Long#MAX_VALUE} if none is known. */
  long nextDueMs() {
    return waiting.isEmpty() ? Long.MAX_VALUE : waiting.first().dueMs();
  }

  /** The first offset that is still needed; records below it can be deleted. */
  long firstNeeded() {
    if (next < state.end()) {
      return 0;
    }
    long lowest = Math.min(next, lowestDropped);
    lowest = Math.min(lowest, late.isEmpty() ? next : late.getFirst().offset());
    return Math.min(lowest, waiting.stream().mapToLong(WaitingRecord::offset).min().orElse(lowest));
  }
}
