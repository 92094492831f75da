package dev.ritsem.base.concurrent;

import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A task that applies the newest state of something, and may block. However often it is requested,
 * it takes one thread or one place in the executor's queue: all requests during a run share the
 * next one. Thread-safe.
 */
public final class CoalescedTask {
  private final Executor executor;
  private final Runnable task;

  /** Requests that no finished run has covered. While there are any, a run waits or is active. */
  private final AtomicLong requests = new AtomicLong();

  public CoalescedTask(Executor executor, Runnable task) {
    this.executor = executor;
    this.task = task;
  }

  /** Ensures that a run begins after this call. Does not block. */
  public void request() {
    if (requests.getAndIncrement() == 0) {
      executor.execute(this::run);
    }
  }

  private void run() {
    long covered = requests.get();
    try {
      task.run();
    } finally {
      if (requests.addAndGet(-covered) > 0) {
        executor.execute(this::run);
      }
    }
  }
}
