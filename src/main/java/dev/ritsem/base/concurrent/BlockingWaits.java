package dev.ritsem.base.concurrent;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** How a task blocks until a future completes. A simulation runs other events meanwhile. */
public interface BlockingWaits {
  /** Blocks the calling thread. */
  BlockingWaits BLOCKING =
      new BlockingWaits() {
        @Override
        public <T> T get(CompletableFuture<T> future, Duration limit)
            throws ExecutionException, TimeoutException, InterruptedException {
          return future.get(limit.toMillis(), TimeUnit.MILLISECONDS);
        }
      };

  /** See {@link CompletableFuture#get(long, TimeUnit)}. */
  <T> T get(CompletableFuture<T> future, Duration limit)
      throws ExecutionException, TimeoutException, InterruptedException;

  /**
   * Returns the result of a stage.
   *
   * @param problem begins the message of the exception
   * @throws IOException if the stage fails, or does not complete in time
   */
  default <T> T await(CompletionStage<T> stage, Duration limit, String problem)
      throws IOException, InterruptedException {
    try {
      return get(stage.toCompletableFuture(), limit);
    } catch (ExecutionException e) {
      throw new IOException(problem + ": " + CompletionCause.of(e), e);
    } catch (TimeoutException e) {
      throw new IOException("%s: timed out after %s ms".formatted(problem, limit.toMillis()), e);
    }
  }
}
