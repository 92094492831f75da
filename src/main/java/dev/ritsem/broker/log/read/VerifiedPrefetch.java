package dev.ritsem.broker.log.read;

import dev.ritsem.base.file.FileFaults;
import dev.ritsem.broker.log.damage.SegmentVerifier;
import dev.ritsem.broker.log.disk.DiskFile;
import dev.ritsem.broker.log.index.OffsetIndex;
import dev.ritsem.broker.log.segment.Damage;
import dev.ritsem.broker.log.segment.Segment;
import dev.ritsem.broker.log.segment.SegmentLookup;
import java.io.IOException;

/**
 * Reads old records into the page cache before they are sent, and verifies them on the way. Blocks.
 */
public final class VerifiedPrefetch {
  /** With a sparse or damaged index, the last indexed batch can be far away. */
  private static final int LEAD_IN_BYTES_MAX = 4 << 20;

  private final PublishedView view;
  private final int index;
  private final Segment segment;
  private boolean foundBatch;
  private long foundBaseOffset = Long.MAX_VALUE;

  /** Whether the caller can wait until all headers of the segment are read. */
  private boolean mayReadAllHeaders;

  public VerifiedPrefetch(PublishedView view, int index) {
    this.view = view;
    this.index = index;
    this.segment = view.segments().get(index);
  }

  /**
   * Verifies the batch with an offset and those after it, up to the next damage. New damage has the
   * whole segment verified, which locates it.
   *
   * @return the offset after the verified records; the given one if there are none
   */
  long from(long offset, int bytes) throws IOException {
    mayReadAllHeaders = true;
    long end = verifyWindow(offset, bytes);
    if (end < 0 && !segment.health().isRemoved()) {
      locateDamage(offset, bytes);
      end = verifyWindow(offset, bytes);
    }
    return Math.max(offset, end);
  }

  /** Like {@link #from}, for an event loop: new damage only marks the segment as suspect. */
  long withoutLocating(long offset, int bytes) throws IOException {
    long end = verifyWindow(offset, bytes);
    if (end < 0) {
      segment.health().suspect();
    }
    return Math.max(offset, end);
  }

  /**
   * Whether the batches around an offset have no unknown damage. Reads little, for an event loop.
   * If they have, the segment becomes suspect.
   */
  public boolean isIntactAround(long offset) throws IOException {
    boolean isIntact = verifyWindow(offset, 1) >= 0;
    if (!isIntact) {
      segment.health().suspect();
    }
    return isIntact;
  }

  /** Whether the segment has a batch at or after the offset. */
  boolean hasFoundBatch() {
    return foundBatch;
  }

  /** Where the first of the verified batches begins; {@code Long.MAX_VALUE} without one. */
  long foundBaseOffset() {
    return foundBaseOffset;
  }

  /** Readers that meet the same damage wait for the first one. */
  private void locateDamage(long offset, int bytes) throws IOException {
    synchronized (segment.health()) {
      if (verifyWindow(offset, bytes) < 0) {
        view.verify(index);
      }
    }
  }

  /** Returns -1 for damage that is not known yet. */
  private long verifyWindow(long offset, int bytes) throws IOException {
    Damage next = segment.health().damageFrom(offset);
    if (next != null && next.offsets().from() <= offset) {
      return offset;
    }
    SegmentVerifier window =
        next == null || next.position() > view.bytesOf(index)
            ? view.verifier(index)
            : view.verifier(index, next.position(), next.offsets().from());
    try {
      DiskFile file = view.open(index);
      try {
        return verifyWindow(window, file, offset, bytes);
      } finally {
        segment.file().release();
      }
    } catch (IOException e) {
      if (FileFaults.isPassing(e)) {
        throw e;
      }
      return -1;
    }
  }

  /**
   * Begins at an indexed batch or after known damage: a lookup alone would trust damaged offsets.
   */
  private long verifyWindow(SegmentVerifier window, DiskFile file, long offset, int bytes)
      throws IOException {
    int limit = view.bytesOf(index);
    int found = SegmentLookup.positionOf(segment, file, offset, limit);
    foundBatch = found != SegmentLookup.NOT_FOUND;
    foundBaseOffset = foundBatch ? SegmentLookup.baseOffset(file, found) : Long.MAX_VALUE;
    int start = 0;
    long firstOffset = segment.baseOffset();
    OffsetIndex.Entry floor = segment.offsetIndex().floor(offset);
    if (floor != null && SegmentLookup.confirms(segment, file, floor)) {
      start = floor.position();
    }
    if (foundBatch && found - start > LEAD_IN_BYTES_MAX) {
      start = found;
    }
    for (Damage earlier : segment.health().damage()) {
      if (earlier.offsets().to() <= offset && earlier.endPosition() >= start) {
        start = earlier.endPosition();
        firstOffset = earlier.offsets().to();
      }
    }
    long until = (found == SegmentLookup.NOT_FOUND ? limit : found) + (long) bytes;
    // A lookup that stops before the window has met a header that only seems to have the offset.
    boolean isMisled = start > limit || (foundBatch && found < start);
    long end = isMisled ? -1 : window.verifyWindow(file, start, firstOffset, until);
    if (end >= 0
        && mayReadAllHeaders
        && !segment.health().hasDoubtfulOffsets(view.logStartOffset())
        && !window.confirmsOffsets(file, start)) {
      segment.health().doubtOffsets();
      return segment.health().damage().isEmpty() ? -1 : end;
    }
    return end;
  }
}
