package dev.ritsem.replication.journal;

import dev.ritsem.log.disk.BrokenLogException;
import dev.ritsem.log.disk.Disk;
import dev.ritsem.model.Clock;
import dev.ritsem.record.BatchBuilder;
import dev.ritsem.record.Compression;
import dev.ritsem.record.LogRecord;
import dev.ritsem.record.RecordBatch;
import dev.ritsem.record.RecordIterator;
import dev.ritsem.replication.journal.JournalEntry.Deletion;
import dev.ritsem.replication.journal.JournalEntry.Event;
import dev.ritsem.replication.journal.JournalIndex.Location;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The files of the local journal: one log for all persistence ids, in segments of record batches. A
 * write is one batch, so it is stored completely or not at all. It is durable after {@link #force}.
 * Opening removes an incomplete last write and rebuilds the index from the segments.
 *
 * <p>A deletion is an entry too. When the journal has more obsolete than live bytes, {@link
 * #compact} copies the live entries of the segment with the most obsolete bytes to the end of the
 * log and deletes that segment. A crash in between changes nothing for readers. If all events of a
 * persistence id are deleted, one entry with its highest sequence number remains.
 *
 * <p>Not thread-safe. A failed write leaves the store unchanged, and the next write overwrites its
 * bytes. After a failed force the content of the disk is unknown, so all further operations fail
 * until the store is opened again.
 */
final class JournalStore implements AutoCloseable {
  /** The largest write, all its events together. */
  static final int WRITE_BYTES_MAX = 16 * 1024 * 1024;

  /** Approximate size of the batches in which a compaction copies live records. */
  private static final int COPY_BATCH_BYTES = 64 * 1024;

  private final Disk disk;
  private final Path directory;
  private final Clock clock;
  private final int segmentBytes;
  private final JournalIndex index = new JournalIndex();

  /** In the order of their offsets; the last one is written to. Never empty once open. */
  private final List<JournalSegment> segments = new ArrayList<>();

  private long nextOffset;
  private boolean forceDue;
  private @Nullable BrokenLogException broken;

  private JournalStore(Disk disk, Path directory, Clock clock, int segmentBytes) {
    this.disk = disk;
    this.directory = directory;
    this.clock = clock;
    this.segmentBytes = segmentBytes;
  }

  /** A stored event. */
  record StoredEvent(long sequenceNr, ByteBuffer bytes) {}

  /**
   * Opens the journal in a directory, or creates it.
   *
   * @param segmentBytes a segment that has reached this size is closed and a new one begun
   * @throws BrokenLogException if a segment other than the last is damaged
   */
  static JournalStore open(Disk disk, Path directory, Clock clock, int segmentBytes)
      throws IOException {
    JournalStore store = new JournalStore(disk, directory, clock, segmentBytes);
    disk.createDirectories(directory);
    // It has the SCRAM keys of the users.
    disk.closeToOthers(directory);
    long[] baseOffsets =
        disk.list(directory).stream()
            .map(Disk.Entry::name)
            .filter(JournalSegment::isSegment)
            .mapToLong(JournalSegment::baseOffsetOf)
            .sorted()
            .toArray();
    try {
      for (long baseOffset : baseOffsets) {
        store.recover(baseOffset, baseOffset == baseOffsets[baseOffsets.length - 1]);
      }
      if (store.segments.isEmpty()) {
        store.beginSegment();
      }
    } catch (IOException e) {
      for (JournalSegment segment : store.segments) {
        segment.close();
      }
      throw e;
    }
    // A process that was killed may have left bytes that only the page cache has.
    store.forceDue = store.last().sizeInBytes() > 0;
    return store;
  }

  int persistenceIdCount() {
    return index.persistenceIdCount();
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
   * Drops ids that are never used again, with their highest sequence numbers. Nothing is written:
   * entries that no compaction has removed yet are back after the next start, until they are
   * dropped again.
   */
  void drop(Predicate<String> isOver) {
    index.removeIf(isOver);
  }

  /**
   * Events of an id, in order.
   *
   * @param countMax how many to return at most
   * @param bytesMax no further event is added once the events have this many bytes together
   */
  List<StoredEvent> read(
      String persistenceId, long fromSequenceNr, long toSequenceNr, int countMax, int bytesMax)
      throws IOException {
    List<StoredEvent> events = new ArrayList<>();
    Location batchAt = null;
    List<LogRecord> batch = List.of();
    long bytes = 0;
    for (Location at : index.find(persistenceId, fromSequenceNr, toSequenceNr, countMax)) {
      if (bytes >= bytesMax) {
        break;
      }
      if (batchAt == null
          || batchAt.segment() != at.segment()
          || batchAt.position() != at.position()) {
        batch = RecordIterator.toList(at.segment().readBatch(at.position(), at.batchBytes()));
        batchAt = at;
      }
      if (JournalEntry.of(batch.get(at.index())) instanceof Event event) {
        events.add(new StoredEvent(event.sequenceNr(), event.bytes()));
        bytes += event.bytes().remaining();
      }
    }
    return events;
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
      broken = new BrokenLogException(directory, "an fsync failed", e);
      throw broken;
    }
    forceDue = false;
  }

  /**
   * Compacts one segment if the journal has more obsolete than live bytes.
   *
   * @return whether a segment was deleted
   */
  boolean compact() throws IOException {
    long live = segments.stream().mapToLong(JournalSegment::liveBytes).sum();
    if (sizeInBytes() - live <= Math.max(segmentBytes, live)) {
      return false;
    }
    JournalSegment emptiest =
        Collections.max(segments, Comparator.comparingLong(s -> s.sizeInBytes() - s.liveBytes()));
    if (emptiest == last()) {
      force();
      last().seal();
      beginSegment();
    }
    copyLive(emptiest);
    // Only now may the first copies go: the second ones are on disk.
    force();
    segments.remove(emptiest);
    emptiest.delete();
    return true;
  }

  @Override
  public void close() throws IOException {
    try {
      if (broken == null) {
        force();
      }
    } finally {
      for (JournalSegment segment : segments) {
        segment.close();
      }
    }
  }

  private void copyLive(JournalSegment segment) throws IOException {
    List<JournalEntry> copies = new ArrayList<>();
    int bytes = 0;
    for (Found found : walk(segment, segment.readAll())) {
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
      index.apply(entries.get(i), new Location(last(), position, batchBytes, i, entries.size()));
    }
  }

  private void beginSegment() throws IOException {
    JournalSegment segment = new JournalSegment(disk, directory, nextOffset);
    try {
      // The file's name must be durable before events in it are acknowledged.
      disk.forceDirectory(directory);
    } catch (IOException e) {
      segment.close();
      throw e;
    }
    segments.add(segment);
  }

  private void recover(long baseOffset, boolean isLast) throws IOException {
    JournalSegment segment = new JournalSegment(disk, directory, baseOffset);
    segments.add(segment);
    nextOffset = baseOffset;
    ByteBuffer bytes = segment.readAll();
    int validBytes = 0;
    for (Found found : walk(segment, bytes)) {
      index.apply(found.entry(), found.location());
      validBytes = found.location().position() + found.location().batchBytes();
      nextOffset = found.nextOffset();
    }
    if (!isLast && validBytes < bytes.limit()) {
      // A segment is flushed before the next one is created, so this is not an incomplete write.
      throw new BrokenLogException(
          directory, "%s is damaged at position %d".formatted(segment, validBytes), null);
    }
    segment.recovered(validBytes);
    segment.seal();
  }

  /** A record on a walk. */
  private record Found(JournalEntry entry, Location location, long nextOffset) {}

  /** The records of a segment's valid batches, up to the first that is not. */
  private static List<Found> walk(JournalSegment segment, ByteBuffer bytes) {
    List<Found> all = new ArrayList<>();
    int position = 0;
    long expected = segment.baseOffset();
    while (RecordBatch.fits(bytes, position)) {
      RecordBatch batch = RecordBatch.at(bytes, position);
      if (batch.magic() != RecordBatch.MAGIC_V2
          || batch.baseOffset() != expected
          || !batch.hasValidCrc()) {
        break;
      }
      expected = batch.nextOffset();
      List<LogRecord> records = RecordIterator.toList(batch);
      for (int i = 0; i < records.size(); i++) {
        Location at = new Location(segment, position, batch.sizeInBytes(), i, records.size());
        all.add(new Found(JournalEntry.of(records.get(i)), at, expected));
      }
      position += batch.sizeInBytes();
    }
    return all;
  }

  private JournalSegment last() {
    return segments.get(segments.size() - 1);
  }

  private void throwIfBroken() {
    if (broken != null) {
      throw broken;
    }
  }
}
