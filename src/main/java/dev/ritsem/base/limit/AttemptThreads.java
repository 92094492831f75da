package dev.ritsem.base.limit;

import dev.ritsem.base.concurrent.Callbacks;
import dev.ritsem.base.concurrent.FairExecutor;
import dev.ritsem.base.concurrent.IdleThreads;
import dev.ritsem.base.time.Clock;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Threads for tasks that are mostly trivial, but that a user can make take seconds. Which ones will
 * is not known in advance, so each task has up to three attempts:
 *
 * <ol>
 *   <li>on the quick threads, for 50 ms of processor time and with ordinary amounts of memory;
 *   <li>on the slow threads, for 500 ms;
 *   <li>on one of the slow threads, to its end.
 * </ol>
 *
 * <p>So a task waits only for attempts of about its own length. For each kind of attempt, the user
 * that has used the least time is next. The tasks of a user begin in order and never overlap; the
 * caller must bound those that wait. Thread-safe.
 */
public final class AttemptThreads {
  /** Of each kind. */
  private static final int THREADS = 2;

  private static final long QUICK_NANOS = Duration.ofMillis(50).toNanos();
  private static final long SLOW_NANOS = Duration.ofMillis(500).toNanos();

  private final Clock clock;
  private final FairExecutor quick;
  private final FairExecutor slow;

  /** Takes turns on the slow threads like a single user. */
  private final FairExecutor unlimited;

  private final Limiter<Object> running = new Limiter<>();

  public AttemptThreads(Executor quickThreads, Executor slowThreads, Clock clock) {
    this.clock = clock;
    this.quick = FairExecutor.leastUsedFirst(quickThreads, THREADS, clock::threadCpuNanos);
    // By elapsed time, because these tasks may block.
    this.slow = FairExecutor.leastUsedFirst(slowThreads, THREADS, clock::nanoTime);
    this.unlimited = FairExecutor.leastUsedFirst(slow.of(new Object()), 1, clock::nanoTime);
  }

  /** With threads of its own, which end when they are idle. */
  public static AttemptThreads start(String name, Clock clock) {
    return new AttemptThreads(
        IdleThreads.of(name, THREADS), IdleThreads.of(name + "-slow", THREADS), clock);
  }

  public AttemptExecutor of(Object user) {
    return new Turns(user);
  }

  private final class Turns implements AttemptExecutor {
    private final Object user;

    Turns(Object user) {
      this.user = user;
    }

    @Override
    public void execute(Runnable task) {
      begin(() -> end(task));
    }

    @Override
    public <T> CompletionStage<T> attempt(Supplier<T> task) {
      CompletableFuture<CompletableFuture<T>> result = new CompletableFuture<>();
      Consumer<CompletableFuture<T>> done = outcome -> end(() -> result.complete(outcome));
      Runnable third = () -> done.accept(TaskAttempt.outcomeOf(task));
      Runnable second = () -> run(task, false, done, () -> unlimited.place(user).execute(third));
      begin(() -> run(task, true, done, () -> slow.place(user).execute(second)));
      return result.thenCompose(outcome -> outcome);
    }

    private <T> void run(
        Supplier<T> task, boolean isQuick, Consumer<CompletableFuture<T>> done, Runnable again) {
      CompletableFuture<T> outcome =
          new TaskAttempt(clock::threadCpuNanos, isQuick ? QUICK_NANOS : SLOW_NANOS, isQuick)
              .run(task);
      if (outcome == null) {
        again.run();
      } else {
        done.accept(outcome);
      }
    }

    private void begin(Runnable first) {
      Callbacks.onSuccess(
          running.acquireWhenFree(user, 1, Runnable::run),
          acquired -> quick.place(user).execute(first));
    }

    private void end(Runnable last) {
      try {
        last.run();
      } finally {
        running.release(user, 1);
      }
    }
  }
}
