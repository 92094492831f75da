package dev.ritsem.broker.metadata.quorum;

import dev.ritsem.base.IdSource;
import dev.ritsem.broker.log.disk.BrokenLogException;
import dev.ritsem.broker.log.disk.Disk;
import dev.ritsem.broker.metadata.quorum.JournalCommand.Event;
import dev.ritsem.broker.metadata.quorum.JournalCommand.WriteEvents;
import dev.ritsem.broker.metadata.quorum.LogStart.IdState;
import dev.ritsem.broker.metadata.quorum.QuorumEntry.Kind;
import dev.ritsem.broker.metadata.quorum.QuorumMessage.StoredIndex;
import dev.ritsem.broker.metadata.quorum.QuorumMessage.WriterId;
import dev.ritsem.broker.metadata.quorum.VoterDirectory.Intact;
import dev.ritsem.broker.metadata.quorum.VoterDirectory.OnDamage;
import dev.ritsem.broker.metadata.quorum.VoterDirectory.Recovered;
import dev.ritsem.broker.metadata.quorum.VoterSegment.Found;
import dev.ritsem.broker.metadata.quorum.VoterSegment.Name;
import dev.ritsem.broker.metadata.quorum.VoterStateFile.VoterState;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A voter's state on disk: its vote, and its log in segments. Entries are durable after {@link
 * #force}; other changes on return. Opening the log removes an incomplete last write.
 *
 * <p>After damage the log is {@linkplain #isIncomplete incomplete}: it is a prefix of what it was,
 * and knows where it ended.
 *
 * <p>Not thread-safe. A failed write leaves the log unchanged. After a failed force the content of
 * the disk is unknown, so all further operations fail until the log is opened again.
 */
final class VoterLog implements AutoCloseable {
  private final Disk disk;
  private final Path directory;
  private final IdSource ids;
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

  /** The intact entries of damaged files; dropped when the log is complete again. */
  private SetAsideEntries setAside = new SetAsideEntries();

  /** The number of calls of {@link #verifyNextSegment}. */
  private int verified;

  private boolean forceDue;
  private @Nullable BrokenLogException broken;

  private record Place(VoterSegment segment, int position, int sizeInBytes, int epoch) {}

  private record VoterSetAt(long index, VoterSet voterSet) {}

  private VoterLog(
      Disk disk,
      Path directory,
      IdSource ids,
      int segmentBytes,
      VoterStateFile stateFile,
      Recovered recovered) {
    this.disk = disk;
    this.directory = directory;
    this.ids = ids;
    this.segmentBytes = segmentBytes;
    this.stateFile = stateFile;
    this.startFile = new LogStartFile(disk, directory);
    this.state = recovered.state();
    this.start = recovered.start().start();
  }

  /**
   * Opens a log that has no other copy.
   *
   * @throws DamagedJournalException if flushed data is damaged or missing
   */
  static VoterLog open(Disk disk, Path directory, IdSource ids, int segmentBytes)
      throws IOException {
    return open(disk, directory, ids, segmentBytes, OnDamage.FAIL);
  }

  /**
   * Opens the log in a directory. In an empty directory it starts as a new incarnation.
   *
   * @param segmentBytes the size at which a new segment is started
   */
  static VoterLog open(Disk disk, Path directory, IdSource ids, int segmentBytes, OnDamage onDamage)
      throws IOException {
    VoterDirectory.create(disk, directory);
    VoterStateFile stateFile = new VoterStateFile(disk, directory);
    Recovered recovered = new VoterDirectory(disk, directory, stateFile, onDamage).recover(ids);
    VoterLog log = new VoterLog(disk, directory, ids, segmentBytes, stateFile, recovered);
    try {
      log.load(recovered);
    } catch (IOException | RuntimeException e) {
      log.closeSegments();
      throw e;
    }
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

  LogEnd end() {
    return new LogEnd(lastEpoch(), lastIndex());
  }

  /**
   * The end that the log had when it was last flushed; after its present end if it is incomplete.
   */
  LogEnd flushedEnd() {
    return state.flushed();
  }

  /** Whether the log has lost entries that the voter may have confirmed. */
  boolean isIncomplete() {
    return end().isBefore(state.flushed());
  }

  /** What the other voters are known to have stored. */
  List<StoredIndex> others() {
    return state.others();
  }

  /** Durable with the next change of the state, {@link #verifyNextSegment} or {@link #close}. */
  void othersAre(List<StoredIndex> others) {
    state = state.withOthers(others);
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
    save(state.withVote(epoch, writer));
  }

  /** Continues as a new incarnation, which does not count until it is added; durable on return. */
  void renewIncarnation() throws IOException {
    save(state.withIncarnation(ids.nextUuid()));
  }

  /**
   * Checks one segment, each in turn, and rewrites the other files from memory if they differ.
   *
   * @throws DamagedJournalException if the segment is damaged
   */
  void verifyNextSegment() throws IOException {
    restoreSmallFiles();
    segments.get(Math.floorMod(verified++, segments.size())).verify(disk);
  }

  /**
   * Sets damaged segments aside while the log is open. After a failure the log must not be used
   * until another call has succeeded.
   */
  void repair() throws IOException {
    restoreSmallFiles();
    closeSegments();
    load(new VoterDirectory(disk, directory, stateFile, OnDamage.REPAIR).recover(ids));
  }

  private void restoreSmallFiles() throws IOException {
    throwIfBroken();
    stateFile.restore(state);
    startFile.restore(new LogStartFile.Content(generation, start));
  }

  /**
   * Extends an incomplete log towards its former end, with the intact entries of its damaged files
   * and with entries of another voter. These need not be committed: an entry is appended only after
   * the entry that it followed in its writer's log, and the end that the voter reports is
   * unchanged.
   *
   * @param offered by the end of the log that each one continues
   */
  void refill(Map<LogEnd, QuorumEntry> offered) throws IOException {
    while (isIncomplete() && lastIndex() < flushedEnd().index()) {
      Found own = setAside.after(end(), disk);
      QuorumEntry next = own == null ? offered.get(end()) : own.entry();
      if (next == null || next.epoch() > flushedEnd().epoch()) {
        break;
      }
      append(List.of(next), own == null ? 0 : own.committed());
    }
    // Entries that this voter had not confirmed yet may have been committed by the others.
    while (!isIncomplete()) {
      Found unconfirmed = setAside.after(end(), disk);
      if (unconfirmed == null) {
        break;
      }
      append(List.of(unconfirmed.entry()), unconfirmed.committed());
    }
    force();
    if (!isIncomplete()) {
      setAside = new SetAsideEntries();
    }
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
      QuorumEntry entry = place.segment().read(index, place.position(), place.sizeInBytes());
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
            "entry %s of epoch %s cannot follow entry %s of epoch %s"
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
    lowerFlushedEnd(new LogEnd(epochAt(index - 1), index - 1));
    Place first = place(index);
    try {
      // Newest first, before any other write: after a crash the log has no gap.
      while (last() != first.segment()) {
        segments.removeLast().delete();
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

  /**
   * Flushes all appended entries to disk, and then records the end of the log.
   *
   * @throws DamagedJournalException if they are in a file that was removed or replaced
   */
  void force() throws IOException {
    throwIfBroken();
    if (forceDue) {
      try {
        last().force();
      } catch (IOException e) {
        throw markBroken("an fsync failed", e);
      }
      if (!last().isInPlace()) {
        throw new DamagedJournalException(last().path(), "the file was changed while it was open");
      }
      forceDue = false;
    }
    if (state.flushed().isBefore(end())) {
      save(state.withFlushed(end()));
    }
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
    lowerFlushedEnd(new LogEnd(newStart.previousEpoch(), newStart.index() - 1));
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
        stateFile.restore(state);
      }
    } finally {
      closeSegments();
    }
  }

  private void closeSegments() throws IOException {
    for (VoterSegment segment : segments) {
      segment.close();
    }
  }

  private void load(Recovered recovered) throws IOException {
    state = recovered.state();
    generation = recovered.start().generation();
    start = recovered.start().start();
    committedOnDisk = start.index() - 1;
    setAside = recovered.setAside();
    segments.clear();
    places.clear();
    voterSets.clear();
    for (Intact intact : recovered.segments()) {
      segments.add(intact.segment());
      for (Found found : intact.entries()) {
        indexed(
            found.entry(),
            intact.segment(),
            found.position(),
            found.sizeInBytes(),
            found.committed());
      }
    }
    if (segments.isEmpty()) {
      beginSegment(start.index());
    }
    last().seal();
    // A killed process may have left data that is only in the page cache.
    forceDue = last().sizeInBytes() > 0;
    force();
  }

  private void save(VoterState next) throws IOException {
    throwIfBroken();
    stateFile.write(next);
    state = next;
  }

  /** Comes before the removal of entries, which a recovery would otherwise take for a loss. */
  private void lowerFlushedEnd(LogEnd next) throws IOException {
    if (!isIncomplete() && next.isBefore(state.flushed())) {
      save(state.withFlushed(next));
    }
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
    return segments.getLast();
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
