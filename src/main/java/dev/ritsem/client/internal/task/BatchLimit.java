package dev.ritsem.client.internal.task;

import dev.ritsem.client.internal.state.BatchResult;

/**
 * The number of records per batch. Large batches are efficient, but a slow graph or a large output
 * must still commit about every second and fit in memory.
 */
final class BatchLimit {
  private static final long TARGET_MS = 1_000;
  private static final int TARGET_OUTPUT_RECORDS = 100_000;
  private static final long TARGET_OUTPUT_BYTES = 32 * 1024 * 1024;

  private final int minimum;
  private int records;

  BatchLimit(int minimum) {
    this.minimum = minimum;
    this.records = minimum;
  }

  int records() {
    return records;
  }

  void onProcessed(int input, BatchResult result, long tookMs) {
    int output = result.size();
    long bytes = result.sizeInBytes();
    if (tookMs > TARGET_MS || output > TARGET_OUTPUT_RECORDS || bytes > TARGET_OUTPUT_BYTES) {
      records = Math.max(minimum, input / 2);
    } else if (tookMs <= TARGET_MS / 2
        && output <= TARGET_OUTPUT_RECORDS / 2
        && bytes <= TARGET_OUTPUT_BYTES / 2) {
      records = Math.max(records, 2 * input);
    }
  }
}
