package dev.ritsem.service.console.action;

import dev.ritsem.base.limit.Limiter;
import dev.ritsem.broker.http.HttpCall;
import dev.ritsem.broker.http.HttpRoute;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * Lets each user have a few actions at the brokers at a time. One can hold all partitions of a
 * topic or all offsets of a group, and goes on after its client has left. The others wait, in
 * order. Thread-safe.
 */
final class ActionTurns {
  private final int atATime;
  private final Executor threads;
  private final Limiter<String> running = new Limiter<>();

  /**
   * @param threads begin the actions that had to wait; the HTTP server bounds their number
   */
  ActionTurns(int atATime, Executor threads) {
    this.atATime = atATime;
    this.threads = threads;
  }

  /** Paths that need a permission on the cluster take no turns: they may wait long for others. */
  <T> CompletionStage<T> run(
      HttpRoute.Plan path, HttpCall call, Supplier<CompletionStage<T>> work) {
    if (path.permission() != null) {
      return work.get();
    }
    return running
        .acquireWhenFree(call.owner(), atATime, threads)
        .thenCompose(acquired -> work.get())
        .whenComplete((done, failure) -> running.release(call.owner(), 1));
  }
}
