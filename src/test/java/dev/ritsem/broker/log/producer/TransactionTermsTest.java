package dev.ritsem.broker.log.producer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.log.TestBatches;
import dev.ritsem.wire.record.BatchBuilder;
import dev.ritsem.wire.record.ControlRecordType;
import dev.ritsem.wire.record.EndTransactionMarker;
import dev.ritsem.wire.record.RecordBatch;
import java.nio.ByteBuffer;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** On what terms transactions begin and end in a partition (KIP-890, KIP-1228). */
class TransactionTermsTest {
  private static final long NOW_MS = 1_700_000_000_000L;
  private static final long PRODUCER = 7;
  private static final TransactionTerms VERIFIED = TransactionTerms.verified(0, false);
  private static final TransactionTerms OLD_MARKER = TransactionTerms.ending((short) 0);
  private static final TransactionTerms MARKER = TransactionTerms.ending((short) 2);

  private final ProducerStates producers = new ProducerStates(new TopicPartition("t", 0));
  private long nextOffset;

  @Test
  void aTransactionBeginsAfterItsVerification() {
    assertRefused(ErrorCode.INVALID_TXN_STATE, () -> append(0, 0, TransactionTerms.ONLY_OPEN));
    assertThat(producers.isEmpty()).as("nothing is left of it").isTrue();

    append(0, 0, VERIFIED);
    append(0, 1, TransactionTerms.ONLY_OPEN);
    assertThat(producers.open().has(PRODUCER, (short) 0)).isTrue();
    assertThat(producers.open().has(PRODUCER, (short) 1)).isFalse();
  }

  @Test
  void afterItsEndTheNextTransactionMustBeVerified() {
    append(0, 0, VERIFIED);
    end(0, 3, OLD_MARKER);

    assertThat(producers.open().has(PRODUCER, (short) 0)).isFalse();
    assertRefused(ErrorCode.INVALID_TXN_STATE, () -> append(0, 1, TransactionTerms.ONLY_OPEN));
    append(0, 1, TransactionTerms.verified(1, false));
    assertThat(producers.open().has(PRODUCER, (short) 0)).isTrue();
  }

  @Test
  void aNewerEpochIsAnotherTransaction() {
    append(0, 0, VERIFIED);
    assertRefused(ErrorCode.INVALID_TXN_STATE, () -> append(1, 0, TransactionTerms.ONLY_OPEN));
  }

  @Test
  void aBatchAfterALostOneDoesNotBeginATransaction() {
    assertRefused(ErrorCode.NOT_ENOUGH_REPLICAS, () -> append(0, 5, VERIFIED));
    assertRefused(ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER, () -> append(0, 5, VERIFIED));
    assertRefused(
        ErrorCode.NOT_ENOUGH_REPLICAS, () -> append(0, 5, TransactionTerms.verified(5, false)));
    append(0, 5, TransactionTerms.verified(5, false));
  }

  @Test
  void aProducerWithAnEpochPerTransactionBeginsAtZero() {
    TransactionTerms own = TransactionTerms.verified(5, true);
    assertRefused(ErrorCode.NOT_ENOUGH_REPLICAS, () -> append(0, 5, own));
    assertRefused(ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER, () -> append(0, 5, own));
    append(0, 0, TransactionTerms.verified(0, true));
    append(0, 1, TransactionTerms.ONLY_OPEN);
  }

  @Test
  void anOlderEpochIsFencedBeforeTheCheckOfItsSequences() {
    append(2, 0, VERIFIED);
    assertRefused(ErrorCode.INVALID_PRODUCER_EPOCH, () -> append(1, 9, VERIFIED));
  }

  @Test
  void aMarkerOfAnOlderCoordinatorIsFenced() {
    append(0, 0, VERIFIED);
    end(0, 3, OLD_MARKER);
    append(0, 1, TransactionTerms.verified(1, false));

    assertRefused(ErrorCode.TRANSACTION_COORDINATOR_FENCED, () -> end(0, 2, OLD_MARKER));
    assertThat(producers.open().has(PRODUCER, (short) 0)).as("it is still open").isTrue();
    end(0, 3, OLD_MARKER);
    end(0, 4, OLD_MARKER);
  }

  @Test
  void aMarkerOfAnOlderProducerEpochIsFenced() {
    append(2, 0, VERIFIED);
    assertRefused(ErrorCode.INVALID_PRODUCER_EPOCH, () -> end(1, 3, OLD_MARKER));
    assertRefused(ErrorCode.INVALID_PRODUCER_EPOCH, () -> end(1, 3, MARKER));
  }

  @Test
  void whereEachTransactionHasItsEpochAMarkerExceedsThatOfTheOpenOne() {
    append(2, 0, VERIFIED);
    assertRefused(ErrorCode.INVALID_PRODUCER_EPOCH, () -> end(2, 3, MARKER));
    end(3, 3, MARKER);

    append(3, 0, TransactionTerms.verified(0, true));
    assertRefused(ErrorCode.INVALID_PRODUCER_EPOCH, () -> end(3, 3, MARKER));
    assertThat(producers.open().has(PRODUCER, (short) 3)).as("late marker of before").isTrue();
  }

  @Test
  void aRepeatedMarkerIsRecognisedAndNotWritten() {
    append(2, 0, VERIFIED);
    end(3, 3, MARKER);

    long end = nextOffset;
    ProducerBatch repeated = producers.check(marker(3, 4), MARKER);
    assertThat(repeated).isNotNull();
    assertThat(repeated.lastOffset()).isEqualTo(end - 1);
    assertThat(producers.check(marker(3, 3), OLD_MARKER)).as("of old ones nobody knows").isNull();
    assertRefused(ErrorCode.TRANSACTION_COORDINATOR_FENCED, () -> end(3, 2, MARKER));
  }

  @Test
  void aMarkerOfAnUnknownProducerIsAppended() {
    end(5, 1, MARKER);
    assertThat(producers.open().has(PRODUCER, (short) 5)).isFalse();
    assertRefused(
        ErrorCode.INVALID_PRODUCER_EPOCH, () -> append(4, 0, TransactionTerms.verified(0, true)));
  }

  @Test
  void openTransactionsAreRestoredFromASnapshot() {
    append(0, 0, VERIFIED);
    ProducerStates restored = new ProducerStates(new TopicPartition("t", 0));
    producers.all().forEach(restored::restore);

    assertThat(restored.open().has(PRODUCER, (short) 0)).isTrue();
    restored.clear();
    assertThat(restored.open().has(PRODUCER, (short) 0)).isFalse();
  }

  private void append(int epoch, int sequence, TransactionTerms terms) {
    take(TestBatches.transactional(PRODUCER, epoch, sequence, NOW_MS, 1).buffer(), terms, null);
  }

  private void end(int epoch, int coordinatorEpoch, TransactionTerms terms) {
    take(
        marker(epoch, coordinatorEpoch),
        terms,
        new EndTransactionMarker(ControlRecordType.ABORT, coordinatorEpoch));
  }

  private ByteBuffer marker(int epoch, int coordinatorEpoch) {
    ByteBuffer marker =
        BatchBuilder.endTransaction(
            ControlRecordType.ABORT, coordinatorEpoch, PRODUCER, (short) epoch, NOW_MS);
    RecordBatch.at(marker, marker.position()).assign(nextOffset, 0);
    return marker;
  }

  private void take(
      ByteBuffer buffer, TransactionTerms terms, @Nullable EndTransactionMarker marker) {
    RecordBatch batch = RecordBatch.at(buffer, buffer.position());
    batch.assign(nextOffset, 0);
    assertThat(producers.check(buffer, terms)).as("not a repeat").isNull();
    producers.update(batch, marker);
    nextOffset = batch.nextOffset();
  }

  private static void assertRefused(ErrorCode error, ThrowingCallable append) {
    assertThatThrownBy(append)
        .isInstanceOfSatisfying(
            WireException.class, refused -> assertThat(refused.error()).isEqualTo(error));
  }
}
