package dev.ritsem.broker.tier;

import dev.ritsem.base.concurrent.FairExecutor;
import dev.ritsem.base.concurrent.TopicOwner;
import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.metrics.Histogram;
import dev.ritsem.broker.tier.config.TierSettings;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.IntSupplier;

/**
 * Starts downloads from the remote storage when the limit of bytes per second allows it. Those that
 * are delayed use no thread, and their number is bounded. Thread-safe; does not block.
 */
final class Downloads {
  /** The limit can rise meanwhile. */
  private static final long CHECK_MS = 1_000;

  /** A consumer of 250 MB/s reads a part in this time. */
  private static final long PART_READ_MICROS = 15_000;

  private static final int AHEAD_MAX = 4;

  private final FairExecutor queue;
  private final ScheduledExecutorService timer;
  private final TransferLimit limit;
  private final int delayedMax;
  private final Clock clock;
  private final AtomicInteger delayed = new AtomicInteger();
  private final Histogram times = Histogram.ofMicros();
  private final Histogram.Recorder timeRecorder = times.newRecorder();

  /** The average of the last downloads. */
  private volatile long usualMicros;

  /**
   * @param threadCount at the moment; one of them is kept for topics whose downloads are quick
   * @param delayedMax how many may wait for the limit, and how many for a thread
   */
  Downloads(
      Executor threads,
      IntSupplier threadCount,
      ScheduledExecutorService timer,
      TransferLimit limit,
      int delayedMax,
      Clock clock) {
    this.queue =
        FairExecutor.cheapFirst(
            threads, () -> Math.max(1, threadCount.getAsInt() - 1), delayedMax, clock::nanoTime);
    this.timer = timer;
    this.limit = limit;
    this.delayedMax = delayedMax;
    this.clock = clock;
  }

  /**
   * Starts a download, perhaps later.
   *
   * @param refused gets the reason if too many wait
   */
  void start(String topic, int bytes, Runnable download, Consumer<IOException> refused) {
    long waitMs = limit.begin(bytes);
    if (waitMs > 0) {
      delay(waitMs, topic, bytes, download, refused);
      return;
    }
    queue.executeOrShed(
        new TopicOwner(topic),
        () -> run(download),
        () -> refused.accept(new IOException("too many reads are waiting for remote storage")));
  }

  private void run(Runnable download) {
    long begin = clock.nanoTime();
    download.run();
    long micros = TimeUnit.NANOSECONDS.toMicros(clock.nanoTime() - begin);
    synchronized (timeRecorder) {
      timeRecorder.record(micros);
      usualMicros = (3 * usualMicros + micros) / 4;
    }
  }

  /** Like {@link CompletableFuture#completeOnTimeout}, with the tier's own timer. */
  CompletableFuture<Void> completeAfter(CompletableFuture<Void> wait, long delayMs) {
    if (wait.isDone()) {
      return wait;
    }
    Future<?> timeout = timer.schedule(() -> wait.complete(null), delayMs, TimeUnit.MILLISECONDS);
    return wait.whenComplete((nothing, failure) -> timeout.cancel(false));
  }

  /** How many parts a fast consumer reads during a download; at least one. */
  int partsAhead() {
    return (int) Math.min(AHEAD_MAX, 1 + usualMicros / PART_READ_MICROS);
  }

  /** The number of downloads that wait for a thread. */
  int waiting() {
    return queue.deferred();
  }

  Clock clock() {
    return clock;
  }

  /** How long downloads took. */
  Histogram times() {
    return times;
  }

  private void delay(
      long waitMs, String topic, int bytes, Runnable download, Consumer<IOException> refused) {
    if (delayed.incrementAndGet() > delayedMax) {
      delayed.decrementAndGet();
      refused.accept(
          new IOException(
              "too many reads are waiting for %s"
                  .formatted(TierSettings.FETCH_MAX_BYTES_PER_SECOND)));
      return;
    }
    var _ =
        timer.schedule(
            () -> {
              delayed.decrementAndGet();
              start(topic, bytes, download, refused);
            },
            Math.min(waitMs, CHECK_MS),
            TimeUnit.MILLISECONDS);
  }
}
