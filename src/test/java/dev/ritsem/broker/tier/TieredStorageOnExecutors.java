package dev.ritsem.broker.tier;

import dev.ritsem.base.concurrent.BlockingWaits;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;

/** Tiered storage without threads of its own, for the simulation. */
public final class TieredStorageOnExecutors {
  private TieredStorageOnExecutors() {}

  /** So little memory that downloads replace each other. */
  public static TieredStorage of(
      TieredStorage.Parts parts,
      ScheduledExecutorService timer,
      Executor pools,
      BlockingWaits waits) {
    return new TieredStorage(
        parts,
        new TierThreads(parts.settings(), timer, pool -> pools, waits),
        3L * RemoteBatchCache.PART_BYTES);
  }
}
