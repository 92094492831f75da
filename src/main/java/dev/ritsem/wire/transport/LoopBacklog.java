package dev.ritsem.wire.transport;

import dev.ritsem.base.concurrent.UnorderedTask;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;

/**
 * Keeps a burst of slow tasks from holding up an event loop, as when one request makes thousands of
 * logs roll. A task that has waited a whole turn for others is set aside. From then on it shares
 * the loop's time equally with the tasks that come later.
 */
final class LoopBacklog {
  /** The loop polls no sockets meanwhile, so the backlog makes up for no more turns at once. */
  private static final int TURNS_MAX = 4;

  private final Executor loop;
  private final LongSupplier nanos;
  private final long turnNanos;

  /** Used on the loop. While it has tasks, the loop has queued or is running {@link #runTurn}. */
  private final Deque<Runnable> setAside = new ArrayDeque<>();

  /** The time of all tasks that were not set aside. Written on the loop. */
  private volatile long spentNanos;

  private long spentAtLastTurn;
  private boolean isNewestNext;

  LoopBacklog(Executor loop, LongSupplier nanos, long turnNanos) {
    this.loop = loop;
    this.nanos = nanos;
    this.turnNanos = turnNanos;
  }

  /** Any thread. The task must not throw. */
  void execute(UnorderedTask task) {
    long spentBefore = spentNanos;
    loop.execute(() -> runOrSetAside(task, spentBefore));
  }

  private void runOrSetAside(Runnable task, long spentBefore) {
    long spent = spentNanos;
    if (spent - spentBefore < turnNanos) {
      long begun = nanos.getAsLong();
      task.run();
      spentNanos = spent + nanos.getAsLong() - begun;
      return;
    }
    setAside.add(task);
    if (setAside.size() == 1) {
      spentAtLastTurn = spentBefore;
      loop.execute(this::runTurn);
    }
  }

  /** Takes from both ends: a task that came right after a burst was set aside with it. */
  private void runTurn() {
    long owedNanos = Math.min(spentNanos - spentAtLastTurn, TURNS_MAX * turnNanos);
    long endNanos = nanos.getAsLong() + Math.max(turnNanos, owedNanos);
    spentAtLastTurn = spentNanos;
    do {
      Runnable task = isNewestNext ? setAside.removeLast() : setAside.removeFirst();
      isNewestNext = !isNewestNext;
      task.run();
    } while (!setAside.isEmpty() && nanos.getAsLong() - endNanos < 0);
    if (!setAside.isEmpty()) {
      loop.execute(this::runTurn);
    }
  }
}
