package dev.ritsem.broker.tier;

import dev.ritsem.base.OffsetRange;
import dev.ritsem.broker.log.read.LogView;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentId;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentState;

/**
 * The objects that contain records of a range of a local log, and their known damage. Immutable.
 */
final class CopiesOfRange {
  /**
   * @param endOffset where the object ends, or diverges from the log
   */
  private record Copy(
      RemoteLogSegmentMetadata segment, long endOffset, List<OffsetRange> damaged) {}

  private final OffsetRange range;
  private final List<Copy> copies = new ArrayList<>();

  /**
   * Unlike {@link RemoteSegments}, this includes objects that end after the log of a lagging
   * follower.
   *
   * @param known all segments that the metadata has
   */
  CopiesOfRange(
      OffsetRange range,
      LogView log,
      List<RemoteLogSegmentMetadata> known,
      Map<RemoteLogSegmentId, List<OffsetRange>> damage) {
    this.range = range;
    for (RemoteLogSegmentMetadata segment : known) {
      if (segment.state() == RemoteLogSegmentState.COPY_SEGMENT_FINISHED
          && segment.startOffset() < range.to()
          && segment.endOffset() >= range.from()) {
        copies.add(
            new Copy(
                segment,
                RemoteSegments.divergesAt(segment, log),
                damage.getOrDefault(segment.remoteLogSegmentId(), List.of())));
      }
    }
  }

  /** The first offset that has no copy without known damage; else the end of the range. */
  long intactUpTo() {
    return intactUpTo(range.from(), segment -> true);
  }

  /** The same from an offset on, and among some of the objects. */
  long intactUpTo(long fromOffset, Predicate<RemoteLogSegmentMetadata> counts) {
    OffsetSet intact = new OffsetSet();
    for (Copy copy : copies) {
      if (counts.test(copy.segment())) {
        intact.addExcept(copy.segment().startOffset(), copy.endOffset(), copy.damaged());
      }
    }
    return Math.min(range.to(), intact.firstAbsentFrom(fromOffset));
  }

  /** Selects the object that most likely has an offset intact. */
  Optional<RemoteLogSegmentMetadata> bestWith(
      long offset, Predicate<RemoteLogSegmentMetadata> counts) {
    return copies.stream()
        .filter(copy ->
            range.contains(offset)
                && copy.segment().startOffset() <= offset
                && offset < copy.endOffset()
                && counts.test(copy.segment()))
        .max(
            Comparator.comparing((Copy copy) -> copy.damaged().isEmpty())
                .thenComparingLong(copy -> copy.segment().eventTimestampMs()))
        .map(Copy::segment);
  }
}
