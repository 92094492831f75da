package dev.ritsem.broker.log.compaction;

import dev.ritsem.base.config.Settings;
import dev.ritsem.base.limit.MemoryArea;
import dev.ritsem.broker.log.config.CleanerSettings;

/**
 * Resource limits of one compaction.
 *
 * @param offsetMapBytes memory for the keys of the log that is being cleaned
 * @param loadFactor how full that memory may get, from 0 to 1
 * @param bufferBytes size of the read buffer and of the write buffer; larger batches are copied one
 *     by one
 * @param stepBytes approximate bytes per step, after which other tasks can run
 * @param batchBytesMax a log with a larger batch is not compacted
 */
public record CleanerLimits(
    long offsetMapBytes, double loadFactor, int bufferBytes, long stepBytes, long batchBytesMax) {
  /** Small enough for a stop or a throttle to take effect soon. */
  private static final long STEP_BYTES_MAX = 16 << 20;

  private static final int STEPS_PER_SECOND = 4;
  private static final int BUFFER_BYTES_MIN = 4096;
  private static final int BUFFER_BYTES_MAX = 1 << 20;

  /** Above what coordinators write, and what a node with a small heap replicates. */
  private static final long BATCH_BYTES_ALWAYS_ALLOWED = 36 << 20;

  /** Limits for batches of any size. */
  public CleanerLimits(long offsetMapBytes, double loadFactor, int bufferBytes, long stepBytes) {
    this(offsetMapBytes, loadFactor, bufferBytes, stepBytes, Integer.MAX_VALUE);
  }

  /**
   * The limits of one compaction, if {@code log.cleaner.threads} run at a time in each of so many
   * log directories.
   */
  public static CleanerLimits of(Settings settings, int directories) {
    int threads = Math.max(1, settings.get(CleanerSettings.THREADS));
    double perSecond = settings.get(CleanerSettings.IO_MAX_BYTES_PER_SECOND);
    int buffer = settings.get(CleanerSettings.IO_BUFFER_SIZE) / threads / 2;
    long heapMax = MemoryArea.COMPACTION.bytes(settings);
    return new CleanerLimits(
        Math.min(settings.get(CleanerSettings.DEDUPE_BUFFER_SIZE), heapMax / directories) / threads,
        Math.min(1, settings.get(CleanerSettings.IO_BUFFER_LOAD_FACTOR)),
        Math.max(BUFFER_BYTES_MIN, Math.min(BUFFER_BYTES_MAX, buffer)),
        (long) Math.max(1, Math.min(STEP_BYTES_MAX, perSecond / STEPS_PER_SECOND)),
        Math.max(BATCH_BYTES_ALWAYS_ALLOWED, heapMax + heapMax / 8));
  }
}
