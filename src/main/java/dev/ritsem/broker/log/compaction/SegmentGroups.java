package dev.ritsem.broker.log.compaction;

import dev.ritsem.broker.log.read.PublishedView;
import dev.ritsem.broker.log.segment.Segment;
import java.util.ArrayList;
import java.util.List;

/**
 * Groups adjacent segments that compaction merges into one, up to the maximum size of a segment.
 * Otherwise many small segments would remain.
 */
final class SegmentGroups {
  /**
   * Maximum number of segments in a group. Installing it renames all their files on an event loop.
   */
  static final int SEGMENTS_MAX = 64;

  /**
   * Groups the first segments of a log, in order.
   *
   * @param upToOffset segments that begin at or after it are left out
   */
  static List<List<Segment>> of(PublishedView view, long upToOffset, int segmentBytes) {
    List<List<Segment>> groups = new ArrayList<>();
    List<Segment> group = new ArrayList<>();
    long bytes = 0;
    List<Segment> segments = view.segments();
    for (int i = 0; i < segments.size() - 1 && segments.get(i).baseOffset() < upToOffset; i++) {
      Segment segment = segments.get(i);
      boolean full =
          !group.isEmpty()
              && (group.size() == SEGMENTS_MAX
                  || bytes + segment.sizeInBytes() > segmentBytes
                  || view.endOffsetOf(i) - 1 - group.get(0).baseOffset() > Integer.MAX_VALUE);
      if (full) {
        groups.add(List.copyOf(group));
        group.clear();
        bytes = 0;
      }
      group.add(segment);
      bytes += segment.sizeInBytes();
    }
    if (!group.isEmpty()) {
      groups.add(List.copyOf(group));
    }
    return groups;
  }

  private SegmentGroups() {}
}
