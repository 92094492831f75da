package dev.ritsem.broker.coordinator;

import dev.ritsem.base.concurrent.Waiter;
import dev.ritsem.broker.log.read.LogView;
import dev.ritsem.broker.replication.Partition;
import org.jspecify.annotations.Nullable;

/**
 * Detects records that clients have written to a coordinator's partition, for example a copy of
 * another cluster's topic. The coordinator does not know them until it loads the partition again.
 * Not thread-safe.
 */
final class ClientRecords {
  private final Partition partition;
  private final Runnable onProgress;

  /** The end of the records that the coordinator knows. */
  private long knownEnd;

  private @Nullable Waiter waiter;

  /**
   * @param loadedEnd the end of the loaded records
   * @param onProgress called once after each {@link #watch}, on any thread, when more records are
   *     committed
   */
  ClientRecords(Partition partition, long loadedEnd, Runnable onProgress) {
    this.partition = partition;
    this.knownEnd = loadedEnd;
    this.onProgress = onProgress;
  }

  void watch() {
    cancel();
    LogView log = partition.view().log();
    waiter =
        partition.awaitProgress(log == null ? knownEnd : log.highWatermark(), false, onProgress);
  }

  void cancel() {
    if (waiter != null) {
      waiter.cancel();
      waiter = null;
    }
  }

  /**
   * The coordinator's own records are committed.
   *
   * @return whether they follow those that it knows. Otherwise clients have written some before
   *     them, on which the decision should have depended
   */
  boolean appended(long baseOffset, int count) {
    boolean follows = baseOffset == knownEnd;
    knownEnd = baseOffset + count;
    return follows;
  }

  /** Whether there are records of clients, if the coordinator waits for none of its own. */
  boolean exist() {
    LogView log = partition.view().log();
    return log != null && log.highWatermark() > knownEnd;
  }
}
