package dev.ritsem.node.internal.akka;

import akka.actor.AbstractScheduler;
import akka.actor.Cancellable;
import akka.actor.Scheduler;
import akka.event.LoggingAdapter;
import com.typesafe.config.Config;
import java.io.Closeable;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import scala.concurrent.ExecutionContext;
import scala.concurrent.duration.FiniteDuration;

/**
 * The timers of a node's actors. Akka's own scheduler wakes for each tick, thirty to a hundred
 * times a second, and fires up to a tick late; this one sleeps until something is due. A timer
 * costs a place in a heap for it, so nothing that is done for each record may have one.
 *
 * <p>Named in the configuration, and made by Akka.
 */
public class TicklessScheduler extends AbstractScheduler implements Closeable {
  /** Per second. Akka Cluster starts a scheduler of its own where it is too low. */
  private static final double MAX_FREQUENCY = 1_000;

  private final ScheduledThreadPoolExecutor clockwork;

  /** Tasks that have to run when the system ends, even if they are not due. */
  private final Queue<Owed> owed = new ConcurrentLinkedQueue<>();

  private record Owed(Runnable task, Future<?> due) {}

  public TicklessScheduler(Config config, LoggingAdapter log, ThreadFactory threads) {
    this.clockwork = new ScheduledThreadPoolExecutor(1, threads);
    clockwork.setRemoveOnCancelPolicy(true);
  }

  /**
   * {@inheritDoc}
   *
   * @throws IllegalStateException if the system has ended
   */
  @Override
  public Cancellable scheduleOnce(FiniteDuration delay, Runnable task, ExecutionContext executor) {
    try {
      Future<?> due =
          clockwork.schedule(() -> handOver(task, executor), delay.toNanos(), TimeUnit.NANOSECONDS);
      if (task instanceof Scheduler.TaskRunOnClose) {
        owed.removeIf(earlier -> earlier.due().isDone());
        owed.add(new Owed(task, due));
      }
      return new Timer(due);
    } catch (RejectedExecutionException e) {
      throw new IllegalStateException(
          "cannot schedule a timer: the actor system has terminated", e);
    }
  }

  private static void handOver(Runnable task, ExecutionContext executor) {
    try {
      executor.execute(task);
    } catch (RuntimeException refused) {
      // The future of a timer is not read, so a rejected task is logged here.
      executor.reportFailure(refused);
    }
  }

  /**
   * Runs a task at a fixed rate and catches up on missed runs. It ends when the task throws.
   * Deprecated for users of Akka, but called by its {@code scheduleAtFixedRate}.
   */
  @Override
  @SuppressWarnings("deprecation")
  public Cancellable schedule(
      FiniteDuration initialDelay,
      FiniteDuration interval,
      Runnable task,
      ExecutionContext executor) {
    Series series = new Series(interval.toNanos(), task, executor);
    series.next(initialDelay.toNanos());
    return series;
  }

  @Override
  public double maxFrequency() {
    return MAX_FREQUENCY;
  }

  @Override
  public void close() {
    clockwork.shutdownNow();
    for (Owed last : owed) {
      if (last.due().cancel(false)) {
        last.task().run();
      }
    }
  }

  private record Timer(Future<?> due) implements Cancellable {
    @Override
    public boolean cancel() {
      return due.cancel(false);
    }

    @Override
    public boolean isCancelled() {
      return due.isCancelled();
    }
  }

  /** A task that is run again and again, never twice at a time. */
  private final class Series implements Runnable, Cancellable {
    private final long intervalNanos;
    private final Runnable task;
    private final ExecutionContext executor;

    private long dueAt;
    private @Nullable Cancellable next;
    private boolean cancelled;

    private Series(long intervalNanos, Runnable task, ExecutionContext executor) {
      this.intervalNanos = intervalNanos;
      this.task = task;
      this.executor = executor;
      this.dueAt = System.nanoTime();
    }

    private synchronized void next(long afterNanos) {
      if (!cancelled && !clockwork.isShutdown()) {
        dueAt += afterNanos;
        long delay = Math.max(0, dueAt - System.nanoTime());
        next = scheduleOnce(new FiniteDuration(delay, TimeUnit.NANOSECONDS), this, executor);
      }
    }

    @Override
    public void run() {
      task.run();
      next(intervalNanos);
    }

    @Override
    public synchronized boolean cancel() {
      boolean first = !cancelled;
      cancelled = true;
      if (next != null) {
        next.cancel();
      }
      return first;
    }

    @Override
    public synchronized boolean isCancelled() {
      return cancelled;
    }
  }
}
