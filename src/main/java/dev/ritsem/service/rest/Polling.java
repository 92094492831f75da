package dev.ritsem.service.rest;

import dev.ritsem.base.concurrent.Callbacks;
import dev.ritsem.base.time.Timers;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Repeats a step until its result is the last one. Unlike a chain of stages, it keeps nothing of
 * past steps, and needs no deep stack to complete.
 *
 * @param pauseMs asked before each pause
 */
record Polling<T>(
    Timers timers, Supplier<CompletionStage<T>> step, Predicate<T> isLast, LongSupplier pauseMs) {
  /** Completes with the last result, or with the first failure. */
  CompletionStage<T> run() {
    CompletableFuture<T> result = new CompletableFuture<>();
    next(result);
    return result;
  }

  private void next(CompletableFuture<T> result) {
    Callbacks.onComplete(
        CompletableFuture.completedFuture(step)
            .thenCompose(Supplier::get)
            .thenAccept(value -> {
              if (isLast.test(value)) {
                result.complete(value);
              } else {
                timers.afterMs(pauseMs.getAsLong(), () -> next(result));
              }
            }),
        (done, failure) -> {
          if (failure != null) {
            result.completeExceptionally(failure);
          }
        });
  }
}
