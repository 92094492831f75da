package dev.ritsem.broker.metadata.quorum;

import dev.ritsem.broker.metadata.quorum.JournalCommand.DeleteEvents;
import dev.ritsem.broker.metadata.quorum.JournalCommand.DeleteSnapshots;
import dev.ritsem.broker.metadata.quorum.JournalCommand.Event;
import dev.ritsem.broker.metadata.quorum.JournalCommand.SaveSnapshot;
import dev.ritsem.broker.metadata.quorum.JournalCommand.SnapshotKey;
import dev.ritsem.broker.metadata.quorum.JournalCommand.WriteEvents;
import dev.ritsem.broker.metadata.quorum.LogStart.IdState;
import dev.ritsem.broker.metadata.quorum.QuorumEntry.Kind;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * An index of the committed log entries: for each persistence id its events, deletions and
 * snapshots, with their positions in the log. Every voter applies the same entries in the same
 * order. The index also determines which entries must be retained.
 *
 * <p>A large command spans several entries. The first entry of the next command discards an
 * incomplete one.
 */
final class JournalContents {
  private final Map<String, Contents> ids = new HashMap<>();

  /** The number of retained events and snapshots per command, by the index of its first entry. */
  private final TreeMap<Long, Integer> retained = new TreeMap<>();

  private long applied;
  private VoterSet voterSet;

  /** The parts of an incomplete command; empty if there is none. */
  private final List<ByteBuffer> parts = new ArrayList<>();

  private long firstPart;

  /** Whether the first part of any command has been applied. */
  private boolean begun;

  private static final class Contents {
    private final TreeMap<Long, Place> events = new TreeMap<>();
    private final TreeMap<Long, Snapshot> snapshots = new TreeMap<>();
    private long deletedTo;

    /** At least {@code deletedTo} and the last event's sequence number; never decreases. */
    private long highestSequenceNr;
  }

  /** The range of entries that hold a command. */
  record Place(long firstIndex, long lastIndex) {}

  /** A saved snapshot and its position. */
  record Snapshot(SnapshotKey key, Place place) {}

  /** Creates the index of a log whose entries are not applied yet. */
  JournalContents(LogStart start) {
    applied = start.index() - 1;
    voterSet = start.voterSet();
    for (IdState state : start.ids()) {
      Contents contents = new Contents();
      contents.deletedTo = state.deletedTo();
      contents.highestSequenceNr = state.highestSequenceNr();
      ids.put(state.persistenceId(), contents);
    }
  }

  /** The newest committed voter set. */
  VoterSet voterSet() {
    return voterSet;
  }

  /** The highest sequence number ever written for an id; 0 if there is none. */
  long highestSequenceNr(String persistenceId) {
    Contents contents = ids.get(persistenceId);
    return contents == null ? 0 : contents.highestSequenceNr;
  }

  /** The positions of a range of events, by sequence number. */
  NavigableMap<Long, Place> events(String persistenceId, long from, long to) {
    Contents contents = ids.get(persistenceId);
    return contents == null || from > to
        ? new TreeMap<>()
        : contents.events.subMap(from, true, to, true);
  }

  /** An id's snapshots, newest first. */
  List<Snapshot> snapshots(String persistenceId) {
    Contents contents = ids.get(persistenceId);
    return contents == null ? List.of() : List.copyOf(contents.snapshots.descendingMap().values());
  }

  @Nullable Place snapshot(String persistenceId, SnapshotKey key) {
    Contents contents = ids.get(persistenceId);
    Snapshot found = contents == null ? null : contents.snapshots.get(key.sequenceNr());
    return found == null || !found.key().equals(key) ? null : found.place();
  }

  /** The index of the first entry that must be retained. */
  long retainedFrom() {
    long from = retained.isEmpty() ? applied + 1 : retained.firstKey();
    return parts.isEmpty() ? from : Math.min(from, firstPart);
  }

  /** The state of each id that must survive the deletion of its entries. */
  List<IdState> idStates() {
    return ids.entrySet().stream()
        .map(e -> new IdState(e.getKey(), e.getValue().deletedTo, e.getValue().highestSequenceNr))
        .toList();
  }

  /** Applies the next committed entry. */
  void apply(QuorumEntry entry) {
    if (entry.index() != applied + 1) {
      throw new IllegalStateException(
          "entry %s follows entry %s".formatted(entry.index(), applied));
    }
    applied = entry.index();
    switch (entry.kind()) {
      case VOTER_SET -> {
        voterSet = VoterSet.decode(entry.payload());
        // Only a new writer interrupts a command, and its voter set discards the incomplete one.
        parts.clear();
      }
      case WHOLE, FIRST -> begin(entry);
      case MIDDLE, LAST -> addPart(entry);
    }
  }

  private void begin(QuorumEntry entry) {
    parts.clear();
    begun = true;
    firstPart = entry.index();
    parts.add(entry.payload());
    if (entry.kind() == Kind.WHOLE) {
      complete(entry.index());
    }
  }

  private void addPart(QuorumEntry entry) {
    if (!begun) {
      // The log begins within a command that is no longer needed.
      return;
    }
    if (parts.isEmpty()) {
      throw new IllegalStateException(
          "entry %s continues a command that has no first part".formatted(entry.index()));
    }
    parts.add(entry.payload());
    if (entry.kind() == Kind.LAST) {
      complete(entry.index());
    }
  }

  private void complete(long lastIndex) {
    Place place = new Place(firstPart, lastIndex);
    JournalCommand command = JournalCommand.decode(joined(parts));
    parts.clear();
    Contents contents = ids.computeIfAbsent(command.persistenceId(), id -> new Contents());
    switch (command) {
      case WriteEvents write -> write.events().forEach(event -> add(contents, event, place));
      case DeleteEvents delete -> delete(contents, delete.toSequenceNr());
      case SaveSnapshot save ->
          replace(contents, save.key().sequenceNr(), new Snapshot(save.key(), place));
      case DeleteSnapshots delete -> {
        for (SnapshotKey key : delete.keys()) {
          Snapshot there = contents.snapshots.get(key.sequenceNr());
          if (there != null && there.key().equals(key)) {
            replace(contents, key.sequenceNr(), null);
          }
        }
      }
    }
  }

  private void add(Contents contents, Event event, Place place) {
    long sequenceNr = event.sequenceNr();
    contents.highestSequenceNr = Math.max(contents.highestSequenceNr, sequenceNr);
    if (sequenceNr > contents.deletedTo) {
      retain(place);
      release(contents.events.put(sequenceNr, place));
    }
  }

  private void delete(Contents contents, long toSequenceNr) {
    long to = Math.min(toSequenceNr, contents.highestSequenceNr);
    contents.deletedTo = Math.max(contents.deletedTo, to);
    NavigableMap<Long, Place> deleted = contents.events.headMap(to, true);
    deleted.values().forEach(this::release);
    deleted.clear();
  }

  private void replace(Contents contents, long sequenceNr, @Nullable Snapshot replacement) {
    Snapshot replaced;
    if (replacement == null) {
      replaced = contents.snapshots.remove(sequenceNr);
    } else {
      retain(replacement.place());
      replaced = contents.snapshots.put(sequenceNr, replacement);
    }
    release(replaced == null ? null : replaced.place());
  }

  private void retain(Place place) {
    retained.merge(place.firstIndex(), 1, Integer::sum);
  }

  private void release(@Nullable Place place) {
    if (place != null) {
      retained.computeIfPresent(
          place.firstIndex(), (first, count) -> count == 1 ? null : Integer.valueOf(count - 1));
    }
  }

  static ByteBuffer joined(List<ByteBuffer> parts) {
    if (parts.size() == 1) {
      return parts.get(0);
    }
    ByteBuffer whole = ByteBuffer.allocate(parts.stream().mapToInt(ByteBuffer::remaining).sum());
    parts.forEach(part -> whole.put(part.duplicate()));
    return whole.flip();
  }
}
