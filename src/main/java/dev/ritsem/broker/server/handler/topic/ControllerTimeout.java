package dev.ritsem.broker.server.handler.topic;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** The client's timeout for a request to the controller, within this node's limit. */
final class ControllerTimeout {
  /** Waiting requests use memory, so a client's timeout has a limit. */
  private static final int LONGEST_MS = 300_000;

  private ControllerTimeout() {}

  /**
   * Calls the controller with the client's timeout. With none left nothing is done, as in Kafka.
   */
  static <T> CompletionStage<T> within(int timeoutMs, Function<Duration, CompletionStage<T>> call) {
    if (timeoutMs <= 0) {
      return CompletableFuture.failedFuture(new WireException(ErrorCode.REQUEST_TIMED_OUT));
    }
    return call.apply(Duration.ofMillis(Math.min(LONGEST_MS, timeoutMs)));
  }
}
