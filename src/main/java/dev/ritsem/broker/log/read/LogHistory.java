package dev.ritsem.broker.log.read;

import dev.ritsem.base.file.FileFaults;
import dev.ritsem.broker.log.disk.DiskFile;
import dev.ritsem.broker.log.epoch.LeaderEpochs;
import dev.ritsem.broker.log.segment.BatchScanner;
import dev.ritsem.broker.log.segment.Segment;
import dev.ritsem.broker.log.segment.SegmentLookup;
import java.io.IOException;
import java.util.List;

/**
 * The records of a log at one moment, to which its producer snapshots must belong.
 *
 * @param segments from the first one on; at least one
 */
public record LogHistory(List<Segment> segments, LeaderEpochs epochs) {
  public long firstBase() {
    return segments.get(0).baseOffset();
  }

  /** The segments without those that end at or before an offset. */
  public List<Segment> segmentsFrom(long offset) {
    int first = segments.size() - 1;
    while (first > 0 && segments.get(first).baseOffset() > offset) {
      first--;
    }
    return segments.subList(first, segments.size());
  }

  /**
   * The leader epoch of the record before an offset, or -1. Below the log start offset only the
   * batch has it, until its segment is deleted.
   */
  public int epochBefore(long offset) throws IOException {
    int known = epochs.epochAt(offset - 1);
    return known != LeaderEpochs.UNKNOWN_EPOCH || offset <= firstBase()
        ? known
        : epochInBatch(segmentsFrom(offset - 1).get(0), offset - 1);
  }

  private static int epochInBatch(Segment segment, long offset) throws IOException {
    try {
      DiskFile file = segment.file().acquire();
      try {
        int end = segment.sizeInBytes();
        int position = SegmentLookup.positionOf(segment, file, offset, end);
        BatchScanner batches =
            SegmentLookup.scanner(file, position == SegmentLookup.NOT_FOUND ? end : position, end);
        return batches.next() ? batches.batch().partitionLeaderEpoch() : LeaderEpochs.UNKNOWN_EPOCH;
      } finally {
        segment.file().release();
      }
    } catch (IOException e) {
      if (FileFaults.isPassing(e)) {
        throw e;
      }
      // The record is deleted, so it is never repaired.
      return LeaderEpochs.UNKNOWN_EPOCH;
    }
  }
}
