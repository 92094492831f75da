package dev.ritsem.broker.coordinator.transaction.record;

/** An event in the log of a transactional id: a record of {@code __transaction_state}. */
public sealed interface TransactionEvent {
  String transactionalId();

  /** The new state, which replaces all earlier ones. */
  record TransactionChanged(String transactionalId, TransactionMetadata metadata)
      implements TransactionEvent {}

  /** The tombstone of an unused transactional id. */
  record TransactionalIdRemoved(String transactionalId) implements TransactionEvent {}

  /**
   * A record without effect, whose commit proves that the coordinator still leads the partition. It
   * is stored as the tombstone of the empty transactional id, which no producer can have.
   */
  record LeadershipProbe() implements TransactionEvent {
    @Override
    public String transactionalId() {
      return "";
    }
  }
}
