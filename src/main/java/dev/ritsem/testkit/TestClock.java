package dev.ritsem.testkit;

import dev.ritsem.base.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The clock of a test's nodes. It runs with the machine's clock, and a test can move it forward:
 * retention, delayed deletions and session timeouts are then due at once. Clients and waiting
 * requests keep the machine's time. Thread-safe.
 *
 * <p>After a move by more than a session timeout, the brokers of a cluster may need a moment to
 * renew their leases.
 */
public final class TestClock {
  private static final long NANOS_PER_MS = 1_000_000L;

  private final Clock machine;
  private final AtomicLong aheadNanos = new AtomicLong();
  private final List<Runnable> listeners = new CopyOnWriteArrayList<>();

  TestClock(Clock machine) {
    this.machine = machine;
  }

  /**
   * Moves the time ahead.
   *
   * @throws IllegalArgumentException if it would go back
   */
  public void advance(Duration by) {
    if (by.isNegative()) {
      throw new IllegalArgumentException("cannot advance the clock by a negative duration: " + by);
    }
    aheadNanos.addAndGet(by.toNanos());
    listeners.forEach(Runnable::run);
  }

  /** The time of the nodes, in milliseconds since 1970. */
  public long nowMs() {
    return machine.nowMs() + aheadNanos.get() / NANOS_PER_MS;
  }

  long nanoTime() {
    return machine.nanoTime() + aheadNanos.get();
  }

  /** This clock as the nodes see it. */
  Clock view() {
    return new Clock() {
      @Override
      public long nowMs() {
        return TestClock.this.nowMs();
      }

      @Override
      public long nanoTime() {
        return TestClock.this.nanoTime();
      }
    };
  }

  /** Calls this after each move. */
  void listen(Runnable listener) {
    listeners.add(listener);
  }

  void forget(Runnable listener) {
    listeners.remove(listener);
  }
}
