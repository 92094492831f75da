package dev.ritsem.broker.coordinator.transaction;

import static dev.ritsem.broker.coordinator.transaction.TransactionDriver.FIRST_ID;
import static dev.ritsem.broker.coordinator.transaction.TransactionDriver.SETTINGS;
import static dev.ritsem.broker.coordinator.transaction.TransactionDriver.t;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.ProducerIdAndEpoch;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.broker.coordinator.Answer;
import dev.ritsem.broker.coordinator.transaction.record.TransactionState;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** AddPartitionsToTxn: partitions are added, or looked up. */
class AddPartitionsTest {
  private static final ProducerIdAndEpoch FIRST = new ProducerIdAndEpoch(FIRST_ID, (short) 0);
  private static final ProducerIdAndEpoch SECOND = new ProducerIdAndEpoch(FIRST_ID, (short) 1);

  private final TransactionDriver id = new TransactionDriver();

  @Test
  void theFirstPartitionsBeginTheTransactionAndMoreJoinIt() {
    id.begun();
    long beginMs = id.driver.nowMs();
    assertThat(id.add(FIRST, t(0, 1)).response().errors())
        .isEqualTo(
            Map.of(
                new TopicPartition("t", 0), ErrorCode.NONE,
                new TopicPartition("t", 1), ErrorCode.NONE));
    id.driver.advanceMs(10);
    id.add(FIRST, t(1, 2));
    TransactionDescription description = id.describe().response();
    assertThat(description.state()).isEqualTo(TransactionState.ONGOING);
    assertThat(description.partitions()).isEqualTo(t(0, 1, 2));
    assertThat(description.startMs()).isEqualTo(beginMs);
    assertThat(id.lastLogged().lastUpdateMs()).isEqualTo(beginMs + 10);
  }

  @Test
  void existingPartitionsAreConfirmedOnlyByACoordinatorThatCanAppend() {
    id.opened();
    id.driver.holdAppends();
    Answer<AddPartitionsResult> again = id.add(FIRST, t(0));
    assertThat(again.isOpen()).isTrue();
    id.driver.commitNext();
    assertThat(again.refusal()).isNull();
    assertThat(id.driver.heldAppends()).isZero();
  }

  @Test
  void aCoordinatorThatCannotAppendReturnsNoFinalError() {
    id.begun();
    id.driver.holdAppends();
    Answer<AddPartitionsResult> newer = id.add(SECOND, t(0));
    Answer<AddPartitionsResult> verified = id.verify(FIRST, t(0));
    Answer<EndTransactionResult> other = id.commit(new ProducerIdAndEpoch(77, (short) 0));
    Answer<EndTransactionResult> nothingToEnd = id.commit(FIRST);
    id.reload();
    for (Answer<?> answer : List.of(newer, verified, other, nothingToEnd)) {
      assertThat(answer.refusal()).isEqualTo(ErrorCode.NOT_COORDINATOR);
    }
  }

  @Test
  void aTransactionMayBeginWithoutPartitionsAndBeCommittedOrAborted() {
    for (int version : new int[] {TransactionDriver.OLD, TransactionDriver.NEW}) {
      for (boolean committed : new boolean[] {true, false}) {
        ProducerIdAndEpoch producer = id.begun();
        assertThat(id.add(producer, Set.of(), version).response().errors()).isEmpty();
        assertThat(id.state()).isEqualTo(TransactionState.ONGOING);
        assertThat(id.end(producer, committed, version).refusal()).isNull();
        assertThat(id.state())
            .isEqualTo(
                committed ? TransactionState.COMPLETE_COMMIT : TransactionState.COMPLETE_ABORT);
        assertThat(id.sent).as("no partition needs a marker").isEmpty();
      }
    }
  }

  @Test
  void onlyTheNewestProducerAdds() {
    assertThat(id.add(FIRST, t(0)).refusal()).isEqualTo(ErrorCode.INVALID_PRODUCER_ID_MAPPING);
    id.begun();
    id.begun();
    assertThat(id.add(FIRST, t(0)).refusal()).isEqualTo(ErrorCode.PRODUCER_FENCED);
    assertThat(id.add(new ProducerIdAndEpoch(FIRST_ID, (short) 2), t(0)).refusal())
        .isEqualTo(ErrorCode.PRODUCER_FENCED);
    assertThat(id.add(new ProducerIdAndEpoch(77, (short) 1), t(0)).refusal())
        .isEqualTo(ErrorCode.INVALID_PRODUCER_ID_MAPPING);
  }

  @Test
  void aVerificationReturnsThePartitionsAndAddsNone() {
    id.opened();
    assertThat(id.verify(FIRST, t(0, 1)).response().errors())
        .isEqualTo(
            Map.of(
                new TopicPartition("t", 0), ErrorCode.NONE,
                new TopicPartition("t", 1), ErrorCode.TRANSACTION_ABORTABLE));
    assertThat(id.describe().response().partitions()).isEqualTo(t(0));
    assertThat(id.verify(SECOND, t(0)).refusal()).isEqualTo(ErrorCode.PRODUCER_FENCED);
    assertThat(id.verify(new ProducerIdAndEpoch(77, (short) 0), t(0)).refusal())
        .isEqualTo(ErrorCode.INVALID_PRODUCER_ID_MAPPING);
  }

  @Test
  void anEndedOrMissingTransactionHasNoPartitions() {
    id.begun();
    assertThat(id.verify(FIRST, t(0)).response().errors())
        .containsValue(ErrorCode.TRANSACTION_ABORTABLE);
    id.add(FIRST, t(0), TransactionDriver.OLD);
    id.end(FIRST, true, TransactionDriver.OLD);
    assertThat(id.verify(FIRST, t(0)).refusal()).isEqualTo(ErrorCode.CONCURRENT_TRANSACTIONS);
    id.markersWritten();
    assertThat(id.verify(FIRST, t(0)).response().errors())
        .containsValue(ErrorCode.TRANSACTION_ABORTABLE);
  }

  @Test
  void theNextTransactionWaitsForTheEndOfThePreviousOne() {
    id.opened();
    id.commit(FIRST);
    Answer<AddPartitionsResult> next = id.add(SECOND, t(5));
    assertThat(next.isOpen()).isTrue();
    id.markersWritten();
    assertThat(next.response().errors()).containsValue(ErrorCode.NONE);
    assertThat(id.describe().response().partitions()).isEqualTo(t(5));
    id.driver.advanceMs(SETTINGS.addWaitMaxMs());
  }

  @Test
  void aRequestThatWaitsTooLongMustBeRepeated() {
    id.opened();
    id.commit(FIRST);
    Answer<AddPartitionsResult> next = id.add(SECOND, t(5));
    id.driver.advanceMs(SETTINGS.addWaitMaxMs() - 1);
    assertThat(next.isOpen()).isTrue();
    id.driver.advanceMs(1);
    assertThat(next.refusal()).isEqualTo(ErrorCode.CONCURRENT_TRANSACTIONS);
  }

  @Test
  void aRequestThatCannotBeNextDoesNotWait() {
    id.opened();
    id.commit(FIRST);
    assertThat(id.add(FIRST, t(5)).refusal()).isEqualTo(ErrorCode.CONCURRENT_TRANSACTIONS);
  }

  @Test
  void theNumberOfWaitingRequestsIsLimited() {
    id.opened();
    id.commit(FIRST);
    List<Answer<AddPartitionsResult>> waiting = new ArrayList<>();
    for (int i = 0; i < TransactionStateMachine.WAITING_MAX; i++) {
      waiting.add(id.add(SECOND, t(i)));
    }
    assertThat(waiting).allMatch(Answer::isOpen);
    assertThat(id.add(SECOND, t(0)).refusal()).isEqualTo(ErrorCode.CONCURRENT_TRANSACTIONS);
    id.markersWritten();
    assertThat(waiting).noneMatch(Answer::isOpen);
    assertThat(id.describe().response().partitions()).hasSize(TransactionStateMachine.WAITING_MAX);
  }

  @Test
  void waitingRequestsAreAnsweredWhenTheCoordinatorMoves() {
    id.opened();
    id.commit(FIRST);
    Answer<AddPartitionsResult> next = id.add(SECOND, t(5));
    id.reload();
    assertThat(next.refusal()).isEqualTo(ErrorCode.NOT_COORDINATOR);
  }

  @Test
  void theEpochThatFencesTheLastOneBeginsNoTransaction() {
    ProducerIdAndEpoch last = id.inLastEpoch();
    id.add(last, Set.of());
    id.driver.advanceMs(TransactionDriver.TIMEOUT_MS + 1);

    assertThat(id.add(new ProducerIdAndEpoch(last.producerId(), Short.MAX_VALUE), t(0)).refusal())
        .isEqualTo(ErrorCode.PRODUCER_FENCED);
  }
}
