package dev.ritsem.broker.coordinator.transaction;

import static dev.ritsem.broker.coordinator.transaction.TransactionDriver.FIRST_ID;
import static dev.ritsem.broker.coordinator.transaction.TransactionDriver.OLD;
import static dev.ritsem.broker.coordinator.transaction.TransactionDriver.producer;
import static dev.ritsem.broker.coordinator.transaction.TransactionDriver.t;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.ProducerIdAndEpoch;
import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.broker.coordinator.Answer;
import dev.ritsem.broker.coordinator.transaction.record.TransactionState;
import org.junit.jupiter.api.Test;

/** EndTxn, of clients that know transaction version 2 and of those that do not. */
class EndTransactionTest {
  private static final ProducerIdAndEpoch FIRST = new ProducerIdAndEpoch(FIRST_ID, (short) 0);
  private static final ProducerIdAndEpoch SECOND = new ProducerIdAndEpoch(FIRST_ID, (short) 1);

  private final TransactionDriver id = new TransactionDriver();

  @Test
  void everyEndRaisesTheEpochAndTheMarkersCarryTheRaisedOne() {
    id.opened();
    assertThat(producer(id.commit(FIRST).response())).isEqualTo(SECOND);
    assertThat(id.sentMarkers())
        .isEqualTo(
            new PendingMarkers(
                TransactionDriver.ID,
                FIRST_ID,
                (short) 1,
                true,
                id.coordinatorEpoch(),
                2,
                t(0),
                id.sentMarkers().number(),
                MemoryBudget.NODE));
    id.markersWritten();
    id.add(SECOND, t(1));
    assertThat(producer(id.abort(SECOND).response()).producerEpoch()).isEqualTo((short) 2);
    assertThat(id.sentMarkers().committed()).isFalse();
    id.markersWritten();
    assertThat(id.loggedStates())
        .containsExactly(
            TransactionState.EMPTY,
            TransactionState.ONGOING,
            TransactionState.PREPARE_COMMIT,
            TransactionState.COMPLETE_COMMIT,
            TransactionState.ONGOING,
            TransactionState.PREPARE_ABORT,
            TransactionState.COMPLETE_ABORT);
  }

  @Test
  void anOlderClientKeepsItsEpoch() {
    id.begun();
    for (boolean committed : new boolean[] {true, false}) {
      id.add(FIRST, t(0, 1), OLD);
      assertThat(producer(id.end(FIRST, committed, OLD).response())).isEqualTo(FIRST);
      assertThat(id.sentMarkers())
          .isEqualTo(
              new PendingMarkers(
                  TransactionDriver.ID,
                  FIRST_ID,
                  (short) 0,
                  committed,
                  id.coordinatorEpoch(),
                  0,
                  t(0, 1),
                  id.sentMarkers().number(),
                  MemoryBudget.NODE));
      id.markersWritten();
    }
  }

  @Test
  void duringAnEndTheNextRequestMustBeRepeated() {
    id.opened();
    id.commit(FIRST);
    assertThat(id.commit(FIRST).refusal()).isEqualTo(ErrorCode.CONCURRENT_TRANSACTIONS);
    assertThat(id.abort(FIRST).refusal()).isEqualTo(ErrorCode.CONCURRENT_TRANSACTIONS);
    assertThat(id.abort(SECOND).refusal()).isEqualTo(ErrorCode.CONCURRENT_TRANSACTIONS);
    assertThat(id.init().refusal()).isEqualTo(ErrorCode.CONCURRENT_TRANSACTIONS);
  }

  @Test
  void anEmptyTransactionCanBeAbortedButNotCommitted() {
    id.begun();
    assertThat(id.commit(FIRST).refusal()).isEqualTo(ErrorCode.INVALID_TXN_STATE);
    assertThat(producer(id.abort(FIRST).response())).isEqualTo(SECOND);
    assertThat(id.sent).as("nobody is to be told").isEmpty();
    assertThat(id.state()).isEqualTo(TransactionState.COMPLETE_ABORT);
    assertThat(id.loggedStates()).contains(TransactionState.PREPARE_ABORT);
  }

  @Test
  void aRepeatedCommitIsAnsweredAgainAndAnAbortAfterItIsRejected() {
    id.opened();
    id.commit(FIRST);
    id.markersWritten();
    assertThat(producer(id.commit(FIRST).response())).isEqualTo(SECOND);
    assertThat(id.abort(FIRST).refusal()).isEqualTo(ErrorCode.INVALID_TXN_STATE);
    assertThat(id.commit(SECOND).refusal()).isEqualTo(ErrorCode.INVALID_TXN_STATE);
    assertThat(id.state()).isEqualTo(TransactionState.COMPLETE_COMMIT);
    assertThat(producer(id.abort(SECOND).response()).producerEpoch()).isEqualTo((short) 2);
  }

  @Test
  void aRepeatedAbortIsAnsweredAgainAndACommitAfterItIsFenced() {
    id.opened();
    id.abort(FIRST);
    id.markersWritten();
    assertThat(producer(id.abort(FIRST).response())).isEqualTo(SECOND);
    assertThat(id.commit(FIRST).refusal()).isEqualTo(ErrorCode.PRODUCER_FENCED);
    assertThat(id.commit(SECOND).refusal()).isEqualTo(ErrorCode.INVALID_TXN_STATE);
    assertThat(producer(id.abort(SECOND).response()).producerEpoch()).isEqualTo((short) 2);
  }

  @Test
  void aRepeatedEndIsAnsweredOnlyByACoordinatorThatCanAppend() {
    id.opened();
    id.commit(FIRST);
    id.markersWritten();
    id.driver.holdAppends();
    Answer<EndTransactionResult> repeated = id.commit(FIRST);
    assertThat(repeated.isOpen()).isTrue();
    id.driver.releaseAppends();
    assertThat(producer(repeated.response())).isEqualTo(SECOND);
  }

  @Test
  void aRepeatedEndIsRecognisedAfterAFailover() {
    id.opened();
    id.commit(FIRST);
    id.markersWritten();
    id.crash();
    assertThat(producer(id.commit(FIRST).response())).isEqualTo(SECOND);
    assertThat(id.abort(FIRST).refusal()).isEqualTo(ErrorCode.INVALID_TXN_STATE);
  }

  @Test
  void anOpenTransactionIsEndedOnlyByItsEpoch() {
    id.begun();
    ProducerIdAndEpoch second = id.opened();
    assertThat(id.commit(FIRST).refusal()).isEqualTo(ErrorCode.PRODUCER_FENCED);
    assertThat(id.commit(new ProducerIdAndEpoch(FIRST_ID, (short) 2)).refusal())
        .isEqualTo(ErrorCode.PRODUCER_FENCED);
    assertThat(id.commit(new ProducerIdAndEpoch(77, (short) 1)).refusal())
        .isEqualTo(ErrorCode.INVALID_PRODUCER_ID_MAPPING);
    assertThat(id.commit(second).refusal()).isNull();
  }

  @Test
  void anUnknownIdHasNoProducer() {
    assertThat(id.commit(FIRST).refusal()).isEqualTo(ErrorCode.INVALID_PRODUCER_ID_MAPPING);
    assertThat(id.end(FIRST, true, OLD).refusal()).isEqualTo(ErrorCode.INVALID_PRODUCER_ID_MAPPING);
  }

  @Test
  void anOlderClientRepeatsAnEndInTheSameEpoch() {
    id.begun();
    assertThat(id.end(FIRST, false, OLD).refusal()).isEqualTo(ErrorCode.INVALID_TXN_STATE);
    id.add(FIRST, t(0), OLD);
    id.end(FIRST, true, OLD);
    assertThat(id.end(FIRST, true, OLD).refusal()).isEqualTo(ErrorCode.CONCURRENT_TRANSACTIONS);
    id.markersWritten();
    assertThat(id.end(FIRST, true, OLD).refusal()).isNull();
    assertThat(id.end(FIRST, false, OLD).refusal()).isEqualTo(ErrorCode.INVALID_TXN_STATE);
    id.add(FIRST, t(0), OLD);
    id.end(FIRST, false, OLD);
    id.markersWritten();
    assertThat(id.end(FIRST, false, OLD).refusal()).isNull();
    assertThat(id.end(FIRST, true, OLD).refusal()).isEqualTo(ErrorCode.INVALID_TXN_STATE);
  }

  @Test
  void aFencedProducerIsNotTakenForARepeatedEndOfAnOlderClient() {
    id.begun();
    id.begun();
    id.add(SECOND, t(0), OLD);
    id.end(SECOND, true, OLD);
    id.markersWritten();
    assertThat(id.commit(FIRST).refusal())
        .as("the epoch below an end that raised none")
        .isEqualTo(ErrorCode.PRODUCER_FENCED);
  }

  @Test
  void anEndInTheLastEpochMovesOnToAnotherProducerId() {
    ProducerIdAndEpoch last = id.inLastEpoch();
    ProducerIdAndEpoch next = new ProducerIdAndEpoch(FIRST_ID + 1, (short) 0);
    id.add(last, t(0));
    assertThat(producer(id.commit(last).response())).isEqualTo(next);
    assertThat(id.sentMarkers().producerId()).isEqualTo(FIRST_ID);
    assertThat(id.sentMarkers().producerEpoch()).isEqualTo(Short.MAX_VALUE);
    assertThat(id.commit(last).refusal()).isEqualTo(ErrorCode.CONCURRENT_TRANSACTIONS);

    id.crash();
    assertThat(id.sentMarkers().producerEpoch()).isEqualTo(Short.MAX_VALUE);
    id.markersWritten();
    assertThat(producer(id.commit(last).response())).as("repeated").isEqualTo(next);
    assertThat(id.abort(last).refusal()).isEqualTo(ErrorCode.INVALID_TXN_STATE);
    assertThat(id.add(next, t(0)).refusal()).isNull();
    assertThat(id.commit(last).refusal()).isEqualTo(ErrorCode.INVALID_PRODUCER_ID_MAPPING);
    assertThat(producer(id.commit(next).response()).producerEpoch()).isEqualTo((short) 1);
  }

  @Test
  void anAbortWithoutATransactionInTheLastEpochChangesTheProducerId() {
    ProducerIdAndEpoch last = id.inLastEpoch();
    assertThat(producer(id.abort(last).response()))
        .isEqualTo(new ProducerIdAndEpoch(FIRST_ID + 1, (short) 0));
  }

  @Test
  void anOlderClientInTheLastEpochKeepsItsProducerId() {
    ProducerIdAndEpoch last = id.inLastEpoch();
    id.add(last, t(0), OLD);
    assertThat(producer(id.end(last, true, OLD).response())).isEqualTo(last);
  }
}
