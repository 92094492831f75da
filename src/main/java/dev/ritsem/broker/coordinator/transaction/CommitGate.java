package dev.ritsem.broker.coordinator.transaction;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.base.time.Timers;
import dev.ritsem.broker.coordinator.ResponseCallback;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Delays this broker's commit decisions while a backup takes a restore point. Without a decision or
 * a marker under way, every transaction is complete in all of its partitions or in none. Aborts go
 * on, because a restore aborts open transactions anyway. Thread-safe.
 */
public final class CommitGate {
  /** Leaves time to the timer and the commit itself, which together stay below a second. */
  public static final long HOLD_MS_MAX = 900;

  private static final int WAITING_MAX = 100_000;
  private static final long POLL_MS = 1;

  private final Timers timers;
  private final Supplier<CompletionStage<Boolean>> writesMarkers;

  /** Commits that have passed, and have no response yet. */
  private final AtomicInteger deciding = new AtomicInteger();

  private @Nullable Hold hold;

  /** Compared by identity, so that a late timer does not end a later hold. */
  private static final class Hold {
    private final long id;
    private final List<Runnable> waiting = new ArrayList<>();

    Hold(long id) {
      this.id = id;
    }
  }

  /**
   * @param writesMarkers whether a commit is decided, but not complete
   */
  CommitGate(Timers timers, Supplier<CompletionStage<Boolean>> writesMarkers) {
    this.timers = timers;
    this.writesMarkers = writesMarkers;
  }

  /** Runs a commit now, or after the hold. It must use the callback that it gets. */
  <R> void pass(ResponseCallback<R> reply, Consumer<ResponseCallback<R>> commit) {
    Runnable run = () -> commit.accept(counted(reply));
    Hold full = null;
    synchronized (this) {
      if (hold == null) {
        deciding.incrementAndGet();
      } else {
        hold.waiting.add(run);
        if (hold.waiting.size() < WAITING_MAX) {
          return;
        }
        full = hold;
      }
    }
    if (full == null) {
      run.run();
    } else {
      var _ = end(full::equals);
    }
  }

  private <R> ResponseCallback<R> counted(ResponseCallback<R> reply) {
    AtomicBoolean isAnswered = new AtomicBoolean();
    return new ResponseCallback<>() {
      @Override
      public String account() {
        return reply.account();
      }

      @Override
      public void send(R response) {
        answered();
        reply.send(response);
      }

      @Override
      public void refuse(ErrorCode error, @Nullable String message) {
        answered();
        reply.refuse(error, message);
      }

      private void answered() {
        if (!isAnswered.getAndSet(true)) {
          deciding.decrementAndGet();
        }
      }
    };
  }

  /**
   * Begins a hold. There is one at a time, so no commit waits for two.
   *
   * @return completes when no commit is under way; fails with a {@link WireException}
   */
  public CompletionStage<Void> hold(long id) {
    Hold begun = new Hold(id);
    synchronized (this) {
      if (hold != null) {
        return CompletableFuture.failedStage(
            new WireException(
                ErrorCode.CONCURRENT_TRANSACTIONS, "Another restore point is being taken"));
      }
      timers.afterMs(HOLD_MS_MAX, () -> end(begun::equals));
      hold = begun;
    }
    return drained(begun);
  }

  private CompletionStage<Void> drained(Hold begun) {
    synchronized (this) {
      if (!begun.equals(hold)) {
        return CompletableFuture.failedStage(
            new WireException(ErrorCode.REQUEST_TIMED_OUT, "A commit has not completed in time"));
      }
    }
    CompletionStage<Boolean> isBusy =
        deciding.get() > 0 ? CompletableFuture.completedFuture(true) : writesMarkers.get();
    return isBusy.thenCompose(busy ->
        busy
            ? timers.pauseMs(POLL_MS).thenCompose(later -> drained(begun))
            : CompletableFuture.completedFuture(null));
  }

  /** Ends a hold; returns false if it has ended before. */
  public boolean release(long id) {
    return end(current -> current.id == id);
  }

  private boolean end(Predicate<Hold> isMeant) {
    List<Runnable> waiting;
    synchronized (this) {
      if (hold == null || !isMeant.test(hold)) {
        return false;
      }
      waiting = hold.waiting;
      deciding.addAndGet(waiting.size());
      hold = null;
    }
    waiting.forEach(Runnable::run);
    return true;
  }
}
