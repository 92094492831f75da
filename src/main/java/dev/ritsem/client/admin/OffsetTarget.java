package dev.ritsem.client.admin;

import dev.ritsem.client.Admin;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;

/** Where a group continues after a reset of its offsets; see {@link Admin#planOffsetReset}. */
public sealed interface OffsetTarget {
  /** The offset that a query finds; the end of a partition in which it finds none. */
  record At(OffsetQuery query) implements OffsetTarget {}

  /** The committed offset, even outside the log; the end of a partition without one. */
  record Current() implements OffsetTarget {}

  /**
   * Some records after the committed offset, or before it if negative. Skips partitions without
   * one.
   */
  record Shift(long records) implements OffsetTarget {}

  /** Given offsets. Skips other partitions. */
  record Exactly(Map<TopicPartition, Long> offsets) implements OffsetTarget {
    public Exactly {
      offsets = Map.copyOf(offsets);
    }
  }
}
