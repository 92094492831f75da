package dev.ritsem.broker.log.recovery;

import dev.ritsem.base.OffsetRange;
import dev.ritsem.broker.log.damage.DamageMap;
import dev.ritsem.broker.log.disk.DiskFile;
import dev.ritsem.broker.log.epoch.KnownEpochs;
import dev.ritsem.broker.log.epoch.LeaderEpochs;
import dev.ritsem.broker.log.epoch.LeaderEpochs.Entry;
import dev.ritsem.broker.log.segment.BatchScanner;
import dev.ritsem.broker.log.segment.Damage;
import dev.ritsem.broker.log.segment.Segment;
import dev.ritsem.broker.log.segment.SegmentBounds;
import dev.ritsem.broker.log.segment.SegmentLookup;
import dev.ritsem.wire.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The leader epochs in the batch headers. The file leader-epoch-checkpoint has no checksum, but
 * determines how far replicas truncate, so its entries are compared with the batches.
 */
final class EpochsInBatches {
  private final List<Segment> segments;
  private final long fromOffset;
  private final long logEndOffset;

  /**
   * @param fromOffset the epochs before it are known from the manifest
   */
  EpochsInBatches(List<Segment> segments, long fromOffset, long logEndOffset) {
    this.fromOffset = fromOffset;
    this.segments = segments;
    this.logEndOffset = logEndOffset;
  }

  /**
   * Whether the first and the last intact batch of each epoch are of that epoch. Reads two headers
   * per epoch; if compaction has removed them, the entry is accepted.
   */
  boolean confirm(LeaderEpochs epochs) throws IOException {
    List<Entry> entries = epochs.entries();
    for (int i = 0; i < entries.size(); i++) {
      Entry entry = entries.get(i);
      long start =
          Math.max(entry.startOffset(), Math.max(fromOffset, segments.get(0).baseOffset()));
      long end = i + 1 < entries.size() ? entries.get(i + 1).startOffset() : logEndOffset;
      boolean mayBeginWithinBatch = i == 0 || start == fromOffset;
      if (start < end
          && !(confirms(entry.epoch(), start, end, mayBeginWithinBatch)
              && confirms(
                  entry.epoch(), lastIntact(start, end), end, /* mayBeginWithinBatch= */ true))) {
        return false;
      }
    }
    return true;
  }

  /** The last offset of a range that is not known to be damaged, or else its first. */
  private long lastIntact(long start, long end) {
    long offset = end - 1;
    for (int i = floor(offset); i >= 0 && offset > start; i--) {
      List<Damage> damage = segments.get(i).health().damage();
      for (int j = damage.size() - 1; j >= 0; j--) {
        OffsetRange damaged = damage.get(j).offsets();
        offset = damaged.contains(offset) ? damaged.from() - 1 : offset;
      }
      if (offset >= segments.get(i).baseOffset()) {
        break;
      }
    }
    return Math.max(start, offset);
  }

  /** Reads the batch with an offset, or the next one before the end. */
  private boolean confirms(int epoch, long offset, long end, boolean mayBeginWithinBatch)
      throws IOException {
    Segment segment = segments.get(floor(offset));
    DiskFile file = segment.file().acquire();
    try {
      int limit = segment.sizeInBytes();
      int position = SegmentLookup.positionOf(segment, file, offset, limit);
      if (position == SegmentLookup.NOT_FOUND) {
        return true;
      }
      BatchScanner batches = SegmentLookup.scanner(file, position, limit);
      if (!batches.next() || batches.batch().baseOffset() >= end) {
        return true;
      }
      RecordBatch batch = batches.batch();
      return batch.partitionLeaderEpoch() == epoch
          && (mayBeginWithinBatch || batch.baseOffset() >= offset);
    } finally {
      segment.file().release();
    }
  }

  /** The last segment that begins at or before an offset, or the first one. */
  private int floor(long offset) {
    int index = segments.size() - 1;
    while (index > 0 && segments.get(index).baseOffset() > offset) {
      index--;
    }
    return index;
  }

  /**
   * Adds the epochs in the headers to those of the manifest. A header has no checksum, so an epoch
   * is ignored if it cannot exist, or if it has a single batch and an older epoch continues.
   *
   * @param epochMax the newest epoch that this replica has known
   * @param compacted whether gaps between the offsets of batches are usual
   */
  LeaderEpochs read(LeaderEpochs known, int epochMax, boolean compacted) throws IOException {
    KnownEpochs possible = new KnownEpochs(known, fromOffset, LeaderEpochs.NONE, epochMax);
    Reading reading = new Reading(known);
    ByteBuffer buffer = ByteBuffer.allocate(BatchScanner.HEADERS_BUFFER_BYTES);
    for (int i = floor(fromOffset); i < segments.size(); i++) {
      Segment segment = segments.get(i);
      int size = segment.sizeInBytes();
      long endOffset = i + 1 < segments.size() ? segments.get(i + 1).baseOffset() : logEndOffset;
      SegmentBounds bounds =
          SegmentBounds.complete(size, endOffset, possible, compacted && segment.mayHaveGaps());
      DiskFile file = segment.file().acquire();
      try {
        int start = 0;
        for (int end : partEnds(segment, file, bounds)) {
          BatchScanner batches = segment.scanner(file, start, size, buffer);
          while (batches.next() && batches.position() < end) {
            RecordBatch batch = batches.batch();
            if (batch.baseOffset() >= fromOffset && batch.partitionLeaderEpoch() <= epochMax) {
              reading.add(batch);
            }
          }
          start = end;
        }
      } finally {
        segment.file().release();
      }
    }
    return reading.found;
  }

  /**
   * Divides a segment behind each damage that is not known yet, as after a clean shutdown. A wrong
   * length would hide the epochs of all later batches. Checksums are read only if the headers do
   * not follow each other.
   */
  private static int[] partEnds(Segment segment, DiskFile file, SegmentBounds bounds)
      throws IOException {
    List<Damage> unknown =
        segment.health().damage().isEmpty() && !isContinuous(segment, file, bounds.endOffset())
            ? DamageMap.of(file, segment.baseOffset(), bounds).damage()
            : List.of();
    return IntStream.concat(
            unknown.stream().mapToInt(Damage::endPosition), IntStream.of(bounds.sizeInBytes()))
        .toArray();
  }

  private static boolean isContinuous(Segment segment, DiskFile file, long endOffset)
      throws IOException {
    BatchScanner batches = SegmentLookup.scanner(file, 0, segment.sizeInBytes());
    long nextOffset = segment.baseOffset();
    while (batches.next() && batches.batch().baseOffset() == nextOffset) {
      nextOffset = batches.batch().nextOffset();
    }
    return nextOffset == endOffset;
  }

  /** The epochs of the batches so far. */
  private static final class Reading {
    private LeaderEpochs found;
    private LeaderEpochs beforeLastBatch;

    Reading(LeaderEpochs known) {
      this.found = known;
      this.beforeLastBatch = known;
    }

    void add(RecordBatch batch) {
      int epoch = batch.partitionLeaderEpoch();
      if (epoch < found.latest() && epoch >= beforeLastBatch.latest()) {
        found = beforeLastBatch;
      }
      beforeLastBatch = found;
      if (epoch > found.latest()) {
        found = found.with(epoch, batch.baseOffset());
      }
    }
  }
}
