package dev.ritsem.broker.coordinator;

/**
 * Creates the state machine of a new entity. Thread-safe.
 *
 * @param <M> the state machines
 */
@FunctionalInterface
public interface StateMachineFactory<M extends CoordinatorStateMachine<?, ?>> {
  M create(String entityId);
}
