package dev.ritsem.broker.registry;

import dev.ritsem.base.concurrent.Callbacks;
import dev.ritsem.base.concurrent.FairExecutor;
import dev.ritsem.base.limit.Limiter;
import java.util.concurrent.Executor;

/**
 * The threads that read and compare schemas. Users take turns, and each has one thread at most: a
 * comparison cannot be interrupted, and may take long. Thread-safe.
 */
final class RegistryWorkers {
  private final FairExecutor threads;
  private final Limiter<Object> running = new Limiter<>();

  RegistryWorkers(Executor target, int count) {
    this.threads = FairExecutor.inOrder(target, count);
  }

  /** Runs the tasks of a user in their order. {@link OpenCalls} bounds those that wait. */
  Executor of(Object user) {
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
