package dev.ritsem.broker.log.recovery;

import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;

/**
 * The permission of a replay to hold many producers. Snapshots and segments also list those that
 * have expired, for which the memory budget charges nothing. So only one replay at a time is large,
 * and it keeps its turn until it has dropped them. For one thread, which may block.
 */
public final class ReplayTurn implements AutoCloseable {
  /** Some 1.4 MB, on each thread that replays. */
  private static final int SMALL_PRODUCERS_MAX = 5_000;

  /** One for the process, like the heap. Its holder waits only for the disk and its own log. */
  private static final Lock LARGE = new ReentrantLock(/* fair= */ true);

  private boolean isHeld;

  /** Blocks until the replay may hold so many producers. */
  public void awaitFor(int producers) {
    if (producers > SMALL_PRODUCERS_MAX && !isHeld) {
      LARGE.lock();
      isHeld = true;
    }
  }

  @Override
  public void close() {
    if (isHeld) {
      isHeld = false;
      LARGE.unlock();
    }
  }
}
