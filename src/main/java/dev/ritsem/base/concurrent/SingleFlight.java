package dev.ritsem.base.concurrent;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Asynchronous work that concurrent callers with equal keys share. Results are not retained.
 * Thread-safe; does not block.
 */
public final class SingleFlight<K, V> {
  /** Guarded by this. */
  private final Map<K, CompletableFuture<V>> inFlight = new HashMap<>();

  /** Joins the work in flight for a key, or starts it. */
  public CompletionStage<V> run(K key, Supplier<CompletionStage<V>> work) {
    return tryRun(key, Integer.MAX_VALUE, work).orElseThrow();
  }

  /**
   * Like {@link #run}, but the work begins after this call. Callers that find work in flight wait
   * for its end, and share the next.
   */
  public CompletionStage<V> runAfresh(K key, Supplier<CompletionStage<V>> work) {
    CompletableFuture<V> earlier;
    synchronized (this) {
      earlier = inFlight.get(key);
    }
    return earlier == null
        ? run(key, work)
        : earlier.handle((value, failure) -> key).thenCompose(same -> run(key, work));
  }

  /**
   * Like {@link #run}, but empty if {@code keysMax} other keys are in flight and this one is not.
   */
  public Optional<CompletionStage<V>> tryRun(
      K key, int keysMax, Supplier<CompletionStage<V>> work) {
    CompletableFuture<Void> start = new CompletableFuture<>();
    CompletableFuture<V> result;
    synchronized (this) {
      result = inFlight.get(key);
      if (result == null && inFlight.size() < keysMax) {
        result =
            start.thenCompose(started -> work.get()).whenComplete((value, failure) -> forget(key));
        inFlight.put(key, result);
      }
    }
    // The work starts outside the lock.
    start.complete(null);
    return Optional.ofNullable(result);
  }

  private synchronized void forget(K key) {
    inFlight.remove(key);
  }
}
