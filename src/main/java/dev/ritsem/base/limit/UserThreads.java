package dev.ritsem.base.limit;

import dev.ritsem.base.concurrent.Callbacks;
import dev.ritsem.base.concurrent.FairExecutor;
import java.util.concurrent.Executor;

/**
 * Threads for tasks that may take long and cannot be interrupted. Users take turns, and each has
 * one thread at most, so that the others are served whatever its tasks cost. Thread-safe.
 */
public final class UserThreads {
  private final FairExecutor threads;
  private final Limiter<Object> running = new Limiter<>();

  public UserThreads(Executor target, int count) {
    this.threads = FairExecutor.inOrder(target, count);
  }

  /** Runs the tasks of a user in their order. The caller must bound those that wait. */
  public Executor of(Object user) {
    return task ->
        Callbacks.onSuccess(
            running.acquireWhenFree(user, 1, Runnable::run),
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
