package dev.ritsem.client.admin;

import dev.ritsem.client.Admin;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;

/** Where a group continues after a reset of its offsets; see {@link Admin#planOffsetReset}. */
public sealed interface OffsetTarget {
  /** Resets to the offset that the query finds, or to the end of the partition if it finds none. */
  record At(OffsetQuery query) implements OffsetTarget {}

  /**
   * Keeps the committed offset, even outside the log. A partition without one is reset to its end.
   */
  record Current() implements OffsetTarget {}

  /**
   * Moves the committed offset by this number of records, backwards if negative. Partitions without
   * a committed offset are skipped.
   */
  record Shift(long records) implements OffsetTarget {}

  /** Given offsets. Skips other partitions. */
  record Exactly(Map<TopicPartition, Long> offsets) implements OffsetTarget {
    public Exactly {
      offsets = Map.copyOf(offsets);
    }
  }
}
