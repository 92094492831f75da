package dev.ritsem.broker.log;

import dev.ritsem.broker.log.segment.Segment;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * A compacted segment for the log's writer, which replaces the segments that it was made of ({@link
 * LogCleaning#replace}). Either the writer installs it or the cleaner deletes it, never both.
 */
public final class CleanedSegment {
  private final int interruptions;
  private final List<Segment> sources;
  private final Segment segment;
  private final long purgedBefore;
  private final AtomicBoolean gone = new AtomicBoolean();
  private volatile boolean inPlace;

  public CleanedSegment(
      int interruptions, List<Segment> sources, Segment segment, long purgedBefore) {
    this.interruptions = interruptions;
    this.sources = sources;
    this.segment = segment;
    this.purgedBefore = purgedBefore;
  }

  /** The log's count of interruptions when the compaction began. */
  int interruptions() {
    return interruptions;
  }

  List<Segment> sources() {
    return sources;
  }

  public Segment segment() {
    return segment;
  }

  /** See {@code SegmentCopy#purgedBefore}. */
  long purgedBefore() {
    return purgedBefore;
  }

  /** True for one caller only, which then owns the segment. */
  public boolean take() {
    return gone.compareAndSet(false, true);
  }

  void putInPlace() {
    inPlace = true;
  }

  public boolean isInPlace() {
    return inPlace;
  }
}
