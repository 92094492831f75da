package dev.ritsem.broker.replication.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.broker.log.LogFixture;
import dev.ritsem.broker.log.TestBatches;
import dev.ritsem.broker.log.config.LogConfig;
import dev.ritsem.broker.log.disk.LogFileNames;
import java.io.IOException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which producers a log forgets for lack of memory, and that they stay forgotten. */
class OpenedLogMemoryTest extends LogFixture {
  private static final int PRODUCERS = 100;
  private static final long MINUTE_MS = 60_000;
  private static final long HOUR_MS = 60 * MINUTE_MS;
  private static final long LONG_AGO_MS = NOW_MS - 2 * HOUR_MS;

  private int nextProducer;

  @BeforeEach
  void useOneSegment() {
    disk.stampWith(clock::nowMs);
    config = LogConfig.defaults();
    closeAndReopen();
  }

  @Test
  void idleProducersDoNotReturnIfMemoryIsShort() {
    addProducers(PRODUCERS);
    clock.advanceMs(HOUR_MS);
    assertThat(log.producers().expire(/* isCrowded= */ true)).isEqualTo(PRODUCERS);
    addProducers(1);
    killAndReopen();

    new LogMemory(MemoryBudget.unlimited()).restored(log);
    assertThat(log.producers().listing()).hasSize(PRODUCERS + 1);

    overfillBudget();
    assertThat(log.producers().listing()).hasSize(1);
  }

  /** From 50,000 on, a log expires producers early even if the node has room. */
  @ParameterizedTest
  @ValueSource(ints = {1, PRODUCERS, 50_000})
  void aProducerOfOldRecordsCanRetryAfterARestart(int producers) {
    addProducers(producers);
    clock.advanceMs(HOUR_MS - 1);
    killAndReopen();
    overfillBudget();

    assertThat(isRetryRecognized(0)).isTrue();
  }

  @Test
  void aProducerOfOldRecordsCanRetryForAnHourOnACrowdedNode() {
    addProducers(PRODUCERS);
    for (int minute = 0; minute < 60; minute++) {
      assertThat(log.producers().expire(/* isCrowded= */ true)).isZero();
      clock.advanceMs(MINUTE_MS);
      addProducers(1);
    }

    assertThat(log.producers().expire(/* isCrowded= */ true)).isEqualTo(PRODUCERS);
    assertThat(isRetryRecognized(PRODUCERS)).isTrue();
  }

  @Test
  void theHourBeforeANodeBecameCrowdedCounts() {
    addProducers(PRODUCERS);
    log.roll();
    for (int minute = 0; minute < 60; minute++) {
      assertThat(log.producers().expire(/* isCrowded= */ false)).isZero();
      clock.advanceMs(MINUTE_MS);
      addProducers(1);
    }

    assertThat(log.producers().expire(/* isCrowded= */ true)).isEqualTo(PRODUCERS);
    assertThat(isRetryRecognized(PRODUCERS)).isTrue();
  }

  @Test
  void aBusyLogReturnsWithLittleMoreThanItsLastHour() {
    for (int minute = 0; minute < 600; minute++) {
      addProducers(1);
      log.producers().expire(/* isCrowded= */ true);
      clock.advanceMs(MINUTE_MS);
    }
    assertThat(snapshotCount()).isLessThan(16);

    killAndReopen();
    overfillBudget();

    assertThat(log.producers().listing()).hasSizeBetween(59, 66);
    assertThat(isRetryRecognized(600 - 59)).isTrue();
  }

  @Test
  void expiredProducersDoNotReturnAfterOrderlyStopsAndAKill() {
    addProducers(PRODUCERS);
    clock.advanceMs(HOUR_MS);
    log.producers().expire(/* isCrowded= */ true);
    for (int i = 0; i < 3; i++) {
      closeAndReopen();
      addProducers(1);
    }
    killAndReopen();
    overfillBudget();

    assertThat(log.producers().listing()).hasSize(3);
  }

  @Test
  void expiredProducersDoNotReturnWhenAnUnchangedLogWakes() {
    addProducers(PRODUCERS);
    closeAndReopen();
    clock.advanceMs(HOUR_MS);
    log.producers().expire(/* isCrowded= */ true);

    closeAndReopen();

    assertThat(log.producers().listing()).isEmpty();
  }

  @Test
  void expiredProducersOfDeletedRecordsDoNotReturn() {
    addProducers(PRODUCERS);
    log.producers().expire(/* isCrowded= */ true);
    clock.advanceMs(HOUR_MS - MINUTE_MS);
    addProducers(1);
    log.roll();
    log.flush();
    log.advanceHighWatermark(Long.MAX_VALUE);
    log.deleteRecordsBefore(PRODUCERS + 1);
    assertThat(log.applyRetention()).isOne();
    clock.advanceMs(MINUTE_MS);
    assertThat(log.producers().expire(/* isCrowded= */ true)).isEqualTo(PRODUCERS);

    killAndReopen();
    overfillBudget();

    assertThat(log.producers().listing()).hasSize(1);
  }

  @Test
  void recordsAtTruncatedOffsetsDoNotCountAsOld() {
    addProducers(PRODUCERS);
    log.producers().expire(/* isCrowded= */ true);
    clock.advanceMs(HOUR_MS);
    log.truncateTo(1);
    addProducers(PRODUCERS);

    log.producers().expire(/* isCrowded= */ true);
    killAndReopen();
    overfillBudget();

    assertThat(isRetryRecognized(PRODUCERS)).isTrue();
  }

  @Test
  void aDamagedSnapshotProvesNoAge() throws IOException {
    addProducers(PRODUCERS);
    log.producers().expire(/* isCrowded= */ true);
    disk.corrupt(LogFileNames.file(DIRECTORY, PRODUCERS, LogFileNames.PRODUCER_SNAPSHOT), 12);
    clock.advanceMs(HOUR_MS);
    addProducers(1);

    assertThat(log.producers().expire(/* isCrowded= */ true)).isZero();
  }

  @Test
  void aClockThatJumpsAheadExpiresNoProducerBeforeItsHour() {
    addProducers(PRODUCERS);
    log.producers().expire(/* isCrowded= */ true);
    clock.jumpMs(2 * HOUR_MS);
    clock.advanceMs(HOUR_MS - 1);
    overfillBudget();

    assertThat(isRetryRecognized(0)).isTrue();
    clock.advanceMs(1);
    assertThat(log.producers().expire(/* isCrowded= */ true)).isEqualTo(PRODUCERS);
  }

  @Test
  void recordsAtTruncatedOffsetsDoNotCountAsOldIfTheClockJumps() {
    addProducers(PRODUCERS);
    closeAndReopen();
    log.producers().expire(/* isCrowded= */ true);
    clock.advanceMs(HOUR_MS);
    log.truncateTo(1);
    addProducers(PRODUCERS);
    clock.jumpMs(2 * HOUR_MS);
    overfillBudget();

    assertThat(log.producers().listing()).hasSize(1 + PRODUCERS);
    assertThat(isRetryRecognized(PRODUCERS)).isTrue();
  }

  @ParameterizedTest
  @ValueSource(ints = {PRODUCERS, 100_000})
  void aRetryIsRecognizedAfterARestartWithShortMemoryAndAClockJump(int producers) {
    addProducers(producers);
    log.producers().expire(/* isCrowded= */ true);
    killAndReopen();
    clock.jumpMs(2 * HOUR_MS);
    overfillBudget();

    assertThat(isRetryRecognized(0)).isTrue();
    clock.advanceMs(HOUR_MS);
    assertThat(log.producers().expire(/* isCrowded= */ true)).isEqualTo(producers);
  }

  @Test
  void expiredProducersDoNotFillAPartitionAfterARestart() {
    addProducers(100_000);
    clock.advanceMs(HOUR_MS);
    log.producers().expire(/* isCrowded= */ false);
    killAndReopen();

    new LogMemory(MemoryBudget.unlimited()).restored(log);

    assertThat(log.producers().listing()).isEmpty();
  }

  @Test
  void expiredProducersDoNotReturnAfterARollAndTwoKills() {
    addProducers(PRODUCERS);
    clock.advanceMs(HOUR_MS);
    log.producers().expire(/* isCrowded= */ true);
    log.roll();
    addProducers(1);
    killAndReopen();
    killAndReopen();
    overfillBudget();

    assertThat(log.producers().listing()).hasSize(1);
  }

  @Test
  void expiredProducersDoNotReturnAfterALongStop() {
    addProducers(PRODUCERS);
    clock.advanceMs(HOUR_MS);
    log.producers().expire(/* isCrowded= */ true);
    addProducers(PRODUCERS);
    log.producers().expire(/* isCrowded= */ true);
    addProducers(1);
    clock.advanceMs(2 * HOUR_MS);
    for (int i = 0; i < 2; i++) {
      killAndReopen();
      overfillBudget();
    }

    assertThat(log.producers().listing()).hasSize(PRODUCERS + 1);
  }

  private void addProducers(int count) {
    for (int i = 0; i < count; i++) {
      log.appendAsLeader(TestBatches.idempotent(nextProducer++, 0, 0, LONG_AGO_MS, 1), 0);
    }
  }

  private void overfillBudget() {
    new LogMemory(new MemoryBudget(100)).restored(log);
  }

  private boolean isRetryRecognized(long producerId) {
    long endOffset = log.view().logEndOffset();
    log.appendAsLeader(TestBatches.idempotent(producerId, 0, 0, LONG_AGO_MS, 1), 0);
    return log.view().logEndOffset() == endOffset;
  }

  private long snapshotCount() {
    return disk.files().stream()
        .filter(file -> file.toString().endsWith(LogFileNames.PRODUCER_SNAPSHOT))
        .count();
  }
}
