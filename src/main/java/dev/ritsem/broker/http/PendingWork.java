package dev.ritsem.broker.http;

import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Holds work against its user until it ends, even if the client has left before. */
interface PendingWork {
  /**
   * Does some work.
   *
   * @throws HttpException without the work, if the user or this node holds too much already
   */
  <T> CompletionStage<T> during(String user, Supplier<CompletionStage<T>> work);
}
