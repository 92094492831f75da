package dev.ritsem.base;

/**
 * The end of a producer's transaction in one partition (KIP-98).
 *
 * @param coordinatorEpoch of the transaction coordinator; a marker with an older epoch is rejected
 * @param committed false if the transaction was aborted
 * @param transactionVersion the transaction's level of the feature transaction.version; from {@link
 *     #VERSION_WITH_EPOCH_PER_TRANSACTION} on, the marker has a new producer epoch (KIP-890,
 *     KIP-1228)
 */
public record TransactionEnd(
    long producerId,
    short producerEpoch,
    int coordinatorEpoch,
    boolean committed,
    short transactionVersion) {
  /** The first transaction.version in which each transaction has its own producer epoch. */
  public static final short VERSION_WITH_EPOCH_PER_TRANSACTION = 2;

  public TransactionEnd {
    if (producerId < 0 || producerEpoch < 0) {
      throw new IllegalArgumentException(
          "invalid producer id " + producerId + " or epoch " + producerEpoch);
    }
    if (transactionVersion < 0) {
      throw new IllegalArgumentException("invalid transaction.version " + transactionVersion);
    }
  }
}
