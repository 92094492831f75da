package dev.ritsem.broker.http;

import dev.ritsem.base.limit.SharedBudget;
import dev.ritsem.broker.security.access.ResponseMemory;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Charges a user with all that brokers respond to one HTTP request, or to one update of a live
 * state, and with the result until it is sent. No path has to ask for it. Thread-safe.
 */
final class CallMemory implements ResponseMemory {
  /**
   * A call that was given memory may grow by this part, so that a small response cannot waste it.
   */
  private static final int GROWTH_PART = 8;

  private final CompletableFuture<Boolean> end = new CompletableFuture<>();
  private final SharedBudget<String> budget;
  private final String user;
  private final ReadingMemory held;
  private final AtomicLong growthBytes = new AtomicLong();
  private volatile boolean hasChanged;

  CallMemory(SharedBudget<String> budget, String user) {
    this.budget = budget;
    this.user = user;
    this.held = new ReadingMemory(budget, user, end);
  }

  /** An empty one of the same user. */
  CallMemory another() {
    return new CallMemory(budget, user);
  }

  @Override
  public void keep(long bytes, boolean isOfChange) {
    if (isOfChange) {
      hasChanged = true;
    }
    if (hasChanged || end.isDone() || takeGrowth(bytes)) {
      held.addAnyway(bytes);
    } else {
      held.add(bytes);
      growthBytes.addAndGet(bytes / GROWTH_PART);
    }
  }

  private boolean takeGrowth(long bytes) {
    return growthBytes.getAndUpdate(left -> left >= bytes ? left - bytes : left) >= bytes;
  }

  /** Charges a reply while it waits for the event loop. */
  void keep(HttpReply reply) {
    if (reply instanceof HttpReply.Document document) {
      held.addAnyway(document.body().remaining());
    }
  }

  /** Ends all charges. Later responses are neither held nor refused. */
  void release() {
    end.complete(true);
  }
}
