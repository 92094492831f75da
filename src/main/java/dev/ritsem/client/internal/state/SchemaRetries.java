package dev.ritsem.client.internal.state;

import dev.ritsem.base.concurrent.CompletionCause;
import dev.ritsem.client.serde.SchemaPendingException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/** Repeats an attempt whenever a serde has had to fetch a schema. */
public final class SchemaRetries {
  /** How many schemas one batch or query may have to wait for. */
  private static final int WAITS_MAX = 1_000;

  private SchemaRetries() {}

  public static <T> CompletionStage<T> of(Supplier<CompletionStage<T>> attempt, Executor executor) {
    return of(attempt, WAITS_MAX, executor);
  }

  private static <T> CompletionStage<T> of(
      Supplier<CompletionStage<T>> attempt, int waitsLeft, Executor executor) {
    return CompletableFuture.completedFuture(attempt)
        .thenCompose(Supplier::get)
        .exceptionallyCompose(failure ->
            CompletionCause.of(failure) instanceof SchemaPendingException pending && waitsLeft > 0
                ? pending
                    .ready()
                    .thenComposeAsync(ready -> of(attempt, waitsLeft - 1, executor), executor)
                : CompletableFuture.failedFuture(failure));
  }
}
