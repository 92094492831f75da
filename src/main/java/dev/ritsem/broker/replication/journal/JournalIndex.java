package dev.ritsem.broker.replication.journal;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The index of the journal's live entries: per persistence id the positions of its events, the
 * deleted range, and the highest sequence number. Built by applying all entries in the order of the
 * files.
 *
 * <p>Of two copies of an entry the later one counts. So a compaction may copy entries to the end of
 * the journal, and the first copies may still exist after a crash.
 */
final class JournalIndex {
  private final Map<String, Entries> entries = new HashMap<>();
  private long eventCount;

  /**
   * The place of a record.
   *
   * @param position where the record's batch begins in the segment
   * @param batchBytes size of that batch
   * @param index the record's place in the batch, from 0
   * @param recordCount how many records the batch has
   */
  record Location(
      JournalSegment segment, int position, int batchBytes, int index, int recordCount) {
    /** This record's part of its batch. */
    private long bytes() {
      return batchBytes / recordCount;
    }
  }

  private static final class Entries {
    /** The segments share this instance, because a recovery decodes one for each entry. */
    private final String persistenceId;

    private final EventLocations events = new EventLocations();
    private @Nullable Location deletion;
    private long deletedTo;

    /** At least {@code deletedTo} and the last event's number; never falls. */
    private long highestSequenceNr;

    private Entries(String persistenceId) {
      this.persistenceId = persistenceId;
    }
  }

  int persistenceIdCount() {
    return entries.size();
  }

  /** The heap that the events of all ids take here. */
  long heapBytes() {
    return eventCount * EventLocations.EVENT_BYTES;
  }

  /** The highest sequence number that an id was ever given; 0 for an id that wrote nothing. */
  long highestSequenceNr(String persistenceId) {
    Entries known = entries.get(persistenceId);
    return known == null ? 0 : known.highestSequenceNr;
  }

  long deletedTo(String persistenceId) {
    Entries known = entries.get(persistenceId);
    return known == null ? 0 : known.deletedTo;
  }

  List<String> persistenceIds() {
    return entries.keySet().stream().sorted().toList();
  }

  /**
   * Notes that an id has used the sequence numbers up to this one, even if their events are lost.
   */
  void reserve(String persistenceId, long sequenceNr) {
    Entries known = entries.computeIfAbsent(persistenceId, Entries::new);
    known.highestSequenceNr = Math.max(known.highestSequenceNr, sequenceNr);
  }

  /** Where the first events of a range lie, by sequence number. */
  Map<Long, Location> find(String persistenceId, long from, long to, int countMax) {
    Entries known = entries.get(persistenceId);
    return known == null ? Map.of() : known.events.find(from, to, countMax);
  }

  void apply(JournalEntry entry, Location location) {
    location.segment().persistenceIds().add(of(entry).persistenceId);
    switch (entry) {
      case JournalEntry.Event event -> apply(event, location);
      case JournalEntry.Deletion deletion -> apply(deletion, location);
    }
  }

  boolean contains(String persistenceId) {
    return entries.containsKey(persistenceId);
  }

  /** Removes an id, so that its entries are obsolete. */
  void remove(String persistenceId) {
    Entries removed = Objects.requireNonNull(entries.remove(persistenceId));
    removeEvents(removed, Long.MAX_VALUE);
    forget(removed.deletion);
  }

  /** Whether the record at this place is the one that counts. */
  boolean isLive(JournalEntry entry, Location location) {
    Entries known = entries.get(entry.persistenceId());
    if (known == null) {
      return false;
    }
    return entry instanceof JournalEntry.Event event
        ? location.equals(known.events.get(event.sequenceNr()))
        : location.equals(known.deletion);
  }

  private void apply(JournalEntry.Event event, Location location) {
    Entries known = of(event);
    known.highestSequenceNr = Math.max(known.highestSequenceNr, event.sequenceNr());
    if (event.sequenceNr() > known.deletedTo) {
      Location replaced = known.events.put(event.sequenceNr(), location);
      forget(replaced);
      eventCount += replaced == null ? 1 : 0;
      location.segment().addLiveBytes(location.bytes());
    }
  }

  private void apply(JournalEntry.Deletion deletion, Location location) {
    Entries known = of(deletion);
    known.highestSequenceNr = Math.max(known.highestSequenceNr, deletion.highestSequenceNr());
    known.deletedTo = Math.max(known.deletedTo, deletion.deletedTo());
    forget(known.deletion);
    known.deletion = location;
    location.segment().addLiveBytes(location.bytes());
    removeEvents(known, known.deletedTo);
  }

  private void removeEvents(Entries known, long toSequenceNr) {
    List<Location> removed = known.events.removeTo(toSequenceNr);
    removed.forEach(JournalIndex::forget);
    eventCount -= removed.size();
  }

  private Entries of(JournalEntry entry) {
    return entries.computeIfAbsent(entry.persistenceId(), Entries::new);
  }

  private static void forget(@Nullable Location location) {
    if (location != null) {
      location.segment().addLiveBytes(-location.bytes());
    }
  }
}
