package dev.ritsem.replication.dispatch;

import java.util.ArrayDeque;
import java.util.concurrent.Executor;

/**
 * Limits the concurrent tasks on another executor; the others wait in order. Thus the recovery of
 * one disk, or the logins of unauthenticated clients, do not occupy all threads of the blocking-I/O
 * dispatcher.
 */
public final class BoundedExecutor implements Executor {
  private final Executor target;
  private final int parallelismMax;
  private final ArrayDeque<Runnable> waiting = new ArrayDeque<>();

  /** Guarded by {@link #waiting}, as the queue is. */
  private int running;

  public BoundedExecutor(Executor target, int parallelismMax) {
    this.target = target;
    this.parallelismMax = parallelismMax;
  }

  @Override
  public void execute(Runnable task) {
    synchronized (waiting) {
      if (running == parallelismMax) {
        waiting.addLast(task);
        return;
      }
      running++;
    }
    target.execute(() -> runAndContinue(task));
  }

  private void runAndContinue(Runnable task) {
    try {
      task.run();
    } finally {
      Runnable next;
      synchronized (waiting) {
        next = waiting.pollFirst();
        if (next == null) {
          running--;
        }
      }
      if (next != null) {
        Runnable following = next;
        target.execute(() -> runAndContinue(following));
      }
    }
  }
}
