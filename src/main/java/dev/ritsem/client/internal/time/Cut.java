package dev.ritsem.client.internal.time;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * The input of one batch. Any beginning of its records is a valid batch as well.
 *
 * @param records those of each segment in the order in which they are due
 * @param ends how far each segment has come after them
 */
public record Cut(List<InputRecord> records, List<Watermark> ends) {
  /** The first records, with time up to the first ones that are left out. */
  public Cut first(int count) {
    List<Watermark> earlier = new ArrayList<>(ends);
    for (int i = records.size() - 1; i >= count; i--) {
      InputRecord next = records.get(i);
      earlier.set(next.segment(), ends.get(next.segment()).at(next.progressMs(), false));
    }
    return new Cut(records.subList(0, count), earlier);
  }

  /**
   * This batch up to a timer of a segment; empty if nothing comes after it.
   *
   * @param lastIndex of the last record that precedes the timer, whatever its progress
   */
  public Optional<Cut> upTo(int segment, long progressMs, int lastIndex) {
    int count = lastIndex + 1;
    while (count < records.size()
        && (records.get(count).segment() != segment
            || records.get(count).progressMs() < progressMs)) {
      count++;
    }
    if (count == records.size() && ends.get(segment).progressMs() <= progressMs) {
      return Optional.empty();
    }
    Cut shorter = first(count);
    shorter.ends.set(segment, ends.get(segment).at(progressMs, false));
    return Optional.of(shorter);
  }

  /** The number of records of the segment that has the most. */
  public int width() {
    int[] counts = new int[ends.size()];
    records.forEach(record -> counts[record.segment()]++);
    return Arrays.stream(counts).max().orElse(0);
  }
}
