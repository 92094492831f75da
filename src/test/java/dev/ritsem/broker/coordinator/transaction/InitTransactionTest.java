package dev.ritsem.broker.coordinator.transaction;

import static dev.ritsem.broker.coordinator.transaction.TransactionDriver.FIRST_ID;
import static dev.ritsem.broker.coordinator.transaction.TransactionDriver.ID;
import static dev.ritsem.broker.coordinator.transaction.TransactionDriver.TIMEOUT_MS;
import static dev.ritsem.broker.coordinator.transaction.TransactionDriver.producer;
import static dev.ritsem.broker.coordinator.transaction.TransactionDriver.t;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.ProducerIdAndEpoch;
import dev.ritsem.broker.coordinator.Answer;
import dev.ritsem.broker.coordinator.transaction.record.TransactionMetadata;
import dev.ritsem.broker.coordinator.transaction.record.TransactionState;
import org.junit.jupiter.api.Test;

/** InitProducerId with a transactional id. */
class InitTransactionTest {
  private final TransactionDriver id = new TransactionDriver();

  @Test
  void anUnknownIdGetsANewProducerIdWithTheFirstEpoch() {
    assertThat(id.init().response()).isEqualTo(new InitTransactionResult(FIRST_ID, (short) 0));
    assertThat(id.lastLogged())
        .isEqualTo(TransactionMetadata.created(FIRST_ID, TIMEOUT_MS, id.driver.nowMs()));
  }

  @Test
  void nothingIsLoggedWhileAProducerIdIsMissing() {
    Answer<InitTransactionResult> answer = new Answer<>();
    id.driver.tell(
        new InitTransaction(ID, TIMEOUT_MS, ProducerIdAndEpoch.NONE, false, false, answer));
    assertThat(answer.response()).isEqualTo(InitTransactionResult.PRODUCER_ID_NEEDED);
    assertThat(id.driver.events()).isEmpty();
    assertThat(id.driver.isIdle()).isTrue();
  }

  @Test
  void aNewProducerDoesNotInheritAnIdThatCopiedTopicsRefuse() {
    ProducerIdAndEpoch first = id.begun();
    id.lowestUsableId = FIRST_ID + 1;

    ProducerIdAndEpoch continued = producer(id.init(first).response());
    ProducerIdAndEpoch restarted = id.begun();

    assertThat(continued.producerId()).isEqualTo(FIRST_ID);
    assertThat(restarted).isEqualTo(new ProducerIdAndEpoch(FIRST_ID + 1, (short) 0));
    assertThat(id.add(continued, t(0)).refusal()).isEqualTo(ErrorCode.INVALID_PRODUCER_ID_MAPPING);
  }

  @Test
  void eachInitFencesThePreviousProducer() {
    ProducerIdAndEpoch first = id.begun();
    ProducerIdAndEpoch second = id.begun();
    assertThat(second).isEqualTo(new ProducerIdAndEpoch(FIRST_ID, (short) 1));
    assertThat(id.add(first, t(0)).refusal()).isEqualTo(ErrorCode.PRODUCER_FENCED);
    assertThat(id.abort(first).refusal()).isEqualTo(ErrorCode.PRODUCER_FENCED);
    assertThat(id.init(first).refusal()).isEqualTo(ErrorCode.PRODUCER_FENCED);
    assertThat(id.add(second, t(0)).refusal()).isNull();
  }

  @Test
  void anOpenTransactionIsAbortedFirstAboveTheEpochOfItsProducer() {
    ProducerIdAndEpoch first = id.opened();
    assertThat(id.init().refusal()).isEqualTo(ErrorCode.CONCURRENT_TRANSACTIONS);
    assertThat(id.state()).isEqualTo(TransactionState.PREPARE_ABORT);
    assertThat(id.sentMarkers().committed()).isFalse();
    assertThat(id.sentMarkers().producerEpoch()).isEqualTo((short) 1);
    assertThat(id.sentMarkers().transactionVersion()).isEqualTo(2);
    assertThat(id.init().refusal()).isEqualTo(ErrorCode.CONCURRENT_TRANSACTIONS);

    id.markersWritten();
    assertThat(id.init().response()).isEqualTo(new InitTransactionResult(FIRST_ID, (short) 2));
    assertThat(id.commit(first).refusal()).isEqualTo(ErrorCode.PRODUCER_FENCED);
  }

  @Test
  void aProducerContinuesAfterAnErrorAndMayRepeatItsRequest() {
    ProducerIdAndEpoch first = id.begun();
    ProducerIdAndEpoch next = producer(id.init(first).response());
    assertThat(next).isEqualTo(new ProducerIdAndEpoch(FIRST_ID, (short) 1));
    assertThat(producer(id.init(first).response())).isEqualTo(next);
    assertThat(producer(id.init(next).response()).producerEpoch()).isEqualTo((short) 2);
    assertThat(id.init(first).refusal()).isEqualTo(ErrorCode.PRODUCER_FENCED);
  }

  @Test
  void aProducerWithAnOpenTransactionContinuesInTheEpochOfItsAbort() {
    ProducerIdAndEpoch first = id.opened();
    assertThat(id.init(first).refusal()).isEqualTo(ErrorCode.CONCURRENT_TRANSACTIONS);
    id.markersWritten();
    assertThat(producer(id.init(first).response()))
        .isEqualTo(new ProducerIdAndEpoch(FIRST_ID, (short) 1));
  }

  @Test
  void aFencedProducerCannotAbortTheTransactionOfItsSuccessor() {
    ProducerIdAndEpoch zombie = id.begun();
    ProducerIdAndEpoch living = id.opened();
    assertThat(id.init(zombie).refusal()).isEqualTo(ErrorCode.PRODUCER_FENCED);
    assertThat(id.state()).isEqualTo(TransactionState.ONGOING);
    assertThat(id.commit(living).refusal()).isNull();
  }

  @Test
  void anotherProducersIdIsFenced() {
    id.begun();
    assertThat(id.init(new ProducerIdAndEpoch(77, (short) 0)).refusal())
        .isEqualTo(ErrorCode.PRODUCER_FENCED);
    assertThat(id.init(new ProducerIdAndEpoch(FIRST_ID, (short) -1)).refusal())
        .isEqualTo(ErrorCode.PRODUCER_FENCED);
  }

  @Test
  void anExpiredIdIsCreatedAgainForAProducerThatContinues() {
    assertThat(id.init(new ProducerIdAndEpoch(77, (short) 3)).response())
        .isEqualTo(new InitTransactionResult(FIRST_ID, (short) 0));
  }

  @Test
  void afterTheLastEpochTheIdGetsAnotherProducerId() {
    ProducerIdAndEpoch last = id.inLastEpoch();
    assertThat(id.init().response()).isEqualTo(new InitTransactionResult(FIRST_ID + 1, (short) 0));
    assertThat(id.init(last).refusal()).isEqualTo(ErrorCode.PRODUCER_FENCED);
  }

  @Test
  void afterTheLastEpochAProducerContinuesWithAnotherProducerIdAndMayRepeatItsRequest() {
    ProducerIdAndEpoch last = id.inLastEpoch();
    ProducerIdAndEpoch next = producer(id.init(last).response());
    assertThat(next).isEqualTo(new ProducerIdAndEpoch(FIRST_ID + 1, (short) 0));
    assertThat(producer(id.init(last).response())).isEqualTo(next);
    assertThat(producer(id.init(next).response()))
        .isEqualTo(new ProducerIdAndEpoch(FIRST_ID + 1, (short) 1));
  }

  @Test
  void aProducerWithTheLastEpochCanStillBeFenced() {
    ProducerIdAndEpoch last = id.inLastEpoch();
    id.add(last, t(0));
    id.init();
    assertThat(id.sentMarkers().producerEpoch()).isEqualTo(Short.MAX_VALUE);
    id.markersWritten();
    assertThat(id.abort(last).refusal()).isEqualTo(ErrorCode.PRODUCER_FENCED);
    assertThat(id.init().response()).isEqualTo(new InitTransactionResult(FIRST_ID + 1, (short) 0));
    assertThat(id.add(last, t(0)).refusal()).isEqualTo(ErrorCode.INVALID_PRODUCER_ID_MAPPING);
  }

  @Test
  void aProducerThatTimedOutInTheLastEpochContinuesWithAnotherProducerId() {
    ProducerIdAndEpoch last = id.inLastEpoch();
    id.add(last, t(0));
    id.driver.advanceMs(TIMEOUT_MS + 1);
    id.markersWritten();
    assertThat(id.init(last).response())
        .isEqualTo(new InitTransactionResult(FIRST_ID + 1, (short) 0));
  }

  @Test
  void timeoutsAreThoseThatTheOperatorAllows() {
    int max = TransactionDriver.SETTINGS.maxTimeoutMs();
    for (int timeoutMs : new int[] {0, -1, max + 1, Integer.MAX_VALUE}) {
      assertThat(id.init(ProducerIdAndEpoch.NONE, timeoutMs).refusal())
          .isEqualTo(ErrorCode.INVALID_TRANSACTION_TIMEOUT);
    }
    assertThat(id.init(ProducerIdAndEpoch.NONE, max).refusal()).isNull();
    assertThat(id.describe().response().timeoutMs()).isEqualTo(max);
  }

  @Test
  void twoPhaseCommitIsRefusedUnlessItIsEnabled() {
    Answer<InitTransactionResult> refused = new Answer<>();
    id.driver.tell(
        new InitTransaction(ID, TIMEOUT_MS, ProducerIdAndEpoch.NONE, true, false, refused));
    assertThat(refused.refusal()).isEqualTo(ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED);
    Answer<InitTransactionResult> kept = new Answer<>();
    id.driver.tell(new InitTransaction(ID, TIMEOUT_MS, ProducerIdAndEpoch.NONE, false, true, kept));
    assertThat(kept.refusal()).isEqualTo(ErrorCode.UNSUPPORTED_VERSION);
  }

  @Test
  void aRepeatedInitIsAnsweredAgainAfterAFailover() {
    ProducerIdAndEpoch first = id.begun();
    ProducerIdAndEpoch second = producer(id.init(first).response());
    id.crash();
    assertThat(producer(id.init(first).response())).isEqualTo(second);
    id.begun();
    assertThat(id.init(first).refusal()).isEqualTo(ErrorCode.PRODUCER_FENCED);
  }

  @Test
  void aRepeatedChangeOfTheProducerIdIsAnsweredAgainAfterAFailover() {
    ProducerIdAndEpoch last = id.inLastEpoch();
    ProducerIdAndEpoch next = producer(id.init(last).response());
    assertThat(next.producerId()).isNotEqualTo(last.producerId());
    id.crash();
    assertThat(producer(id.init(last).response())).isEqualTo(next);
  }

  @Test
  void afterAFailoverTheNewestEpochIsKnownAndThePreviousOneIsFenced() {
    ProducerIdAndEpoch first = id.begun();
    ProducerIdAndEpoch second = id.begun();
    id.reload();
    assertThat(id.add(first, t(0)).refusal()).isEqualTo(ErrorCode.PRODUCER_FENCED);
    assertThat(id.add(second, t(0)).refusal()).isNull();
  }
}
