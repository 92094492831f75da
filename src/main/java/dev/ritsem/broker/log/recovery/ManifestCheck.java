package dev.ritsem.broker.log.recovery;

import dev.ritsem.broker.log.damage.SegmentVerifier;
import dev.ritsem.broker.log.damage.SetAsideRecords;
import dev.ritsem.broker.log.disk.Disk;
import dev.ritsem.broker.log.disk.DiskFile;
import dev.ritsem.broker.log.disk.LogFileNames;
import dev.ritsem.broker.log.disk.Removal;
import dev.ritsem.broker.log.epoch.KnownEpochs;
import dev.ritsem.broker.log.manifest.LogManifest;
import dev.ritsem.broker.log.manifest.SealedSegment;
import dev.ritsem.broker.log.segment.Damage;
import dev.ritsem.broker.log.segment.GapMark;
import dev.ritsem.broker.log.segment.Segment;
import dev.ritsem.broker.log.segment.SegmentBounds;
import dev.ritsem.broker.log.segment.SegmentLookup;
import dev.ritsem.wire.record.RecordBatch;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Compares the segment files of a log with its {@link LogManifest}, when the log is opened. A
 * missing segment gets an empty file. Segments that are missing, have another size or were damaged
 * before are verified, so that the log knows the offsets that it lacks. What is missing at the end
 * is left to {@link LogLoader}.
 */
public final class ManifestCheck {
  /**
   * The size that stands for a missing segment that was never sealed: that of the smallest batch.
   */
  public static final int UNKNOWN_BYTES = RecordBatch.HEADER_BYTES;

  private final Disk disk;
  private final Path directory;
  private final LogManifest manifest;
  private final Expected expected;
  private final SetAsideRecords setAside;
  private final Map<Long, SealedSegment> sealed = new HashMap<>();
  private final NavigableMap<Long, Segment> segments = new TreeMap<>();
  private final Set<Long> doubtful = new TreeSet<>();

  /**
   * What is known about a log beyond its manifest.
   *
   * @param startOffset where it begins if the manifest has no records; {@code Long.MAX_VALUE} if
   *     that is unknown
   * @param lacksJournal whether the log has had a manifest that its journal has lost
   * @param contiguousFrom from this offset on, each segment ends where the next one begins
   * @param contiguousUpTo that holds only below this offset
   * @param gapless whether the log has a journal, and no trace of a compaction
   */
  record Expected(
      long startOffset,
      boolean lacksJournal,
      long contiguousFrom,
      long contiguousUpTo,
      KnownEpochs epochs,
      boolean compacted,
      boolean gapless,
      GapMark gaps,
      int batchBytesMax) {}

  private ManifestCheck(
      Disk disk,
      Path directory,
      LogManifest manifest,
      List<Segment> found,
      Expected expected,
      SetAsideRecords setAside) {
    this.expected = expected;
    this.setAside = setAside;
    this.disk = disk;
    this.directory = directory;
    this.manifest = manifest;
    manifest.segments().forEach(segment -> sealed.put(segment.baseOffset(), segment));
    found.forEach(segment -> segments.put(segment.baseOffset(), segment));
    doubtful.addAll(manifest.damagedSegments());
  }

  /**
   * Returns the segments of the log, oldest first. Blocks.
   *
   * @param found those that have a file
   */
  static List<Segment> of(
      Disk disk,
      Path directory,
      LogManifest manifest,
      List<Segment> found,
      Expected expected,
      SetAsideRecords setAside)
      throws IOException {
    if (found.isEmpty()) {
      return found;
    }
    if (isUnjournaledRestart(manifest, found, expected)) {
      Removal.delete(disk, found.get(0).file().path());
      return List.of();
    }
    ManifestCheck check = new ManifestCheck(disk, directory, manifest, found, expected, setAside);
    check.setReturnedAside();
    check.beginAfterSealed();
    check.addMissing();
    if (manifest.isLost() && expected.compacted()) {
      check.keepMissing();
    }
    if (manifest.flushedOffset() <= manifest.localStartOffset()
        && expected.startOffset() < found.get(0).baseOffset()
        && (expected.lacksJournal() || found.size() > 1 || found.get(0).sizeInBytes() > 0)) {
      check.addIfMissing(expected.startOffset(), UNKNOWN_BYTES);
    }
    check.fillUnsealedGaps();
    for (Segment closed : check.segments.headMap(check.segments.lastKey()).values()) {
      check.compare(closed, check.segments.higherKey(closed.baseOffset()));
    }
    return List.copyOf(check.segments.values());
  }

  /**
   * Whether a follower may have replaced its log by an empty one at a later offset just before a
   * crash. Without that segment the log is short, and its leader tells it again where to begin.
   */
  private static boolean isUnjournaledRestart(
      LogManifest manifest, List<Segment> found, Expected expected) {
    Segment first = found.get(0);
    boolean hasJournal = manifest.generation() > 0 && !expected.lacksJournal();
    return found.size() == 1
        && first.sizeInBytes() == 0
        && first.baseOffset() > manifest.flushedOffset()
        && (manifest.epochsEnd() > manifest.localStartOffset()
            || (hasJournal && expected.startOffset() < first.baseOffset()));
  }

  /** Takes old copies of segments out of the log that it has deleted since. */
  private void setReturnedAside() throws IOException {
    for (long baseOffset : List.copyOf(segments.keySet())) {
      if (isTruncated(baseOffset) || (baseOffset < segments.lastKey() && isMerged(baseOffset))) {
        setAside(baseOffset);
      }
    }
    // Newest first, because each one that goes leaves a gap behind the one before it.
    for (Segment segment :
        List.copyOf(segments.headMap(segments.lastKey(), false).descendingMap().values())) {
      if (isReleasedBeforeGap(segment)) {
        setAside(segment.baseOffset());
      }
    }
  }

  private void setAside(long baseOffset) throws IOException {
    Segment segment = Objects.requireNonNull(segments.remove(baseOffset));
    setAside.addSegment(segment.file().path(), baseOffset);
    segment.deleteIndexes();
  }

  /** Whether the segment before an offset was still the active one when the log had passed it. */
  private boolean isTruncated(long offset) throws IOException {
    Map.Entry<Long, Segment> earlier = segments.lowerEntry(offset);
    return earlier != null
        && offset > manifest.sealedEnd()
        && offset < manifest.flushedOffset()
        && contains(earlier.getValue(), offset);
  }

  /** Whether the segment before an offset extends beyond it, and something confirms its end. */
  private boolean isMerged(long offset) throws IOException {
    Map.Entry<Long, Segment> entry = segments.lowerEntry(offset);
    if (entry == null) {
      return false;
    }
    Segment earlier = entry.getValue();
    if (manifest.isLost()) {
      long end = contains(earlier, offset) ? endOfBatches(earlier) : -1;
      return end > offset
          && segments.containsKey(end)
          && SegmentVerifier.damageOf(earlier, boundsOf(earlier, end)).isEmpty();
    }
    SealedSegment known = sealed.get(earlier.baseOffset());
    return known != null
        && known.endOffset() > offset
        && hasSealedSize(earlier)
        && endOfBatches(earlier) == known.endOffset();
  }

  /**
   * An interrupted retention leaves no gap. Readers must find the remote records of one, and the
   * state of the producers must not be computed across it.
   */
  private boolean isReleasedBeforeGap(Segment segment) throws IOException {
    long nextBase = segments.higherKey(segment.baseOffset());
    long end = Math.min(nextBase, manifest.localStartOffset());
    return segment.baseOffset() < end
        && (end == nextBase || end > manifest.logStartOffset())
        && endOfBatches(segment) < end;
  }

  /** A sealed segment ends where the manifest says, also if the later ones are lost. */
  private void beginAfterSealed() throws IOException {
    Segment last = segments.lastEntry().getValue();
    SealedSegment known = sealed.get(last.baseOffset());
    if (known != null && hasSealedSize(last)) {
      disk.open(LogFileNames.file(directory, known.endOffset(), LogFileNames.LOG)).close();
      segments.put(
          known.endOffset(), Segment.existing(disk, directory, known.endOffset(), 0, false));
    }
  }

  private void addMissing() throws IOException {
    for (SealedSegment segment : manifest.segments()) {
      addIfMissing(segment.baseOffset(), segment.sizeInBytes());
    }
    if (manifest.sealedEnd() < manifest.flushedOffset()) {
      addIfMissing(manifest.sealedEnd(), UNKNOWN_BYTES);
    }
  }

  /** The empty files of segments that were found missing must not pass for gaps of compaction. */
  private void keepMissing() throws IOException {
    for (Segment closed : List.copyOf(segments.headMap(segments.lastKey()).values())) {
      if (closed.sizeInBytes() == 0) {
        addEmpty(closed.baseOffset(), UNKNOWN_BYTES);
      }
    }
  }

  private void addIfMissing(long baseOffset, int sizeInBytes) throws IOException {
    if (baseOffset < segments.lastKey()
        && !segments.containsKey(baseOffset)
        && !isInEarlierFile(baseOffset)) {
      addEmpty(baseOffset, sizeInBytes);
    }
  }

  private void addEmpty(long baseOffset, int sizeInBytes) throws IOException {
    disk.open(LogFileNames.file(directory, baseOffset, LogFileNames.LOG)).close();
    Segment missing = Segment.existing(disk, directory, baseOffset, sizeInBytes, false);
    segments.put(baseOffset, missing);
    doubtful.add(baseOffset);
    if (!sealed.containsKey(baseOffset)) {
      missing.sizeIsUnknown();
    }
  }

  /**
   * Finds what is missing behind the segments that the manifest does not list, because it is lost
   * or older, or because they are from before a compaction.
   */
  private void fillUnsealedGaps() throws IOException {
    for (Segment segment : List.copyOf(segments.headMap(segments.lastKey()).values())) {
      long baseOffset = segment.baseOffset();
      long nextBase = segments.higherKey(baseOffset);
      if (nextBase > expected.contiguousFrom()
          && nextBase <= expected.contiguousUpTo()
          && nextBase > manifest.localStartOffset()
          && !sealed.containsKey(baseOffset)
          && !doubtful.contains(baseOffset)
          && !contains(segment, nextBase - 1)) {
        long endOffset = endOfBatches(segment);
        if (endOffset >= baseOffset) {
          addEmpty(endOffset, UNKNOWN_BYTES);
        } else {
          // Damage hides its end, so it may have to take the missing batches itself.
          segment.setSizeInBytes(segment.sizeInBytes() + UNKNOWN_BYTES);
          segment.sizeIsUnknown();
          doubtful.add(baseOffset);
        }
      }
    }
  }

  private static boolean contains(Segment segment, long offset) throws IOException {
    DiskFile file = segment.file().acquire();
    try {
      return SegmentLookup.positionOf(segment, file, offset, segment.sizeInBytes())
          != SegmentLookup.NOT_FOUND;
    } finally {
      segment.file().release();
    }
  }

  /**
   * Compaction merges segments before the manifest says so, and a log can start within a segment.
   */
  private boolean isInEarlierFile(long offset) throws IOException {
    Map.Entry<Long, Segment> earlier = segments.lowerEntry(offset);
    if (earlier == null) {
      return false;
    }
    Segment segment = earlier.getValue();
    if (sealed.isEmpty() && !doubtful.contains(segment.baseOffset())) {
      return true;
    }
    long end = endOfBatches(segment);
    SealedSegment known = sealed.get(segment.baseOffset());
    return end > offset
        && (known == null || known.endOffset() > offset || mayBeMerged(segment, end));
  }

  /**
   * A damaged base offset can also make a segment seem to end later than it did. A merged one ends
   * where another one did, unless Apache Kafka has compacted it before.
   */
  private boolean mayBeMerged(Segment segment, long endOffset) {
    boolean endsAtBoundary =
        segments.containsKey(endOffset)
            || sealed.values().stream().anyMatch(later -> later.endOffset() == endOffset);
    return hasSealedSize(segment)
        ? expected.compacted() && endsAtBoundary
        : expected.compacted() || endsAtBoundary;
  }

  private boolean hasSealedSize(Segment segment) {
    SealedSegment known = sealed.get(segment.baseOffset());
    return known != null && known.sizeInBytes() == segment.sizeInBytes();
  }

  private void compare(Segment segment, long endOffset) throws IOException {
    SealedSegment known = sealed.get(segment.baseOffset());
    boolean hasMovedBatch = endsWithMovedBatch(segment, endOffset);
    segment.setMayHaveGaps(!hasMovedBatch);
    if (known != null && hasSealedSize(segment)) {
      segment.setChecksum(known.endOffset() == endOffset ? known.checksum() : 0);
      segment.health().seal();
    } else if (known != null && (hasMovedBatch || endOfBatches(segment) != endOffset)) {
      boolean isCut = segment.sizeInBytes() < known.sizeInBytes();
      segment.setSizeInBytes(isCut ? known.sizeInBytes() : segment.sizeInBytes() + UNKNOWN_BYTES);
      if (!isCut) {
        segment.sizeIsUnknown();
      }
      doubtful.add(segment.baseOffset());
    }
    if ((hasMovedBatch && known == null) || stillLacksEnd(segment, endOffset)) {
      segment.setSizeInBytes(segment.sizeInBytes() + UNKNOWN_BYTES);
      segment.sizeIsUnknown();
      doubtful.add(segment.baseOffset());
    }
    if (doubtful.contains(segment.baseOffset())) {
      verify(segment, endOffset);
    }
  }

  /** The end of a segment that was damaged must not pass for a gap of compaction. */
  private boolean stillLacksEnd(Segment segment, long endOffset) throws IOException {
    if (!manifest.damagedSegments().contains(segment.baseOffset())
        || segment.checksum() != Segment.UNKNOWN_CHECKSUM
        || segment.sizeInBytes() != segment.fileBytes()) {
      return false;
    }
    long end = endOfBatches(segment);
    return end >= segment.baseOffset() && end < endOffset;
  }

  /** Neither must a last batch whose base offset is damaged hide that its file was cut. */
  private boolean endsWithMovedBatch(Segment segment, long endOffset) throws IOException {
    if (hasSealedSize(segment)
        || !hadNoGaps(segment)
        || segment.sizeInBytes() != segment.fileBytes()) {
      return false;
    }
    SegmentOutline outline = SegmentOutline.read(segment);
    return outline.mayEndWithMovedBatch() && outline.endOffset() <= endOffset;
  }

  /** A compacted log knows that only of a segment that has not changed since it was found cut. */
  private boolean hadNoGaps(Segment segment) {
    SealedSegment known = sealed.get(segment.baseOffset());
    return expected.gapless()
        || (manifest.damagedSegments().contains(segment.baseOffset())
            && !expected.gaps().covers(segment)
            && (known == null || known.sizeInBytes() == segment.sizeInBytes() + UNKNOWN_BYTES));
  }

  private void verify(Segment segment, long endOffset) throws IOException {
    SegmentBounds bounds = boundsOf(segment, endOffset);
    List<Damage> damage = new ArrayList<>(SegmentVerifier.damageOf(segment, bounds));
    if (bounds.compacted() && endsEarly(segment, damage, endOffset)) {
      damage = new ArrayList<>(SegmentVerifier.damageOf(segment, bounds.withoutGaps()));
    }
    Damage last = damage.isEmpty() ? null : damage.getLast();
    if (last != null && last.offsets().from() == endOffset) {
      // All batches are there; only the size of the file is unexpected.
      damage.removeLast();
      segment.setSizeInBytes(last.position());
      setAside.addTail(segment, endOffset);
    } else if (last != null
        && last.endPosition() == segment.sizeInBytes()
        && manifest.damagedSegments().contains(segment.baseOffset())) {
      // The segment may have been sealed with the size of its cut file.
      segment.sizeIsUnknown();
    }
    segment.health().verified(damage);
  }

  private SegmentBounds boundsOf(Segment segment, long endOffset) {
    return SegmentBounds.complete(
            segment.sizeInBytes(),
            endOffset,
            expected.epochs(),
            expected.compacted() && segment.mayHaveGaps())
        .withBatchBytesMax(expected.batchBytesMax());
  }

  /**
   * Whether the batches have used up all offsets before the end of the file, although nothing was
   * appended to it. One of their gaps cannot be real then.
   */
  private boolean endsEarly(Segment segment, List<Damage> damage, long endOffset) {
    Damage last = damage.isEmpty() ? null : damage.getLast();
    SealedSegment known = sealed.get(segment.baseOffset());
    return last != null
        && last.offsets().from() == endOffset
        && manifest.damagedSegments().contains(segment.baseOffset())
        && (known == null || known.sizeInBytes() > last.position());
  }

  /** The offset after the last batch; -1 unless the headers lead exactly to the end of the file. */
  private static long endOfBatches(Segment segment) throws IOException {
    return SegmentOutline.read(segment).endOffset();
  }
}
