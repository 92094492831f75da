package dev.ritsem.broker.metadata.controller;

import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The heap that the requests of this node's clients take until the controller has responded. A
 * client that leaves, or gives up, does not take its request out of the controller's mailbox.
 * Thread-safe.
 */
final class ClientRequests {
  /** Small requests may use the limit once more, so large ones cannot shut them out. */
  private static final int SMALL_PART = 250;

  private final long limit;
  private final AtomicLong held = new AtomicLong();

  ClientRequests(long limit) {
    this.limit = limit;
  }

  /** Returns what to run when the request has ended; null if there is no room for it. */
  @Nullable Runnable enter(long bytes) {
    long small = limit / SMALL_PART;
    long weight = Math.min(limit, Math.max(small, bytes));
    long before = held.getAndAdd(weight);
    if (before + weight > (bytes <= small ? 2 * limit : limit + limit / 4)) {
      held.addAndGet(-weight);
      return null;
    }
    return () -> held.addAndGet(-weight);
  }
}
