package dev.ritsem.broker.liveness;

import dev.ritsem.base.concurrent.Callbacks;
import dev.ritsem.base.time.Clock;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Measures how long a small task takes, such as a write to a disk, also while it hangs. At most one
 * runs at a time. A task that fails has ended, too. Thread-safe; has no timer of its own.
 */
public final class ProgressProbe {
  private static final Duration INTERVAL = Duration.ofSeconds(1);

  private final Supplier<? extends CompletionStage<?>> task;
  private final Clock clock;

  /** Guarded by this, like all below. */
  private long startedAt;

  private boolean isRunning;
  private long lastNanos;

  /**
   * @param task starts the work on another thread
   */
  public ProgressProbe(Supplier<? extends CompletionStage<?>> task, Clock clock) {
    this.task = task;
    this.clock = clock;
    this.startedAt = clock.nanoTime() - INTERVAL.toNanos();
  }

  /**
   * The duration of the last task, or of the running one if longer. Starts the next if it is due.
   */
  public synchronized int delayMs() {
    long now = clock.nanoTime();
    if (!isRunning && now - startedAt >= INTERVAL.toNanos()) {
      startedAt = now;
      isRunning = true;
      Callbacks.onComplete(task.get(), (done, failure) -> ended());
    }
    long nanos = Math.max(lastNanos, isRunning ? now - startedAt : 0);
    return (int) Math.min(Integer.MAX_VALUE, TimeUnit.NANOSECONDS.toMillis(nanos));
  }

  private synchronized void ended() {
    isRunning = false;
    lastNanos = clock.nanoTime() - startedAt;
  }
}
