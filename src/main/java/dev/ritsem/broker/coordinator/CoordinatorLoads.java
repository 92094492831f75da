package dev.ritsem.broker.coordinator;

import dev.ritsem.base.concurrent.FairExecutor;
import dev.ritsem.base.limit.MemoryUse;
import java.util.concurrent.Executor;

/**
 * Loads the coordinator partitions of a node one at a time. A load reads the history that is not
 * compacted yet, so it may briefly hold a hash for as many keys as its partition ever had, and the
 * past peaks of several partitions need not fit into the heap together. The kinds of coordinators
 * take turns. Thread-safe.
 */
public final class CoordinatorLoads {
  private final FairExecutor turns;

  public CoordinatorLoads(Executor blockingIo) {
    this.turns = FairExecutor.inOrder(blockingIo, 1);
  }

  /** Runs the loads of one kind. */
  public Executor of(MemoryUse use) {
    return turns.of(use);
  }
}
