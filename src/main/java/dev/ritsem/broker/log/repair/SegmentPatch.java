package dev.ritsem.broker.log.repair;

import dev.ritsem.base.OffsetRange;
import dev.ritsem.broker.log.Log;
import dev.ritsem.broker.log.LogAttachment;
import dev.ritsem.broker.log.LogIntegrity;
import dev.ritsem.broker.log.disk.BadSectors;
import dev.ritsem.broker.log.disk.CorruptFileException;
import dev.ritsem.broker.log.disk.Disk;
import dev.ritsem.broker.log.disk.DiskFile;
import dev.ritsem.broker.log.disk.LogFileNames;
import dev.ritsem.broker.log.disk.LogIoException;
import dev.ritsem.broker.log.disk.Removal;
import dev.ritsem.broker.log.epoch.LeaderEpochs;
import dev.ritsem.broker.log.read.PublishedView;
import dev.ritsem.broker.log.recovery.ManifestCheck;
import dev.ritsem.broker.log.repair.UndecidedTransactions.Undecided;
import dev.ritsem.broker.log.segment.BatchScanner;
import dev.ritsem.broker.log.segment.Damage;
import dev.ritsem.broker.log.segment.FileRanges;
import dev.ritsem.broker.log.segment.ScanBuffer;
import dev.ritsem.broker.log.segment.Segment;
import dev.ritsem.broker.log.segment.SegmentLookup;
import dev.ritsem.wire.record.BatchBuilder;
import dev.ritsem.wire.record.BatchIterator;
import dev.ritsem.wire.record.ControlRecordType;
import dev.ritsem.wire.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The replacement for one damaged range of a segment. It collects the batches from other copies of
 * the log in a temporary file, and is applied while the log is closed. Replicas have equal batches,
 * so a patch usually has the size of the damage and overwrites it in place. Blocks; one thread at a
 * time.
 */
public final class SegmentPatch {
  private static final String SUFFIX = ".patch" + LogFileNames.TEMPORARY;
  private static final int NO_COORDINATOR_EPOCH = -1;

  private final Disk disk;
  private final Log log;
  private final Segment segment;
  private final Path file;

  /**
   * The damage that the segment must still have; null for an intact batch that gives way to an
   * abort marker.
   */
  private final @Nullable Damage found;

  /** What the patch replaces. */
  private Damage damage;

  /** The log's epochs, as the collected batches have corrected them. */
  private LeaderEpochs epochs;

  /** The offset after the last collected batch. */
  private long endOffset;

  private long nextOffset;
  private int bytes;
  private boolean hasGaps;

  /** The end of the deleted offsets before the collected batches, which no copy has any more. */
  private long deletedUpTo;

  /** Whether a gap that was taken for the sign of a cut file is real, and the file complete. */
  private boolean confirmsGap;

  /**
   * Whether the damage begins with deleted records, so that the patch's end has no known position.
   */
  private boolean skipsDeleted;

  /** The part of the damage before the last batch of {@link #readEnclosed}; null without one. */
  private @Nullable Damage beforeEnclosed;

  /** Whether the patch has the size of the damage only if the guess for a lost end was right. */
  private boolean guessesSize;

  /** Whether the batches were written for an accepted loss on another replica. */
  private boolean hasSubstituteMarkers;

  /** See {@link #copiesLoss}. */
  private boolean copiesLoss;

  /** The first offset that {@link #skipRest} has given up. */
  private long skippedFrom = Long.MAX_VALUE;

  private boolean abortsTransactions;

  /** An empty patch for each damaged range of a log. */
  public static List<SegmentPatch> forDamageOf(Log log) {
    PublishedView view = log.published();
    List<SegmentPatch> patches = new ArrayList<>();
    for (Segment segment : view.segments()) {
      LogIntegrity.needed(segment, view)
          .forEach(damage -> patches.add(new SegmentPatch(log.disk(), log, view, segment, damage)));
    }
    return patches;
  }

  public SegmentPatch(Disk disk, Log log, PublishedView view, Segment segment, Damage damage) {
    this.disk = disk;
    this.log = log;
    this.epochs = view.epochs();
    this.segment = segment;
    this.damage = damage;
    // Another attempt can begin while this patch waits to be applied.
    String suffix = "." + log.integrity().nextPatchNumber() + SUFFIX;
    this.file = LogFileNames.file(log.directory(), damage.offsets().from(), suffix);
    this.found = segment.health().damage().contains(damage) ? damage : null;
    clear();
  }

  /** Forgets the collected batches. */
  void clear() {
    endOffset = damage.offsets().from();
    nextOffset = Math.max(endOffset, log.logStartOffset());
    bytes = 0;
    hasGaps = false;
    deletedUpTo = endOffset;
    confirmsGap = false;
    beforeEnclosed = null;
    skipsDeleted = nextOffset > endOffset;
  }

  /** The damaged offsets. */
  public OffsetRange offsets() {
    return damage.offsets();
  }

  /** The first offset that is still needed. */
  public long nextOffset() {
    return nextOffset;
  }

  /** The offsets that are still needed. */
  OffsetRange missing() {
    return new OffsetRange(Math.min(nextOffset, damage.offsets().to()), damage.offsets().to());
  }

  public int sizeInBytes() {
    return bytes;
  }

  public boolean isComplete() {
    return nextOffset >= damage.offsets().to();
  }

  /**
   * Whether a complete patch can be applied. Replicas compact independently: with batches that were
   * compacted further or less far than their neighbours, deleted values could return. The same goes
   * for neighbours that are back from a backup. And a replica that has aborted transactions for an
   * accepted loss may also have changed batches outside of this range.
   */
  public boolean fits() {
    int damagedBytes = damage.endPosition() - damage.position();
    boolean hasSameSize = bytes == damagedBytes && !(log.config().compacts() && guessesSize);
    // A larger patch shows that this log was compacted once, whatever the topic's policy is now.
    boolean isUncompacted =
        !log.config().compacts() && !hasGaps && (bytes < damagedBytes || !segment.isSizeKnown());
    return (hasSameSize || damage.offsets().size() == 0 || isUncompacted || confirmsGap)
        && !hasSubstituteMarkers
        && !(log.config().compacts() && log.integrity().hasOutdatedSegment());
  }

  /** Whether the source has given up records of this range, so that the patch restores not all. */
  public boolean copiesLoss() {
    return copiesLoss;
  }

  /** Whether the size of the batches does not rule out that their source was compacted less. */
  boolean mayBeCompactedLess() {
    return !isComplete() || bytes > damage.endPosition() - damage.position();
  }

  /**
   * Adds what another copy of the log has from {@link #nextOffset} on.
   *
   * @param batches whole batches; those after the damage are ignored
   * @return false if nothing was added: they are damaged, belong to another history of the
   *     partition, or exceed the size of a segment
   */
  public boolean add(ByteBuffer batches) {
    long intactBytes = (long) segment.sizeInBytes() - (damage.endPosition() - damage.position());
    if (intactBytes + bytes + batches.remaining() > Integer.MAX_VALUE) {
      return false;
    }
    long offsetBefore = nextOffset;
    int at = batches.position();
    while (!isComplete() && RecordBatch.fits(batches, at) && isNext(batches, at)) {
      RecordBatch batch = RecordBatch.at(batches, at);
      hasGaps |= batch.baseOffset() > nextOffset;
      if (batch.baseOffset() >= damage.offsets().to()) {
        nextOffset = damage.offsets().to();
      } else {
        if (!epochs.agreeWith(batch)) {
          epochs = epochs.withEarlierStart(batch.partitionLeaderEpoch(), batch.baseOffset());
        }
        boolean hasNoTime = batch.maxTimestamp() == RecordBatch.NO_TIMESTAMP;
        hasSubstituteMarkers |= batch.isControl() && hasNoTime;
        copiesLoss |= hasNoTime && (batch.isControl() || batch.isEmpty());
        if (endOffset == damage.offsets().from()) {
          deletedUpTo = Math.min(nextOffset, batch.baseOffset());
        }
        endOffset = batch.nextOffset();
        nextOffset = endOffset;
        at += batch.sizeInBytes();
      }
    }
    write(batches.duplicate().limit(at));
    if (!isComplete() && nextOffset > offsetBefore && restoresChecksum()) {
      // The remaining offsets are a gap, which no other copy needs to confirm.
      nextOffset = damage.offsets().to();
    }
    confirmsGap = hasGaps && isComplete() && repeatsEndOfFile();
    guessesSize = isComplete() && endsInPlaceholder() && !restoresChecksum();
    return nextOffset > offsetBefore;
  }

  /** Whether the damage includes a lost end of unknown size, which counts as one empty batch. */
  private boolean endsInPlaceholder() {
    if (segment.isSizeKnown() || damage.endPosition() != segment.sizeInBytes()) {
      return false;
    }
    try {
      return segment.file().sizeOnDisk() + ManifestCheck.UNKNOWN_BYTES == segment.sizeInBytes();
    } catch (IOException e) {
      throw new LogIoException("inspect", segment.file().path(), e);
    }
  }

  /** Whether the damage has just the headers of this patch, apart from a supposedly lost end. */
  private boolean repeatsEndOfFile() {
    int end = damage.position() + bytes;
    if (bytes == 0 || end + ManifestCheck.UNKNOWN_BYTES != segment.sizeInBytes()) {
      return false;
    }
    try (DiskFile own = disk.openForReading(segment.file().path());
        DiskFile patch = disk.openForReading(file)) {
      return own.size() == end
          && checksumAfter(Segment.EMPTY_CHECKSUM, own, damage.position(), end)
              == checksumAfter(Segment.EMPTY_CHECKSUM, patch, 0, bytes);
    } catch (NoSuchFileException lost) {
      return false;
    } catch (IOException e) {
      throw new LogIoException("read", segment.file().path(), e);
    }
  }

  /** Whether the segment has the checksum that it was sealed with if this patch is applied. */
  private boolean restoresChecksum() {
    if (bytes != damage.endPosition() - damage.position()
        || segment.checksum() == Segment.UNKNOWN_CHECKSUM
        || !segment.isSealedAt(segment.sizeInBytes())) {
      return false;
    }
    try (DiskFile own = disk.openForReading(segment.file().path());
        DiskFile patch = disk.openForReading(file)) {
      long checksum = checksumAfter(Segment.EMPTY_CHECKSUM, own, 0, damage.position());
      checksum = checksumAfter(checksum, patch, 0, bytes);
      checksum = checksumAfter(checksum, own, damage.endPosition(), segment.sizeInBytes());
      return checksum == segment.checksum();
    } catch (NoSuchFileException lost) {
      return false;
    } catch (IOException e) {
      throw new LogIoException("read", segment.file().path(), e);
    }
  }

  private static long checksumAfter(long before, DiskFile file, int from, int to)
      throws IOException {
    long checksum = before;
    BatchScanner batches = SegmentLookup.scanner(file, from, (int) Math.min(to, file.size()));
    while (batches.next()) {
      checksum = Segment.checksumAfter(checksum, batches.batch());
    }
    return checksum;
  }

  /**
   * The next batch, if the damaged range itself has it. An intact batch between damaged ones counts
   * as damage, because nothing confirms its offset. The batches of another copy do that, if they
   * end at its position and at its offset. Other copies are the better source.
   *
   * @return no bytes if there is none, or if the log is compacted and its batches may be outdated
   */
  public ByteBuffer readEnclosed() {
    if (bytes == 0 || log.config().compacts()) {
      return ByteBuffer.allocate(0);
    }
    ByteBuffer batch = readBatchBehindPatch();
    if (batch.hasRemaining()) {
      OffsetRange offsets = new OffsetRange(damage.offsets().from(), nextOffset);
      beforeEnclosed = new Damage(offsets, damage.position(), damage.position() + bytes);
    }
    return batch;
  }

  /**
   * Makes an incomplete patch a complete one for the range before its last enclosed batch, if it
   * has one. That batch then counts as intact, and another replica may need it to supply the rest.
   */
  public void endAtEnclosed() {
    Damage part = beforeEnclosed;
    if (part != null && !isComplete()) {
      damage = part;
      bytes = part.endPosition() - part.position();
      endOffset = part.offsets().to();
      nextOffset = endOffset;
    }
  }

  /** The batch in the damaged range that continues the collected ones; no bytes if none does. */
  private ByteBuffer readBatchBehindPatch() {
    Path records = segment.file().path();
    try (DiskFile own = disk.openForReading(records)) {
      int position = damage.position() + bytes;
      int end = (int) Math.min(damage.endPosition(), own.size());
      BatchScanner batches = SegmentLookup.scanner(own, position, end);
      if (skipsDeleted
          || position >= end
          || !batches.next()
          || !BadSectors.areAbsent(own, position, batches.endPosition())
          || batches.batch().baseOffset() != nextOffset
          || !batches.hasValidChecksum()) {
        return ByteBuffer.allocate(0);
      }
      ByteBuffer batch = ByteBuffer.allocate(batches.endPosition() - position);
      own.read(batch, position);
      return batch.flip();
    } catch (NoSuchFileException lost) {
      return ByteBuffer.allocate(0);
    } catch (IOException e) {
      throw new LogIoException("read", records, e);
    }
  }

  private boolean isNext(ByteBuffer batches, int position) {
    RecordBatch batch = RecordBatch.at(batches, position);
    boolean crossesEnd =
        batch.baseOffset() < damage.offsets().to() && batch.nextOffset() > damage.offsets().to();
    return batch.magic() == RecordBatch.MAGIC_V2
        && batch.baseOffset() >= endOffset
        && batch.nextOffset() > nextOffset
        && !crossesEnd
        && (epochs.agreeWith(batch) || beginsHiddenEpoch(batches, position))
        && batch.hasValidCrc();
  }

  /**
   * A log that has read its epochs from the batches does not know those that have begun within
   * damage. Each epoch has one leader, so a copy that leads to this log's next epoch is of the same
   * history.
   */
  private boolean beginsHiddenEpoch(ByteBuffer batches, int position) {
    RecordBatch first = RecordBatch.at(batches, position);
    int known = epochs.epochAt(first);
    int next = epochs.epochAfter(known);
    if (first.baseOffset() >= damage.offsets().to()
        || first.partitionLeaderEpoch() < known
        || first.partitionLeaderEpoch() > next) {
      return false;
    }
    for (RecordBatch batch : BatchIterator.over(batches.duplicate().position(position))) {
      if (batch.partitionLeaderEpoch() == next) {
        return isHiddenUpTo(epochs.endOffsetFor(known, Long.MAX_VALUE).offset());
      }
    }
    return false;
  }

  /** Whether no intact batch lies between this damage and an offset. */
  private boolean isHiddenUpTo(long offset) {
    long end = damage.offsets().to();
    return offset <= end || log.integrity().isAllDamaged(new OffsetRange(end, offset));
  }

  /** Corrects the epochs that the damage has hidden. For the writer of the open log. */
  void correctEpochs() {
    for (LeaderEpochs.Entry entry : epochs.entries()) {
      LeaderEpochs known = log.published().epochs();
      if (damage.offsets().contains(entry.startOffset())
          && known.epochAt(entry.startOffset()) < entry.epoch()) {
        log.writeEpochs(known.withEarlierStart(entry.epoch(), entry.startOffset()));
        log.publish();
      }
    }
  }

  /**
   * Gives up the records that are still missing: readers pass over them as if they were compacted.
   *
   * @param aborted get abort markers at the last offsets. Unlike those of a coordinator, they have
   *     no timestamp
   */
  public void skipRest(List<Undecided> aborted) {
    if (isComplete()) {
      return;
    }
    skippedFrom = endOffset;
    abortsTransactions = !aborted.isEmpty();
    long offset = damage.offsets().to() - aborted.size();
    if (endOffset < offset) {
      write(emptyBatch(endOffset, offset));
    }
    for (Undecided transaction : aborted) {
      ByteBuffer marker =
          BatchBuilder.endTransaction(
              ControlRecordType.ABORT,
              NO_COORDINATOR_EPOCH,
              transaction.producerId(),
              transaction.producerEpoch(),
              RecordBatch.NO_TIMESTAMP);
      RecordBatch.at(marker, marker.position()).assign(offset, epochs.epochAt(offset));
      write(marker);
      offset++;
    }
    endOffset = offset;
    nextOffset = offset;
  }

  /** Reads the headers of the collected batches. */
  void forEachBatch(Consumer<RecordBatch> reader) throws IOException {
    try (DiskFile patch = disk.open(file)) {
      BatchScanner batches = SegmentLookup.scanner(patch, 0, bytes);
      while (batches.next()) {
        reader.accept(batches.batch());
      }
    }
  }

  private void write(ByteBuffer batches) {
    int count = batches.remaining();
    try (DiskFile patch = disk.open(file)) {
      patch.write(batches, bytes);
      bytes += count;
    } catch (IOException e) {
      throw new LogIoException("write", file, e);
    }
  }

  /**
   * Whether the log still has this damage in this segment, and no restart can bring back the
   * deleted records that the patch leaves out.
   */
  public boolean isCurrent(Log current) {
    return current == log
        && log.published().segments().contains(segment)
        && deletedUpTo <= Math.max(damage.offsets().from(), log.integrity().durableLogStartOffset())
        && (found == null || segment.health().damage().contains(found));
  }

  /**
   * Changes the segment of the closed log. Patches of one log are applied from the last to the
   * first. A crash leaves the segment damaged or repaired, and without indexes, which the next
   * start rebuilds.
   */
  public void apply() {
    Path records = segment.file().path();
    try {
      requireCollectedBatches();
      LogAttachment derived = log.attachment();
      long lostFrom = copiesLoss ? damage.offsets().from() : Math.min(skippedFrom, endOffset);
      if (derived != null && lostFrom < damage.offsets().to()) {
        derived.truncateTo(lostFrom);
      }
      if (abortsTransactions || hasSubstituteMarkers) {
        disk.open(LogFileNames.file(log.directory(), segment.baseOffset(), LogFileNames.REPLAY))
            .close();
      }
      if (hasGaps) {
        log.cleaning().markGapsOf(segment);
      }
      deleteIndexes(segment);
      if (bytes == damage.endPosition() - damage.position()
          && deletedUpTo == damage.offsets().from()) {
        overwrite(records);
      } else {
        keepUncoveredBatches(records);
        splice(records);
      }
      Removal.delete(disk, file);
      disk.forceDirectory(log.directory());
      boolean replacesAll =
          damage.position() == 0
              && damage.endPosition() == segment.sizeInBytes()
              && beforeEnclosed == null;
      if (skippedFrom < Long.MAX_VALUE || hasSubstituteMarkers || replacesAll) {
        // The checksum is that of other batches, or of damaged headers that a compaction has
        // copied.
        segment.setChecksum(Segment.UNKNOWN_CHECKSUM);
      }
    } catch (IOException e) {
      log.noteIfFailedFlush(e);
      throw new LogIoException("repair", records, e);
    }
  }

  /** Missing ones would become a gap that nothing notices. */
  private void requireCollectedBatches() throws IOException {
    try (DiskFile patch = disk.open(file)) {
      BatchScanner batches = new BatchScanner(patch, 0, bytes, ScanBuffer.ofThisThread());
      while (!batches.isAtEnd()) {
        if (!batches.next() || !batches.hasValidChecksum()) {
          throw new CorruptFileException(file, "it has changed since it was written");
        }
      }
    }
  }

  private void deleteIndexes(Segment changing) throws IOException {
    Removal.delete(disk, changing.offsetIndex().file().path());
    Removal.delete(disk, changing.timeIndex().file().path());
    disk.forceDirectory(log.directory());
  }

  /**
   * Damage at the log end can hide later batches, whose offsets only the patch confirms. They move
   * to the empty segment that follows, where the next recovery decides about them.
   */
  private void keepUncoveredBatches(Path records) throws IOException {
    List<Segment> segments = log.published().segments();
    Segment last = segments.getLast();
    if (last.baseOffset() == endOffset
        && last.sizeInBytes() == 0
        && skippedFrom == Long.MAX_VALUE
        && readBatchBehindPatch().hasRemaining()) {
      deleteIndexes(last);
      try (DiskFile old = disk.openForReading(records);
          DiskFile target = disk.open(last.file().path())) {
        FileRanges.copy(old, damage.position() + bytes, old.size(), target, 0);
        target.force();
      }
    }
  }

  private void overwrite(Path records) throws IOException {
    try (DiskFile patch = disk.open(file);
        DiskFile target = disk.open(records)) {
      FileRanges.copy(patch, 0, bytes, target, damage.position());
      target.force();
    }
  }

  private void splice(Path records) throws IOException {
    if (disk.exists(records)) {
      // Unlike an exact copy, this patch does not prove that the damaged bytes have nothing more.
      Path aside =
          LogFileNames.file(
              log.integrity().newAsideDirectory(), damage.offsets().from(), LogFileNames.LOG);
      Removal.copyAside(disk, records, damage.position(), damage.endPosition(), aside);
    }
    Path spliced = LogFileNames.withSuffix(records, LogFileNames.TEMPORARY);
    long end;
    try (DiskFile old = disk.open(records);
        DiskFile patch = disk.open(file);
        DiskFile target = Removal.openEmpty(disk, spliced)) {
      FileRanges.copy(old, 0, damage.position(), target, 0);
      end = fill(target, damage.position(), damage.offsets().from(), deletedUpTo);
      end = FileRanges.copy(patch, 0, bytes, target, end);
      end = fill(target, end, endOffset, damage.offsets().to());
      FileRanges.copy(old, damage.endPosition(), old.size(), target, end);
      target.force();
    }
    Removal.destroyByRename(disk, spliced, records);
    if (damage.position() < segment.sizeInBytes()) {
      // With the earlier size in the manifest, the next start would take the file for a cut one.
      int rest = Math.max(0, segment.sizeInBytes() - damage.endPosition());
      segment.setSizeInBytes(Math.toIntExact(end + rest));
      segment.setChecksum(Segment.UNKNOWN_CHECKSUM);
    }
  }

  /**
   * Writes an empty batch for offsets without records, and returns the position behind it. A gap
   * would leave room for a batch with a damaged base offset.
   */
  private long fill(DiskFile target, long position, long fromOffset, long toOffset)
      throws IOException {
    if (fromOffset >= toOffset) {
      return position;
    }
    target.write(emptyBatch(fromOffset, toOffset), position);
    return position + RecordBatch.HEADER_BYTES;
  }

  /** A batch without records, as compaction leaves them. */
  public ByteBuffer emptyBatch(long offset, long upToOffset) {
    int epoch = epochs.epochAt(Math.max(offset, log.logStartOffset()));
    return BatchBuilder.empty(offset, upToOffset, epoch);
  }

  /** Removes the temporary file. */
  public void abandon() {
    try {
      Removal.delete(disk, file);
    } catch (IOException e) {
      throw new LogIoException("remove", file, e);
    }
  }
}
