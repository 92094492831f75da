package dev.ritsem.base.limit;

import dev.ritsem.base.concurrent.Callbacks;
import dev.ritsem.base.concurrent.FairExecutor;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;

/**
 * Threads for tasks that may take long and cannot be interrupted. The user that has used the least
 * time is next, and one user never has all of several threads, so that the others are served
 * whatever its tasks cost. Thread-safe.
 */
public final class UserThreads {
  private final FairExecutor threads;
  private final Limiter<Object> running = new Limiter<>();
  private final int ofUserMax;

  /**
   * Gives each user one thread at most, so that its tasks never overlap.
   *
   * @param nanos the time by which tasks are measured, read on their thread
   */
  public UserThreads(Executor target, int count, LongSupplier nanos) {
    this(target, count, 1, nanos);
  }

  private UserThreads(Executor target, int count, int ofUserMax, LongSupplier nanos) {
    this.threads = FairExecutor.leastUsedFirst(target, count, nanos);
    this.ofUserMax = ofUserMax;
  }

  /** Lets a user have all threads but one, and at least one. */
  public static UserThreads allButOne(Executor target, int count, LongSupplier nanos) {
    return new UserThreads(target, count, Math.max(1, count - 1), nanos);
  }

  /** Begins the tasks of a user in their order. The caller must bound those that wait. */
  public Executor of(Object user) {
    return task ->
        Callbacks.onSuccess(
            running.acquireWhenFree(user, ofUserMax, Runnable::run),
            acquired -> threads.place(user).execute(() -> run(user, task)));
  }

  private void run(Object user, Runnable task) {
    try {
      task.run();
    } finally {
      running.release(user, 1);
    }
  }
}
