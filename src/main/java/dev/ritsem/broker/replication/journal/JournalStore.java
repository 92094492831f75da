package dev.ritsem.broker.replication.journal;

import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.log.disk.BrokenLogException;
import dev.ritsem.broker.log.disk.Disk;
import dev.ritsem.broker.replication.journal.JournalEntry.Deletion;
import dev.ritsem.broker.replication.journal.JournalEntry.Event;
import dev.ritsem.broker.replication.journal.JournalIndex.Location;
import dev.ritsem.broker.replication.journal.JournalScan.Found;
import dev.ritsem.wire.record.BatchBuilder;
import dev.ritsem.wire.record.Compression;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The files of the local journal: one log for all persistence ids, in segments of record batches. A
 * write is one batch, so it is stored completely or not at all. It is durable after {@link #force}.
 * Opening rebuilds the index ({@link JournalRecovery}), copies the intact entries of damaged
 * segments to the end of the log, and sets those segments aside.
 *
 * <p>A deletion is an entry too. When the journal has more obsolete than live bytes, {@link
 * #compact} copies the live entries of the segment with the most obsolete bytes to the end of the
 * log and deletes that segment. A crash in between changes nothing for readers. If all events of a
 * persistence id are deleted, one entry with its highest sequence number remains. A {@linkplain
 * #drop dropped} id takes heap until its last entry is gone, so many of them cause a compaction
 * too.
 *
 * <p>Not thread-safe. A failed write leaves the store unchanged, and the next write overwrites its
 * bytes. After a failed force, or once files are found damaged or missing, the store {@linkplain
 * #isBroken is broken} and must be opened again.
 */
final class JournalStore implements AutoCloseable {
  /** The largest write, all its events together. */
  static final int WRITE_BYTES_MAX = 16 * 1024 * 1024;

  /** Approximate size of the batches in which a compaction copies live records. */
  private static final int COPY_BATCH_BYTES = 64 * 1024;

  /** How many dropped ids may remain. An id counts once for each segment that contains it. */
  private static final int DROPPED_MAX = 10_000;

  /** A large journal tolerates this many per segment, so no segment is copied for fewer. */
  private static final int DROPPED_PER_SEGMENT_MAX = 256;

  /** The heap for an id in the index and the checkpoint. A dropped one needs it after a start. */
  private static final int ID_BYTES = 450;

  /** The heap for an id in each segment that contains it. */
  private static final int ID_IN_SEGMENT_BYTES = 50;

  private static final String CHECKPOINT_SUFFIX = "-checkpoint";

  /**
   * Where and how a journal is stored.
   *
   * @param directory of the segments. The checkpoint lies beside it, and so outlasts its removal
   * @param segmentBytes a segment that has reached this size is closed and a new one begun
   */
  record Parts(Disk disk, Path directory, Clock clock, int segmentBytes, JournalRepairs repairs) {}

  private final Disk disk;
  private final Path directory;
  private final Clock clock;
  private final int segmentBytes;
  private final JournalRepairs repairs;
  private final JournalCheckpoint checkpoint;
  private final JournalIndex index = new JournalIndex();

  /** The ids whose highest sequence number the next force writes to the checkpoint. */
  private final Set<String> unconfirmed = new TreeSet<>();

  /** In the order of their offsets; the last one is written to. Never empty once open. */
  private final List<JournalSegment> segments = new ArrayList<>();

  private long nextOffset;
  private boolean forceDue;
  private @Nullable BrokenLogException broken;

  private JournalStore(Parts parts, JournalCheckpoint checkpoint) {
    this.disk = parts.disk();
    this.directory = parts.directory();
    this.clock = parts.clock();
    this.segmentBytes = parts.segmentBytes();
    this.repairs = parts.repairs();
    this.checkpoint = checkpoint;
  }

  /** A stored event. */
  record StoredEvent(long sequenceNr, ByteBuffer bytes) {}

  /**
   * Opens and repairs the journal, or creates it.
   *
   * @param acknowledged the result of {@link #abandon} if this process has used the journal before;
   *     otherwise empty
   */
  static JournalStore open(Parts parts, Map<String, Long> acknowledged) throws IOException {
    Disk disk = parts.disk();
    Path directory = parts.directory();
    disk.createDirectories(directory);
    // It has the SCRAM keys of the users.
    disk.closeToOthers(directory);
    Path checkpoint = directory.resolveSibling(directory.getFileName() + CHECKPOINT_SUFFIX);
    JournalStore store = new JournalStore(parts, JournalCheckpoint.open(disk, checkpoint));
    try {
      disk.forceDirectory(Objects.requireNonNull(directory.getParent()));
      acknowledged.forEach(store.checkpoint::raise);
      store.recover();
    } catch (IOException | RuntimeException e) {
      store.closeFiles();
      throw e;
    }
    return store;
  }

  private void recover() throws IOException {
    for (String name : disk.list(directory).stream().map(Disk.Entry::name).sorted().toList()) {
      if (JournalSegment.isSegment(name)) {
        segments.add(new JournalSegment(disk, directory, JournalSegment.baseOffsetOf(name)));
      }
    }
    JournalRecovery recovery = new JournalRecovery(index, checkpoint.values());
    recovery.run(segments);
    nextOffset = recovery.nextOffset();
    if (!segments.isEmpty()) {
      // A process that was killed may have left bytes that only the page cache has.
      last().force();
    }
    unconfirmed.addAll(index.persistenceIds());
    segments.stream().filter(one -> !recovery.damaged().contains(one)).forEach(this::confirm);
    if (segments.isEmpty() || recovery.hasLostBytes()) {
      beginSegment();
    }
    repair(recovery);
  }

  /** A crash at any point leaves enough evidence for the next recovery to find the same losses. */
  private void repair(JournalRecovery recovery) throws IOException {
    for (JournalSegment segment : recovery.damaged()) {
      copyLive(segment.scan());
    }
    forceDue = true;
    force();
    for (JournalSegment segment : recovery.damaged()) {
      segments.remove(segment);
      segment.close();
      repairs.setAside(disk, segment.path());
      checkpoint.remove(segment.name());
    }
    for (String name : recovery.missing()) {
      if (recovery.wasNeeded(name)) {
        repairs.missing(directory.resolve(name));
      }
      checkpoint.remove(name);
    }
    confirm(last());
    checkpoint.force();
    if (checkpoint.wasDamaged() || recovery.checkpointLacksSegments()) {
      repairs.checkpointRebuilt(checkpoint.path());
    }
  }

  int persistenceIdCount() {
    return index.persistenceIdCount();
  }

  /** The heap for the live events and for all ids, including the dropped ones that remain. */
  long indexBytes() {
    long ids = Math.max(index.persistenceIdCount(), checkpoint.keyCount() - segments.size());
    long idsInSegments = segments.stream().mapToLong(one -> one.persistenceIds().size()).sum();
    return eventBytes() + (ids * ID_BYTES) + (idsInSegments * ID_IN_SEGMENT_BYTES);
  }

  /** The part of {@link #indexBytes} for the live events. */
  long eventBytes() {
    return index.heapBytes();
  }

  int segmentCount() {
    return segments.size();
  }

  long sizeInBytes() {
    return segments.stream().mapToLong(JournalSegment::sizeInBytes).sum();
  }

  long highestSequenceNr(String persistenceId) {
    return index.highestSequenceNr(persistenceId);
  }

  /**
   * Notes that an id has used the sequence numbers up to this one. Missing events count as lost.
   */
  void reserve(String persistenceId, long sequenceNr) {
    index.reserve(persistenceId, sequenceNr);
  }

  /** Writes events of one id as a whole. Durable after the next {@link #force} only. */
  void write(List<Event> events) throws IOException {
    append(events);
  }

  /** Deletes an id's events up to a sequence number. Durable after the next {@link #force} only. */
  void deleteTo(String persistenceId, long toSequenceNr) throws IOException {
    long highest = index.highestSequenceNr(persistenceId);
    long deletedTo = Math.min(toSequenceNr, highest);
    if (deletedTo > index.deletedTo(persistenceId)) {
      append(List.of(new Deletion(persistenceId, deletedTo, highest)));
    }
  }

  /**
   * Drops ids that are never used again. Entries that no compaction has removed yet are back after
   * the next start, until they are dropped again. So the checkpoint keeps an id until its last
   * entry is gone, or what is left would pass for an earlier state.
   */
  void drop(Predicate<String> isOver) {
    for (String id : index.persistenceIds()) {
      if (isOver.test(id)) {
        unconfirmed.remove(id);
        checkpoint.raise(id, index.highestSequenceNr(id));
        index.remove(id);
        forgetIfGone(id);
      }
    }
    segments.forEach(segment -> segment.countDropped(id -> !index.contains(id)));
  }

  private void forgetIfGone(String id) {
    if (!index.contains(id)
        && segments.stream().noneMatch(segment -> segment.persistenceIds().contains(id))) {
      checkpoint.remove(id);
    }
  }

  /**
   * Events of an id, in order. Lost events leave gaps in the sequence numbers.
   *
   * @param countMax how many to return at most
   * @param bytesMax no further event is added once the events have this many bytes together
   */
  List<StoredEvent> read(
      String persistenceId, long fromSequenceNr, long toSequenceNr, int countMax, int bytesMax) {
    List<StoredEvent> events = new ArrayList<>();
    Location batchAt = null;
    List<JournalEntry> batch = List.of();
    long bytes = 0;
    for (Map.Entry<Long, Location> found :
        index.find(persistenceId, fromSequenceNr, toSequenceNr, countMax).entrySet()) {
      if (bytes >= bytesMax) {
        break;
      }
      Location at = found.getValue();
      if (batchAt == null
          || batchAt.segment() != at.segment()
          || batchAt.position() != at.position()) {
        batch = readBatch(at);
        batchAt = at;
      }
      if (!(at.index() < batch.size()
          && batch.get(at.index()) instanceof Event event
          && event.persistenceId().equals(persistenceId)
          && event.sequenceNr() == found.getKey())) {
        throw breakDown(at.segment() + " is damaged at position " + at.position(), null);
      }
      events.add(new StoredEvent(event.sequenceNr(), event.bytes()));
      bytes += event.bytes().remaining();
    }
    return events;
  }

  private List<JournalEntry> readBatch(Location at) {
    try {
      return at.segment().readBatch(at.position(), at.batchBytes());
    } catch (IOException e) {
      throw breakDown(at.segment() + " cannot be read at position " + at.position(), e);
    }
  }

  /** Whether the store must be abandoned and opened again, which repairs it. */
  boolean isBroken() {
    return broken != null;
  }

  /** False if a file that is written to was removed, cut or replaced. */
  boolean isInPlace() throws IOException {
    return last().isInPlace() && checkpoint.isInPlace();
  }

  /** Whether a written entry is not durable yet. */
  boolean isForceDue() {
    return forceDue;
  }

  /** Makes everything written so far survive a crash of the machine. */
  void force() throws IOException {
    throwIfBroken();
    if (!forceDue) {
      return;
    }
    try {
      last().force();
    } catch (IOException e) {
      throw breakDown("an fsync failed", e);
    }
    if (!isInPlace()) {
      throw breakDown("its files were removed or replaced", null);
    }
    unconfirmed.forEach(id -> checkpoint.raise(id, index.highestSequenceNr(id)));
    unconfirmed.clear();
    confirm(last());
    checkpoint.force();
    forceDue = false;
  }

  /** The segment must be flushed. */
  private void confirm(JournalSegment segment) {
    checkpoint.raise(segment.name(), segment.sizeInBytes());
  }

  /**
   * Compacts one segment if the journal has more obsolete than live bytes, or too many dropped ids.
   *
   * @return whether a segment was deleted
   */
  boolean compact() throws IOException {
    JournalSegment emptiest = nextToCompact();
    if (emptiest == null) {
      return false;
    }
    if (emptiest == last()) {
      force();
      last().seal();
      beginSegment();
    }
    JournalScan scan = disk.exists(emptiest.path()) ? emptiest.scan() : null;
    if (scan == null || scan.intactBytes() < emptiest.sizeInBytes()) {
      throw breakDown(emptiest + " is damaged or missing", null);
    }
    copyLive(scan);
    // Only now may the first copies go: the second ones are on disk.
    force();
    checkpoint.set(emptiest.name(), 0);
    checkpoint.force();
    segments.remove(emptiest);
    emptiest.delete();
    disk.forceDirectory(directory);
    checkpoint.remove(emptiest.name());
    emptiest.persistenceIds().forEach(this::forgetIfGone);
    return true;
  }

  private @Nullable JournalSegment nextToCompact() {
    long live = segments.stream().mapToLong(JournalSegment::liveBytes).sum();
    if (sizeInBytes() - live > Math.max(segmentBytes, live)) {
      return Collections.max(
          segments, Comparator.comparingLong(s -> s.sizeInBytes() - s.liveBytes()));
    }
    long dropped = segments.stream().mapToLong(JournalSegment::droppedCount).sum();
    return dropped > Math.max(DROPPED_MAX, (long) DROPPED_PER_SEGMENT_MAX * segments.size())
        ? Collections.max(segments, Comparator.comparingLong(JournalSegment::droppedCount))
        : null;
  }

  @Override
  public void close() throws IOException {
    try {
      if (broken == null) {
        force();
      }
    } finally {
      closeFiles();
    }
  }

  /** Closes the files without a flush, and returns what {@link #open} must find in them. */
  Map<String, Long> abandon() throws IOException {
    closeFiles();
    return checkpoint.values();
  }

  private void closeFiles() throws IOException {
    checkpoint.close();
    for (JournalSegment segment : segments) {
      segment.close();
    }
  }

  private void copyLive(JournalScan scan) throws IOException {
    List<JournalEntry> copies = new ArrayList<>();
    int bytes = 0;
    for (Found found : scan.entries()) {
      if (index.isLive(found.entry(), found.location())) {
        copies.add(found.entry());
        bytes += found.location().batchBytes() / found.location().recordCount();
      }
      if (bytes >= COPY_BATCH_BYTES) {
        append(copies);
        copies.clear();
        bytes = 0;
      }
    }
    if (!copies.isEmpty()) {
      append(copies);
    }
  }

  private void append(List<? extends JournalEntry> entries) throws IOException {
    throwIfBroken();
    ByteBuffer batch;
    try (BatchBuilder builder = new BatchBuilder(Compression.NONE)) {
      long nowMs = clock.nowMs();
      builder.baseOffset(nextOffset);
      entries.forEach(e -> builder.append(nowMs, e.recordKey(), e.recordValue(), List.of()));
      batch = builder.build();
    }
    int batchBytes = batch.remaining();
    if (last().sizeInBytes() > 0 && last().sizeInBytes() + batchBytes > segmentBytes) {
      force();
      last().seal();
      beginSegment();
    }
    int position = last().append(batch);
    forceDue = true;
    nextOffset += entries.size();
    for (int i = 0; i < entries.size(); i++) {
      unconfirmed.add(entries.get(i).persistenceId());
      index.apply(entries.get(i), new Location(last(), position, batchBytes, i, entries.size()));
    }
  }

  private void beginSegment() throws IOException {
    JournalSegment segment = new JournalSegment(disk, directory, nextOffset);
    try {
      // The file's name must be durable before events in it are acknowledged.
      disk.forceDirectory(directory);
      confirm(segment);
      checkpoint.force();
    } catch (IOException e) {
      segment.close();
      throw e;
    }
    segments.add(segment);
  }

  private BrokenLogException breakDown(String reason, @Nullable Throwable cause) {
    BrokenLogException failure = new BrokenLogException(directory, reason, cause);
    broken = failure;
    return failure;
  }

  private JournalSegment last() {
    return segments.getLast();
  }

  private void throwIfBroken() {
    if (broken != null) {
      throw broken;
    }
  }
}
