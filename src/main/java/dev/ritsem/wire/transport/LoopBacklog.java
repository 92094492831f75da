package dev.ritsem.wire.transport;

import dev.ritsem.base.concurrent.PrefixTurns;
import dev.ritsem.base.concurrent.UnorderedTask;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a burst of slow tasks from holding up an event loop, as when one request makes thousands of
 * logs roll. A task that has waited a whole turn for others is set aside, and so is one that used
 * up its slice and has more to do. Together they get as much of the loop's time as all other work.
 * Among them the prefixes of their names take turns, so one user's topics bury no other task.
 */
final class LoopBacklog {
  /** The loop polls no sockets meanwhile, so the backlog makes up for no more turns at once. */
  private static final int TURNS_MAX = 4;

  private static final long SLICE_NANOS = UnorderedTask.SLICE.toNanos();

  private final Executor loop;
  private final BooleanSupplier isOnLoop;
  private final LongSupplier nanos;
  private final long turnNanos;

  private final PrefixTurns<Runnable> waiting = new PrefixTurns<>();

  /** The time of all tasks that were not set aside. All else is used only on the loop. */
  private volatile long spentNanos;

  private boolean isTurnPending;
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
    if (isOnLoop.getAsBoolean()
        && task.equals(running)
        && nanos.getAsLong() - begunNanos >= SLICE_NANOS) {
      setAside(task);
    } else {
      long spentBefore = spentNanos;
      loop.execute(() -> runOrSetAside(task, spentBefore));
    }
  }

  private void runOrSetAside(UnorderedTask task, long spentBefore) {
    long spent = spentNanos;
    if (spent - spentBefore < turnNanos) {
      spentNanos = spent + run(task);
    } else {
      setAside(task);
    }
  }

  private void setAside(UnorderedTask task) {
    waiting.add(task.name(), task);
    if (!isTurnPending) {
      queueTurn();
    }
  }

  private void queueTurn() {
    isTurnPending = true;
    long queuedNanos = nanos.getAsLong();
    loop.execute(() -> runTurn(nanos.getAsLong() - queuedNanos));
  }

  /** Lasts as long as it has waited, but for a slice at least. */
  private void runTurn(long waitedNanos) {
    long leftNanos = Math.max(SLICE_NANOS, Math.min(waitedNanos, TURNS_MAX * turnNanos));
    while (leftNanos > 0 && !waiting.isEmpty()) {
      leftNanos -= run(waiting.remove());
    }
    isTurnPending = false;
    if (!waiting.isEmpty()) {
      queueTurn();
    }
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
