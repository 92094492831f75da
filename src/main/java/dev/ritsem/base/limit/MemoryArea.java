package dev.ritsem.base.limit;

import dev.ritsem.base.config.Setting;
import dev.ritsem.base.config.Settings;

/**
 * How a node divides its memory budget. The parts add up to the whole, so that nothing can be
 * promised twice.
 */
public enum MemoryArea {
  /** Everything that clients make the node hold: see {@link MemoryBudget}. */
  ACCOUNTS(67),
  /** The keys of the logs that are being compacted. */
  COMPACTION(15),
  /** The caches and pending appends of key indexes. */
  KEY_INDEXES(10),
  /** The cached indexes of remote segments. */
  REMOTE_INDEXES(4),
  /** Parsed schemas, for decoding records. */
  SCHEMA_CACHE(4);

  private static final int DEFAULT_PERCENT_OF_HEAP = 80;
  private static final int PERCENT = 100;

  /** The node's own objects and its operations in progress, which shrink little with the heap. */
  private static final long UNCHARGED_BYTES_MIN = 80L << 20;

  public static final Setting<Long> BUDGET_BYTES =
      Setting.ofLong("ritsem.memory.budget.bytes", -1L)
          .atLeast(-1L)
          .documentation(
              "Heap for everything that clients make the node hold, and for its caches. Near the"
                  + " limit, the heaviest user loses connections and sessions, and cannot add"
                  + " groups, offsets, producers or topics. -1: 80% of the JVM's maximum heap, or"
                  + " down to 50% where that leaves less than 80 MB. Set it"
                  + " if the node shares its JVM with an application or with other nodes.")
          .build();

  private final int percent;

  MemoryArea(int percent) {
    this.percent = percent;
  }

  /** The size of this area, in bytes. */
  public long bytes(Settings settings) {
    long configured = settings.get(BUDGET_BYTES);
    long budget = configured > 0 ? configured : defaultBudget(Runtime.getRuntime().maxMemory());
    return budget / PERCENT * percent;
  }

  static long defaultBudget(long heapBytes) {
    long usual = heapBytes / PERCENT * DEFAULT_PERCENT_OF_HEAP;
    return Math.max(heapBytes / 2, Math.min(usual, heapBytes - UNCHARGED_BYTES_MIN));
  }
}
