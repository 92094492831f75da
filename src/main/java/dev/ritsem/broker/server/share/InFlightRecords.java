package dev.ritsem.broker.server.share;

import dev.ritsem.broker.coordinator.share.DeliveryState;
import java.util.Collection;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The records in flight of one share partition, as ranges ordered by offset. Offsets without a
 * range have never been acquired. Invariant: ranges do not overlap, and none lies below the start
 * offset.
 */
final class InFlightRecords {
  private final NavigableMap<Long, InFlightRange> ranges = new TreeMap<>();

  /** The acquired ranges, so that those of one member are found without a search. */
  private final NavigableSet<Held> held =
      new TreeSet<>(Comparator.comparing(Held::memberId).thenComparingLong(Held::first));

  private long startOffset;

  /** No offset below it may be acquired; a hint that saves searching from the start. */
  private long searchFrom;

  private record Held(String memberId, long first) {
    static Held of(InFlightRange range) {
      return new Held(Objects.requireNonNull(range.memberId), range.first);
    }
  }

  InFlightRecords(long startOffset) {
    this.startOffset = startOffset;
    this.searchFrom = startOffset;
  }

  /** All records below are final, and the share coordinator knows it. */
  long startOffset() {
    return startOffset;
  }

  /** The offset after the last record in flight. */
  long endOffset() {
    return ranges.isEmpty() ? startOffset : ranges.lastEntry().getValue().last + 1;
  }

  /** How many offsets lie between start and end; finished ones in between count too. */
  long span() {
    return endOffset() - startOffset;
  }

  Collection<InFlightRange> all() {
    return ranges.values();
  }

  void add(InFlightRange range) {
    ranges.put(range.first, range);
  }

  /** A member acquires a range. */
  void hold(InFlightRange range, String memberId) {
    range.state = DeliveryState.ACQUIRED;
    range.memberId = memberId;
    held.add(Held.of(range));
  }

  /** Called before a range gets another state. */
  void endHolding(InFlightRange range) {
    if (range.state == DeliveryState.ACQUIRED) {
      held.remove(Held.of(range));
    }
  }

  /** A copy of the ranges that a member holds, in order. */
  List<InFlightRange> heldBy(String memberId) {
    return held.subSet(new Held(memberId, 0), new Held(memberId, Long.MAX_VALUE)).stream()
        .map(one -> Objects.requireNonNull(ranges.get(one.first())))
        .toList();
  }

  /** Adds offsets that are never delivered. A run of aborted batches takes one range. */
  void addArchived(long first, long last) {
    InFlightRange before = at(first - 1);
    if (before != null
        && before.state == DeliveryState.ARCHIVED
        && before.deliveryCount == 0
        && before.isSettled()) {
      before.last = last;
    } else {
      add(new InFlightRange(first, last, DeliveryState.ARCHIVED, (short) 0));
    }
  }

  /** The range that contains an offset, or null. */
  @Nullable InFlightRange at(long offset) {
    Map.Entry<Long, InFlightRange> floor = ranges.floorEntry(offset);
    return floor == null || floor.getValue().last < offset ? null : floor.getValue();
  }

  /** The first offset from here on that has a range; {@link Long#MAX_VALUE} if none has. */
  long nextRangeFrom(long offset) {
    Long next = ranges.ceilingKey(offset);
    return next == null ? Long.MAX_VALUE : next;
  }

  /** Splits ranges so that one begins at the offset, if any contains it. */
  void splitAt(long offset) {
    InFlightRange range = at(offset);
    if (range != null && range.first < offset) {
      InFlightRange tail = range.tail(offset);
      range.last = offset - 1;
      add(tail);
      if (tail.state == DeliveryState.ACQUIRED) {
        held.add(Held.of(tail));
      }
    }
  }

  /** The ranges that lie within two offsets, after splitting those at the borders. */
  Collection<InFlightRange> within(long first, long last) {
    splitAt(first);
    splitAt(last + 1);
    return ranges.subMap(first, true, last, true).values();
  }

  /** The first offset that may be acquired: never acquired before, or available again. */
  long firstAvailable() {
    long next = Math.max(searchFrom, startOffset);
    for (InFlightRange range = at(next); range != null; range = at(next)) {
      if (range.isAvailable()) {
        break;
      }
      next = range.last + 1;
    }
    searchFrom = next;
    return next;
  }

  /** An offset may be acquired again. */
  void becameAvailable(long offset) {
    searchFrom = Math.min(searchFrom, offset);
  }

  /** Where the unbroken run of final records ends that begins at the start offset. */
  long finalUpTo() {
    long end = startOffset;
    for (InFlightRange range = at(end); range != null && range.state.isFinal(); range = at(end)) {
      end = range.last + 1;
    }
    return end;
  }

  /** Moves the start offset up and removes all records below it. */
  void moveStart(long offset) {
    if (offset > startOffset) {
      splitAt(offset);
      ranges.headMap(offset, false).clear();
      startOffset = offset;
    }
  }

  /** Joins neighbours whose final state is stored, because it does not change any more. */
  void joinSettled() {
    InFlightRange before = null;
    for (Iterator<InFlightRange> all = ranges.values().iterator(); all.hasNext(); ) {
      InFlightRange range = all.next();
      if (before != null
          && before.isSettled()
          && range.isSettled()
          && before.last + 1 == range.first) {
        before.last = range.last;
        before.state = DeliveryState.ARCHIVED;
        all.remove();
      } else {
        before = range;
      }
    }
  }
}
