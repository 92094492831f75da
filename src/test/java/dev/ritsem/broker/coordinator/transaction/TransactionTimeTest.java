package dev.ritsem.broker.coordinator.transaction;

import static dev.ritsem.broker.coordinator.transaction.TransactionDriver.FIRST_ID;
import static dev.ritsem.broker.coordinator.transaction.TransactionDriver.ID;
import static dev.ritsem.broker.coordinator.transaction.TransactionDriver.OLD;
import static dev.ritsem.broker.coordinator.transaction.TransactionDriver.SETTINGS;
import static dev.ritsem.broker.coordinator.transaction.TransactionDriver.TIMEOUT_MS;
import static dev.ritsem.broker.coordinator.transaction.TransactionDriver.producer;
import static dev.ritsem.broker.coordinator.transaction.TransactionDriver.t;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.ProducerIdAndEpoch;
import dev.ritsem.base.config.Settings;
import dev.ritsem.broker.coordinator.Answer;
import dev.ritsem.broker.coordinator.transaction.record.TransactionEvent.TransactionalIdRemoved;
import dev.ritsem.broker.coordinator.transaction.record.TransactionMetadata;
import dev.ritsem.broker.coordinator.transaction.record.TransactionState;
import org.junit.jupiter.api.Test;

/** Transactions that are open for too long, and ids that are not used for long. */
class TransactionTimeTest {
  private static final ProducerIdAndEpoch FIRST = new ProducerIdAndEpoch(FIRST_ID, (short) 0);

  private final TransactionDriver id = new TransactionDriver();

  @Test
  void aTransactionOverItsTimeIsAbortedAndItsProducerIsFenced() {
    id.opened();
    id.driver.advanceMs(TIMEOUT_MS);
    assertThat(id.state()).isEqualTo(TransactionState.ONGOING);
    id.driver.advanceMs(1);
    assertThat(id.sentMarkers().committed()).isFalse();
    assertThat(id.sentMarkers().producerEpoch()).isEqualTo((short) 1);
    id.markersWritten();
    assertThat(id.commit(FIRST).refusal()).isEqualTo(ErrorCode.PRODUCER_FENCED);
    assertThat(id.add(FIRST, t(0)).refusal()).isEqualTo(ErrorCode.PRODUCER_FENCED);
  }

  @Test
  void aClientThatAbortsAnAbortedTransactionContinues() {
    id.opened();
    id.driver.advanceMs(TIMEOUT_MS + 1);
    id.markersWritten();
    ProducerIdAndEpoch next = producer(id.abort(FIRST).response());
    assertThat(next.producerEpoch()).isEqualTo((short) 1);
    assertThat(id.add(next, t(0)).refusal()).isNull();
  }

  @Test
  void anOlderClientIsFencedByTheTimeout() {
    id.begun();
    id.add(FIRST, t(0), OLD);
    id.driver.advanceMs(TIMEOUT_MS + 1);
    id.markersWritten();
    assertThat(id.end(FIRST, true, OLD).refusal()).isEqualTo(ErrorCode.PRODUCER_FENCED);
    assertThat(id.end(FIRST, false, OLD).refusal()).isEqualTo(ErrorCode.PRODUCER_FENCED);
  }

  @Test
  void theTimeOfATransactionRunsFromItsFirstPartition() {
    id.begun();
    id.driver.advanceMs(TIMEOUT_MS);
    id.add(FIRST, t(0));
    id.driver.advanceMs(TIMEOUT_MS - 1);
    id.add(FIRST, t(1));
    id.driver.advanceMs(2);
    assertThat(id.sentMarkers().partitions()).isEqualTo(t(0, 1));
  }

  @Test
  void eachTransactionHasItsOwnTimeout() {
    id.opened();
    id.driver.advanceMs(TIMEOUT_MS - 1);
    ProducerIdAndEpoch next = producer(id.commit(FIRST).response());
    id.markersWritten();
    id.add(next, t(0));
    id.driver.advanceMs(TIMEOUT_MS);
    assertThat(id.state()).isEqualTo(TransactionState.ONGOING);
    id.driver.advanceMs(1);
    assertThat(id.state()).isEqualTo(TransactionState.PREPARE_ABORT);
  }

  @Test
  void aTransactionForTwoPhaseCommitHasNoEnd() {
    TransactionDriver enabled = new TransactionDriver(withTwoPhaseCommit());
    Answer<InitTransactionResult> answer = new Answer<>();
    InitTransaction request =
        new InitTransaction(ID, TIMEOUT_MS, ProducerIdAndEpoch.NONE, true, false, answer);
    enabled.driver.tell(request.with(FIRST_ID, 0, answer));
    enabled.add(producer(answer.response()), t(0));
    enabled.driver.advanceMs(100L * SETTINGS.maxTimeoutMs());
    assertThat(enabled.state()).isEqualTo(TransactionState.ONGOING);
    assertThat(enabled.describe().response().timeoutMs()).isEqualTo(TransactionMetadata.NO_TIMEOUT);
  }

  private static TransactionSettings withTwoPhaseCommit() {
    TransactionSettings defaults = TransactionSettings.of(Settings.defaults());
    return new TransactionSettings(
        defaults.maxTimeoutMs(),
        defaults.abortRetryMs(),
        defaults.idExpirationMs(),
        defaults.idExpirationCheckMs(),
        true,
        defaults.addWaitMaxMs());
  }

  @Test
  void anUnusedIdExpires() {
    id.begun();
    id.driver.advanceMs(SETTINGS.idExpirationMs() - 1);
    assertThat(id.driver.machine().isEmpty()).isFalse();
    id.driver.advanceMs(SETTINGS.idExpirationCheckMs());
    assertThat(id.driver.events()).endsWith(new TransactionalIdRemoved(ID));
    assertThat(id.driver.isIdle()).isTrue();
    assertThat(id.driver.machine().listing()).isNull();
    assertThat(id.describe().refusal()).isEqualTo(ErrorCode.TRANSACTIONAL_ID_NOT_FOUND);
    assertThat(id.add(FIRST, t(0)).refusal()).isEqualTo(ErrorCode.INVALID_PRODUCER_ID_MAPPING);
    assertThat(id.init(FIRST).response())
        .isEqualTo(new InitTransactionResult(FIRST_ID + 1, (short) 0));
  }

  @Test
  void anIdInUseDoesNotExpire() {
    ProducerIdAndEpoch producer = id.begun();
    for (int i = 0; i < 10; i++) {
      id.driver.advanceMs(SETTINGS.idExpirationMs() / 2);
      id.add(producer, t(0));
      producer = producer(id.commit(producer).response());
      id.markersWritten();
    }
    assertThat(id.state()).isEqualTo(TransactionState.COMPLETE_COMMIT);
  }

  @Test
  void anIdWithAPendingDecisionNeverExpires() {
    id.opened();
    id.commit(FIRST);
    for (int hour = 0; hour < 24 * 8; hour++) {
      id.driver.advanceMs(3_600_000);
    }
    assertThat(id.state()).isEqualTo(TransactionState.PREPARE_COMMIT);
  }

  @Test
  void aRecoveredIdExpiresAtItsTime() {
    id.begun();
    id.driver.advanceMs(SETTINGS.idExpirationMs());
    id.crash();
    id.driver.advanceMs(SETTINGS.idExpirationCheckMs());
    assertThat(id.driver.machine().isEmpty()).isTrue();
  }

  @Test
  void aRejectedExpirationIsRetried() {
    id.begun();
    id.driver.advanceMs(SETTINGS.idExpirationMs() - SETTINGS.idExpirationCheckMs());
    id.driver.holdAppends();
    id.driver.advanceMs(SETTINGS.idExpirationCheckMs());
    assertThat(id.driver.heldAppends()).isOne();
    id.driver.refuseNext(ErrorCode.COORDINATOR_NOT_AVAILABLE);
    id.driver.releaseAppends();
    assertThat(id.state()).isEqualTo(TransactionState.EMPTY);
    id.driver.advanceMs(SETTINGS.idExpirationCheckMs());
    assertThat(id.driver.machine().isEmpty()).isTrue();
  }
}
