package dev.ritsem.broker.http;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;

/**
 * The steps of a connection's responses that wait for a worker. They are dropped when the
 * connection closes, because what they hold is not charged from then on. Thread-safe.
 */
final class ResponseTasks implements Executor {
  private final Executor workers;
  private final Queue<Runnable> waiting = new ConcurrentLinkedQueue<>();
  private volatile boolean isClosed;

  ResponseTasks(Executor workers) {
    this.workers = workers;
  }

  @Override
  public void execute(Runnable task) {
    waiting.add(task);
    if (isClosed) {
      waiting.clear();
    } else {
      workers.execute(oldestOf(waiting));
    }
  }

  /** Static, so that the workers' queue does not refer to the connection. */
  private static Runnable oldestOf(Queue<Runnable> tasks) {
    return () -> {
      Runnable oldest = tasks.poll();
      if (oldest != null) {
        oldest.run();
      }
    };
  }

  void close() {
    isClosed = true;
    waiting.clear();
  }
}
