package dev.ritsem.broker.log.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.limit.HeapSize;
import dev.ritsem.broker.log.LogFixture;
import dev.ritsem.broker.log.TestBatches;
import dev.ritsem.broker.log.config.LogConfig;
import dev.ritsem.broker.log.producer.ProducerListing;
import dev.ritsem.broker.log.producer.ProducerStates;
import dev.ritsem.wire.record.BatchBuilder;
import dev.ritsem.wire.record.ControlRecordType;
import dev.ritsem.wire.record.ValidatedBatches;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A replay meets all that a segment has ever had, which the running log never held at once. */
class LongReplayTest extends LogFixture {
  private static final int MINUTE_MS = 60_000;
  private static final int HOUR_MS = 3_600_000;

  private void reopenWithOneSegment() {
    config = LogConfig.defaults();
    closeAndReopen();
  }

  @Test
  @Tag("pre-merge")
  void expiredProducersDoNotPileUp() throws IOException {
    reopenWithOneSegment();
    int producers = 0;
    for (int round = 0; round < 3; round++) {
      clock.advanceMs(HOUR_MS);
      log.producers().expire(/* isCrowded= */ false);
      for (int i = 0; i < 60_000; i++) {
        log.appendAsLeader(TestBatches.idempotent(producers++, 0, 0, clock.nowMs(), 1), 0);
      }
    }

    ProducerStates replayed = replay();

    assertThat(replayed.size()).isLessThan(130_000);
    assertThat(replayed.listing().containsAll(log.producers().listing().subList(0, 100))).isTrue();
  }

  @Test
  void endedTransactionsDoNotPileUp() throws IOException {
    reopenWithOneSegment();
    for (int i = 0; i < 10_000; i++) {
      log.appendAsLeader(TestBatches.transactional(1, 0, i, NOW_MS, 1), 0);
      log.appendAsLeader(TestBatches.marker(1, ControlRecordType.COMMIT, NOW_MS), 0);
      log.advanceHighWatermark(Long.MAX_VALUE);
    }

    ProducerStates replayed = replay();

    assertThat(HeapSize.of(replayed)).isLessThan(100_000);
    assertThat(replayed.lastStableOffset(0, 5_001)).isLessThanOrEqualTo(5_000);
    replayed.highWatermarkMoved(19_001);
    assertThat(replayed.lastStableOffset(0, 19_001)).isEqualTo(19_000);
  }

  @ParameterizedTest
  @ValueSource(shorts = {0, 1})
  void markersDoNotReviveProducersAfterAShortExpiration(short markerEpoch) {
    config = LogConfig.defaults().withProducerIdExpirationMs(MINUTE_MS);
    closeAndReopen();
    for (int id = 0; id < 1_500; id++) {
      log.appendAsLeader(TestBatches.idempotent(id, 0, 0, clock.nowMs(), 1), 0);
    }
    clock.advanceMs(MINUTE_MS);
    assertThat(log.producers().expire(/* isCrowded= */ false)).isEqualTo(1_500);
    for (int id = 0; id < 1_500; id++) {
      abort(id, markerEpoch);
    }
    assertThat(log.producers().listing()).hasSize(1_000);

    killAndReopen();

    assertThat(log.producers().listing().size()).isLessThanOrEqualTo(1_000);
  }

  @Test
  void theRunningLogAndAReplayAgreeAfterTheExpirationIsShortened() throws IOException {
    reopenWithOneSegment();
    config = config.withProducerIdExpirationMs(MINUTE_MS);
    log.reconfigure(config);
    ValidatedBatches idle = TestBatches.idempotent(1, 0, 0, clock.nowMs(), 1);
    log.appendAsLeader(idle, 0);
    clock.advanceMs(1);
    log.appendAsLeader(TestBatches.idempotent(2, 0, 0, clock.nowMs(), 1), 0);
    clock.advanceMs(MINUTE_MS - 1);

    abort(1, (short) 0);
    abort(2, (short) 0);

    assertThat(replay().listing()).hasSameElementsAs(log.producers().listing());
    assertThat(log.appendAsLeader(idle, 0).duplicate()).isTrue();
    log.producers().expire(/* isCrowded= */ false);
    assertThat(log.producers().listing())
        .extracting(ProducerListing::producerId)
        .containsExactly(2L);
  }

  private void abort(long producerId, short epoch) {
    long nowMs = clock.nowMs();
    ByteBuffer marker =
        BatchBuilder.endTransaction(ControlRecordType.ABORT, 1, producerId, epoch, nowMs);
    log.appendAsLeader(TestBatches.validated(marker, nowMs), 0);
  }

  private ProducerStates replay() throws IOException {
    ProducerStates replayed = new ProducerStates(ID.topicPartition());
    ProducerSnapshots snapshots = new ProducerSnapshots(disk, DIRECTORY, ID);
    try (ReplayTurn turn = snapshots.newReplayTurn()) {
      new ProducerReplay(
              snapshots, replayed, turn, log.published().history(), config, 0, Long.MAX_VALUE)
          .upTo(log.view().logEndOffset(), snapshots.offsets());
    }
    return replayed;
  }
}
