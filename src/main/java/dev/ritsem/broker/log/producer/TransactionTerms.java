package dev.ritsem.broker.log.producer;

import dev.ritsem.base.TransactionEnd;
import dev.ritsem.wire.record.RecordBatch;

/**
 * The conditions for the first batch of a transaction in a log (KIP-890). Later batches need none.
 *
 * @param mayBegin whether a batch may begin its producer's transaction here
 * @param lowestSequence the lowest sequence that was seen of the transaction's first batches: a
 *     later one must not begin it, an earlier one was lost on its way; {@link #ANY_SEQUENCE} if
 *     that is not known
 * @param beginsAtZero whether a producer that this log does not know begins with sequence 0: its
 *     epoch is of this transaction alone
 * @param markerVersion the transaction.version by which the transaction was run that a marker ends
 */
public record TransactionTerms(
    boolean mayBegin, int lowestSequence, boolean beginsAtZero, short markerVersion) {
  /** Any first batch may be the first in the log. */
  public static final int ANY_SEQUENCE = Integer.MAX_VALUE;

  /** Transactions are not verified. */
  public static final TransactionTerms UNVERIFIED =
      new TransactionTerms(true, ANY_SEQUENCE, false, (short) 0);

  /** Only transactions that are open already go on. */
  public static final TransactionTerms ONLY_OPEN =
      new TransactionTerms(false, ANY_SEQUENCE, false, (short) 0);

  /**
   * The coordinator knows that the producer's transaction writes to this partition.
   *
   * @param lowestSequence {@link RecordBatch#NO_SEQUENCE} if its batches have no sequences
   * @param beginsAtZero whether each transaction has its own epoch
   */
  public static TransactionTerms verified(int lowestSequence, boolean beginsAtZero) {
    return new TransactionTerms(
        true,
        lowestSequence == RecordBatch.NO_SEQUENCE ? ANY_SEQUENCE : lowestSequence,
        beginsAtZero,
        (short) 0);
  }

  /** For a marker. */
  public static TransactionTerms ending(short transactionVersion) {
    return new TransactionTerms(false, ANY_SEQUENCE, false, transactionVersion);
  }

  /** Whether a marker has an epoch that none of its transaction's batches has. */
  boolean markerHasItsOwnEpoch() {
    return markerVersion >= TransactionEnd.VERSION_WITH_EPOCH_PER_TRANSACTION;
  }
}
