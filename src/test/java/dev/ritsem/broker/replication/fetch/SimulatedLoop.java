package dev.ritsem.broker.replication.fetch;

import dev.ritsem.base.concurrent.Waiter;
import dev.ritsem.base.time.Clock;
import java.util.Comparator;
import java.util.PriorityQueue;

/** A thread and its time, both moved by hand: tasks run in order of their time, then of asking. */
final class SimulatedLoop implements Clock {
  private static final long NANOS_PER_MS = 1_000_000L;

  private final PriorityQueue<Task> tasks =
      new PriorityQueue<>(Comparator.comparingLong(Task::atNanos).thenComparingLong(Task::number));
  private long nowNanos = 1;
  private long lastNumber;

  private record Task(long atNanos, long number, Runnable work) {}

  void execute(Runnable work) {
    tasks.add(new Task(nowNanos, ++lastNumber, work));
  }

  Waiter after(long delayMs, Runnable work) {
    return afterNanos(delayMs * NANOS_PER_MS, work);
  }

  Waiter afterNanos(long delayNanos, Runnable work) {
    Task task = new Task(nowNanos + delayNanos, ++lastNumber, work);
    tasks.add(task);
    return () -> tasks.remove(task);
  }

  /** Runs all tasks that are due now. */
  void runDue() {
    advanceMs(0);
  }

  /** Runs the tasks of a time span, each at its time. */
  void advanceMs(long ms) {
    long endNanos = nowNanos + ms * NANOS_PER_MS;
    int bound = 50_000_000;
    while (!tasks.isEmpty() && tasks.peek().atNanos() <= endNanos) {
      if (--bound == 0) {
        throw new AssertionError("tasks without end");
      }
      Task task = tasks.remove();
      nowNanos = Math.max(nowNanos, task.atNanos());
      task.work().run();
    }
    nowNanos = endNanos;
  }

  /** Advances the clock without running tasks. */
  void standStillMs(long ms) {
    nowNanos += ms * NANOS_PER_MS;
  }

  @Override
  public long nowMs() {
    return nowNanos / NANOS_PER_MS;
  }

  @Override
  public long nanoTime() {
    return nowNanos;
  }
}
