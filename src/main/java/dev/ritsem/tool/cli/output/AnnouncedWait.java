package dev.ritsem.tool.cli.output;

import dev.ritsem.base.concurrent.Callbacks;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/** A wait that is reported on standard error once it has lasted a second. */
public final class AnnouncedWait {
  private static final long SILENT_MS = 1_000;

  private final PrintWriter err;
  private final String subject;
  private final Duration limit;

  /**
   * Creates a wait, which starts later.
   *
   * @param subject the end of the sentence "waiting for ..."
   */
  public AnnouncedWait(PrintWriter err, String subject, Duration limit) {
    this.err = err;
    this.subject = subject;
    this.limit = limit;
  }

  /** Lets some time pass. */
  public static void pause(Duration time) {
    new CompletableFuture<Void>()
        .completeOnTimeout(null, time.toMillis(), TimeUnit.MILLISECONDS)
        .join();
  }

  /** Does work that waits itself; its requests have the limit. */
  public <T> T during(Supplier<T> work) {
    CompletableFuture<Boolean> lasting = new CompletableFuture<>();
    Callbacks.logFailure(
        lasting
            .completeOnTimeout(true, SILENT_MS, TimeUnit.MILLISECONDS)
            .thenAccept(late -> {
              if (late) {
                announce();
              }
            }));
    try {
      return work.get();
    } finally {
      lasting.complete(false);
    }
  }

  private void announce() {
    err.printf("waiting for %s, up to %s s (--timeout)%n", subject, limit.toSeconds());
    err.flush();
  }

  /**
   * Waits for the result.
   *
   * @throws TimeoutException if it does not arrive within the limit
   */
  public <T> T get(CompletionStage<T> result)
      throws ExecutionException, TimeoutException, InterruptedException {
    long silentMs = Math.min(SILENT_MS, limit.toMillis());
    try {
      return result.toCompletableFuture().get(silentMs, TimeUnit.MILLISECONDS);
    } catch (TimeoutException e) {
      if (limit.toMillis() <= SILENT_MS) {
        throw e;
      }
      announce();
      return result.toCompletableFuture().get(limit.toMillis() - silentMs, TimeUnit.MILLISECONDS);
    }
  }
}
