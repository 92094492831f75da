package dev.ritsem.broker.tier;

import dev.ritsem.base.OffsetRange;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** A set of offsets, stored as disjoint ranges. Not thread-safe. */
final class OffsetSet {
  /** The end of each range by its start; ranges neither overlap nor touch. */
  private final NavigableMap<Long, Long> ends = new TreeMap<>();

  /** Adds the offsets from the first up to, but not including, the second. */
  OffsetSet add(long from, long to) {
    if (from < to) {
      Map.Entry<Long, Long> before = ends.floorEntry(from);
      long start = before != null && before.getValue() >= from ? before.getKey() : from;
      long end = firstAbsentFrom(to);
      ends.subMap(start, end).clear();
      ends.put(start, end);
    }
    return this;
  }

  /** Adds the offsets of a range that are not in the given ones, which are in order. */
  void addExcept(long from, long to, List<OffsetRange> excluded) {
    long next = from;
    for (OffsetRange range : excluded) {
      add(next, Math.min(range.from(), to));
      next = range.to();
    }
    add(next, to);
  }

  /** The first offset at or after the given one that is not in the set. */
  long firstAbsentFrom(long offset) {
    Map.Entry<Long, Long> floor = ends.floorEntry(offset);
    return floor == null ? offset : Math.max(offset, floor.getValue());
  }

  /** The ranges between two offsets that are not in the set, in order. */
  List<OffsetRange> absent(long from, long to) {
    List<OffsetRange> absent = new ArrayList<>();
    for (long start = firstAbsentFrom(from); start < to; ) {
      Long next = ends.higherKey(start);
      long end = next == null ? to : Math.min(to, next);
      absent.add(new OffsetRange(start, end));
      start = firstAbsentFrom(end);
    }
    return absent;
  }

  /** The ranges in the set, in order. */
  List<OffsetRange> ranges() {
    return ends.entrySet().stream()
        .map(range -> new OffsetRange(range.getKey(), range.getValue()))
        .toList();
  }
}
