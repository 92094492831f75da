package dev.ritsem.node.internal.memory;

import dev.ritsem.base.WireException;
import dev.ritsem.broker.metadata.controller.Controller;
import dev.ritsem.broker.metadata.controller.ControllerRequest;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * A controller that refuses metadata for which this node has no memory. {@link MetadataRoom} does
 * so for the others.
 */
public record BudgetedController(Controller controller, MetadataMemory memory)
    implements Controller {
  @Override
  public <R> CompletionStage<R> ask(ControllerRequest<R> request, Duration timeout) {
    MetadataMemory.Reservation reserved;
    try {
      reserved = memory.reserve(request);
    } catch (WireException refusal) {
      return CompletableFuture.failedFuture(refusal);
    }
    return controller.ask(request, timeout).whenComplete(reserved::end);
  }

  @Override
  public Controller onBehalfOf(String client, String account) {
    return new BudgetedController(controller.onBehalfOf(client, account), memory);
  }
}
