package dev.ritsem.broker.coordinator;

import dev.ritsem.base.concurrent.FairExecutor;
import dev.ritsem.base.limit.MemoryUse;
import java.util.concurrent.Executor;
import java.util.function.LongFunction;

/**
 * Loads the coordinator partitions of a node. A load reads the history that is not compacted yet,
 * so it may briefly hold a hash for as many keys as its partition ever had, and the past peaks of
 * several partitions need not fit into the heap together. So one large log is loaded at a time, and
 * one small log beside it, which need not wait for the history that another user has written. The
 * kinds of coordinators take turns. Thread-safe.
 */
public final class CoordinatorLoads {
  /** Such a log is loaded within a tenth of a second, with at most 10 MB of hashes. */
  static final long SMALL_LOG_BYTES = 4 << 20;

  private final FairExecutor small;
  private final FairExecutor large;

  /** Logs of about the same size wait for each other, and take turns with other sizes. */
  private record Line(MemoryUse use, long powerOfTwo) {}

  public CoordinatorLoads(Executor blockingIo) {
    this.small = FairExecutor.inOrder(blockingIo, 1);
    this.large = FairExecutor.inOrder(blockingIo, 1);
  }

  /** The executors for the loads of one kind, by the size of the log in bytes. */
  public LongFunction<Executor> of(MemoryUse use) {
    return bytes ->
        bytes <= SMALL_LOG_BYTES
            ? small.of(use)
            : large.of(new Line(use, Long.highestOneBit(bytes)));
  }
}
