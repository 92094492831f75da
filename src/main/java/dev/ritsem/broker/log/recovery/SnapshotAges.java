package dev.ritsem.broker.log.recovery;

import dev.ritsem.broker.log.disk.Disk;
import dev.ritsem.broker.log.producer.ProducerState;
import dev.ritsem.broker.log.read.LogHistory;
import dev.ritsem.broker.log.segment.Segment;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;

/**
 * Remembers which records are an hour old, by a mark on the producer snapshot that follows them.
 * Producers expire early only by this evidence. It outlasts the process, so a replay that brings
 * them back can expire them again, and a truncation removes it with its records. The time of day
 * only decides which unmarked snapshots are kept. All methods block.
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
    if (snapshots.isConfirmed(logEndOffset)) {
      return;
    }
    try {
      long appendedMs = segments.getLast().lastModifiedMs();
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
   * the newest confirmed one, the newest that is an hour old, and some younger ones.
   */
  Set<Long> needed(NavigableSet<Long> stored, long logEndOffset) throws IOException {
    Set<Long> needed = bases();
    needed.add(logEndOffset);
    NavigableSet<Long> others = new TreeSet<>(stored.headSet(logEndOffset));
    others.removeAll(needed);
    for (long offset : others.descendingSet()) {
      if (snapshots.isConfirmed(offset)) {
        needed.add(offset);
        others.headSet(offset, true).clear();
        break;
      }
    }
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

  /**
   * Confirms the newest snapshot that follows only old records.
   *
   * @param oldBefore the monotonic clock shows that the records below this offset are an hour old
   * @return the offset of the newest confirmed snapshot, perhaps of an earlier run; 0 if there is
   *     none
   */
  public long confirmUpTo(long oldBefore, long logEndOffset) throws IOException {
    for (long offset : snapshots.offsets().headSet(logEndOffset, true).descendingSet()) {
      if ((offset <= oldBefore || snapshots.isConfirmed(offset))
          && snapshots.hasOriginal(offset, history)) {
        snapshots.confirm(offset);
        return offset;
      }
    }
    return 0;
  }

  /** A missing file is never old. */
  private long modifiedMs(long snapshotOffset) throws IOException {
    try {
      return disk.lastModifiedMs(snapshots.at(snapshotOffset));
    } catch (NoSuchFileException removed) {
      return hourAgoMs + hourMs;
    }
  }
}
