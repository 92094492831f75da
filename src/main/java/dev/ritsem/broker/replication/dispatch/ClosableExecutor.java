package dev.ritsem.broker.replication.dispatch;

import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;

/**
 * Runs tasks on another executor until it is closed. A dispatcher of Akka goes on running tasks
 * after its actor system has ended, when the node's directories may have another owner already.
 */
public final class ClosableExecutor implements Executor {
  private final Executor target;

  /** Running tasks share it. */
  private final ReadWriteLock running = new ReentrantReadWriteLock();

  private volatile boolean isClosed;

  public ClosableExecutor(Executor target) {
    this.target = target;
  }

  @Override
  public void execute(Runnable task) {
    target.execute(() -> runUnlessClosed(task));
  }

  private void runUnlessClosed(Runnable task) {
    running.readLock().lock();
    try {
      if (!isClosed) {
        task.run();
      }
    } finally {
      running.readLock().unlock();
    }
  }

  /**
   * Drops the tasks that have not begun, and blocks until the others have ended.
   *
   * @return false if some still run after the timeout, or the thread was interrupted
   */
  public boolean close(Duration timeout) {
    isClosed = true;
    try {
      if (!running.writeLock().tryLock(timeout.toMillis(), TimeUnit.MILLISECONDS)) {
        return false;
      }
      running.writeLock().unlock();
      return true;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }
}
