package dev.ritsem.broker.coordinator;

/**
 * Creates a {@link StateMachineFactory} for each leadership of a partition. Thread-safe.
 *
 * @param <M> the state machines
 */
@FunctionalInterface
public interface StateMachineFactories<M extends CoordinatorStateMachine<?, ?>> {
  /**
   * Returns the factory for one leadership.
   *
   * @param leaderEpoch its first epoch, higher than that of any earlier coordinator on another
   *     broker
   */
  StateMachineFactory<M> inEpoch(int leaderEpoch);

  /** Uses the same factory in every leadership. */
  static <M extends CoordinatorStateMachine<?, ?>> StateMachineFactories<M> always(
      StateMachineFactory<M> factory) {
    return leaderEpoch -> factory;
  }
}
