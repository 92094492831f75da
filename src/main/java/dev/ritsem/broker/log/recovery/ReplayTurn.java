package dev.ritsem.broker.log.recovery;

import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;

/**
 * The permission of a replay to hold many producers. Snapshots and segments also list those that
 * have expired, for which the memory budget charges nothing. So large replays take turns, and each
 * keeps its turn until it has dropped them. The disk of one may hang, so its turn lapses once the
 * next one has waited for two seconds; it then goes on without. For one thread, which may block.
 */
public final class ReplayTurn implements AutoCloseable {
  /** Some 1.4 MB, on each thread that replays. */
  private static final int SMALL_PRODUCERS_MAX = 5_000;

  /**
   * Far above a replay on a healthy disk, and far below the time in which a disk counts as hung.
   */
  private static final Duration LAPSE = Duration.ofSeconds(2);

  /** One for the process, like the heap. */
  static final Line PROCESS = new Line(LAPSE);

  /** The replays that wait. Only the first one waits for the holder, so a lapse admits only one. */
  static final class Line {
    private final Lock first = new ReentrantLock(/* fair= */ true);
    private final Duration lapse;
    private volatile CountDownLatch endOfHolder = new CountDownLatch(0);

    Line(Duration lapse) {
      this.lapse = lapse;
    }

    boolean isTaken() {
      return endOfHolder.getCount() > 0;
    }

    private void takeUntil(CountDownLatch end) throws InterruptedException {
      first.lockInterruptibly();
      try {
        boolean unused = endOfHolder.await(lapse.toNanos(), TimeUnit.NANOSECONDS);
        endOfHolder = end;
      } finally {
        first.unlock();
      }
    }
  }

  private final Line line;
  private final CountDownLatch end = new CountDownLatch(1);
  private boolean wasTaken;

  public ReplayTurn() {
    this(PROCESS);
  }

  ReplayTurn(Line line) {
    this.line = line;
  }

  /** Blocks until the replay may hold so many producers. */
  public void awaitFor(int producers) throws InterruptedIOException {
    if (producers > SMALL_PRODUCERS_MAX && !wasTaken) {
      try {
        line.takeUntil(end);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new InterruptedIOException("interrupted while waiting for another replay");
      }
      wasTaken = true;
    }
  }

  @Override
  public void close() {
    end.countDown();
  }
}
