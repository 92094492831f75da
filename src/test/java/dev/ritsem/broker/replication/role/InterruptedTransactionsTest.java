package dev.ritsem.broker.replication.role;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.TransactionEnd;
import dev.ritsem.broker.log.producer.ProducerListing;
import dev.ritsem.broker.metadata.topic.PartitionDeletion;
import dev.ritsem.broker.metadata.topic.PartitionDeletion.MissedMarker;
import dev.ritsem.broker.replication.role.InterruptedTransactions.Ending;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/**
 * Each new leader decides again, so a marker must never end a later transaction of its producer.
 */
class InterruptedTransactionsTest {
  private static final int DELETED_IN = 5;
  private static final long PRODUCER = 7;

  @Test
  void aMarkerWithANewEpochEndsOnlyTheTransactionOfAnOlderOne() {
    TransactionEnd commit = new TransactionEnd(PRODUCER, (short) 4, 0, true, (short) 2);

    assertThat(ending(3, DELETED_IN - 1, missed(commit, 0))).map(Ending::marker).contains(commit);
    assertThat(ending(4, DELETED_IN + 1, missed(commit, 0))).isEmpty();
  }

  @Test
  void aMarkerOfTheOldProtocolEndsOnlyATransactionFromBeforeTheDeletion() {
    TransactionEnd commit = new TransactionEnd(PRODUCER, (short) 3, 0, true, (short) 1);

    assertThat(ending(3, DELETED_IN - 1, missed(commit, 0))).map(Ending::marker).contains(commit);
    assertThat(ending(3, DELETED_IN + 1, missed(commit, 0))).isEmpty();
  }

  @Test
  void anUnknownOutcomeAbortsAndFencesOnlyATransactionFromBeforeTheDeletion() {
    PartitionDeletion aborting = new PartitionDeletion(List.of(), DELETED_IN);

    assertThat(ending(3, DELETED_IN - 1, aborting))
        .contains(
            new Ending(
                new TransactionEnd(PRODUCER, (short) 4, 0, false, (short) 0),
                10,
                /* isDecided= */ false));
    assertThat(ending(3, DELETED_IN + 1, aborting)).isEmpty();
  }

  @Test
  void aKnownCommitIsNotAborted() {
    TransactionEnd commit = new TransactionEnd(PRODUCER, (short) 4, 0, true, (short) 2);

    assertThat(ending(3, DELETED_IN - 1, missed(commit, DELETED_IN)))
        .map(Ending::marker)
        .contains(commit);
  }

  private static PartitionDeletion missed(TransactionEnd end, int abortsBeforeEpoch) {
    return new PartitionDeletion(List.of(MissedMarker.of(end, DELETED_IN)), abortsBeforeEpoch);
  }

  private static Optional<Ending> ending(
      int producerEpoch, int leaderEpoch, PartitionDeletion deletion) {
    return InterruptedTransactions.endingOf(
        new ProducerListing(PRODUCER, (short) producerEpoch, 0, 0, -1, 10), leaderEpoch, deletion);
  }
}
