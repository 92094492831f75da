package dev.ritsem.client.internal.time;

/**
 * The memory for the inputs of a segment.
 *
 * @param batchBytes the heap size of one batch, and of what a task may write ahead of the others
 */
record BufferLimits(long batchBytes) {
  private static final int BATCHES_HELD_MAX = 8;

  /** The batch that is being processed, and the next one. */
  long readAheadBytes() {
    return 2 * batchBytes;
  }

  /** What a repartition topic may hold while it waits for a task. */
  long heldBytes() {
    return BATCHES_HELD_MAX * batchBytes;
  }
}
