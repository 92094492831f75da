package dev.ritsem.broker.registry;

import dev.ritsem.broker.coordinator.CoordinatorRequest;
import dev.ritsem.broker.coordinator.ResponseCallback;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * A request to the registry's state machine.
 *
 * @param decide what it does with the current state; quick, because it runs on an event loop. May
 *     throw a {@link RegistryException}
 * @param reply gets a stage that is complete, or has failed with that fault
 */
public record RegistryRequest<R>(
    Function<RegistryState, RegistryDecision<R>> decide, ResponseCallback<CompletionStage<R>> reply)
    implements CoordinatorRequest {
  @Override
  public String entityId() {
    return RegistryStateMachine.ENTITY;
  }
}
