package dev.ritsem.broker.log.read;

import dev.ritsem.base.WireException;
import dev.ritsem.broker.log.disk.DiskFile;
import dev.ritsem.broker.log.index.OffsetIndex;
import dev.ritsem.broker.log.segment.Damage;
import dev.ritsem.broker.log.segment.Segment;
import dev.ritsem.broker.log.segment.SegmentLookup;
import dev.ritsem.broker.log.segment.SegmentLookup.Boundary;
import dev.ritsem.wire.record.RecordBatch;
import java.io.IOException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One read from one segment, usually on an event loop. It returns only records that are fresh or
 * verified, and never leads a reader past damage.
 */
final class SegmentRead {
  /** What a read may verify itself. */
  private static final int UNPREFETCHED_BYTES_MAX = 1 << 20;

  private final PublishedView view;
  private final int index;
  private final Segment segment;
  private final long offset;
  private final int maxBytes;
  private final boolean atLeastOneBatch;

  SegmentRead(PublishedView view, int index, long offset, int maxBytes, boolean atLeastOneBatch) {
    this.view = view;
    this.index = index;
    this.segment = view.segments().get(index);
    this.offset = offset;
    this.maxBytes = maxBytes;
    this.atLeastOneBatch = atLeastOneBatch;
  }

  /**
   * Returns null if the segment holds nothing at or after the offset.
   *
   * @throws WireException KAFKA_STORAGE_ERROR if the records at the offset are damaged
   */
  @Nullable LogRead upTo(long upToOffset) throws IOException {
    Damage damage = segment.health().damageFrom(offset);
    if (damage != null && damage.offsets().from() <= firstOffset() && damage.offsets().size() > 0) {
      throw view.damaged(damage.offsets().from(), damage.offsets().to());
    }
    DiskFile file = view.open(index);
    LogRead read = null;
    try {
      LogRead found = read(file, damage, upToOffset);
      if (!Objects.equals(damage, segment.health().damageFrom(offset))) {
        // Another thread has just located damage, which the lookup may have taken for a gap.
        throw damaged();
      }
      read = found;
      return read;
    } finally {
      if (read == null || read.isEmpty()) {
        segment.file().release();
      }
    }
  }

  private @Nullable LogRead read(DiskFile file, @Nullable Damage next, long upToOffset)
      throws IOException {
    long segmentEnd = view.endOffsetOf(index);
    int limit = Math.min(view.bytesOf(index), next == null ? Integer.MAX_VALUE : next.position());
    int start = positionOf(offset, file, limit);
    if (start == SegmentLookup.NOT_FOUND) {
      if (segment.health().isSuspect() || next != null || !confirmsGapBefore(segmentEnd)) {
        throw damaged();
      }
      return null;
    }
    long baseOffset = offset == view.tailOffset() ? offset : SegmentLookup.baseOffset(file, start);
    // An earlier batch may only seem to contain the offset, so it is verified from its start.
    long first = Math.max(Math.min(offset, baseOffset), segment.baseOffset());
    long verified = verifiedEnd(file, first, upToOffset);
    if (verified <= offset || baseOffset >= segmentEnd || !confirmsGapBefore(baseOffset)) {
      segment.health().suspect();
      throw damaged();
    }
    long end = Math.min(segmentEnd, verified);
    if (end < segmentEnd) {
      int endPosition = positionOf(end, file, limit);
      if (endPosition == SegmentLookup.NOT_FOUND && segment.health().isSuspect()) {
        throw damaged();
      }
      limit = endPosition == SegmentLookup.NOT_FOUND ? limit : endPosition;
      // The first batch may only seem to reach beyond the end, and nothing would ever be read.
      if (limit <= start
          && baseOffset < end
          && !new VerifiedPrefetch(view, index).isIntactAround(first)) {
        throw damaged();
      }
    }
    return slice(file, start, limit, end);
  }

  /**
   * Whether a reader may pass over the offsets before the next batch. A damaged header looks like a
   * gap, also among records that are fresh or were verified a moment ago.
   */
  private boolean confirmsGapBefore(long nextBatch) throws IOException {
    long from = firstOffset();
    if (nextBatch <= from
        || (!segment.health().isSuspect() && readAheads().isConfirmedGap(from, nextBatch))) {
      return true;
    }
    boolean isGap = new VerifiedPrefetch(view, index).isIntactAround(from);
    if (isGap) {
      readAheads().addConfirmedGap(from, nextBatch, segment.health());
    }
    return isGap;
  }

  /**
   * How far a reader can trust the records. Usually they are fresh, or were prefetched. Otherwise,
   * or in a suspect segment, they are verified here, and so are those that were appended while the
   * reader waited.
   */
  private long verifiedEnd(DiskFile file, long first, long upToOffset) throws IOException {
    if (first >= upToOffset || (view.isRecent(first) && !segment.health().isSuspect())) {
      return upToOffset;
    }
    // A closed segment is opened by its name, which another file may have taken since.
    boolean isSameFile = isActive() || file.size() == view.bytesOf(index);
    long verified = isSameFile ? readAheads().verifiedUpTo(first) : first;
    if (verified == first
        || (verified < upToOffset && view.isWithinReach(first, verified, maxBytes))) {
      long from = verified;
      verified =
          new VerifiedPrefetch(view, index)
              .withoutLocating(from, Math.max(1, Math.min(maxBytes, UNPREFETCHED_BYTES_MAX)));
      readAheads().add(from, verified, segment.health());
    }
    if (verified == first) {
      throw view.damaged(first, view.endOffsetOf(index));
    }
    return view.isRecent(verified) ? upToOffset : Math.min(upToOffset, verified);
  }

  private LogRead slice(DiskFile file, int start, int limit, long end) throws IOException {
    if (limit <= start) {
      return LogRead.empty(offset);
    }
    Boundary cut =
        limit - start > maxBytes ? cutAtMaxBytes(file, start, limit) : new Boundary(limit, end);
    int size = cut.position() - start;
    return size == 0
        ? LogRead.empty(offset)
        : new LogRead(
            new FileRecordsSlice(segment.file(), file, start, size),
            offset,
            Math.min(end, cut.offset()));
  }

  private Boundary cutAtMaxBytes(DiskFile file, int start, int limit) throws IOException {
    OffsetIndex.Entry indexed =
        SegmentLookup.indexedBoundary(segment, file, start, start + (long) maxBytes);
    if (indexed != null) {
      return new Boundary(indexed.position(), indexed.lastOffset());
    }
    Boundary first = SegmentLookup.firstBoundary(file, start);
    int firstSize = first.position() - start;
    if (firstSize < RecordBatch.HEADER_BYTES || firstSize > limit - start) {
      segment.health().suspect();
      throw damaged();
    }
    if (firstSize > maxBytes) {
      return atLeastOneBatch ? first : new Boundary(start, offset);
    }
    return SegmentLookup.lastBoundary(file, first, start + maxBytes);
  }

  private int positionOf(long wanted, DiskFile file, int limit) throws IOException {
    if (isActive() && wanted == view.tailOffset()) {
      return view.tailPosition();
    }
    if (wanted == segment.baseOffset()) {
      return limit == 0 ? SegmentLookup.NOT_FOUND : 0;
    }
    return SegmentLookup.positionOf(segment, file, wanted, limit);
  }

  /** A read can arrive from a gap at the end of an earlier segment. */
  private long firstOffset() {
    return Math.max(offset, segment.baseOffset());
  }

  private boolean isActive() {
    return index == view.segmentCount() - 1;
  }

  private ReadAheads readAheads() {
    return view.source().readAheads();
  }

  private WireException damaged() {
    return view.damaged(offset, view.endOffsetOf(index));
  }
}
