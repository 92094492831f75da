package dev.ritsem.metadata.quorum;

import dev.ritsem.log.disk.BrokenLogException;
import dev.ritsem.log.disk.Disk;
import dev.ritsem.metadata.quorum.JournalCommand.Event;
import dev.ritsem.metadata.quorum.JournalCommand.WriteEvents;
import dev.ritsem.metadata.quorum.LogStart.IdState;
import dev.ritsem.metadata.quorum.QuorumEntry.Kind;
import dev.ritsem.metadata.quorum.QuorumMessage.WriterId;
import dev.ritsem.metadata.quorum.VoterSegment.Found;
import dev.ritsem.metadata.quorum.VoterSegment.Name;
import dev.ritsem.metadata.quorum.VoterStateFile.VoterState;
import dev.ritsem.model.IdSource;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A voter's state on disk: its vote, and its log in segments. Entries are durable after {@link
 * #force}; other changes on return. Opening the log removes an incomplete last write.
 *
 * <p>Not thread-safe. A failed write leaves the log unchanged. After a failed force the content of
 * the disk is unknown, so all further operations fail until the log is opened again.
 */
final class VoterLog implements AutoCloseable {
  private final Disk disk;
  private final Path directory;
  private final int segmentBytes;
  private final VoterStateFile stateFile;
  private final LogStartFile startFile;

  /** Ordered by index; the last one is active. Never empty after opening. */
  private final List<VoterSegment> segments = new ArrayList<>();

  /** The positions of the entries, from {@code start.index()} without gaps. */
  private final List<Place> places = new ArrayList<>();

  /** The voter sets in the log, oldest first. */
  private final Deque<VoterSetAt> voterSets = new ArrayDeque<>();

  private VoterState state;
  private int generation;
  private LogStart start;

  /** The highest commit index stored with an entry; the actual one may be higher. */
  private long committedOnDisk;

  private boolean forceDue;
  private @Nullable BrokenLogException broken;

  private record Place(VoterSegment segment, int position, int sizeInBytes, int epoch) {}

  private record VoterSetAt(long index, VoterSet voterSet) {}

  private VoterLog(
      Disk disk,
      Path directory,
      int segmentBytes,
      VoterState state,
      LogStartFile startFile,
      LogStartFile.Content content) {
    this.disk = disk;
    this.directory = directory;
    this.segmentBytes = segmentBytes;
    this.stateFile = new VoterStateFile(disk, directory);
    this.state = state;
    this.startFile = startFile;
    this.generation = content.generation();
    this.start = content.start();
    this.committedOnDisk = start.index() - 1;
  }

  /**
   * Opens the log in a directory. Without a state file it starts empty, as a new incarnation.
   *
   * @param segmentBytes the size at which a new segment is started
   * @throws BrokenLogException if flushed data is corrupt
   */
  static VoterLog open(Disk disk, Path directory, IdSource ids, int segmentBytes)
      throws IOException {
    disk.createDirectories(directory);
    // It has the SCRAM keys of the users.
    disk.closeToOthers(directory);
    VoterStateFile votes = new VoterStateFile(disk, directory);
    VoterState state = votes.read();
    if (state == null) {
      for (Disk.Entry left : disk.list(directory)) {
        disk.delete(left.path());
      }
      disk.forceDirectory(directory);
      state = new VoterState(ids.nextUuid(), 0, null);
      votes.write(state);
    }
    LogStartFile starts = new LogStartFile(disk, directory);
    VoterLog log = new VoterLog(disk, directory, segmentBytes, state, starts, starts.read());
    log.recover();
    return log;
  }

  UUID incarnation() {
    return state.incarnation();
  }

  int currentEpoch() {
    return state.epoch();
  }

  @Nullable WriterId votedFor() {
    return state.writer();
  }

  LogStart start() {
    return start;
  }

  /** Index of the last entry; {@code start().index() - 1} if the log is empty. */
  long lastIndex() {
    return start.index() + places.size() - 1;
  }

  int lastEpoch() {
    return epochAt(lastIndex());
  }

  /**
   * The epoch of an entry.
   *
   * @param index from the one before the start to the last
   */
  int epochAt(long index) {
    return index == start.index() - 1 ? start.previousEpoch() : place(index).epoch();
  }

  /** The newest voter set in the log, committed or not. */
  VoterSet voterSet() {
    VoterSetAt newest = voterSets.peekLast();
    return newest == null ? start.voterSet() : newest.voterSet();
  }

  /** The highest commit index that was stored with an entry. */
  long committedOnDisk() {
    return committedOnDisk;
  }

  int segmentCount() {
    return segments.size();
  }

  /** Votes for a writer in an epoch; durable on return. */
  void vote(int epoch, WriterId writer) throws IOException {
    throwIfBroken();
    VoterState next = new VoterState(state.incarnation(), epoch, writer);
    stateFile.write(next);
    state = next;
  }

  /**
   * Reads entries in order.
   *
   * @param bytesMax reading stops after the payloads have reached this total size
   */
  List<QuorumEntry> read(long from, long to, int bytesMax) throws IOException {
    List<QuorumEntry> entries = new ArrayList<>();
    int bytes = 0;
    for (long index = from; index <= Math.min(to, lastIndex()) && bytes < bytesMax; index++) {
      Place place = place(index);
      QuorumEntry entry = place.segment().read(place.position(), place.sizeInBytes());
      bytes += entry.payloadBytes();
      entries.add(entry);
    }
    return entries;
  }

  /** Reads a whole command. */
  ByteBuffer command(JournalContents.Place place) throws IOException {
    return JournalContents.joined(
        read(place.firstIndex(), place.lastIndex(), Integer.MAX_VALUE).stream()
            .map(QuorumEntry::payload)
            .toList());
  }

  /**
   * Reads events in order.
   *
   * @param places of the events, by sequence number
   * @param bytesMax reading stops after the events have reached this total size
   */
  List<Event> events(SortedMap<Long, JournalContents.Place> places, int countMax, int bytesMax)
      throws IOException {
    List<Event> read = new ArrayList<>();
    long bytes = 0;
    JournalContents.Place decoded = null;
    List<Event> events = List.of();
    for (Map.Entry<Long, JournalContents.Place> at : places.entrySet()) {
      if (read.size() >= countMax || bytes >= bytesMax) {
        break;
      }
      if (!at.getValue().equals(decoded)) {
        decoded = at.getValue();
        events = ((WriteEvents) JournalCommand.decode(command(decoded))).events();
      }
      for (Event event : events) {
        if (event.sequenceNr() == at.getKey()) {
          read.add(event);
          bytes += event.bytes().remaining();
        }
      }
    }
    return read;
  }

  /**
   * Appends entries that follow the last one without gaps.
   *
   * @param committed the known commit index, stored with the entries
   */
  void append(List<QuorumEntry> entries, long committed) throws IOException {
    throwIfBroken();
    int bytes = entries.stream().mapToInt(VoterSegment::sizeOf).sum();
    if (last().sizeInBytes() > 0 && last().sizeInBytes() + bytes > segmentBytes) {
      force();
      last().seal();
      beginSegment(lastIndex() + 1);
    }
    ByteBuffer encoded = ByteBuffer.allocate(bytes);
    long index = lastIndex();
    int previousEpoch = lastEpoch();
    for (QuorumEntry entry : entries) {
      if (entry.index() != ++index || entry.epoch() < previousEpoch) {
        throw new IllegalArgumentException(
            "entry %d of epoch %d cannot follow entry %d of epoch %d"
                .formatted(entry.index(), entry.epoch(), index - 1, previousEpoch));
      }
      VoterSegment.encode(entry, previousEpoch, committed, encoded);
      previousEpoch = entry.epoch();
    }
    int position = last().append(encoded.flip());
    forceDue = true;
    for (QuorumEntry entry : entries) {
      position += indexed(entry, last(), position, VoterSegment.sizeOf(entry), committed);
    }
  }

  /** Removes the entries from an index on; durable on return. */
  void truncateFrom(long index) throws IOException {
    throwIfBroken();
    if (index > lastIndex()) {
      return;
    }
    Place first = place(index);
    try {
      // Newest first, before any other write: after a crash the log has no gap.
      while (last() != first.segment()) {
        segments.remove(segments.size() - 1).delete();
      }
      disk.forceDirectory(directory);
      first.segment().truncate(first.position());
    } catch (IOException e) {
      throw markBroken("a truncation failed", e);
    }
    places.subList(Math.toIntExact(index - start.index()), places.size()).clear();
    while (!voterSets.isEmpty() && voterSets.getLast().index() >= index) {
      voterSets.removeLast();
    }
  }

  /** Flushes all appended entries to disk. */
  void force() throws IOException {
    throwIfBroken();
    if (!forceDue) {
      return;
    }
    try {
      last().force();
    } catch (IOException e) {
      throw markBroken("a force failed", e);
    }
    forceDue = false;
  }

  /** Whether a segment can be deleted. */
  boolean isCutDue(long retainedFrom) {
    return segments.size() > 1 && segments.get(1).baseIndex() <= retainedFrom;
  }

  /**
   * Deletes the segments whose entries are no longer needed.
   *
   * @param retainedFrom entries from this index on are retained; all before it are committed
   * @param asOf index of the last entry that the summary covers
   * @param voterSet the newest committed voter set
   * @param ids the summary of each persistence id
   */
  void cut(long retainedFrom, long asOf, VoterSet voterSet, List<IdState> ids) throws IOException {
    throwIfBroken();
    int dropped = 0;
    while (dropped + 1 < segments.size() && segments.get(dropped + 1).baseIndex() <= retainedFrom) {
      dropped++;
    }
    if (dropped == 0) {
      return;
    }
    long index = segments.get(dropped).baseIndex();
    LogStart next = new LogStart(index, epochAt(index - 1), asOf, voterSet, ids);
    startFile.write(new LogStartFile.Content(generation, next));
    places.subList(0, Math.toIntExact(index - start.index())).clear();
    start = next;
    while (!voterSets.isEmpty() && voterSets.getFirst().index() < index) {
      voterSets.removeFirst();
    }
    for (; dropped > 0; dropped--) {
      segments.remove(0).delete();
    }
  }

  /** Replaces the log by an empty one with another start; durable on return. */
  void restartAt(LogStart newStart) throws IOException {
    throwIfBroken();
    try {
      startFile.write(new LogStartFile.Content(generation + 1, newStart));
    } catch (IOException e) {
      throw markBroken("the new start of the log could not be written", e);
    }
    generation++;
    start = newStart;
    committedOnDisk = newStart.index() - 1;
    places.clear();
    voterSets.clear();
    List<VoterSegment> old = List.copyOf(segments);
    segments.clear();
    forceDue = false;
    try {
      for (VoterSegment segment : old) {
        segment.delete();
      }
      beginSegment(newStart.index());
    } catch (IOException e) {
      throw markBroken("a new log could not be created", e);
    }
  }

  @Override
  public void close() throws IOException {
    try {
      if (broken == null) {
        force();
      }
    } finally {
      for (VoterSegment segment : segments) {
        segment.close();
      }
    }
  }

  private void recover() throws IOException {
    List<Name> names =
        disk.list(directory).stream()
            .map(entry -> Name.of(entry.name()))
            .filter(Objects::nonNull)
            .sorted()
            .toList();
    List<Name> own = new ArrayList<>();
    for (Name name : names) {
      if (name.generation() == generation && name.baseIndex() >= start.index()) {
        own.add(name);
      } else {
        disk.delete(directory.resolve(name.toString()));
      }
    }
    for (int i = 0; i < own.size(); i++) {
      recover(own.get(i), i == own.size() - 1);
    }
    if (segments.isEmpty()) {
      beginSegment(start.index());
    }
    // A killed process may have left data that is only in the page cache.
    forceDue = last().sizeInBytes() > 0;
    force();
  }

  private void recover(Name name, boolean isLast) throws IOException {
    if (name.baseIndex() != lastIndex() + 1) {
      throw new BrokenLogException(
          directory, "%s does not follow entry %d".formatted(name, lastIndex()), null);
    }
    VoterSegment segment = new VoterSegment(disk, directory, name);
    segments.add(segment);
    List<Found> found = new ArrayList<>();
    boolean whole = segment.recover(lastEpoch(), found);
    if (!whole && !isLast) {
      // A segment is flushed before the next one is created, so this is not an incomplete write.
      throw new BrokenLogException(directory, segment + " is corrupt", null);
    }
    for (Found entry : found) {
      indexed(entry.entry(), segment, entry.position(), entry.sizeInBytes(), entry.committed());
    }
    segment.seal();
  }

  /** Indexes an entry that was written or recovered, and returns its size. */
  private int indexed(
      QuorumEntry entry, VoterSegment segment, int position, int size, long committed) {
    places.add(new Place(segment, position, size, entry.epoch()));
    if (entry.kind() == Kind.VOTER_SET) {
      voterSets.addLast(new VoterSetAt(entry.index(), VoterSet.decode(entry.payload())));
    }
    committedOnDisk = Math.max(committedOnDisk, committed);
    return size;
  }

  private void beginSegment(long baseIndex) throws IOException {
    VoterSegment segment = new VoterSegment(disk, directory, new Name(generation, baseIndex));
    try {
      // The file's name must be durable before entries in it are acknowledged.
      disk.forceDirectory(directory);
    } catch (IOException e) {
      segment.close();
      throw e;
    }
    segments.add(segment);
  }

  private Place place(long index) {
    return places.get(Math.toIntExact(index - start.index()));
  }

  private VoterSegment last() {
    return segments.get(segments.size() - 1);
  }

  private BrokenLogException markBroken(String reason, IOException cause) {
    broken = new BrokenLogException(directory, reason, cause);
    return broken;
  }

  private void throwIfBroken() {
    if (broken != null) {
      throw broken;
    }
  }
}
