package dev.ritsem.base.concurrent;

import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Holds one task while it waits in a queue from which nothing can be withdrawn. The queue refers
 * only to the slot, so a task that is dropped keeps nothing on the heap. Thread-safe.
 */
public final class TaskSlot {
  private final AtomicReference<@Nullable Runnable> waiting = new AtomicReference<>();

  /** Queues a task. The one before must have begun or been dropped. */
  public void offer(Runnable task, Executor queue) {
    waiting.set(task);
    queue.execute(this::runNow);
  }

  /** Runs the task on this thread, if it still waits. */
  public void runNow() {
    Runnable task = waiting.getAndSet(null);
    if (task != null) {
      task.run();
    }
  }

  /** Returns whether a task waited, which then never runs. */
  public boolean drop() {
    return waiting.getAndSet(null) != null;
  }
}
