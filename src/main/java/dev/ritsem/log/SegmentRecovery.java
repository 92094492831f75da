package dev.ritsem.log;

import dev.ritsem.log.disk.DiskFile;
import dev.ritsem.record.RecordBatch;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads all batches of a segment and rebuilds its indexes. After a crash it also finds where the
 * last valid batch ends and cuts the file there; of batches below the recovery point, which were
 * flushed, only the headers are read.
 *
 * <p>Damage among flushed or committed records is not the torn end of a write, and neither is
 * damage that no {@link InterruptedWrite} explains. It stays, with the batches after it, until it
 * is repaired from another replica.
 */
final class SegmentRecovery {
  private static final int NO_POSITION = -1;

  private final Segment segment;
  private final @Nullable Crash crash;
  private final int indexIntervalBytes;

  private LeaderEpochs epochs = LeaderEpochs.NONE;
  private long nextOffset;
  private int validBytes;
  private boolean cut;

  /** Where the last valid batch begins, if a gap or a newer epoch before it makes it doubtful. */
  private int positionAfterGap = NO_POSITION;

  private int positionOfNewEpoch = NO_POSITION;
  private int lastEpoch;

  /**
   * What is known about a segment that may not have been closed in order.
   *
   * @param checksumsFrom batches that end at or after it have their checksums verified
   * @param endOffset the base offset of the next segment; {@code Long.MAX_VALUE} for the last one
   * @param epochs those known so far; newer ones are added
   */
  record Crash(OpenState state, long checksumsFrom, long endOffset, LeaderEpochs epochs) {}

  private SegmentRecovery(Segment segment, @Nullable Crash crash, int indexIntervalBytes) {
    this.segment = segment;
    this.crash = crash;
    this.indexIntervalBytes = indexIntervalBytes;
  }

  /**
   * For a segment that may not have been closed in order. The caller indexes its transactions
   * again.
   */
  static SegmentRecovery afterCrash(Segment segment, Crash crash, int indexIntervalBytes) {
    return new SegmentRecovery(segment, crash, indexIntervalBytes);
  }

  /** Rebuilds missing or corrupt indexes of a closed segment, without changing its records. */
  static SegmentRecovery ofIndexes(Segment segment, int indexIntervalBytes) {
    return new SegmentRecovery(segment, null, indexIntervalBytes);
  }

  void run() throws IOException {
    int bytes = segment.health().damage().isEmpty() ? segment.fileBytes() : segment.sizeInBytes();
    index(bytes);
    if (crash != null) {
      recover(crash, bytes);
    } else if (validBytes < bytes) {
      segment.health().suspect();
    }
    segment.writeIndexes();
    segment.indexesRebuilt();
  }

  private void recover(Crash known, int fileBytes) throws IOException {
    long flushed = known.state().flushedOffset();
    int bytes =
        lacksKeptEnd(known, fileBytes) ? fileBytes + ManifestCheck.UNKNOWN_BYTES : fileBytes;
    boolean lacksFlushed =
        nextOffset < flushed || (positionAfterGap != NO_POSITION && segment.baseOffset() < flushed);
    if (validBytes < bytes || (known.endOffset() == Long.MAX_VALUE && lacksFlushed)) {
      index(keepDamage(known, bytes));
    }
    // Only the batch after it can confirm the offset or the epoch of a batch.
    if (positionAfterGap != NO_POSITION
        && nextOffset > flushed
        && nextOffset != known.endOffset()) {
      index(positionAfterGap);
    } else if (positionOfNewEpoch != NO_POSITION
        && validBytes < bytes
        && nextOffset > flushed
        && isFollowedByOlderEpoch()) {
      index(positionOfNewEpoch);
    }
    segment.setSizeInBytes(validBytes);
    if (validBytes < bytes) {
      cut = true;
      segment.cutFile();
    }
  }

  /** Whether an unflushed segment lacks committed batches at its end, and another one follows. */
  private boolean lacksKeptEnd(Crash known, int fileBytes) {
    return validBytes == fileBytes
        && nextOffset < known.endOffset()
        && known.endOffset() > known.state().flushedOffset()
        && known.endOffset() <= known.state().keptOffset();
  }

  /** Notes the damage that must be repaired; returns where the torn end begins. */
  private int keepDamage(Crash known, int bytes) throws IOException {
    List<Damage> found =
        SegmentVerifier.damageOf(
            segment,
            new SegmentVerifier.Bounds(
                bytes,
                known.endOffset(),
                known.epochs(),
                known.state().manifest().flushedOffset()));
    int kept = countRepairable(found, known.state().keptOffset(), bytes);
    segment.health().verified(found.subList(0, kept));
    if (kept > 0 && found.get(kept - 1).endPosition() == bytes && !segment.health().isSealed()) {
      segment.sizeIsUnknown();
    }
    return kept == found.size() ? bytes : found.get(kept).position();
  }

  /** The number of damaged ranges before the torn end. */
  private int countRepairable(List<Damage> found, long keptOffset, int bytes) throws IOException {
    int certain =
        (int) found.stream().filter(damage -> damage.offsets().to() <= keptOffset).count();
    if (certain == found.size()) {
      return certain;
    }
    DiskFile file = segment.file().acquire();
    try {
      int count = certain;
      while (count < found.size() && !InterruptedWrite.explains(found.get(count), file)) {
        count++;
      }
      int end = count == found.size() ? bytes : found.get(count).position();
      return count > certain
              && InterruptedWrite.leavesEndUnconfirmed(found.get(count - 1), file, end)
          ? count - 1
          : count;
    } finally {
      segment.file().release();
    }
  }

  private boolean isFollowedByOlderEpoch() throws IOException {
    DiskFile file = segment.file().acquire();
    try {
      BatchScanner next = SegmentLookup.scanner(file, validBytes, segment.fileBytes());
      return next.next()
          && next.batch().partitionLeaderEpoch() < lastEpoch
          && next.hasValidChecksum();
    } finally {
      segment.file().release();
    }
  }

  /** Indexes the valid batches before a position. */
  private void index(int endPosition) throws IOException {
    segment.resetIndexes(crash == null);
    if (crash != null) {
      segment.transactionIndex().reset();
      epochs = crash.epochs();
    }
    nextOffset = segment.baseOffset();
    validBytes = 0;
    lastEpoch = LeaderEpochs.UNKNOWN_EPOCH;
    positionAfterGap = NO_POSITION;
    positionOfNewEpoch = NO_POSITION;
    DiskFile file = segment.file().acquire();
    try {
      BatchScanner batches = new BatchScanner(file, 0, endPosition, ScanBuffer.ofThisThread());
      while (skipDamage(batches, endPosition).next() && isValid(batches)) {
        accept(batches);
      }
    } finally {
      segment.file().release();
    }
  }

  private BatchScanner skipDamage(BatchScanner batches, int endPosition) {
    for (Damage damage : segment.health().damage()) {
      if (damage.position() == validBytes && damage.endPosition() <= endPosition) {
        validBytes = damage.endPosition();
        nextOffset = damage.offsets().to();
        positionAfterGap = NO_POSITION;
      }
    }
    return batches.movedTo(validBytes);
  }

  /** The offset after the last valid batch. */
  long nextOffset() {
    return nextOffset;
  }

  /** Whether bytes were cut off: nothing that was written after them can be in the log. */
  boolean cut() {
    return cut;
  }

  LeaderEpochs epochs() {
    return epochs;
  }

  private boolean isValid(BatchScanner batches) throws IOException {
    RecordBatch batch = batches.batch();
    long lastOffset = batch.lastOffset();
    return batch.baseOffset() >= nextOffset
        && lastOffset - segment.baseOffset() <= Integer.MAX_VALUE
        && (crash == null
            || (hasPossibleEpoch(batch, crash)
                && (lastOffset < crash.checksumsFrom() || batches.hasValidChecksum())));
  }

  /** The epochs of flushed batches are verified later, so that their damage cuts nothing off. */
  private boolean hasPossibleEpoch(RecordBatch batch, Crash known) {
    int epoch = batch.partitionLeaderEpoch();
    return batch.baseOffset() < known.state().flushedOffset()
        || epoch == LeaderEpochs.UNKNOWN_EPOCH
        || (epoch >= lastEpoch
            && epoch <= Math.max(known.state().leaderEpochMax(), known.epochs().latest()));
  }

  private void accept(BatchScanner batches) {
    RecordBatch batch = batches.batch();
    int epoch = batch.partitionLeaderEpoch();
    segment.index(batch, batches.position(), batch.sizeInBytes(), indexIntervalBytes);
    // The epochs of flushed batches are in their file, and contradict a damaged header.
    if (crash != null && batch.baseOffset() >= crash.state().flushedOffset()) {
      if (epoch > epochs.latest()) {
        epochs = epochs.with(epoch, batch.baseOffset());
      }
      positionOfNewEpoch = epoch > lastEpoch ? batches.position() : NO_POSITION;
      lastEpoch = Math.max(lastEpoch, epoch);
    }
    positionAfterGap = batch.baseOffset() > nextOffset ? batches.position() : NO_POSITION;
    validBytes = batches.endPosition();
    nextOffset = batch.nextOffset();
  }
}
