package dev.ritsem.broker.coordinator.transaction;

import dev.ritsem.broker.coordinator.StateMachineFactory;

/** Creates the state machines of one coordinator's transactional ids, with its epoch. */
public final class TransactionStateMachineFactory
    implements StateMachineFactory<TransactionStateMachine> {
  private final TransactionSettings settings;
  private final MarkerSender markers;
  private final TransactionMeters meters;
  private final int coordinatorEpoch;

  /**
   * @param markers sends the markers
   * @param meters event rates of all transactional ids
   * @param coordinatorEpoch the leader epoch of the partition
   */
  public TransactionStateMachineFactory(
      TransactionSettings settings,
      MarkerSender markers,
      TransactionMeters meters,
      int coordinatorEpoch) {
    this.settings = settings;
    this.markers = markers;
    this.meters = meters;
    this.coordinatorEpoch = coordinatorEpoch;
  }

  @Override
  public TransactionStateMachine create(String transactionalId) {
    return new TransactionStateMachine(
        transactionalId, coordinatorEpoch, settings, markers, meters);
  }
}
