package dev.ritsem.broker.metadata.link;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.base.concurrent.CompletionCause;
import dev.ritsem.broker.metadata.controller.Controller;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** A promotion of many partitions takes several decisions. */
public final class Promotions {
  private Promotions() {}

  /** Repeats a request until it promotes no topic any more. */
  public static CompletionStage<Void> complete(
      Controller controller, LinkRequest<Integer> request) {
    return controller
        .ask(request)
        .thenCompose(topics -> topics == 0 ? done() : goOn(controller, request));
  }

  /** Mirrors can outlast their link, whose name is unknown after the last of them. */
  private static CompletionStage<Void> goOn(Controller controller, LinkRequest<Integer> request) {
    return complete(controller, request)
        .exceptionallyCompose(failure ->
            CompletionCause.of(failure) instanceof WireException refusal
                    && refusal.error() == ErrorCode.RESOURCE_NOT_FOUND
                ? done()
                : CompletableFuture.failedStage(failure));
  }

  private static CompletionStage<Void> done() {
    return CompletableFuture.completedFuture(null);
  }
}
