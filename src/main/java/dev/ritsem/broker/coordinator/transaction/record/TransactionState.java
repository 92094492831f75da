package dev.ritsem.broker.coordinator.transaction.record;

import org.jspecify.annotations.Nullable;

/** The states of a transaction, as in Kafka. */
public enum TransactionState {
  /** The producer has an epoch and no transaction. */
  EMPTY(0, "Empty"),
  /** The transaction is open. */
  ONGOING(1, "Ongoing"),
  /** The commit is decided; markers are being written. */
  PREPARE_COMMIT(2, "PrepareCommit"),
  /** The abort is decided; markers are being written. */
  PREPARE_ABORT(3, "PrepareAbort"),
  /** The transaction is committed; all partitions have their marker. */
  COMPLETE_COMMIT(4, "CompleteCommit"),
  /** The transaction is aborted; all partitions have their marker. */
  COMPLETE_ABORT(5, "CompleteAbort"),
  /** Only a name for filters: an expired transactional id. Never logged. */
  DEAD(6, "Dead"),
  /** Only a name for filters: a producer that is being fenced. Never logged. */
  PREPARE_EPOCH_FENCE(7, "PrepareEpochFence");

  private static final TransactionState[] ALL = values();

  private final int number;
  private final String text;

  TransactionState(int number, String text) {
    this.number = number;
    this.text = text;
  }

  /** The number in records. */
  int number() {
    return number;
  }

  /** Kafka's name, in responses to ListTransactions and DescribeTransactions. */
  public String text() {
    return text;
  }

  /** Whether the end is decided and markers are being written. */
  public boolean isPrepared() {
    return this == PREPARE_COMMIT || this == PREPARE_ABORT;
  }

  /** Whether no transaction is open or prepared. */
  public boolean isClosed() {
    return this == EMPTY || this == COMPLETE_COMMIT || this == COMPLETE_ABORT;
  }

  /** The state of this name; null if it is unknown. */
  public static @Nullable TransactionState named(String text) {
    for (TransactionState state : ALL) {
      if (state.text.equals(text)) {
        return state;
      }
    }
    return null;
  }

  /**
   * The state of this number in a record.
   *
   * @throws IllegalArgumentException if it is never logged
   */
  static TransactionState logged(int number) {
    if (number < 0 || number > COMPLETE_ABORT.number) {
      throw new IllegalArgumentException("unknown transaction state " + number);
    }
    return ALL[number];
  }
}
