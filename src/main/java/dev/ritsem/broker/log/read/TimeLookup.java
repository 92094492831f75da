package dev.ritsem.broker.log.read;

import dev.ritsem.broker.log.disk.DiskFile;
import dev.ritsem.broker.log.disk.LogIoException;
import dev.ritsem.broker.log.index.OffsetIndex;
import dev.ritsem.broker.log.index.TimeIndex;
import dev.ritsem.broker.log.segment.BatchScanner;
import dev.ritsem.broker.log.segment.Damage;
import dev.ritsem.broker.log.segment.Segment;
import dev.ritsem.broker.log.segment.SegmentLookup;
import dev.ritsem.wire.record.LogRecord;
import dev.ritsem.wire.record.RecordBatch;
import dev.ritsem.wire.record.RecordIterator;
import java.io.IOException;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Finds records by their timestamps: the time index leads to a place before which nothing can
 * match, batch headers lead to the batch, and the batch is read record by record. Blocks on files
 * that are not in the page cache.
 */
public final class TimeLookup {
  /**
   * How many batches a search opens in vain before it trusts their headers. That happens once if
   * the log starts within a batch, and otherwise only if a header is newer than its records.
   */
  static final int MISSES_MAX = 8;

  private final PublishedView view;
  private int misses;

  public TimeLookup(PublishedView view) {
    this.view = view;
  }

  /** The first record that is readable and not older than the timestamp. */
  Optional<TimestampAndOffset> firstAtOrAfter(long timestampMs) {
    for (int index = view.floor(view.logStartOffset()); index < view.segments().size(); index++) {
      try {
        Optional<TimestampAndOffset> found = firstInSegment(index, timestampMs);
        requireIntact(index, found.map(TimestampAndOffset::offset).orElse(Long.MAX_VALUE));
        if (found.isPresent()) {
          return found;
        }
      } catch (IOException e) {
        throw new LogIoException("read", view.segments().get(index).file().path(), e);
      }
    }
    return Optional.empty();
  }

  /** The first of the records that have the largest timestamp of all. */
  Optional<TimestampAndOffset> newest() {
    int newestSegment = -1;
    long newestTimestamp = RecordBatch.NO_TIMESTAMP;
    for (int index = view.floor(view.logStartOffset()); index < view.segments().size(); index++) {
      long timestamp = largestTimestamp(index);
      requireIntact(index, Long.MAX_VALUE);
      if (timestamp > newestTimestamp) {
        newestTimestamp = timestamp;
        newestSegment = index;
      }
    }
    if (newestSegment < 0) {
      return Optional.empty();
    }
    try {
      Optional<TimestampAndOffset> found = firstInSegment(newestSegment, newestTimestamp);
      requireIntact(newestSegment, Long.MAX_VALUE);
      return found;
    } catch (IOException e) {
      throw new LogIoException("read", view.segments().get(newestSegment).file().path(), e);
    }
  }

  /** The record that was searched for may be among the damaged ones before this offset. */
  private void requireIntact(int index, long upToOffset) {
    Segment segment = view.segments().get(index);
    Damage damage = segment.health().damageFrom(view.logStartOffset());
    if (damage != null && damage.offsets().from() <= upToOffset) {
      throw view.damaged(damage.offsets().from(), damage.offsets().to());
    }
    if (segment.health().isSuspect()) {
      throw view.damaged(segment.baseOffset(), view.endOffsetOf(index));
    }
  }

  private BatchScanner scanner(int index, DiskFile file, int start) {
    return SegmentLookup.scanner(file, start, view.bytesOf(index))
        .skipping(view.segments().get(index).health().damage());
  }

  /** Moves to the next batch, unless that is damaged; then the segment becomes suspect. */
  private boolean nextIntact(int index, BatchScanner batches) throws IOException {
    return nextIntact(index, batches, header -> true);
  }

  /** The same, but only the checksums of some batches are verified. */
  private boolean nextIntact(int index, BatchScanner batches, Predicate<RecordBatch> isChecked)
      throws IOException {
    boolean found = batches.next();
    if (found
        ? !isChecked.test(batches.batch()) || batches.hasValidChecksum()
        : batches.isAtEnd()) {
      return found;
    }
    view.segments().get(index).health().suspect();
    return false;
  }

  /** The largest timestamp in a segment's readable batches, or -1 if they have none. */
  public long largestTimestamp(int index) {
    Segment segment = view.segments().get(index);
    try {
      DiskFile file = view.open(index);
      try {
        return largestTimestamp(index, file);
      } finally {
        segment.file().release();
      }
    } catch (IOException e) {
      throw new LogIoException("read", segment.file().path(), e);
    }
  }

  /**
   * The largest timestamp of a closed segment by its time index, -1 if that has no entry. Empty if
   * an index is damaged. Reads only the batches behind the last index entry, and of large ones only
   * the header.
   */
  public OptionalLong largestIndexedTimestamp(int index) throws IOException {
    Segment segment = view.segments().get(index);
    DiskFile file = view.open(index);
    try {
      TimeIndex.Entry last = segment.timeIndex().last();
      if (last == null) {
        return segment.hasDamagedIndex()
            ? OptionalLong.empty()
            : OptionalLong.of(RecordBatch.NO_TIMESTAMP);
      }
      return isConfirmed(index, file, last)
              && !hasLostEntries(index, file, last, header -> needsChecksum(header, last))
          ? OptionalLong.of(last.timestampMs())
          : OptionalLong.empty();
    } finally {
      segment.file().release();
    }
  }

  /** The last entry of a closed segment is the largest one. */
  private boolean hasLostEntries(
      int index, DiskFile file, TimeIndex.Entry last, Predicate<RecordBatch> isChecked)
      throws IOException {
    Segment segment = view.segments().get(index);
    int start = positionOf(index, file, lastIndexedOffset(segment));
    if (start == SegmentLookup.NOT_FOUND) {
      return false;
    }
    BatchScanner batches = scanner(index, file, start);
    while (nextIntact(index, batches, isChecked)) {
      if (batches.batch().newestRecordTimestamp() > last.timestampMs()) {
        segment.indexIsDamaged();
        return true;
      }
    }
    return false;
  }

  /**
   * Only intact batches are indexed, so a large one is not read if its header agrees with the
   * index.
   */
  private static boolean needsChecksum(RecordBatch header, TimeIndex.Entry last) {
    return header.sizeInBytes() <= BatchScanner.HEADERS_BUFFER_BYTES
        || header.newestRecordTimestamp() > last.timestampMs();
  }

  private long largestTimestamp(int index, DiskFile file) throws IOException {
    Segment segment = view.segments().get(index);
    if (view.logStartOffset() > segment.baseOffset()) {
      // What delete-records has hidden may have had the largest one.
      return largestFrom(index, file, view.logStartOffset());
    }
    TimeIndex.Entry last =
        isClosed(index) ? segment.timeIndex().last() : lastTimeBelow(index, Long.MAX_VALUE);
    if (last == null && isClosed(index) && hasNoTimestamps(index, file)) {
      return RecordBatch.NO_TIMESTAMP;
    }
    if (last == null || !isConfirmed(index, file, last)) {
      return largestFrom(index, file, segment.baseOffset());
    }
    if (!isClosed(index)) {
      return Math.max(last.timestampMs(), largestFrom(index, file, last.offset()));
    }
    return hasLostEntries(index, file, last, header -> true)
        ? largestFrom(index, file, segment.baseOffset())
        : last.timestampMs();
  }

  /** Whether a closed segment's time index is intact and empty, and its last batches agree. */
  private boolean hasNoTimestamps(int index, DiskFile file) throws IOException {
    Segment segment = view.segments().get(index);
    // A rebuild of the index may begin or end meanwhile.
    return !segment.hasDamagedIndex()
        && segment.timeIndex().last() == null
        && largestFrom(index, file, lastIndexedOffset(segment)) == RecordBatch.NO_TIMESTAMP
        && !segment.hasDamagedIndex();
  }

  private static long lastIndexedOffset(Segment segment) throws IOException {
    OffsetIndex.Entry last = segment.offsetIndex().last();
    return last == null ? segment.baseOffset() : Math.max(segment.baseOffset(), last.lastOffset());
  }

  private long largestFrom(int index, DiskFile file, long offset) throws IOException {
    long largest = RecordBatch.NO_TIMESTAMP;
    int start = positionOf(index, file, offset);
    if (start != SegmentLookup.NOT_FOUND) {
      BatchScanner batches = scanner(index, file, start);
      while (nextIntact(index, batches)) {
        boolean isPartlyDeleted =
            offset == view.logStartOffset() && batches.batch().baseOffset() < offset;
        largest =
            Math.max(
                largest,
                isPartlyDeleted
                    ? largestInBatch(batches.wholeBatch())
                    : batches.batch().newestRecordTimestamp());
      }
    }
    return largest;
  }

  private long largestInBatch(RecordBatch batch) {
    long largest = RecordBatch.NO_TIMESTAMP;
    try (RecordIterator records = RecordIterator.outlines(batch)) {
      while (records.hasNext()) {
        LogRecord record = records.next();
        if (record.offset() >= view.logStartOffset()) {
          largest = Math.max(largest, record.timestamp());
        }
      }
    }
    return largest;
  }

  private Optional<TimestampAndOffset> firstInSegment(int index, long timestampMs)
      throws IOException {
    DiskFile file = view.open(index);
    try {
      return firstInSegment(index, file, timestampMs);
    } finally {
      view.segments().get(index).file().release();
    }
  }

  private Optional<TimestampAndOffset> firstInSegment(int index, DiskFile file, long timestampMs)
      throws IOException {
    if (isClosed(index) && largestTimestamp(index, file) < timestampMs) {
      return Optional.empty();
    }
    Segment segment = view.segments().get(index);
    TimeIndex.Entry below = lastTimeBelow(index, timestampMs);
    long indexed =
        below != null && isConfirmed(index, file, below) ? below.offset() : segment.baseOffset();
    int start = positionOf(index, file, Math.max(indexed, view.logStartOffset()));
    return start == SegmentLookup.NOT_FOUND
        ? Optional.empty()
        : firstFrom(index, file, start, timestampMs);
  }

  /** Finds nothing if a damaged header makes the offset look like a gap; the segment is suspect. */
  private int positionOf(int index, DiskFile file, long offset) throws IOException {
    if (offset >= view.endOffsetOf(index)) {
      return SegmentLookup.NOT_FOUND;
    }
    Segment segment = view.segments().get(index);
    int position = SegmentLookup.positionOf(segment, file, offset, view.bytesOf(index));
    boolean isInGap =
        position == SegmentLookup.NOT_FOUND || SegmentLookup.baseOffset(file, position) > offset;
    return isInGap && !new VerifiedPrefetch(view, index).isIntactAround(offset)
        ? SegmentLookup.NOT_FOUND
        : position;
  }

  private Optional<TimestampAndOffset> firstFrom(
      int index, DiskFile file, int position, long timestampMs) throws IOException {
    BatchScanner batches = scanner(index, file, position);
    for (long next = 0; nextIntact(index, batches); next = batches.batch().nextOffset()) {
      if (batches.batch().baseOffset() < next) {
        view.segments().get(index).health().suspect();
        break;
      }
      if (batches.batch().newestRecordTimestamp() >= timestampMs) {
        Optional<TimestampAndOffset> found =
            misses < MISSES_MAX
                ? firstInBatch(batches.wholeBatch(), timestampMs)
                : Optional.of(byHeader(batches.batch()));
        if (found.isPresent()) {
          confirmPlace(index, file, found.get().offset(), batches.position());
          return found;
        }
        misses++;
      }
    }
    return Optional.empty();
  }

  /** The start of a batch, from which a consumer misses no record. */
  private static TimestampAndOffset byHeader(RecordBatch batch) {
    return new TimestampAndOffset(
        batch.maxTimestamp(), batch.baseOffset(), batch.partitionLeaderEpoch());
  }

  /** No checksum covers a batch's offsets and epoch. If they are wrong, the segment is suspect. */
  private void confirmPlace(int index, DiskFile file, long offset, int position)
      throws IOException {
    Segment segment = view.segments().get(index);
    if (offset < segment.baseOffset()
        || SegmentLookup.positionOf(segment, file, offset, view.bytesOf(index)) != position
        || !new VerifiedPrefetch(view, index).isIntactAround(offset)) {
      segment.health().suspect();
    }
  }

  /** The active segment's index may be ahead of the view. */
  private TimeIndex.@Nullable Entry lastTimeBelow(int index, long timestampMs) throws IOException {
    return view.segments().get(index).timeIndex().lastBelow(timestampMs, view.endOffsetOf(index));
  }

  /** Whether the batch that an entry is about has its timestamp. */
  private boolean isConfirmed(int index, DiskFile file, TimeIndex.Entry entry) throws IOException {
    Segment segment = view.segments().get(index);
    if (SegmentLookup.confirms(segment, file, entry, view.bytesOf(index))) {
      return true;
    }
    if (isClosed(index)) {
      segment.indexIsDamaged();
    }
    return false;
  }

  private boolean isClosed(int index) {
    return index < view.segments().size() - 1;
  }

  private Optional<TimestampAndOffset> firstInBatch(RecordBatch batch, long timestampMs) {
    try (RecordIterator records = RecordIterator.outlines(batch)) {
      while (records.hasNext()) {
        LogRecord record = records.next();
        if (record.timestamp() >= timestampMs && record.offset() >= view.logStartOffset()) {
          return Optional.of(
              new TimestampAndOffset(
                  record.timestamp(), record.offset(), batch.partitionLeaderEpoch()));
        }
      }
    }
    return Optional.empty();
  }
}
