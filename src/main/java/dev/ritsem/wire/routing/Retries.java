package dev.ritsem.wire.routing;

import dev.ritsem.base.concurrent.Callbacks;
import dev.ritsem.base.concurrent.CompletionCause;
import dev.ritsem.base.time.Backoff;
import dev.ritsem.base.time.Clock;
import dev.ritsem.base.time.Timers;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.apache.kafka.common.errors.DisconnectException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.UnknownTopicIdException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/** Repeats calls while their errors can pass, with growing pauses until a timeout. Thread-safe. */
public final class Retries implements AutoCloseable {
  private final Timers timers;
  private final Clock clock;
  private final long timeoutMs;
  private final Backoff backoff;
  private final AtomicBoolean closed;

  /** The results of calls that wait for their next attempt. */
  private final Map<Object, CompletableFuture<?>> paused;

  /**
   * @param timers for the pauses
   * @param timeoutMs longest time for one call with all its attempts
   */
  public Retries(ScheduledExecutorService timers, Clock clock, long timeoutMs, Backoff backoff) {
    this(Timers.of(timers), clock, timeoutMs, backoff);
  }

  /** The same with the timers of a node. */
  public Retries(Timers timers, Clock clock, long timeoutMs, Backoff backoff) {
    this.timers = timers;
    this.clock = clock;
    this.timeoutMs = timeoutMs;
    this.backoff = backoff;
    this.closed = new AtomicBoolean();
    this.paused = new ConcurrentHashMap<>();
  }

  private Retries(Retries shared, Executor executor) {
    this.timers = (delayMs, task) -> shared.timers.afterMs(delayMs, () -> executor.execute(task));
    this.clock = shared.clock;
    this.timeoutMs = shared.timeoutMs;
    this.backoff = shared.backoff;
    this.closed = shared.closed;
    this.paused = shared.paused;
  }

  /**
   * Makes a call, and repeats it while it fails with a retriable error. An unknown topic is none:
   * the caller expects that response at once.
   *
   * @param what begins the message at the timeout, as in "Creating topic rides"
   */
  public <R> CompletionStage<R> run(String what, Supplier<CompletionStage<R>> call) {
    CompletableFuture<R> result = new CompletableFuture<>();
    attempt(what, call, result, clock.nanoTime(), 1);
    return result.minimalCompletionStage();
  }

  private <R> void attempt(
      String what,
      Supplier<CompletionStage<R>> call,
      CompletableFuture<R> result,
      long beganAt,
      int number) {
    CompletionStage<R> attempt;
    try {
      attempt = call.get();
    } catch (RuntimeException e) {
      attempt = CompletableFuture.failedFuture(e);
    }
    Callbacks.onComplete(
        attempt,
        (value, failure) -> {
          if (failure == null) {
            result.complete(value);
            return;
          }
          Throwable cause = CompletionCause.of(failure);
          long pauseMs = pauseMs(number);
          if (!isRetriable(cause) || closed.get()) {
            result.completeExceptionally(cause);
          } else if (passedMs(beganAt) + pauseMs > timeoutMs) {
            result.completeExceptionally(
                new TimeoutException(
                    "%s failed for %s ms; last error: %s"
                        .formatted(what, timeoutMs, cause.getMessage()),
                    cause));
          } else {
            schedule(pauseMs, () -> attempt(what, call, result, beganAt, number + 1), result);
          }
        });
  }

  /** The clock of the timeouts. */
  public Clock clock() {
    return clock;
  }

  private long passedMs(long beganAt) {
    return TimeUnit.NANOSECONDS.toMillis(clock.nanoTime() - beganAt);
  }

  /** Whether an error can pass, and the caller does not expect it at once. */
  public static boolean isRetriable(Throwable cause) {
    return cause instanceof RetriableException
        && !(cause instanceof UnknownTopicOrPartitionException)
        && !(cause instanceof UnknownTopicIdException);
  }

  /** Responses come on several threads; the random generator is not thread-safe. */
  private long pauseMs(int failures) {
    synchronized (backoff) {
      return backoff.pauseMs(failures);
    }
  }

  private void schedule(long pauseMs, Runnable action, CompletableFuture<?> result) {
    Object key = new Object();
    paused.put(key, result);
    try {
      timers.afterMs(
          pauseMs,
          () -> {
            paused.remove(key);
            action.run();
          });
    } catch (RejectedExecutionException e) {
      result.completeExceptionally(e);
    }
    if (closed.get()) {
      failPaused();
    }
  }

  /** The timers may end before the next attempts. */
  private void failPaused() {
    DisconnectException end = new DisconnectException("The client is closed.");
    paused.values().forEach(result -> result.completeExceptionally(end));
  }

  /** Ends all pauses; their calls fail. */
  @Override
  public void close() {
    closed.set(true);
    failPaused();
  }

  /** The same retries, whose further attempts begin on an executor. Closing either closes both. */
  public Retries resumingOn(Executor executor) {
    return new Retries(this, executor);
  }
}
