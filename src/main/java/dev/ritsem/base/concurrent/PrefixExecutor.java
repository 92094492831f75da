package dev.ritsem.base.concurrent;

import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/**
 * Runs tasks on another executor in the order of {@link PrefixTurns}. It is for work on topics that
 * has no request, and so no user. Thread-safe.
 */
public final class PrefixExecutor {
  private final Executor target;

  /** The target has one task for each of these. Guarded by this. */
  private final PrefixTurns<Waiting> waiting = new PrefixTurns<>();

  private record Waiting(Runnable task, Runnable onShed) {}

  /**
   * @param target limits how many tasks run at the same time
   */
  public PrefixExecutor(Executor target) {
    this.target = target;
  }

  /** An executor for the tasks of one topic. */
  public Executor of(String topic) {
    return task -> {
      add(topic, new Waiting(task, () -> {}));
      target.execute(() -> next().task().run());
    };
  }

  /**
   * Runs a task, or sheds load if the target rejects it: the busiest prefix loses its newest task.
   * If the target has a bounded queue, submit all tasks this way. Prefixes that arrive while the
   * task runs go before its own.
   *
   * @param onShed runs instead of the task if the task is shed, now or later
   */
  public void executeOrShed(String topic, Runnable task, Runnable onShed) {
    Runnable turn =
        () -> {
          task.run();
          endTurn(topic);
        };
    add(topic, new Waiting(turn, onShed));
    try {
      target.execute(() -> next().task().run());
    } catch (RejectedExecutionException full) {
      shed().onShed().run();
    }
  }

  private synchronized void add(String topic, Waiting task) {
    waiting.add(topic, task);
  }

  private synchronized void endTurn(String topic) {
    waiting.endTurn(topic);
  }

  private synchronized Waiting shed() {
    return waiting.shed();
  }

  private synchronized Waiting next() {
    return waiting.remove();
  }
}
