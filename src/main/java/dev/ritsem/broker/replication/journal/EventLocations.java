package dev.ritsem.broker.replication.journal;

import dev.ritsem.broker.replication.journal.JournalIndex.Location;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Where the events of one persistence id lie, by sequence number. In arrays, which take a third of
 * a sorted map: every replica has up to two hundred events, also while it is idle.
 *
 * <p>Lost events leave gaps in the numbers, and a recovery meets the events that a compaction has
 * copied after newer ones.
 */
final class EventLocations {
  /** The heap for an event, with its part of the arrays' spare room. */
  static final int EVENT_BYTES = 32;

  /** The numbers in a {@link Location}. */
  private static final int FIELDS = 4;

  /** Full arrays grow by this part. */
  private static final int SPARE_PART = 8;

  private long[] sequenceNrs = {};
  private JournalSegment[] segments = {};
  private int[] fields = {};
  private int size;

  @Nullable Location get(long sequenceNr) {
    int at = search(sequenceNr);
    return at < 0 ? null : locationAt(at);
  }

  /** The first events of a range that includes both ends, in order. */
  Map<Long, Location> find(long from, long to, int countMax) {
    Map<Long, Location> found = new LinkedHashMap<>();
    int first = search(from);
    for (int at = first < 0 ? ~first : first;
        at < size && sequenceNrs[at] <= to && found.size() < countMax;
        at++) {
      found.put(sequenceNrs[at], locationAt(at));
    }
    return found;
  }

  /** Returns the location that is replaced, if any. */
  @Nullable Location put(long sequenceNr, Location location) {
    int at = search(sequenceNr);
    if (at >= 0) {
      Location replaced = locationAt(at);
      set(at, sequenceNr, location);
      return replaced;
    }
    makeRoomAt(~at);
    set(~at, sequenceNr, location);
    return null;
  }

  /** Removes and returns the events up to and including a sequence number. */
  List<Location> removeTo(long sequenceNr) {
    List<Location> removed = new ArrayList<>();
    for (int at = 0; at < size && sequenceNrs[at] <= sequenceNr; at++) {
      removed.add(locationAt(at));
    }
    size -= removed.size();
    copyToNewArrays(removed.size(), size);
    return removed;
  }

  /** The place of an event, or the complement of the place where it belongs. */
  private int search(long sequenceNr) {
    return Arrays.binarySearch(sequenceNrs, 0, size, sequenceNr);
  }

  private void makeRoomAt(int at) {
    if (size == sequenceNrs.length) {
      copyToNewArrays(0, size + size / SPARE_PART + 1);
    }
    int later = size - at;
    System.arraycopy(sequenceNrs, at, sequenceNrs, at + 1, later);
    System.arraycopy(segments, at, segments, at + 1, later);
    System.arraycopy(fields, at * FIELDS, fields, (at + 1) * FIELDS, later * FIELDS);
    size++;
  }

  private void copyToNewArrays(int from, int capacity) {
    int to = from + capacity;
    sequenceNrs = Arrays.copyOfRange(sequenceNrs, from, to);
    segments = Arrays.copyOfRange(segments, from, to);
    fields = Arrays.copyOfRange(fields, from * FIELDS, to * FIELDS);
  }

  private void set(int at, long sequenceNr, Location location) {
    sequenceNrs[at] = sequenceNr;
    segments[at] = location.segment();
    int field = at * FIELDS;
    fields[field++] = location.position();
    fields[field++] = location.batchBytes();
    fields[field++] = location.index();
    fields[field] = location.recordCount();
  }

  private Location locationAt(int at) {
    int field = at * FIELDS;
    return new Location(
        segments[at], fields[field++], fields[field++], fields[field++], fields[field]);
  }
}
