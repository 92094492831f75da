package dev.ritsem.broker.log.recovery;

import dev.ritsem.base.OffsetRange;
import dev.ritsem.broker.log.config.LogConfig;
import dev.ritsem.broker.log.damage.DamageMap;
import dev.ritsem.broker.log.damage.InterruptedWrite;
import dev.ritsem.broker.log.disk.DiskFile;
import dev.ritsem.broker.log.epoch.KnownEpochs;
import dev.ritsem.broker.log.manifest.OpenState;
import dev.ritsem.broker.log.segment.BatchScanner;
import dev.ritsem.broker.log.segment.Damage;
import dev.ritsem.broker.log.segment.Segment;
import dev.ritsem.broker.log.segment.SegmentBounds;
import dev.ritsem.broker.log.segment.SegmentIndexer;
import dev.ritsem.broker.log.segment.SegmentIndexer.End;
import dev.ritsem.wire.record.RecordBatch;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Finds the end of a segment that may not have been closed in order, and rebuilds its offset and
 * time indexes. It does not change the records: the caller sets aside what lies behind the end.
 *
 * <p>The segment ends at the first {@link InterruptedWrite} that no flushed or committed batch can
 * follow. Any other damage stays, with the batches after it, until it is repaired.
 */
final class SegmentRecovery {
  private final Segment segment;
  private final LogConfig config;
  private final OpenState state;
  private final KnownEpochs epochs;
  private final long endOffset;
  private final boolean compacted;
  private final boolean endsLog;
  private final boolean mayEndWithGap;
  private final long keptOffset;
  private boolean hasDoubtfulEnd;

  /**
   * The place of a segment in its log.
   *
   * @param endOffset the base offset of the next segment, or {@link SegmentBounds#OPEN_END}
   * @param compacted whether gaps between the offsets of batches are usual
   * @param endsLog whether all later segments are empty
   * @param mayEndWithGap whether Apache Kafka's compaction may have removed its last batches
   * @param isKept whether the log must go on behind it, whatever the checkpoints say
   */
  record Place(
      long endOffset, boolean compacted, boolean endsLog, boolean mayEndWithGap, boolean isKept) {}

  SegmentRecovery(
      Segment segment, LogConfig config, OpenState state, KnownEpochs epochs, Place place) {
    this.segment = segment;
    this.config = config;
    this.state = state;
    this.epochs = epochs;
    this.endOffset = place.endOffset();
    this.compacted = place.compacted();
    this.endsLog = place.endsLog();
    this.mayEndWithGap = place.mayEndWithGap();
    this.keptOffset = Math.max(state.keptOffset(), place.isKept() ? endOffset : 0);
  }

  /**
   * Sets the size of the segment. The caller indexes its transactions again.
   *
   * @param checksumsFrom of batches before this offset only the headers are read, if they are all
   *     as expected
   * @return the offset after the last batch or damage that stays
   */
  long run(long checksumsFrom) throws IOException {
    boolean wasDamaged = !segment.health().damage().isEmpty();
    int bytes = wasDamaged ? segment.sizeInBytes() : segment.fileBytes();
    End end = index(bytes, (batches, offset) -> isExpected(batches, offset, checksumsFrom));
    if (wasDamaged || end.position() < bytes || end.offset() < Math.min(endOffset, keptOffset)) {
      end = index(keepDamage(bytes), (batches, offset) -> true);
    }
    segment.setSizeInBytes(end.position());
    segment.writeIndexes();
    segment.indexesRebuilt();
    return end.offset();
  }

  /** Whether only the mark of a clean shutdown has spoken against valid batches behind the end. */
  boolean hasDoubtfulEnd() {
    return hasDoubtfulEnd;
  }

  private End index(int endPosition, SegmentIndexer.BatchCheck check) throws IOException {
    segment.resetIndexes();
    segment.transactionIndex().reset();
    return SegmentIndexer.index(segment, endPosition, config.indexIntervalBytes(), check);
  }

  private boolean isExpected(BatchScanner batches, long expectedOffset, long checksumsFrom)
      throws IOException {
    RecordBatch batch = batches.batch();
    return batch.baseOffset() == expectedOffset
        && batch.partitionLeaderEpoch() == epochs.epochs().epochAt(expectedOffset)
        && batch.lastOffset() < endOffset
        && batch.lastOffset() - segment.baseOffset() <= Integer.MAX_VALUE
        && epochs.allow(batch)
        && (batch.lastOffset() < checksumsFrom || batches.hasValidChecksum());
  }

  private SegmentBounds bounds(int bytes) {
    return new SegmentBounds(
        bytes,
        endOffset,
        Math.min(endOffset, keptOffset),
        epochs,
        compacted,
        config.batchBytesMax(),
        endsLog);
  }

  /** Notes the damage that must be repaired; returns the size of the segment with it. */
  private int keepDamage(int bytes) throws IOException {
    List<Damage> kept = new ArrayList<>();
    int size = bytes;
    DiskFile file = segment.file().acquire();
    try {
      OldMessageFormats.refuse(file, segment.baseOffset());
      DamageMap map = mapOf(file, bounds(bytes));
      if (map.endsWithMovedBatch()) {
        // The lost end is part of the damage, or the closed segment would look complete.
        return keepDamage(bytes + ManifestCheck.UNKNOWN_BYTES);
      }
      for (Damage damage : map.damage()) {
        if (!stays(damage, map, file)) {
          size = damage.position();
          break;
        }
        kept.add(withKnownEnd(damage));
      }
      boolean endsIntact = map.damage().stream().noneMatch(damage -> damage.endPosition() == bytes);
      if (endsIntact && lacksKeptEnd(map.nextOffset())) {
        size += ManifestCheck.UNKNOWN_BYTES;
        kept.add(new Damage(new OffsetRange(map.nextOffset(), endOffset), bytes, size));
      }
    } finally {
      segment.file().release();
    }
    segment.health().verified(kept);
    if (!kept.isEmpty() && kept.getLast().endPosition() == size && !segment.health().isSealed()) {
      segment.sizeIsUnknown();
    }
    return size;
  }

  private DamageMap mapOf(DiskFile file, SegmentBounds bounds) throws IOException {
    DamageMap map = DamageMap.of(file, segment.baseOffset(), bounds);
    if (compacted && map.endsEarly()) {
      // The last batch may have been misdirected, and its gap may hide lost records.
      return DamageMap.of(file, segment.baseOffset(), bounds.withoutGaps());
    }
    if (state.isEndCertain()
        && segment.baseOffset() <= state.keptOffset()
        && map.resumesAfter(state.keptOffset())) {
      hasDoubtfulEnd = true;
      return DamageMap.of(file, segment.baseOffset(), bounds.endingAtKeptOffset());
    }
    return map;
  }

  private boolean stays(Damage damage, DamageMap map, DiskFile file) throws IOException {
    OffsetRange offsets = damage.offsets();
    return offsets.size() > 0
        && (offsets.to() <= keptOffset
            || map.mayHideKeptBatch(damage)
            || (offsets.to() != SegmentBounds.OPEN_END
                && !InterruptedWrite.explains(damage, file)));
  }

  /** Damage at the end of the log stands for the offsets that the log is known to have had. */
  private Damage withKnownEnd(Damage damage) {
    return damage.offsets().to() == SegmentBounds.OPEN_END
        ? new Damage(
            new OffsetRange(damage.offsets().from(), state.keptOffset()),
            damage.position(),
            damage.endPosition())
        : damage;
  }

  /** Whether an unflushed segment lacks committed batches at its end, and another one follows. */
  private boolean lacksKeptEnd(long nextOffset) {
    return !mayEndWithGap
        && nextOffset < endOffset
        && endOffset > state.flushedOffset()
        && endOffset <= keptOffset;
  }
}
