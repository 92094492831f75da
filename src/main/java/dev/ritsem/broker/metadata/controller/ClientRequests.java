package dev.ritsem.broker.metadata.controller;

import dev.ritsem.base.limit.Limiter;
import org.jspecify.annotations.Nullable;

/**
 * The heap that the requests of this node's clients take until the controller has responded. A
 * client that leaves, or gives up, does not take its request out of the controller's mailbox.
 * Thread-safe.
 */
final class ClientRequests {
  /** Small requests may use the limit once more, so large ones cannot shut them out. */
  private static final int SMALL_PART = 250;

  /** Accounts with up to so many small requests share a reserve of half the limit. */
  private static final int FEW = 10;

  private final long limit;
  private final Limiter<String> held = new Limiter<>();

  ClientRequests(long limit) {
    this.limit = limit;
  }

  /** Returns what to run when the request has ended; null if there is no room for it. */
  @Nullable Runnable enter(String account, long bytes) {
    long small = limit / SMALL_PART;
    long weight = Math.min(limit, Math.max(small, bytes));
    boolean hasRoom =
        held.tryAcquire(
                account, weight, bytes <= small ? 2 * limit : limit + limit / 4, Long.MAX_VALUE)
            || held.tryAcquire(account, weight, 2 * limit + limit / 2, FEW * small);
    return hasRoom ? () -> held.release(account, weight) : null;
  }
}
