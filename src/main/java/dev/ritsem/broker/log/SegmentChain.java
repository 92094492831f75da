package dev.ritsem.broker.log;

import dev.ritsem.broker.log.config.LogConfig;
import dev.ritsem.broker.log.disk.Disk;
import dev.ritsem.broker.log.disk.DiskFile;
import dev.ritsem.broker.log.disk.LogFileNames;
import dev.ritsem.broker.log.disk.Removal;
import dev.ritsem.broker.log.index.IndexFile;
import dev.ritsem.broker.log.recovery.InterruptedSwap;
import dev.ritsem.broker.log.recovery.TakeoverMark;
import dev.ritsem.broker.log.segment.BatchScanner;
import dev.ritsem.broker.log.segment.Damage;
import dev.ritsem.broker.log.segment.DeletedSegments;
import dev.ritsem.broker.log.segment.IndexChecksums;
import dev.ritsem.broker.log.segment.RecentFiles;
import dev.ritsem.broker.log.segment.Segment;
import dev.ritsem.broker.log.segment.SegmentIndexer;
import dev.ritsem.broker.log.segment.SegmentLookup;
import dev.ritsem.broker.log.segment.SegmentTail;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The segments of a log, oldest first: at least one, and the last is the active one, whose file is
 * open for appends unless the log is idle. Each change makes a new list, so a view keeps the one it
 * was published with. Only the log's writer touches this.
 */
final class SegmentChain {
  private final Disk disk;
  private final Path directory;
  private final RecentFiles recentFiles;
  private final DeletedSegments deleted = new DeletedSegments();
  private SegmentList segments;

  /** Null while the log is idle. */
  private @Nullable DiskFile activeFile;

  private long closedBytes;
  private volatile long closedIndexBytes;
  private Runnable healthListener = () -> {};
  private final IndexChecksums indexChecksums;

  SegmentChain(
      Disk disk,
      Path directory,
      RecentFiles recentFiles,
      List<Segment> segments,
      DiskFile activeFile,
      IndexChecksums indexChecksums) {
    this.disk = disk;
    this.directory = directory;
    this.recentFiles = recentFiles;
    this.segments = SegmentList.copyOf(segments);
    this.activeFile = activeFile;
    this.indexChecksums = indexChecksums;
    countClosed();
    segments.subList(0, segments.size() - 1).forEach(closed -> closed.health().seal());
  }

  /** Sets who is told about suspicion and damage in these and all later segments. */
  void reportHealthTo(Runnable listener) {
    healthListener = listener;
    segments.forEach(segment -> segment.reportTo(listener));
  }

  /** Takes a list in which one segment is new. */
  private void setSegments(SegmentList changed, Segment added) {
    added.reportTo(healthListener);
    segments = changed;
  }

  List<Segment> list() {
    return segments;
  }

  Segment active() {
    return segments.getLast();
  }

  /**
   * The active segment's file. Opens it again if the log was idle. If the file was cut or removed
   * meanwhile, appends continue at their position, and what is missing is repaired in place.
   */
  DiskFile activeFile() throws IOException {
    DiskFile known = activeFile;
    if (known != null) {
      return known;
    }
    Segment active = active();
    DiskFile opened = active.openForAppends();
    activeFile = opened;
    if (opened.size() < active.sizeInBytes()) {
      active.health().suspect();
    }
    return opened;
  }

  boolean hasActiveFileOpen() {
    return activeFile != null;
  }

  /** Closes the active segment's file until the next append. */
  void closeActiveFile() {
    releaseActiveFile();
    active().unloadIndexes();
  }

  private void releaseActiveFile() {
    if (activeFile != null) {
      activeFile = null;
      active().file().release();
    }
  }

  private void endAppends() {
    active().file().endAppends();
    releaseActiveFile();
  }

  /** The offset at which the first segment begins. */
  long firstBase() {
    return segments.get(0).baseOffset();
  }

  /** The base of the segment before the one with an offset; {@link #firstBase} if there is none. */
  long baseOfSegmentBefore(long offset) {
    return segments.get(Math.max(0, floor(offset) - 1)).baseOffset();
  }

  long sizeInBytes() {
    return closedBytes + active().sizeInBytes();
  }

  /** The {@link IndexMemory} of the closed segments. Any thread. */
  long closedIndexBytes() {
    return closedIndexBytes;
  }

  DeletedSegments deleted() {
    return deleted;
  }

  /** Writes the active segment's indexes as a closed one has them. */
  void writeActiveIndexes() throws IOException {
    active().writeIndexes();
    writeIndexChecksums();
  }

  /** Returns whether the checksums of any index have changed since the last call. */
  boolean writeIndexChecksums() throws IOException {
    return indexChecksums.write(segments);
  }

  /**
   * Releases the memory of the indexes of closed segments that were not used since the last call.
   */
  void unloadUnusedIndexes() {
    for (Segment closed : segments.subList(0, segments.size() - 1)) {
      closed.indexFiles().forEach(IndexFile::unloadIfUnused);
    }
    // A reader of an older view may have loaded them again.
    deleted.list().forEach(Segment::unloadIndexes);
  }

  /** Closes the active segment and begins one at an offset. If it fails, all is as before. */
  void begin(long baseOffset, long nowMs) throws IOException {
    Segment old = active();
    old.writeIndexes();
    indexChecksums.writeAtRoll(segments);
    Segment next = Segment.create(disk, directory, baseOffset, nowMs);
    DiskFile nextFile = openNew(next);
    endAppends();
    old.health().seal();
    setSegments(segments.plus(next), next);
    activeFile = nextFile;
    countClosed();
    old.unloadIndexes();
  }

  /** An empty file that stayed would hide the records that the old segment gets at its offset. */
  private static DiskFile openNew(Segment created) throws IOException {
    try {
      return created.openForAppends();
    } catch (IOException e) {
      created.deleteFiles();
      throw e;
    }
  }

  /** Looks an offset up, and returns whether its segment has damage that is not located yet. */
  boolean isSuspectAt(long offset) throws IOException {
    Segment segment = segments.get(floor(offset));
    positionOf(segment, offset);
    return segment.health().isSuspect();
  }

  /**
   * Removes everything from an offset on; a batch that holds it goes as a whole. The offset is not
   * before the first segment. Waits for the disk.
   *
   * @param aside a directory that keeps the removed records; null if they are deleted
   * @return the offset after the last batch that is left, or the given one if that is lower
   */
  long cut(long offset, @Nullable Path aside, LogConfig config, long nowMs) throws IOException {
    int index = floor(offset);
    Segment kept = segments.get(index);
    kept.writeIndexes();
    Damage damage = kept.health().damageFrom(offset);
    boolean endsInDamage = damage != null && damage.offsets().from() <= offset;
    int position = damage != null && endsInDamage ? damage.position() : positionOf(kept, offset);
    long endOffset =
        damage != null && endsInDamage
            ? damage.offsets().from()
            : Math.min(offset, baseOffsetAt(kept, position));
    if (aside != null) {
      Path copy = LogFileNames.file(aside, endOffset, LogFileNames.LOG);
      Removal.copyAside(disk, kept.file().path(), position, Long.MAX_VALUE, copy);
    }
    endAppends();
    List<Segment> gone = segments.subList(index + 1, segments.size());
    if (!gone.isEmpty()) {
      remove(gone, aside, config, nowMs);
      // They must not reappear behind the gap that the next steps leave.
      disk.forceDirectory(directory);
      TakeoverMark.lowerTo(disk, directory, kept.baseOffset());
    }
    // Readers of older views keep the old object and its file; appends go through a new one.
    Segment reopened = kept.reopened();
    reopened
        .health()
        .verified(
            kept.health().damage().stream().filter(one -> one.position() < position).toList());
    kept.health().removed();
    kept.file().cutAt(position, reopened.file());
    setSegments(segments.replacing(index, segments.size(), reopened), reopened);
    DiskFile reopenedFile = reopened.openForAppends();
    activeFile = reopenedFile;
    countClosed();
    reopened.setSizeInBytes(position);
    reopened.cutTornBytes(reopenedFile);
    // The removed bytes must not reappear below records that are written later.
    reopenedFile.force();
    reopened.truncateIndexes(position, endOffset);
    if (!SegmentTail.resume(reopened).sound()) {
      SegmentIndexer.rebuild(reopened, config.indexIntervalBytes());
    }
    return endOffset;
  }

  private void remove(List<Segment> gone, @Nullable Path aside, LogConfig config, long nowMs)
      throws IOException {
    if (aside == null) {
      markDeleted(gone, config, nowMs);
      return;
    }
    for (int i = gone.size() - 1; i >= 0; i--) {
      recentFiles.drop(gone.get(i).file());
      gone.get(i).setAside(aside);
    }
    disk.forceDirectory(aside);
  }

  /**
   * Removes all segments and begins one at an offset.
   *
   * @param aside as for {@link #cut}
   */
  void restartAt(long offset, @Nullable Path aside, LogConfig config, long nowMs)
      throws IOException {
    endAppends();
    remove(segments, aside, config, nowMs);
    TakeoverMark.lowerTo(disk, directory, 0);
    Segment only = Segment.create(disk, directory, offset, nowMs);
    activeFile = only.openForAppends();
    setSegments(SegmentList.copyOf(List.of(only)), only);
    countClosed();
  }

  /** Whether these follow each other in the log, and are closed. */
  boolean holds(List<Segment> neighbours) {
    return Collections.indexOfSubList(segments.subList(0, segments.size() - 1), neighbours) >= 0;
  }

  /**
   * Replaces segments by their compacted one. If the process dies within this, the new one counts
   * as soon as its .log is called .swap: {@link InterruptedSwap}.
   */
  void replace(List<Segment> sources, Segment cleaned, LogConfig config, long nowMs)
      throws IOException {
    int at = segments.indexOf(sources.get(0));
    long endOffset = segments.get(at + sources.size()).baseOffset();
    Path endMark = InterruptedSwap.endMark(directory, cleaned.baseOffset(), endOffset);
    disk.open(endMark).close();
    cleaned.rename(LogFileNames.SWAP);
    markDeleted(sources, config, nowMs);
    cleaned.rename("");
    Removal.delete(disk, endMark);
    cleaned.health().seal();
    setSegments(segments.replacing(at, at + sources.size(), cleaned), cleaned);
    countClosed();
    writeIndexChecksums();
  }

  /** Removes the oldest segments; their files stay until {@link #markDeleted}. */
  List<Segment> takeFirst(int count) {
    List<Segment> taken = segments.subList(0, count);
    segments = segments.from(count);
    countClosed();
    if (taken.stream()
        .map(Segment::health)
        .anyMatch(health -> health.isSuspect() || !health.damage().isEmpty())) {
      // The damage goes with the segment, so the log may have become intact.
      healthListener.run();
    }
    return taken;
  }

  /** Renames the files of segments, the newest first, and removes them after a while. */
  void markDeleted(List<Segment> gone, LogConfig config, long nowMs) throws IOException {
    for (int i = gone.size() - 1; i >= 0; i--) {
      markDeleted(gone.get(i), config, nowMs);
    }
  }

  void markDeleted(Segment gone, LogConfig config, long nowMs) throws IOException {
    recentFiles.drop(gone.file());
    gone.markDeleted();
    gone.unloadIndexes();
    deleted.add(gone, nowMs, config.fileDeleteDelayMs());
  }

  /** Releases all files. */
  void releaseSegments() {
    segments.forEach(segment -> segment.health().removed());
    recentFiles.close();
    endAppends();
  }

  private int floor(long offset) {
    int index = segments.size() - 1;
    while (index > 0 && segments.get(index).baseOffset() > offset) {
      index--;
    }
    return index;
  }

  private static int positionOf(Segment segment, long offset) throws IOException {
    DiskFile file = segment.file().acquire();
    try {
      int position = SegmentLookup.positionOf(segment, file, offset, segment.sizeInBytes());
      return position == SegmentLookup.NOT_FOUND ? segment.sizeInBytes() : position;
    } finally {
      segment.file().release();
    }
  }

  private static long baseOffsetAt(Segment segment, int position) throws IOException {
    DiskFile file = segment.file().acquire();
    try {
      BatchScanner batch = SegmentLookup.scanner(file, position, segment.sizeInBytes());
      return batch.next() ? batch.batch().baseOffset() : Long.MAX_VALUE;
    } finally {
      segment.file().release();
    }
  }

  private void countClosed() {
    long bytes = 0;
    long indexBytes = 0;
    for (Segment closed : segments.subList(0, segments.size() - 1)) {
      bytes += closed.sizeInBytes();
      indexBytes += IndexMemory.ofSegment(closed.sizeInBytes());
    }
    closedBytes = bytes;
    closedIndexBytes = indexBytes;
  }
}
