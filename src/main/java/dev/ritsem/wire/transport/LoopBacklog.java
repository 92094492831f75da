package dev.ritsem.wire.transport;

import dev.ritsem.base.concurrent.UnorderedTask;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a burst of slow tasks from holding up an event loop, as when one request makes thousands of
 * logs roll. A task that has waited a whole turn for others is set aside. So is one that used up
 * its slice and has more to do, but in a queue of its own, where it buries no quick task. Together
 * they share the loop's time equally with the tasks that come later.
 */
final class LoopBacklog {
  /** The loop polls no sockets meanwhile, so the backlog makes up for no more turns at once. */
  private static final int TURNS_MAX = 4;

  private static final long SLICE_NANOS = UnorderedTask.SLICE.toNanos();

  private final Executor loop;
  private final BooleanSupplier isOnLoop;
  private final LongSupplier nanos;
  private final long turnNanos;

  private final Deque<Runnable> overdue = new ArrayDeque<>();
  private final Deque<Runnable> unfinished = new ArrayDeque<>();

  /** The time of all tasks that were not set aside. All else is used only on the loop. */
  private volatile long spentNanos;

  private long spentAtLastTurn;
  private boolean isTurnPending;
  private int place;
  private @Nullable Runnable running;
  private long begunNanos;

  LoopBacklog(Executor loop, BooleanSupplier isOnLoop, LongSupplier nanos, long turnNanos) {
    this.loop = loop;
    this.isOnLoop = isOnLoop;
    this.nanos = nanos;
    this.turnNanos = turnNanos;
  }

  /** Any thread. The task must not throw. */
  void execute(UnorderedTask task) {
    long spentBefore = spentNanos;
    if (isOnLoop.getAsBoolean()
        && task.equals(running)
        && nanos.getAsLong() - begunNanos >= SLICE_NANOS) {
      setAside(unfinished, task, spentBefore);
    } else {
      loop.execute(() -> runOrSetAside(task, spentBefore));
    }
  }

  private void runOrSetAside(Runnable task, long spentBefore) {
    long spent = spentNanos;
    if (spent - spentBefore < turnNanos) {
      spentNanos = spent + run(task);
    } else {
      setAside(overdue, task, spentBefore);
    }
  }

  private void setAside(Deque<Runnable> queue, Runnable task, long spentBefore) {
    queue.add(task);
    if (!isTurnPending) {
      isTurnPending = true;
      spentAtLastTurn = spentBefore;
      loop.execute(this::runTurn);
    }
  }

  private void runTurn() {
    long owedNanos = Math.min(spentNanos - spentAtLastTurn, TURNS_MAX * turnNanos);
    long leftNanos = Math.max(overdue.isEmpty() ? SLICE_NANOS : turnNanos, owedNanos);
    spentAtLastTurn = spentNanos;
    while (isTurnPending && leftNanos > 0) {
      Runnable task = pollNextPlace();
      if (task != null) {
        leftNanos -= run(task);
      }
      isTurnPending = !overdue.isEmpty() || !unfinished.isEmpty();
    }
    if (isTurnPending) {
      loop.execute(this::runTurn);
    }
  }

  /** The newest has a place because a task that came right after a burst is overdue with it. */
  private @Nullable Runnable pollNextPlace() {
    place = (place + 1) % 3;
    return switch (place) {
      case 0 -> overdue.pollFirst();
      case 1 -> overdue.pollLast();
      default -> unfinished.pollFirst();
    };
  }

  /** Returns how long it took. */
  private long run(Runnable task) {
    running = task;
    begunNanos = nanos.getAsLong();
    task.run();
    running = null;
    return nanos.getAsLong() - begunNanos;
  }
}
