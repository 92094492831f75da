package dev.ritsem.base.limit;

import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One limited run of a task of {@link AttemptThreads}. The attempt is found by its thread, so that
 * any loop can have a {@link #checkpoint}; outside of an attempt, the static methods do nothing.
 */
public final class TaskAttempt {
  private static final ThreadLocal<TaskAttempt> CURRENT = new ThreadLocal<>();

  private final LongSupplier cpuNanos;
  private final long untilNanos;
  private final boolean isQuick;

  /** Stays set, because parsers catch any exception and take it for a sign of invalid input. */
  private boolean isAbandoned;

  private static final class Abandoned extends RuntimeException {
    private static final long serialVersionUID = 1;

    Abandoned() {
      super("The attempt has exceeded its limit", null, false, false);
    }
  }

  /** Begins on the calling thread. */
  TaskAttempt(LongSupplier cpuNanos, long nanosMax, boolean isQuick) {
    this.cpuNanos = cpuNanos;
    this.untilNanos = cpuNanos.getAsLong() + nanosMax;
    this.isQuick = isQuick;
  }

  /** The task's result or failure; null if the task has to begin again. */
  <T> @Nullable CompletableFuture<T> run(Supplier<T> task) {
    CURRENT.set(this);
    try {
      CompletableFuture<T> outcome = outcomeOf(task);
      return isAbandoned ? null : outcome;
    } finally {
      CURRENT.remove();
    }
  }

  /** Runs a task on this thread. */
  static <T> CompletableFuture<T> outcomeOf(Supplier<T> task) {
    return CompletableFuture.supplyAsync(task, Runnable::run);
  }

  /** Throws if the time is up. To be called in each loop that can take long. */
  public static void checkpoint() {
    TaskAttempt attempt = CURRENT.get();
    if (attempt != null) {
      attempt.abandonIf(attempt.cpuNanos.getAsLong() - attempt.untilNanos > 0);
    }
  }

  /** To be called before a step that may take long and has no checkpoints. */
  public static void leaveQuickThreads() {
    TaskAttempt attempt = CURRENT.get();
    if (attempt != null) {
      attempt.abandonIf(attempt.isQuick);
    }
  }

  /** The same before a step that takes this much memory, unless that is an ordinary amount. */
  public static void leaveQuickThreadsFor(long bytes) {
    if (bytes > PeakMemory.ORDINARY_BYTES_MAX) {
      leaveQuickThreads();
    }
  }

  /** To be called before a task has an effect: what an abandoned attempt has found may be wrong. */
  public static void throwIfAbandoned() {
    TaskAttempt attempt = CURRENT.get();
    if (attempt != null) {
      attempt.abandonIf(false);
    }
  }

  private void abandonIf(boolean exceedsLimit) {
    isAbandoned |= exceedsLimit;
    if (isAbandoned) {
      throw new Abandoned();
    }
  }
}
