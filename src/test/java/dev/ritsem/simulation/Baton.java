package dev.ritsem.simulation;

import dev.ritsem.base.concurrent.BlockingWaits;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * The threads of tasks that block on futures. Only the holder of the baton runs: the simulation's
 * thread, or the one task to which it has passed the baton. The task passes it back when it waits
 * or ends, so runs stay deterministic.
 */
final class Baton implements AutoCloseable {
  private final Semaphore returned = new Semaphore(0);
  private final List<Worker> workers = new ArrayList<>();
  private final Deque<Worker> idle = new ArrayDeque<>();
  private @Nullable Worker holder;
  private boolean closed;

  /** Unwinds a task that still waits at the end of the simulation. */
  private static final class Closed extends Error {
    private static final long serialVersionUID = 1L;
  }

  /** A pool whose tasks may use {@link #waits}. They begin when a simulated pool runs them. */
  Executor pool(Machine machine, Executor simulated) {
    return task ->
        simulated.execute(() -> {
          Worker worker = idle.isEmpty() ? newWorker() : idle.pop();
          worker.task = task;
          passTo(worker, machine);
        });
  }

  /**
   * A task continues when a simulated pool runs it again, which never happens if its process has
   * ended.
   */
  BlockingWaits waits(Machine machine, Executor simulated) {
    return new BlockingWaits() {
      @Override
      public <T> T get(CompletableFuture<T> future, Duration limit)
          throws ExecutionException, TimeoutException, InterruptedException {
        if (!future.isDone()) {
          Worker worker = Objects.requireNonNull(holder, "only tasks of the pool may block");
          CompletableFuture<Void> woken = new CompletableFuture<>();
          var unusedWake = future.whenComplete((result, failure) -> woken.complete(null));
          var unusedPass = woken.thenRun(() -> simulated.execute(() -> passTo(worker, machine)));
          machine.afterMs(limit.toMillis(), () -> woken.complete(null));
          worker.passBack();
        }
        return future.get(0, TimeUnit.MILLISECONDS);
      }
    };
  }

  private Worker newWorker() {
    Worker worker = new Worker();
    workers.add(worker);
    worker.thread.setDaemon(true);
    worker.thread.start();
    return worker;
  }

  private void passTo(Worker worker, Machine machine) {
    machine.continuesOn(worker.thread);
    holder = worker;
    worker.received.release();
    returned.acquireUninterruptibly();
    holder = null;
    machine.continuesOn(Thread.currentThread());
    if (worker.failure instanceof Error error) {
      throw error;
    }
    if (worker.failure instanceof RuntimeException exception) {
      throw exception;
    }
  }

  /** Ends the threads, one after the other. */
  @Override
  public void close() {
    closed = true;
    for (Worker worker : workers) {
      holder = worker;
      worker.received.release();
      returned.acquireUninterruptibly();
    }
  }

  private final class Worker {
    private final Thread thread = new Thread(this::run, "simulated-blocking-task");
    private final Semaphore received = new Semaphore(0);
    private Runnable task = () -> {};
    private @Nullable Throwable failure;

    private void run() {
      for (received.acquireUninterruptibly(); !closed; received.acquireUninterruptibly()) {
        runTask();
        if (closed) {
          break;
        }
        idle.push(this);
        returned.release();
      }
      returned.release();
    }

    // The simulation's thread throws it.
    private void runTask() {
      failure = null;
      try {
        task.run();
      } catch (RuntimeException | Error e) {
        failure = e;
      }
    }

    private void passBack() {
      if (!closed) {
        returned.release();
        received.acquireUninterruptibly();
      }
      if (closed) {
        throw new Closed();
      }
    }
  }
}
