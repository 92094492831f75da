package dev.ritsem.broker.log.recovery;

import dev.ritsem.base.limit.Limiter;
import dev.ritsem.broker.log.disk.Disk;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The permission of a replay to hold many producers. Snapshots and segments also list those that
 * have expired, for which the memory budget charges nothing. So large replays take turns, and each
 * keeps its turn until it has dropped them. The disk of one may hang, so a replay in another log
 * directory waits for it for only two seconds. Those in the same log directory need the same disk,
 * and wait until it ends, or fail if it is stuck. For one thread, which may block.
 */
public final class ReplayTurn implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ReplayTurn.class);

  private static final int PER_LOG_DIRECTORY = 1;

  /** Some 1.4 MB, on each thread that replays. */
  private static final int SMALL_PRODUCERS_MAX = 5_000;

  /**
   * Far above a replay on a healthy disk, and far below the time in which a disk counts as hung.
   */
  private static final Duration LAPSE = Duration.ofSeconds(2);

  /** A longer wait in a log directory is logged. */
  private static final Duration NOTICE = Duration.ofSeconds(1);

  /** Far above a replay of several segments. Waiters give up on one that takes longer. */
  private static final Duration STUCK = Duration.ofMinutes(2);

  /** One for the process, like the heap. */
  static final Line PROCESS = new Line(LAPSE);

  /** The replays that wait. Only the first one waits for the holder, so a lapse admits only one. */
  static final class Line {
    /** A replay joins the line only once it has the turn of its log directory. */
    private final Limiter<LogDirectoryKey> logDirectories = new Limiter<>();

    /** The replays that have the turn of their log directory. */
    private final Map<LogDirectoryKey, ReplayTurn> holders = new ConcurrentHashMap<>();

    private final Lock first = new ReentrantLock(/* fair= */ true);
    private final Duration lapse;
    private final Duration notice;
    private final Duration stuck;
    private volatile CountDownLatch endOfHolder = new CountDownLatch(0);

    Line(Duration lapse) {
      this(lapse, NOTICE, STUCK);
    }

    Line(Duration lapse, Duration notice, Duration stuck) {
      this.lapse = lapse;
      this.notice = notice;
      this.stuck = stuck;
    }

    boolean isTaken() {
      return endOfHolder.getCount() > 0;
    }

    /** Returns false if the turn of the holder has lapsed. */
    private boolean takeUntil(CountDownLatch end) throws InterruptedException {
      first.lockInterruptibly();
      try {
        boolean hasEnded = endOfHolder.await(lapse.toNanos(), TimeUnit.NANOSECONDS);
        endOfHolder = end;
        return hasEnded;
      } finally {
        first.unlock();
      }
    }
  }

  private record LogDirectoryKey(Disk disk, @Nullable Path path) {}

  private final Line line;
  private final Path directory;
  private final LogDirectoryKey logDirectory;
  private final CountDownLatch end = new CountDownLatch(1);
  private boolean hasLogDirectory;
  private boolean wasTaken;

  /** Set by the first replay that gives up on this one, so that later ones do not wait. */
  private volatile boolean isStuck;

  /**
   * @param directory of the partition
   */
  ReplayTurn(Line line, Disk disk, Path directory) {
    this.line = line;
    this.directory = directory;
    this.logDirectory = new LogDirectoryKey(disk, directory.getParent());
  }

  /**
   * Blocks until the replay may hold so many producers.
   *
   * @throws InterruptedIOException also if another replay of the log directory is stuck
   */
  public void awaitFor(int producers) throws InterruptedIOException {
    if (producers > SMALL_PRODUCERS_MAX && !wasTaken) {
      try {
        awaitLogDirectory();
        if (!line.takeUntil(end)) {
          LOG.warn(
              "{}: replaying its producers beside a slow replay in another log directory, after"
                  + " waiting for {} ms; both take memory",
              directory,
              line.lapse.toMillis());
        }
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new InterruptedIOException("interrupted while waiting for another replay");
      }
      wasTaken = true;
    }
  }

  private void awaitLogDirectory() throws InterruptedException, InterruptedIOException {
    if (hasLogDirectory) {
      return;
    }
    CountDownLatch admitted = new CountDownLatch(1);
    Runnable admit = admitted::countDown;
    line.logDirectories.runWhenFree(logDirectory, PER_LOG_DIRECTORY, admit);
    try {
      awaitThoseAhead(admitted);
    } finally {
      hasLogDirectory = !line.logDirectories.withdraw(logDirectory, PER_LOG_DIRECTORY, admit);
      if (hasLogDirectory) {
        line.holders.put(logDirectory, this);
      }
    }
  }

  private void awaitThoseAhead(CountDownLatch admitted)
      throws InterruptedException, InterruptedIOException {
    while (admitted.getCount() > 0) {
      // Null for a moment between two holders.
      ReplayTurn holder = line.holders.get(logDirectory);
      if (holder == null) {
        var _ = admitted.await(line.notice.toNanos(), TimeUnit.NANOSECONDS);
      } else {
        awaitEndOf(holder);
      }
    }
  }

  private void awaitEndOf(ReplayTurn holder) throws InterruptedException, InterruptedIOException {
    if (!holder.isStuck) {
      if (holder.end.await(line.notice.toNanos(), TimeUnit.NANOSECONDS)) {
        return;
      }
      LOG.warn(
          "{}: waiting to replay its producers until the replay of {} ends; only one of more than"
              + " {} producers runs in a log directory",
          directory,
          holder.directory,
          SMALL_PRODUCERS_MAX);
      if (holder.end.await(line.stuck.toNanos(), TimeUnit.NANOSECONDS)) {
        return;
      }
      holder.markStuck();
    }
    throw new InterruptedIOException(
        "cannot replay its producers, because the replay of %s has not ended within %s s; check the disk"
            .formatted(holder.directory, line.stuck.toSeconds()));
  }

  /** Makes the other large replays of the log directory fail until this one ends. */
  void markStuck() {
    isStuck = true;
  }

  @Override
  public void close() {
    line.holders.remove(logDirectory, this);
    end.countDown();
    if (hasLogDirectory) {
      hasLogDirectory = false;
      line.logDirectories.release(logDirectory, 1);
    }
  }
}
