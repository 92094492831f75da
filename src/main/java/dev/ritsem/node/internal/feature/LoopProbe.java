package dev.ritsem.node.internal.feature;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * The test of whether an event loop still runs tasks. Anyone can request it, without a login, so
 * all requests share one task until the loop has run it. Thread-safe.
 */
final class LoopProbe {
  private final Executor loop;
  private final List<String> stalled;
  private final long msMax;

  /** The result of the task that the loop has yet to run, or null. */
  private final AtomicReference<@Nullable CompletableFuture<List<String>>> queued =
      new AtomicReference<>();

  LoopProbe(Executor loop, int number, long msMax) {
    this.loop = loop;
    this.stalled =
        List.of("event loop %s has been unresponsive for %s ms".formatted(number, msMax));
    this.msMax = msMax;
  }

  /** Gives a reason if the loop does not run a task in time. */
  CompletableFuture<List<String>> failures() {
    CompletableFuture<List<String>> next = new CompletableFuture<>();
    CompletableFuture<List<String>> earlier = queued.compareAndExchange(null, next);
    if (earlier != null) {
      return earlier;
    }
    CompletableFuture<List<String>> inTime =
        next.completeOnTimeout(stalled, msMax, TimeUnit.MILLISECONDS);
    loop.execute(() -> {
      queued.set(null);
      next.complete(List.of());
    });
    return inTime;
  }
}
