package dev.ritsem.broker.log.recovery;

import dev.ritsem.broker.log.disk.Disk;
import dev.ritsem.broker.log.producer.ProducerState;
import dev.ritsem.broker.log.read.LogHistory;
import dev.ritsem.broker.log.segment.Segment;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;

/**
 * Tells by the node's own clock which records are an hour old: no record before a producer snapshot
 * was written after the file's modification time. Producers expire early only by this evidence. It
 * outlasts the process, so a replay that brings them back can expire them again, and a truncation
 * removes it with its records. All methods block.
 */
public final class SnapshotAges {
  /** So many snapshots within segments are kept of an hour. */
  private static final int KEPT_PER_HOUR = 12;

  private final Disk disk;
  private final ProducerSnapshots snapshots;
  private final LogHistory history;
  private final long hourMs;
  private final long hourAgoMs;

  /**
   * @param hourMs the age that counts as an hour
   */
  public SnapshotAges(
      Disk disk, ProducerSnapshots snapshots, LogHistory history, long nowMs, long hourMs) {
    this.disk = disk;
    this.snapshots = snapshots;
    this.history = history;
    this.hourMs = hourMs;
    this.hourAgoMs = nowMs - hourMs;
  }

  /** Writes the snapshot at the log end, dated by the last append. Does not force it. */
  public void write(long logEndOffset, Collection<ProducerState> producers) throws IOException {
    List<Segment> segments = history.segments();
    snapshots.write(logEndOffset, history, producers);
    try {
      long appendedMs = segments.get(segments.size() - 1).lastModifiedMs();
      disk.setLastModifiedMs(snapshots.at(logEndOffset), appendedMs);
    } catch (NoSuchFileException removed) {
      // The snapshot keeps its own time, which is later.
      return;
    }
  }

  /** Sees to a snapshot at the log end, and removes earlier ones that are not needed any more. */
  public void note(long logEndOffset, Collection<ProducerState> producers) throws IOException {
    NavigableSet<Long> stored = snapshots.offsets();
    Set<Long> needed = needed(stored, logEndOffset);
    for (long offset : stored) {
      if (!needed.contains(offset)) {
        snapshots.remove(offset);
      }
    }
    if (!bases().contains(logEndOffset) && !snapshots.hasOriginal(logEndOffset, history)) {
      write(logEndOffset, producers);
    }
  }

  /**
   * The offsets whose snapshots must stay: the bases of segments, the log end, and of the others
   * the newest that is an hour old and some younger ones.
   */
  Set<Long> needed(NavigableSet<Long> stored, long logEndOffset) throws IOException {
    Set<Long> needed = bases();
    needed.add(logEndOffset);
    NavigableSet<Long> others = new TreeSet<>(stored.headSet(logEndOffset));
    others.removeAll(needed);
    long firstBase = history.firstBase();
    if (others.lower(firstBase) != null && modifiedMs(firstBase) <= hourAgoMs) {
      others.headSet(firstBase).clear();
    }
    Long newestOld = null;
    long nextMs = Long.MIN_VALUE;
    for (long offset : others) {
      long modifiedMs = modifiedMs(offset);
      if (modifiedMs <= hourAgoMs) {
        newestOld = offset;
      } else if (modifiedMs >= nextMs) {
        needed.add(offset);
        nextMs = modifiedMs + hourMs / KEPT_PER_HOUR;
      }
    }
    if (newestOld != null) {
      needed.add(newestOld);
    }
    return needed;
  }

  private Set<Long> bases() {
    Set<Long> bases = new HashSet<>();
    history.segments().forEach(segment -> bases.add(segment.baseOffset()));
    return bases;
  }

  /** An offset below which all records were written at least an hour ago; 0 if none is known. */
  public long oldBefore(long logEndOffset) throws IOException {
    long ofSegments = endOfOldSegments();
    for (long offset : snapshots.offsets().headSet(logEndOffset, true).descendingSet()) {
      if (offset > ofSegments
          && modifiedMs(offset) <= hourAgoMs
          && snapshots.hasOriginal(offset, history)) {
        return offset;
      }
    }
    return ofSegments;
  }

  /** A replay writes the snapshots between segments anew, so their own times may be too late. */
  private long endOfOldSegments() throws IOException {
    List<Segment> segments = history.segments();
    for (int next = segments.size() - 1; next > 0; next--) {
      if (modifiedMs(segments.get(next - 1).file().path()) <= hourAgoMs) {
        return segments.get(next).baseOffset();
      }
    }
    return 0;
  }

  private long modifiedMs(long snapshotOffset) throws IOException {
    return modifiedMs(snapshots.at(snapshotOffset));
  }

  /** A missing file is never old. */
  private long modifiedMs(Path file) throws IOException {
    try {
      return disk.lastModifiedMs(file);
    } catch (NoSuchFileException removed) {
      return hourAgoMs + hourMs;
    }
  }
}
