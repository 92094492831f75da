package dev.ritsem.service.console;

import dev.ritsem.base.time.Clock;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;

/**
 * The threads of one search, with a clock that stops while the search only waits for them. That
 * wait is caused by other users, and would make a light search look slow. Thread-safe.
 */
final class SearchTime implements Executor {
  private final Executor threads;
  private final Clock clock;
  private final AtomicReference<Count> count;

  /** The tasks, and the time that has counted up to a reading of the clock. */
  private record Count(int queued, int running, long nanos, long untilNanos) {}

  SearchTime(Executor threads, Clock clock) {
    this.threads = threads;
    this.clock = clock;
    this.count = new AtomicReference<>(new Count(0, 0, 0, clock.nanoTime()));
  }

  @Override
  public void execute(Runnable task) {
    change(1, 0);
    threads.execute(() -> {
      change(-1, 1);
      try {
        task.run();
      } finally {
        change(0, -1);
      }
    });
  }

  /** The time since the search began, without its waits for a thread. */
  long nanos() {
    return change(0, 0).nanos();
  }

  private Count change(int moreQueued, int moreRunning) {
    return count.updateAndGet(last -> {
      long now = clock.nanoTime();
      boolean onlyWaited = last.queued() > 0 && last.running() == 0;
      return new Count(
          last.queued() + moreQueued,
          last.running() + moreRunning,
          last.nanos() + (onlyWaited ? 0 : now - last.untilNanos()),
          now);
    });
  }
}
