package dev.ritsem.broker.coordinator;

import dev.ritsem.base.limit.LruCache;
import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.base.limit.TokenBucket;
import dev.ritsem.broker.log.read.LogView;
import dev.ritsem.broker.replication.PartitionView;
import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * The quota for writes to those logs of a coordinators' topic whose compaction is behind. A load
 * reads the whole log, and a request can write a hundred times its own size. Compaction may be
 * slower than that, and an open transaction holds it up. Each account has one quota for all such
 * logs on this node. Thread-safe.
 */
final class WritePacing {
  /** What a log may have beyond its active segment and the records of the current state. */
  static final long SLACK_BYTES = 32 << 20;

  static final long BYTES_PER_SECOND = 1 << 20;

  /** Covers the time in which the cleaner finishes with other logs. */
  static final Duration BURST = Duration.ofSeconds(30);

  /**
   * Records can be twice as large as their state, and by default a log doubles before it is
   * compacted.
   */
  private static final int LOG_BYTES_PER_STATE_BYTE = 4;

  private static final int ACCOUNTS_MAX = 1_000;

  private final LongSupplier stateBytes;
  private final LruCache<String, TokenBucket> quotas = new LruCache<>(ACCOUNTS_MAX);

  /**
   * @param stateBytes the heap of all entities of the topic on this node
   */
  WritePacing(LongSupplier stateBytes) {
    this.stateBytes = stateBytes;
  }

  /** Counts a write, and returns how long its account has to pause in that partition. */
  long pauseMsAfter(PendingWrite write, PartitionView partition, long nowNanos) {
    if (write.isRefused() || write.account().equals(MemoryBudget.NODE) || !isBehind(partition)) {
      return 0;
    }
    return quotas
        .findOrAdd(write.account(), () -> new TokenBucket(BURST))
        .pauseMsAfter(write.sizeInBytes(), BYTES_PER_SECOND, nowNanos);
  }

  private boolean isBehind(PartitionView partition) {
    LogView log = partition.log();
    if (log == null || !partition.config().compacts()) {
      return false;
    }
    long excess = log.sizeInBytes() - partition.config().segmentBytes() - SLACK_BYTES;
    // The first check spares most writes the lock of the memory budget.
    return excess > 0 && excess > LOG_BYTES_PER_STATE_BYTE * stateBytes.getAsLong();
  }
}
