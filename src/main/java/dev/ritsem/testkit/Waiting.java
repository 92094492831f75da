package dev.ritsem.testkit;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/** Waits, as tests may: for a bounded time, and with the reason of a failure as it is. */
final class Waiting {
  /** Longer than any successful operation takes, also on a busy machine. */
  private static final Duration LIMIT = Duration.ofMinutes(2);

  private static final Duration PAUSE = Duration.ofMillis(20);

  private Waiting() {}

  /** Asks again until there is an answer. */
  static <T> T until(String what, Supplier<CompletionStage<Optional<T>>> question) {
    Executor afterPause =
        CompletableFuture.delayedExecutor(PAUSE.toMillis(), TimeUnit.MILLISECONDS);
    for (long left = LIMIT.dividedBy(PAUSE); left > 0; left--) {
      Optional<T> answer = of(question.get());
      if (answer.isPresent()) {
        return answer.get();
      }
      of(CompletableFuture.runAsync(() -> {}, afterPause));
    }
    throw new IllegalStateException(what + " within " + LIMIT);
  }

  static <T> T of(CompletionStage<T> stage) {
    try {
      return stage.toCompletableFuture().get(LIMIT.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted while waiting", e);
    } catch (TimeoutException e) {
      throw new IllegalStateException("timed out after " + LIMIT, e);
    } catch (ExecutionException e) {
      Throwable cause = e.getCause();
      if (cause instanceof RuntimeException known) {
        throw known;
      }
      if (cause instanceof Error error) {
        throw error;
      }
      throw new IllegalStateException(cause);
    }
  }
}
