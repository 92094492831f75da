package dev.ritsem.base.concurrent;

import java.util.concurrent.Executor;

/**
 * Runs tasks on another executor in the order of {@link PrefixTurns}. It is for work on topics that
 * has no request, and so no user. Thread-safe.
 */
public final class PrefixExecutor {
  private final Executor target;

  /** The target has one task for each of these. Guarded by this. */
  private final PrefixTurns<Runnable> waiting = new PrefixTurns<>();

  /**
   * @param target limits how many tasks run at the same time
   */
  public PrefixExecutor(Executor target) {
    this.target = target;
  }

  /** An executor for the tasks of one topic. */
  public Executor of(String topic) {
    return task -> {
      add(topic, task);
      target.execute(() -> next().run());
    };
  }

  private synchronized void add(String topic, Runnable task) {
    waiting.add(topic, task);
  }

  private synchronized Runnable next() {
    return waiting.remove();
  }
}
