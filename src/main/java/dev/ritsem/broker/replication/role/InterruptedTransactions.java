package dev.ritsem.broker.replication.role;

import dev.ritsem.base.TransactionEnd;
import dev.ritsem.broker.log.producer.ProducerListing;
import dev.ritsem.broker.log.read.LogView;
import dev.ritsem.broker.metadata.topic.PartitionDeletion;
import dev.ritsem.broker.metadata.topic.PartitionDeletion.MissedMarker;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** The transactions that a deletion of their topic has left open in a log. Pure. */
final class InterruptedTransactions {
  private InterruptedTransactions() {}

  /**
   * The marker for one of them.
   *
   * @param isDecided whether the coordinator has decided so. Otherwise the outcome is unknown, and
   *     the marker aborts the transaction and fences its producer
   */
  record Ending(TransactionEnd marker, long firstOffset, boolean isDecided) {}

  /** The markers that a leader must write. Other open transactions await their coordinators. */
  static List<Ending> endings(
      PartitionDeletion deletion, List<ProducerListing> producers, LogView log) {
    return producers.stream()
        .filter(producer -> producer.transactionFirstOffset() >= 0)
        .sorted(Comparator.comparingLong(ProducerListing::transactionFirstOffset))
        .flatMap(open -> endingOf(open, firstEpochOf(open, log), deletion).stream())
        .toList();
  }

  /** The leader epoch of the transaction's oldest remaining record; -1 if none remains. */
  private static int firstEpochOf(ProducerListing open, LogView log) {
    long offset = Math.max(open.transactionFirstOffset(), log.logStartOffset());
    return offset < log.logEndOffset() ? log.epochAt(offset) : -1;
  }

  /**
   * The marker for a transaction whose oldest record has this leader epoch; empty if it must wait.
   */
  static Optional<Ending> endingOf(
      ProducerListing open, int firstEpoch, PartitionDeletion deletion) {
    for (MissedMarker missed : deletion.markers()) {
      if (ends(missed, open, firstEpoch)) {
        return Optional.of(
            new Ending(missed.end(), open.transactionFirstOffset(), /* isDecided= */ true));
      }
    }
    return deletion.abortsBeforeEpoch() > Math.max(firstEpoch, 0)
        ? Optional.of(
            new Ending(fencingAbort(open), open.transactionFirstOffset(), /* isDecided= */ false))
        : Optional.empty();
  }

  /** From transaction version 2 on, the producer epoch identifies a transaction (KIP-890). */
  private static boolean ends(MissedMarker missed, ProducerListing open, int firstEpoch) {
    if (missed.producerId() != open.producerId()
        || missed.coordinatorEpoch() < open.coordinatorEpoch()) {
      return false;
    }
    return missed.transactionVersion() >= TransactionEnd.VERSION_WITH_EPOCH_PER_TRANSACTION
        ? missed.producerEpoch() > open.producerEpoch()
        : missed.producerEpoch() >= open.producerEpoch() && firstEpoch < missed.beforeEpoch();
  }

  /** If the transaction is still running, its producer must not add to the aborted records. */
  private static TransactionEnd fencingAbort(ProducerListing open) {
    return new TransactionEnd(
        open.producerId(),
        (short) Math.min(open.producerEpoch() + 1, Short.MAX_VALUE),
        Math.max(open.coordinatorEpoch(), 0),
        /* committed= */ false,
        (short) 0);
  }
}
