package dev.ritsem.broker.server.handler;

import dev.ritsem.broker.server.RequestContext;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;

/** The time limit of a request, on the event loop of its connection. */
public final class RequestDeadline {
  private RequestDeadline() {}

  /** The result of a stage, or {@code late} if it takes longer. The stage itself continues. */
  public static <T> CompletableFuture<T> within(
      long timeoutMs, RequestContext context, CompletionStage<T> stage, T late) {
    CompletableFuture<T> result = stage.toCompletableFuture().copy();
    if (result.isDone()) {
      return result;
    }
    ScheduledFuture<?> timer =
        context
            .connection()
            .eventLoop()
            .schedule(() -> result.complete(late), timeoutMs, TimeUnit.MILLISECONDS);
    return result.whenComplete((value, failure) -> timer.cancel(false));
  }
}
