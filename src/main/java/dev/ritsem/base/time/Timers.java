package dev.ritsem.base.time;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Delayed tasks for code that is not an actor. In a node, Akka's scheduler runs them, so they
 * follow the clock of a test. Tasks must not block.
 */
@FunctionalInterface
public interface Timers {
  /**
   * Runs a task after a delay, unless the timers stop first.
   *
   * @throws RejectedExecutionException if the timers have stopped
   */
  void afterMs(long delayMs, Runnable task);

  /** Completes after a delay. */
  default CompletionStage<Void> pauseMs(long delayMs) {
    CompletableFuture<Void> over = new CompletableFuture<>();
    afterMs(delayMs, () -> over.complete(null));
    return over;
  }

  /** Timers for a program without an actor system. */
  static Timers of(ScheduledExecutorService executor) {
    return (delayMs, task) -> {
      var _ = executor.schedule(task, delayMs, TimeUnit.MILLISECONDS);
    };
  }
}
