package dev.ritsem.broker.coordinator.transaction;

import static dev.ritsem.broker.coordinator.transaction.TransactionDriver.FIRST_ID;
import static dev.ritsem.broker.coordinator.transaction.TransactionDriver.OLD;
import static dev.ritsem.broker.coordinator.transaction.TransactionDriver.SETTINGS;
import static dev.ritsem.broker.coordinator.transaction.TransactionDriver.producer;
import static dev.ritsem.broker.coordinator.transaction.TransactionDriver.t;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.ProducerIdAndEpoch;
import dev.ritsem.broker.coordinator.Answer;
import dev.ritsem.broker.coordinator.transaction.record.TransactionState;
import org.junit.jupiter.api.Test;

/**
 * A decision is executed if and only if it is committed, for every moment at which the coordinator
 * stops and every result of the append.
 */
class DecisionTest {
  private static final ProducerIdAndEpoch FIRST = new ProducerIdAndEpoch(FIRST_ID, (short) 0);
  private static final ProducerIdAndEpoch SECOND = new ProducerIdAndEpoch(FIRST_ID, (short) 1);
  private static final ErrorCode LATER = ErrorCode.COORDINATOR_NOT_AVAILABLE;

  private final TransactionDriver id = new TransactionDriver();

  @Test
  void markersAndResponsesWaitForTheCommitOfTheDecision() {
    id.opened();
    id.driver.holdAppends();
    Answer<EndTransactionResult> end = id.commit(FIRST);
    assertThat(end.isOpen()).isTrue();
    assertThat(id.sent).isEmpty();
    id.driver.commitNext();
    assertThat(end.refusal()).isNull();
    assertThat(id.sentMarkers().partitions()).isEqualTo(t(0));
  }

  @Test
  void aRejectedDecisionHasNoEffect() {
    id.opened();
    id.driver.holdAppends();
    Answer<EndTransactionResult> end = id.commit(FIRST);
    id.driver.refuseNext(LATER);
    id.driver.releaseAppends();
    assertThat(end.refusal()).isEqualTo(LATER);
    assertThat(id.sent).isEmpty();
    assertThat(id.state()).isEqualTo(TransactionState.ONGOING);
    assertThat(producer(id.abort(FIRST).response())).isEqualTo(SECOND);
    assertThat(id.sentMarkers().committed()).isFalse();
  }

  @Test
  void aDecisionWithAnUnknownResultIsConfirmedBeforeItsMarkersAreSent() {
    id.opened();
    id.driver.holdAppends();
    Answer<EndTransactionResult> end = id.commit(FIRST);
    id.driver.unknownNext(LATER);
    assertThat(end.refusal()).isEqualTo(LATER);
    id.driver.advanceMs(TransactionMarkers.RETRY_MS);
    assertThat(id.sent).isEmpty();
    assertThat(id.driver.heldAppends()).isOne();
    id.driver.commitNext();
    assertThat(id.sentMarkers().committed()).isTrue();
    id.driver.releaseAppends();
    id.markersWritten();
    assertThat(producer(id.commit(FIRST).response())).isEqualTo(SECOND);
  }

  @Test
  void aDecisionThatStaysUnknownIsRetried() {
    id.opened();
    id.driver.holdAppends();
    id.commit(FIRST);
    for (int i = 0; i < 5; i++) {
      id.driver.unknownNext(LATER);
      id.driver.advanceMs(TransactionMarkers.RETRY_MS);
      assertThat(id.driver.heldAppends()).isOne();
    }
    id.driver.releaseAppends();
    assertThat(id.sentMarkers().partitions()).isEqualTo(t(0));
  }

  @Test
  void partitionsWithAnUnknownResultAreConfirmedBeforeTheResponse() {
    id.begun();
    id.driver.holdAppends();
    Answer<AddPartitionsResult> unknown = id.add(FIRST, t(0));
    id.driver.unknownNext(LATER);
    assertThat(unknown.refusal()).isEqualTo(LATER);
    Answer<AddPartitionsResult> again = id.add(FIRST, t(0));
    assertThat(again.isOpen()).as("not by what may be lost").isTrue();
    assertThat(id.driver.heldAppends()).isOne();
    id.driver.commitNext();
    assertThat(again.refusal()).isNull();
  }

  @Test
  void aFailedAppendFencesNoProducer() {
    id.begun();
    id.driver.holdAppends();
    Answer<InitTransactionResult> successor = id.init();
    Answer<AddPartitionsResult> add = id.add(FIRST, t(0));
    assertThat(add.isOpen()).isTrue();
    id.driver.refuseNext(LATER);
    id.driver.releaseAppends();
    assertThat(successor.refusal()).isEqualTo(LATER);
    assertThat(add.refusal()).isEqualTo(LATER);
    assertThat(id.add(FIRST, t(0)).refusal()).isNull();
  }

  @Test
  void concurrentRequestsAreDecidedInOrder() {
    id.begun();
    id.driver.holdAppends();
    Answer<AddPartitionsResult> one = id.add(FIRST, t(0));
    Answer<AddPartitionsResult> other = id.add(FIRST, t(1));
    Answer<EndTransactionResult> end = id.commit(FIRST);
    Answer<AddPartitionsResult> late = id.add(FIRST, t(2));
    id.driver.releaseAppends();
    assertThat(one.refusal()).isNull();
    assertThat(other.refusal()).isNull();
    assertThat(producer(end.response())).isEqualTo(SECOND);
    assertThat(late.refusal()).isEqualTo(ErrorCode.CONCURRENT_TRANSACTIONS);
    assertThat(id.sentMarkers().partitions()).isEqualTo(t(0, 1));
  }

  @Test
  void theTransactionIsCompleteWithTheLastMarker() {
    id.begun();
    id.add(FIRST, t(0, 1, 2));
    id.commit(FIRST);
    PendingMarkers markers = id.sentMarkers();
    assertThat(id.markersWritten(markers, t(1)).response()).isEqualTo(ErrorCode.NONE);
    assertThat(id.markersWritten(markers, t(1, 2)).response()).isEqualTo(ErrorCode.NONE);
    assertThat(id.state()).isEqualTo(TransactionState.PREPARE_COMMIT);
    id.markersWritten(markers, t(0));
    assertThat(id.state()).isEqualTo(TransactionState.COMPLETE_COMMIT);
    assertThat(id.markersWritten(markers, t(0)).response()).isEqualTo(ErrorCode.NONE);
    assertThat(id.describe().response().partitions()).isEmpty();
  }

  @Test
  void lateResponsesForAnotherDecisionAreIgnored() {
    id.begun();
    PendingMarkers before = null;
    for (int i = 0; i < 3; i++) {
      // In one millisecond, in one epoch, to the same partition.
      id.add(FIRST, t(0), OLD);
      id.end(FIRST, true, OLD);
      if (before != null) {
        assertThat(id.markersWritten(before, t(0)).response()).isEqualTo(ErrorCode.NONE);
      }
      assertThat(id.state()).isEqualTo(TransactionState.PREPARE_COMMIT);
      before = id.sentMarkers();
      id.markersWritten();
      assertThat(id.markersWritten(before, t(0)).response()).isEqualTo(ErrorCode.NONE);
      assertThat(id.state()).isEqualTo(TransactionState.COMPLETE_COMMIT);
    }
  }

  @Test
  void responsesForADecisionOfThePreviousCoordinatorAreIgnored() {
    id.opened();
    id.commit(FIRST);
    PendingMarkers before = id.sentMarkers();
    id.driver.advanceMs(1);
    id.crash();
    assertThat(id.markersWritten(before, t(0)).response()).isEqualTo(ErrorCode.NONE);
    assertThat(id.state()).isEqualTo(TransactionState.PREPARE_COMMIT);
  }

  @Test
  void theNextCoordinatorExecutesADecisionWithItsOwnEpoch() {
    id.begun();
    id.add(FIRST, t(0, 1));
    id.commit(FIRST);
    PendingMarkers before = id.sentMarkers();
    id.markersWritten(before, t(0));
    id.crash();
    assertThat(id.sentMarkers().partitions()).as("all of them again").isEqualTo(t(0, 1));
    assertThat(id.sentMarkers().committed()).isTrue();
    assertThat(id.sentMarkers().producerEpoch()).isEqualTo(before.producerEpoch());
    assertThat(id.sentMarkers().coordinatorEpoch()).isEqualTo(before.coordinatorEpoch() + 1);
    id.markersWritten();
    assertThat(id.state()).isEqualTo(TransactionState.COMPLETE_COMMIT);
  }

  @Test
  void aReplacedCoordinatorSendsNoMoreMarkers() {
    id.opened();
    id.commit(FIRST);
    id.driver.unload();
    assertThat(id.sent).isEmpty();
  }

  @Test
  void anUncommittedDecisionIsLostWithItsCoordinator() {
    id.opened();
    id.driver.holdAppends();
    Answer<EndTransactionResult> end = id.commit(FIRST);
    id.reload();
    id.driver.releaseAppends();
    assertThat(end.refusal()).isEqualTo(ErrorCode.NOT_COORDINATOR);
    assertThat(id.state()).isEqualTo(TransactionState.ONGOING);
    assertThat(id.sent).isEmpty();
  }

  @Test
  void aRejectedCompletionIsRetried() {
    id.opened();
    id.commit(FIRST);
    PendingMarkers markers = id.sentMarkers();
    id.driver.holdAppends();
    Answer<ErrorCode> told = id.markersWritten();
    id.driver.refuseNext(LATER);
    id.driver.releaseAppends();
    assertThat(told.refusal()).as("tell again").isEqualTo(LATER);
    assertThat(id.state()).isEqualTo(TransactionState.PREPARE_COMMIT);
    assertThat(id.markersWritten(markers, t(0)).response()).isEqualTo(ErrorCode.NONE);
    assertThat(id.state()).isEqualTo(TransactionState.COMPLETE_COMMIT);
  }

  @Test
  void aRejectedCompletionIsRetriedWithoutNewMarkers() {
    id.opened();
    id.commit(FIRST);
    id.driver.holdAppends();
    id.markersWritten();
    id.sent.clear();
    id.driver.refuseNext(LATER);
    id.driver.releaseAppends();
    assertThat(id.state()).isEqualTo(TransactionState.PREPARE_COMMIT);
    id.driver.advanceMs(TransactionMarkers.RETRY_MS);
    assertThat(id.state()).isEqualTo(TransactionState.COMPLETE_COMMIT);
    assertThat(id.sent).isEmpty();
  }

  @Test
  void theNextTransactionAfterARejectedCompletionMustBeRepeated() {
    id.opened();
    id.commit(FIRST);
    Answer<AddPartitionsResult> next = id.add(SECOND, t(5));
    PendingMarkers markers = id.sentMarkers();
    id.driver.holdAppends();
    id.markersWritten();
    id.driver.refuseNext(LATER);
    id.driver.releaseAppends();
    assertThat(next.refusal()).isEqualTo(LATER);
    id.markersWritten(markers, t(0));
    assertThat(id.add(SECOND, t(5)).refusal()).isNull();
  }

  @Test
  void aWaitingRequestNeedsMemoryAlsoIfATimerCompletesTheTransaction() {
    id.opened();
    id.commit(FIRST);
    id.driver.holdAppends();
    id.markersWritten();
    id.driver.refuseNext(LATER);
    id.driver.releaseAppends();
    id.driver.advanceMs(TransactionMarkers.RETRY_MS - 1);
    Answer<AddPartitionsResult> next = id.add(SECOND, t(1, 2, 3, 4, 5));
    assertThat(next.isOpen()).isTrue();
    id.driver.memory().heapIsNearlyFull(true);

    id.driver.advanceMs(1);

    assertThat(next.refusal()).isEqualTo(ErrorCode.COORDINATOR_NOT_AVAILABLE);
    assertThat(id.state()).isEqualTo(TransactionState.COMPLETE_COMMIT);
  }

  @Test
  void markersWithoutAResponseAreSentAgain() {
    id.begun();
    id.add(FIRST, t(0, 1));
    id.commit(FIRST);
    id.markersWritten(id.sentMarkers(), t(1));
    id.sent.clear();
    id.driver.advanceMs(TransactionMarkers.RETRY_MS + TransactionMarkers.RESEND_MS);
    assertThat(id.sentMarkers().partitions()).isEqualTo(t(0));
    id.markersWritten();
    assertThat(id.state()).isEqualTo(TransactionState.COMPLETE_COMMIT);
    id.sent.clear();
    id.driver.advanceMs(10 * TransactionMarkers.RESEND_MS);
    assertThat(id.sent).isEmpty();
  }

  @Test
  void everyStateIsRecoveredUnchanged() {
    id.begun();
    takeOver(TransactionState.EMPTY);
    id.add(FIRST, t(0));
    takeOver(TransactionState.ONGOING);
    id.commit(FIRST);
    takeOver(TransactionState.PREPARE_COMMIT);
    id.markersWritten();
    takeOver(TransactionState.COMPLETE_COMMIT);
    id.add(SECOND, t(0));
    id.abort(SECOND);
    takeOver(TransactionState.PREPARE_ABORT);
    id.markersWritten();
    takeOver(TransactionState.COMPLETE_ABORT);
  }

  private void takeOver(TransactionState expected) {
    TransactionDescription before = id.describe().response();
    id.driver.compact();
    id.crash();
    assertThat(id.describe().response()).isEqualTo(before);
    assertThat(before.state()).isEqualTo(expected);
    assertThat(id.sent.isEmpty()).isEqualTo(!expected.isPrepared());
  }

  @Test
  void aRecoveredOpenTransactionStillTimesOut() {
    id.opened();
    id.driver.advanceMs(TransactionDriver.TIMEOUT_MS - 10);
    id.crash();
    id.driver.advanceMs(10);
    assertThat(id.sent).isEmpty();
    id.driver.advanceMs(1);
    assertThat(id.sentMarkers().committed()).isFalse();
  }

  @Test
  void aRejectedAbortAtTheTimeoutIsRetried() {
    id.opened();
    id.driver.holdAppends();
    id.driver.advanceMs(TransactionDriver.TIMEOUT_MS + 1);
    id.driver.refuseNext(LATER);
    id.driver.releaseAppends();
    assertThat(id.sent).isEmpty();
    assertThat(id.state()).isEqualTo(TransactionState.ONGOING);
    id.driver.advanceMs(SETTINGS.abortRetryMs());
    assertThat(id.sentMarkers().committed()).isFalse();
    assertThat(id.sentMarkers().producerEpoch()).as("raised once").isEqualTo((short) 1);
  }
}
