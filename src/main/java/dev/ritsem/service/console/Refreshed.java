package dev.ritsem.service.console;

import dev.ritsem.base.concurrent.Callbacks;
import dev.ritsem.base.time.Clock;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A cached value that is read again on demand when it is too old. Concurrent readers share one
 * reading. With very many topics a reading takes long; then there are fewer, so that open pages
 * never keep a node busy. Thread-safe.
 */
final class Refreshed<T> {
  /** The pause after a reading, in multiples of the time that it took. */
  private static final int PAUSE = 20;

  /** How long a value is shown without a newer one, in multiples of the usual time. */
  private static final int KEPT = 5;

  private static final long PAUSE_NANOS_MAX = TimeUnit.SECONDS.toNanos(10);

  private final Supplier<CompletionStage<T>> reading;
  private final long ageNanosMax;
  private final Clock clock;
  private final Executor background;

  /** The last value that could be read; null once it is stale. */
  private @Nullable T value;

  private long readNanos;
  private long pauseNanos;

  /** The reading in progress; null if there is none. */
  private @Nullable CompletableFuture<T> running;

  /**
   * @param background begins readings for which no response waits
   */
  Refreshed(
      Supplier<CompletionStage<T>> reading, Duration ageMax, Clock clock, Executor background) {
    this.reading = reading;
    this.ageNanosMax = ageMax.toNanos();
    this.clock = clock;
    this.background = background;
  }

  /** The value; the stage may have to wait for a reading. */
  synchronized CompletionStage<T> get() {
    T known = value;
    if (known != null && isFresh()) {
      return CompletableFuture.completedFuture(known);
    }
    CompletableFuture<T> already = running;
    if (already != null) {
      return already;
    }
    CompletableFuture<T> begun = new CompletableFuture<>();
    running = begun;
    long beginNanos = clock.nanoTime();
    Callbacks.onComplete(
        reading.get(),
        (read, failure) -> {
          T kept = end(read, beginNanos);
          if (failure == null) {
            begun.complete(kept);
          } else {
            begun.completeExceptionally(failure);
          }
        });
    return begun;
  }

  /**
   * Keeps the old value if it is equal to the new one: each value that is replaced would stay in
   * the heap until the next full collection.
   */
  private synchronized @Nullable T end(@Nullable T read, long beginNanos) {
    running = null;
    if (read != null) {
      value = read.equals(value) ? value : read;
      readNanos = clock.nanoTime();
      pauseNanos = Math.min(PAUSE * (readNanos - beginNanos), PAUSE_NANOS_MAX);
    }
    return value;
  }

  /**
   * The last value, also if it is being read again; empty before the first, and if the newer
   * readings have failed for so long that it may be wrong.
   */
  synchronized Optional<T> latest() {
    if (!isFresh() && running == null) {
      background.execute(this::get);
    }
    releaseIfStale();
    return Optional.ofNullable(value);
  }

  /** Forgets a value that is too old to be shown. */
  synchronized void releaseIfStale() {
    if (ageNanos() >= KEPT * Math.max(ageNanosMax, pauseNanos)) {
      value = null;
    }
  }

  private boolean isFresh() {
    return value != null && ageNanos() < Math.max(ageNanosMax, pauseNanos);
  }

  private long ageNanos() {
    return clock.nanoTime() - readNanos;
  }
}
