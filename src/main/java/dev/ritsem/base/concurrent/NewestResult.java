package dev.ritsem.base.concurrent;

import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The newest result of shared work, for callers that use it in their own turns. However long they
 * wait, they keep only one result in memory, and none once the last caller has finished.
 * Thread-safe; does not block.
 */
public final class NewestResult<T> {
  private final AtomicReference<Kept<T>> kept = new AtomicReference<>(new Kept<>(0, null));

  /**
   * The result and the number of those who may use it.
   *
   * @param newest null if there are no callers
   */
  private record Kept<V>(int callers, @Nullable V newest) {
    Kept<V> entered() {
      return new Kept<>(callers + 1, newest);
    }

    Kept<V> left() {
      return new Kept<>(callers - 1, callers == 1 ? null : newest);
    }
  }

  /** Runs the work of a caller, which may call {@link #keep} and then {@link #get}. */
  public <R> CompletionStage<R> during(Supplier<CompletionStage<R>> work) {
    kept.updateAndGet(Kept::entered);
    return CompletableFuture.completedFuture(work)
        .thenCompose(Supplier::get)
        .whenComplete((done, failure) -> kept.updateAndGet(Kept::left));
  }

  /** Replaces the result for all callers. */
  public void keep(T result) {
    kept.updateAndGet(before -> new Kept<>(before.callers(), result));
  }

  public T get() {
    return Objects.requireNonNull(Objects.requireNonNull(kept.get()).newest());
  }
}
