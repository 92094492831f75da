package dev.ritsem.broker.replication.role;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.wire.record.RecordBatch;
import dev.ritsem.wire.record.ValidatedBatches;
import org.junit.jupiter.api.Test;

class RefusedBatchesTest {
  private static final long PRODUCER = 7;
  private static final ErrorCode OUT_OF_ORDER = ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER;

  private final RefusedBatches refused = new RefusedBatches();

  @Test
  void batchesAfterARejectedOneGetItsError() {
    refused.add(batch(PRODUCER, 10), ErrorCode.NOT_LEADER_OR_FOLLOWER);
    assertThat(answer(10, 11)).isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    assertThat(answer(10, 12)).isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    assertThat(refused.errorForGapBefore(batch(PRODUCER + 1, 12), 10, false))
        .isEqualTo(OUT_OF_ORDER);
  }

  @Test
  void aProducerThatWasSentAwayMayHaveABatchRefusedElsewhere() {
    refused.add(batch(PRODUCER, 9), ErrorCode.NOT_LEADER_OR_FOLLOWER);
    assertThat(answer(10, 12)).isEqualTo(ErrorCode.NOT_ENOUGH_REPLICAS);
    assertThat(answer(10, 12)).isEqualTo(OUT_OF_ORDER);
  }

  @Test
  void aPipelineMayComeAgainManyTimes() {
    for (int round = 0; round < 3; round++) {
      refused.add(batch(PRODUCER, 10), ErrorCode.NOT_ENOUGH_REPLICAS);
      assertThat(answer(10, 11)).isEqualTo(ErrorCode.NOT_ENOUGH_REPLICAS);
      assertThat(answer(10, 12)).isEqualTo(ErrorCode.NOT_ENOUGH_REPLICAS);
    }
  }

  @Test
  void aProducerThatDropsTheRejectedBatchGetsTheSequenceError() {
    refused.add(batch(PRODUCER, 10), ErrorCode.NOT_ENOUGH_REPLICAS);
    assertThat(answer(10, 11)).isNotEqualTo(OUT_OF_ORDER);
    assertThat(answer(10, 12)).isNotEqualTo(OUT_OF_ORDER);
    assertThat(answer(10, 11)).isEqualTo(OUT_OF_ORDER);
  }

  @Test
  void aRefusalMayOvertakeABatchOnItsWayToTheLog() {
    refused.addEarly(batch(PRODUCER, 10), ErrorCode.REQUEST_TIMED_OUT);
    refused.addEarly(batch(PRODUCER, 13), ErrorCode.REQUEST_TIMED_OUT);
    assertThat(answer(10, 11)).isEqualTo(ErrorCode.REQUEST_TIMED_OUT);
    assertThat(answer(10, 12)).isEqualTo(ErrorCode.REQUEST_TIMED_OUT);
    assertThat(answer(10, 11)).as("the producer has given 10 up").isEqualTo(OUT_OF_ORDER);
  }

  @Test
  void aBatchThatWasStoredSinceCountsNoLonger() {
    refused.add(batch(PRODUCER, 10), ErrorCode.NOT_ENOUGH_REPLICAS);
    assertThat(answer(20, 25)).isEqualTo(OUT_OF_ORDER);
    refused.add(batch(PRODUCER, 20), ErrorCode.NOT_LEADER_OR_FOLLOWER);
    assertThat(answer(20, 25)).isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER);
  }

  @Test
  void aFinalErrorDoesNotAffectLaterBatches() {
    refused.add(batch(PRODUCER, 10), ErrorCode.INVALID_TXN_STATE);
    assertThat(answer(10, 11)).isEqualTo(OUT_OF_ORDER);
  }

  @Test
  void theBatchThatAnotherLeaderRefusedMayComeAfterTheNextOne() {
    assertThat(refused.errorForGapBefore(batch(PRODUCER, 15), 10, true).retriable()).isTrue();
    refused.add(batch(PRODUCER, 15), ErrorCode.NOT_ENOUGH_REPLICAS);
    assertThat(refused.errorForGapBefore(batch(PRODUCER, 18), 10, true).retriable()).isTrue();
    assertThat(refused.errorForGapBefore(batch(PRODUCER, 15), 10, true))
        .as("the producer has given the missing batch up")
        .isEqualTo(OUT_OF_ORDER);
    assertThat(refused.errorForGapBefore(batch(PRODUCER, 3), 10, true))
        .as("nothing is missing before an old batch")
        .isEqualTo(OUT_OF_ORDER);
  }

  @Test
  void sequencesWrap() {
    refused.add(batch(PRODUCER, Integer.MAX_VALUE), ErrorCode.NOT_ENOUGH_REPLICAS);
    assertThat(answer(Integer.MAX_VALUE, 3)).isEqualTo(ErrorCode.NOT_ENOUGH_REPLICAS);
    refused.add(batch(PRODUCER, 0), ErrorCode.NOT_LEADER_OR_FOLLOWER);
    assertThat(answer(Integer.MAX_VALUE, 4)).isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER);
  }

  @Test
  void theMemoryIsLimitedAndOldEntriesExpire() {
    for (int producer = 0; producer <= RefusedBatches.PRODUCERS_MAX; producer++) {
      refused.add(producer, (short) 0, 1, ErrorCode.NOT_ENOUGH_REPLICAS);
    }
    assertThat(refused.errorForGapBefore(batch(0, 2), 1, false)).isEqualTo(OUT_OF_ORDER);
    refused.forgetOld();
    assertThat(refused.errorForGapBefore(batch(1, 2), 1, false))
        .isEqualTo(ErrorCode.NOT_ENOUGH_REPLICAS);
    refused.forgetOld();
    assertThat(refused.errorForGapBefore(batch(1, 3), 1, false)).isEqualTo(OUT_OF_ORDER);
  }

  /** Refuses a batch before which others are missing, as a leader does that had no other before. */
  private ErrorCode answer(int missing, int sequence) {
    RecordBatch batch = batch(PRODUCER, sequence);
    ErrorCode error = refused.errorForGapBefore(batch, missing, false);
    refused.add(batch, error);
    return error;
  }

  private static RecordBatch batch(long producerId, int sequence) {
    ValidatedBatches batches = Batches.of(producerId, sequence, "a");
    return RecordBatch.at(batches.buffer(), batches.buffer().position());
  }
}
