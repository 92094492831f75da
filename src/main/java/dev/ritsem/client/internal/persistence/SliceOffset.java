package dev.ritsem.client.internal.persistence;

import akka.persistence.query.Offset;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/** The position of a query by slices in the adjacent partitions that contain its slices. */
final class SliceOffset extends Offset {
  private final int firstPartition;

  /** The offset of the next record in each partition, beginning with the first partition. */
  private final List<Long> nextOffsets;

  SliceOffset(int firstPartition, List<Long> nextOffsets) {
    this.firstPartition = firstPartition;
    this.nextOffsets = List.copyOf(nextOffsets);
  }

  /**
   * The start of a query of the partitions {@code first} to {@code last} after the given offset.
   */
  static SliceOffset start(Offset after, int first, int last) {
    if (after.equals(Offset.noOffset())) {
      return new SliceOffset(first, Collections.nCopies(last - first + 1, 0L));
    }
    if (after instanceof SliceOffset known
        && known.firstPartition <= first
        && last < known.firstPartition + known.nextOffsets.size()) {
      return new SliceOffset(
          first,
          known.nextOffsets.subList(first - known.firstPartition, last - known.firstPartition + 1));
    }
    throw new IllegalArgumentException(
        "%s is not an offset of these slices, which are in the partitions %s to %s"
            .formatted(after, first, last));
  }

  SliceOffset after(int partition, long offset) {
    List<Long> moved = new ArrayList<>(nextOffsets);
    moved.set(partition - firstPartition, offset + 1);
    return new SliceOffset(firstPartition, moved);
  }

  Map<TopicPartition, Long> in(String topic) {
    Map<TopicPartition, Long> offsets = new HashMap<>();
    for (int i = 0; i < nextOffsets.size(); i++) {
      offsets.put(new TopicPartition(topic, firstPartition + i), nextOffsets.get(i));
    }
    return offsets;
  }

  int firstPartition() {
    return firstPartition;
  }

  List<Long> nextOffsets() {
    return nextOffsets;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof SliceOffset that
        && firstPartition == that.firstPartition
        && nextOffsets.equals(that.nextOffsets);
  }

  @Override
  public int hashCode() {
    return Objects.hash(firstPartition, nextOffsets);
  }

  @Override
  public String toString() {
    return "SliceOffset(from partition " + firstPartition + ": " + nextOffsets + ")";
  }
}
