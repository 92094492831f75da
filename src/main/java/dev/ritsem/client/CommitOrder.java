package dev.ritsem.client;

/** Whether committing a record also commits the earlier records of its partition. */
public enum CommitOrder {
  /**
   * Each record is committed by itself, and the committed offset stops before the first record that
   * is not. So elements may overtake each other ({@code mapAsyncUnordered}) and none is lost in a
   * crash. Every element must reach the committer.
   */
  CONTIGUOUS,
  /**
   * Earlier records count as committed too, as with Kafka's own consumers. For streams that keep
   * the order and may drop elements ({@code filter}, {@code conflate}).
   */
  CUMULATIVE
}
