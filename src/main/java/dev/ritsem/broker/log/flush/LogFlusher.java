package dev.ritsem.broker.log.flush;

import dev.ritsem.broker.log.Log;
import dev.ritsem.broker.log.config.LogConfig;
import dev.ritsem.broker.log.disk.AtomicFile;
import dev.ritsem.broker.log.disk.Disk;
import dev.ritsem.broker.log.disk.LogFileNames;
import dev.ritsem.broker.log.read.PublishedView;
import dev.ritsem.broker.log.segment.IndexChecksums;
import dev.ritsem.broker.log.segment.Segment;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Flushes a log on any thread while the writer continues. Order: records; indexes and snapshots of
 * closed segments, and leader epochs; names in the directory; and only then the recovery point. So
 * everything below the recovery point is on disk.
 */
public final class LogFlusher {
  private final Disk disk;

  /** Held while waiting for the disk; never taken by the writer. */
  private final ReentrantLock flushing = new ReentrantLock();

  /** Linux reports a failed flush only once, so a later one proves nothing. Guarded by flushing. */
  private @Nullable IOException failure;

  // Guarded by this, for moments only: the writer moves the points back when it truncates, and a
  // flush that began before that must not move them on again.
  private long recoveryPoint;
  private long closedUpTo;
  private int truncations;

  /** Segments from this base on have names that may not survive a crash. */
  private long namesForcedUpTo = -1;

  /** Whether a file other than a segment has such a name. */
  private boolean hasNewName;

  private volatile boolean epochsChanged = true;
  private volatile long lastFlushMs;

  /**
   * @param closedUpTo base of a segment; those before it are on the disk with all that belongs to
   *     them
   */
  public LogFlusher(Disk disk, long recoveryPoint, long closedUpTo, long nowMs) {
    this.disk = disk;
    this.lastFlushMs = nowMs;
    this.recoveryPoint = recoveryPoint;
    this.closedUpTo = closedUpTo;
  }

  public synchronized long recoveryPoint() {
    return recoveryPoint;
  }

  /**
   * Base of a segment: those before it are on the disk with their indexes, and so is the producers'
   * state at this base. Only what lies before it may be deleted.
   */
  public synchronized long closedUpTo() {
    return closedUpTo;
  }

  /** Must be called before the caller takes the view to flush. */
  public synchronized int begin(long nowMs) {
    lastFlushMs = nowMs;
    return truncations;
  }

  /** See {@link Log#flushDue}. */
  public boolean isDue(PublishedView now, LogConfig config, long nowMs) {
    if (lacksClosedSegments(now)) {
      return true;
    }
    long unflushed = now.logEndOffset() - recoveryPoint();
    return unflushed > 0
        && (unflushed >= config.flushMessages()
            || (config.flushMs() < Long.MAX_VALUE && nowMs - lastFlushMs >= config.flushMs()));
  }

  /** Whether closed segments wait for a flush. */
  public boolean lacksClosedSegments(PublishedView now) {
    return now.segments().getLast().baseOffset() > closedUpTo();
  }

  /** See {@link Log#endOfFlushStep}. */
  public long endOfStep(PublishedView now, int closedSegmentsMax) {
    // After a truncation one segment below the recovery point is forced again, which is quick.
    int next = now.floor(Math.max(closedUpTo(), recoveryPoint())) + closedSegmentsMax;
    return next < now.segments().size() - 1
        ? now.segments().get(next).baseOffset()
        : Long.MAX_VALUE;
  }

  /**
   * The log was truncated: lowers the flushed offsets. Segments before the one that was cut have
   * not changed, and snapshots that the truncation has written are durable.
   *
   * @param baseBeforeCut base of the segment before the one that was cut, if there is one: a flush
   *     that ran meanwhile may have skipped the snapshot between the two
   */
  public synchronized void truncated(long logEndOffset, long baseBeforeCut) {
    truncations++;
    recoveryPoint = Math.min(recoveryPoint, logEndOffset);
    closedUpTo = Math.min(closedUpTo, baseBeforeCut);
    namesForcedUpTo = -1;
  }

  /** The log was emptied and begins at a later offset. */
  public synchronized void startedAt(long offset) {
    truncations++;
    recoveryPoint = offset;
    closedUpTo = offset;
    namesForcedUpTo = -1;
  }

  public synchronized void nameAdded() {
    hasNewName = true;
  }

  void epochsChanged() {
    epochsChanged = true;
  }

  /**
   * Waits until everything below an offset is on the disk, as far as the log has it.
   *
   * @param view the log's current view, taken after a call of {@link #begin}
   * @param begun the result of that call
   */
  public void flush(Path directory, PublishedView view, long upToOffset, int begun)
      throws IOException {
    long target = Math.min(upToOffset, view.logEndOffset());
    if (!isNeeded(view, target)) {
      return;
    }
    flushing.lock();
    try {
      if (!isNeeded(view, target)) {
        return;
      }
      requireNoFailure();
      forceSegments(directory, view, Math.min(recoveryPoint(), closedUpTo()), target);
      forceEpochs(directory);
      forceNames(directory, view, begun);
      advance(view, target, begun);
    } catch (IOException e) {
      failure = e;
      throw e;
    } finally {
      flushing.unlock();
    }
  }

  private void requireNoFailure() throws IOException {
    if (failure != null) {
      throw failure;
    }
  }

  /**
   * Forces everything for a clean shutdown: the remaining records, the files of the active segment,
   * and the names in the log's directory. {@link
   * dev.ritsem.broker.log.directory.LogDirectory#closeCleanly} forces the names of these
   * directories.
   *
   * @param view the last view of the log
   * @param snapshot the producers' state at the log end, or null if there are no producers; a lost
   *     one is rebuilt
   */
  public void close(Path directory, PublishedView view, @Nullable Path snapshot)
      throws IOException {
    flushing.lock();
    try {
      requireNoFailure();
      List<Segment> segments = view.segments();
      boolean records = view.logEndOffset() > recoveryPoint();
      for (int i = view.floor(Math.min(recoveryPoint(), closedUpTo())); i < segments.size(); i++) {
        Segment segment = segments.get(i);
        if (records) {
          segment.forceRecords();
        }
        segment.forceIndexes();
        forceFilesOfRoll(directory, i, segment);
      }
      forceEpochs(directory);
      // Without the checksums of the active segment, only that segment is read again.
      if (segments.size() > 1) {
        forceIndexChecksums(directory);
      }
      if (snapshot != null) {
        AtomicFile.force(disk, snapshot);
      }
      if (areNamesUnknown()) {
        forceIfPresent(directory.resolve(LogFileNames.PARTITION_METADATA));
      }
      disk.forceDirectory(directory);
      advance(view, view.logEndOffset(), truncations());
    } finally {
      flushing.unlock();
    }
  }

  private synchronized int truncations() {
    return truncations;
  }

  private synchronized boolean areNamesUnknown() {
    return namesForcedUpTo < 0;
  }

  private synchronized boolean isNeeded(PublishedView view, long target) {
    return target > recoveryPoint || newestBase(view, target) > closedUpTo;
  }

  /** Base of the last segment that begins at or before an offset. */
  private static long newestBase(PublishedView view, long target) {
    return view.segments().get(view.floor(target)).baseOffset();
  }

  private void forceSegments(Path directory, PublishedView view, long from, long target)
      throws IOException {
    List<Segment> segments = view.segments();
    for (int i = view.floor(from); i < segments.size(); i++) {
      Segment segment = segments.get(i);
      if (segment.baseOffset() > target) {
        break;
      }
      boolean closed = i < segments.size() - 1;
      try {
        segment.force(closed);
      } catch (NoSuchFileException e) {
        // Deleted meanwhile, by retention or with the log.
        continue;
      }
      forceFilesOfRoll(directory, i, segment);
    }
  }

  /** The files that were written when a segment began, unless an earlier flush has forced them. */
  private void forceFilesOfRoll(Path directory, int index, Segment segment) throws IOException {
    if (index > 0 && segment.baseOffset() > closedUpTo()) {
      forceIfPresent(
          LogFileNames.file(directory, segment.baseOffset(), LogFileNames.PRODUCER_SNAPSHOT));
      forceIndexChecksums(directory);
    }
  }

  /** Without them, the next start rebuilds all indexes. */
  public void forceIndexChecksums(Path directory) throws IOException {
    forceIfPresent(directory.resolve(IndexChecksums.FILE_NAME));
  }

  private void forceEpochs(Path directory) throws IOException {
    if (epochsChanged) {
      epochsChanged = false;
      forceIfPresent(directory.resolve(LogFileNames.LEADER_EPOCHS));
    }
  }

  private void forceNames(Path directory, PublishedView view, int begun) throws IOException {
    List<Segment> segments = view.segments();
    long newest = segments.getLast().baseOffset();
    boolean first;
    synchronized (this) {
      if (newest <= namesForcedUpTo && !hasNewName) {
        return;
      }
      hasNewName = false;
      first = namesForcedUpTo < 0;
    }
    if (first) {
      forceIfPresent(directory.resolve(LogFileNames.PARTITION_METADATA));
    }
    disk.forceDirectory(directory);
    Path parent = directory.getParent();
    if (first && parent != null) {
      disk.forceDirectory(parent);
    }
    synchronized (this) {
      namesForcedUpTo = truncations == begun ? newest : -1;
    }
  }

  private synchronized void advance(PublishedView view, long target, int begun) {
    if (truncations == begun) {
      recoveryPoint = Math.max(recoveryPoint, target);
      closedUpTo = Math.max(closedUpTo, newestBase(view, target));
    }
  }

  private void forceIfPresent(Path file) throws IOException {
    if (disk.exists(file)) {
      AtomicFile.force(disk, file);
    }
  }
}
