package dev.ritsem.broker.http;

import dev.ritsem.base.limit.Limiter;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Lets each user have a few HTTP requests at the brokers at a time. One can hold all partitions of
 * a topic or all offsets of a group, and goes on after its client has left. The others wait, in
 * order, and then begin on their user's workers; the HTTP server bounds their number. A read is
 * skipped if its client has left by then. Thread-safe.
 */
public final class UserTurns {
  private static final int READS_MAX = 2;
  private static final int CHANGES_MAX = 4;

  private final Limiter<String> reads = new Limiter<>();
  private final Limiter<String> changes = new Limiter<>();

  /** Paths that need a permission on the cluster take no turns: they may wait long for others. */
  public <T> CompletionStage<T> run(
      HttpRoute.Plan path, HttpCall call, Supplier<CompletionStage<T>> work) {
    return path.permission() == null ? inTurn(path.method(), call, work) : work.get();
  }

  /** The same path, whose requests take turns. */
  public HttpRoute of(HttpRoute path) {
    return path.answering(call -> inTurn(path.method(), call, () -> path.answer().apply(call)));
  }

  /** The same view for {@link HttpRoute.Plan#live}, each computation of which takes a turn. */
  public Function<HttpCall, CompletionStage<?>> reading(
      Function<HttpCall, CompletionStage<?>> view) {
    return call -> inTurn(HttpMethod.GET, call, () -> view.apply(call));
  }

  private <T> CompletionStage<T> inTurn(
      HttpMethod method, HttpCall call, Supplier<CompletionStage<T>> work) {
    boolean isRead = method == HttpMethod.GET;
    Limiter<String> running = isRead ? reads : changes;
    CompletionStage<Void> turn =
        running.acquireWhenFree(call.owner(), isRead ? READS_MAX : CHANGES_MAX, call.workers());
    // Only if it waits: a client that just closes its output after a request seems to have left.
    if (isRead && !turn.toCompletableFuture().isDone()) {
      call.watchClient();
    }
    return turn.thenCompose(
            acquired -> {
              if (isRead) {
                call.requireClient();
              }
              return work.get();
            })
        .whenComplete((done, failure) -> running.release(call.owner(), 1));
  }
}
