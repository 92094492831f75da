package dev.ritsem.broker.backup;

import dev.ritsem.base.concurrent.BlockingWaits;
import dev.ritsem.base.concurrent.CompletionCause;
import dev.ritsem.base.concurrent.IdleThreads;
import dev.ritsem.base.time.ClockAndRandomness;
import dev.ritsem.base.time.SystemClock;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.NetworkException;

/**
 * How backups and restores wait. They are plain blocking code in a process of their own.
 *
 * @param pool may block, and has a thread for each task
 */
public record BackupThreads(ClockAndRandomness sources, Executor pool, BlockingWaits waits) {
  /** Longer than the timeout of any request. */
  private static final Duration RESPONSE_LIMIT = Duration.ofMinutes(2);

  /** More than three generations, their uploads and a verification need. */
  private static final int THREADS = 64;

  /** Real time and threads. */
  public static BackupThreads ofProcess() {
    return new BackupThreads(
        ClockAndRandomness.of(SystemClock.INSTANCE, new SecureRandom()),
        IdleThreads.of("ritsem-backup", THREADS),
        BlockingWaits.BLOCKING);
  }

  public long nowMs() {
    return sources.clock().nowMs();
  }

  /** For durations: unlike {@link #nowMs}, it never jumps. */
  public long elapsedMs() {
    return TimeUnit.NANOSECONDS.toMillis(sources.clock().nanoTime());
  }

  public <T> CompletableFuture<T> start(Supplier<T> task) {
    return CompletableFuture.supplyAsync(task, pool);
  }

  /**
   * Waits for the response of a cluster.
   *
   * @throws KafkaException if there is none, or it is an error
   */
  public <T> T await(CompletionStage<T> response) {
    return await(response, RESPONSE_LIMIT);
  }

  /** The same with another limit. */
  public <T> T await(CompletionStage<T> response, Duration limit) {
    CompletableFuture<T> result = response.toCompletableFuture();
    if (!endsWithin(result, limit)) {
      throw new org.apache.kafka.common.errors.TimeoutException(
          "No response within %s ms".formatted(limit.toMillis()));
    }
    try {
      return result.join();
    } catch (CompletionException e) {
      throw switch (CompletionCause.of(e)) {
        case KafkaException known -> known;
        case RuntimeException other -> new KafkaException(CompletionCause.messageOf(other), e);
        default -> new NetworkException(CompletionCause.messageOf(e), e);
      };
    }
  }

  /** Waits for a task that was {@linkplain #start started}, and throws what it has thrown. */
  public <T> T join(CompletableFuture<T> task) {
    boolean isDone = false;
    while (!isDone) {
      isDone = endsWithin(task, RESPONSE_LIMIT);
    }
    try {
      return task.join();
    } catch (CompletionException e) {
      throw CompletionCause.of(e) instanceof RuntimeException cause ? cause : e;
    }
  }

  public void pauseMs(long ms) {
    var _ = endsWithin(new CompletableFuture<>(), Duration.ofMillis(ms));
  }

  /** Whether a future completes in time, in whatever way. */
  public boolean endsWithin(CompletableFuture<?> future, Duration limit) {
    try {
      var _ = waits.get(future, limit);
      return true;
    } catch (ExecutionException e) {
      return true;
    } catch (TimeoutException e) {
      return false;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new BackupException("interrupted", e);
    }
  }

  /** Applies a slow function to some elements ahead of their use, and keeps their order. */
  public <T, R> Iterator<R> ahead(Iterator<T> elements, int tasksMax, Function<T, R> function) {
    Deque<CompletableFuture<R>> running = new ArrayDeque<>();
    return new Iterator<>() {
      @Override
      public boolean hasNext() {
        while (running.size() < tasksMax && elements.hasNext()) {
          T element = elements.next();
          running.add(start(() -> function.apply(element)));
        }
        return !running.isEmpty();
      }

      @Override
      public R next() {
        if (!hasNext()) {
          throw new NoSuchElementException();
        }
        return join(running.remove());
      }
    };
  }
}
