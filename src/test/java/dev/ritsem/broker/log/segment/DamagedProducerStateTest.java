package dev.ritsem.broker.log.segment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.WireException;
import dev.ritsem.broker.log.TestBatches;
import dev.ritsem.broker.log.TwinLogFixture;
import dev.ritsem.broker.log.disk.LogFileNames;
import dev.ritsem.broker.log.manifest.OpenState;
import dev.ritsem.broker.log.repair.LogRepair;
import dev.ritsem.broker.log.repair.LogVerification;
import dev.ritsem.broker.log.repair.SegmentPatch;
import dev.ritsem.wire.record.BatchBuilder;
import dev.ritsem.wire.record.ControlRecordType;
import dev.ritsem.wire.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a log knows of its producers and transactions across damage. */
class DamagedProducerStateTest extends TwinLogFixture {
  @Test
  void aLostTransactionIndexIsRebuiltAlthoughItsChecksumIsUnreadable() throws IOException {
    log.roll();
    log.appendAsLeader(TestBatches.transactional(7, 0, 0, NOW_MS, 1), 2);
    endTransaction(ControlRecordType.ABORT);
    log.roll();

    restart(() -> {
      disk.lose(LogFileNames.file(DIRECTORY, RECORDS, LogFileNames.TRANSACTION_INDEX));
      disk.put(DIRECTORY.resolve(IndexChecksums.FILE_NAME), new byte[3]);
    });

    assertThat(log.view().abortedTransactions(RECORDS, RECORDS + 2)).hasSize(1);
  }

  @Test
  void aTransactionWhoseMarkerMayBeDamagedStaysUndecided() throws IOException {
    log.roll();
    log.appendAsLeader(TestBatches.transactional(7, 0, 0, NOW_MS, 1), 2);
    int marker = log.published().activeBytes();
    endTransaction(ControlRecordType.ABORT);
    log.appendAsLeader(TestBatches.transactional(7, 0, 1, NOW_MS, 1), 2);
    endTransaction(ControlRecordType.COMMIT);

    crashWithFlippedBit(marker);
    assertThat(log.view().lastStableOffset()).isEqualTo(RECORDS);
    restart(() -> {});
    assertThat(log.view().lastStableOffset()).isEqualTo(RECORDS);
  }

  @Test
  void aTransactionEndsWhenItsRecordsAndItsDamagedMarkerAreDeleted() throws IOException {
    log.roll();
    log.appendAsLeader(TestBatches.transactional(7, 0, 0, NOW_MS, 1), 2);
    log.roll();
    endTransaction(ControlRecordType.COMMIT);
    log.appendAsLeader(TestBatches.of(NOW_MS, "next"), 2);
    crashWithFlippedBit(0);
    log.roll();
    log.appendAsLeader(TestBatches.of(NOW_MS, "kept"), 2);
    log.advanceHighWatermark(Long.MAX_VALUE);
    log.flush();

    log.deleteRecordsBefore(RECORDS + 3);
    log.applyRetention();

    assertThat(log.view().lastStableOffset()).isEqualTo(RECORDS + 4);
    restart(() -> {});
    assertThat(log.view().lastStableOffset()).isEqualTo(RECORDS + 4);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aTransactionStaysUndecidedThroughATruncation(boolean isInFirstSegment) throws IOException {
    log.roll();
    if (isInFirstSegment) {
      log.flush();
      log.deleteRecordsBefore(RECORDS);
      assertThat(log.applyRetention()).isPositive();
    }
    log.appendAsLeader(TestBatches.transactional(7, 0, 0, NOW_MS, 1), 2);
    int marker = log.published().activeBytes();
    endTransaction(ControlRecordType.ABORT);
    log.appendAsLeader(TestBatches.transactional(7, 0, 1, NOW_MS, 1), 2);
    endTransaction(ControlRecordType.COMMIT);
    crashWithFlippedBit(marker);
    log.roll();
    log.appendAsLeader(TestBatches.of(NOW_MS, "uncommitted"), 2);

    log.truncateTo(RECORDS + 4);

    assertThat(log.view().lastStableOffset()).isEqualTo(RECORDS);
  }

  @Test
  void aReplayEndsATransactionThatATruncationHasTakenFromAnIncompleteSnapshot() throws IOException {
    log.roll();
    log.appendAsLeader(TestBatches.transactional(7, 0, 0, NOW_MS, 1), 2);
    int marker = log.published().activeBytes();
    endTransaction(ControlRecordType.COMMIT);
    log.appendAsLeader(TestBatches.of(NOW_MS, "next"), 2);
    crashWithFlippedBit(marker);
    log.roll();
    log.appendAsLeader(TestBatches.of(NOW_MS, "kept"), 2);
    log.advanceHighWatermark(Long.MAX_VALUE);
    log.flush();
    log.deleteRecordsBefore(RECORDS + 3);
    log.applyRetention();
    log.appendAsLeader(TestBatches.of(NOW_MS, "uncommitted"), 2);

    log.truncateTo(RECORDS + 4);

    assertThat(log.integrity().awaitsReplay()).isTrue();
    reopenAfter(() -> new LogRepair.Replay(log).run(log));
    assertThat(log.view().lastStableOffset()).isEqualTo(RECORDS + 4);
  }

  @Test
  void damageInDeletedRecordsNeedsOnlyOneMoreReplay() throws IOException {
    log.roll();
    log.appendAsLeader(TestBatches.idempotent(7, 0, 0, NOW_MS, 1), 2);
    log.appendAsLeader(TestBatches.of(NOW_MS, "kept"), 2);
    crashWithFlippedBit(0);
    log.deleteRecordsBefore(RECORDS + 1);
    assertThat(log.integrity().awaitsReplay()).isTrue();

    reopenAfter(() -> new LogRepair.Replay(log).run(log));
    run(LogVerification.of(log, /* suspectOnly= */ true));

    assertThat(log.integrity().isSuspect()).isFalse();
  }

  @Test
  void aProducerWhoseDamagedMarkerIsDeletedBeginsANewTransaction() throws IOException {
    log.roll();
    log.appendAsLeader(TestBatches.transactional(7, 0, 0, NOW_MS, 1), 2);
    int marker = log.published().activeBytes();
    endTransaction(ControlRecordType.COMMIT);
    log.appendAsLeader(TestBatches.of(NOW_MS, "kept"), 2);
    log.appendAsLeader(TestBatches.transactional(7, 0, 1, NOW_MS, 1), 2);
    crashWithFlippedBit(marker);
    log.deleteRecordsBefore(RECORDS + 2);

    reopenAfter(() -> new LogRepair.Replay(log).run(log));

    assertThat(log.view().lastStableOffset()).isEqualTo(RECORDS + 3);
  }

  @Test
  void aTransactionEndsIfARepairLeavesOutItsDeletedMarker() throws IOException {
    log.roll();
    log.appendAsLeader(TestBatches.transactional(7, 0, 0, NOW_MS, 1), 2);
    int marker = log.published().activeBytes();
    endTransaction(ControlRecordType.COMMIT);
    int kept = log.published().activeBytes();
    log.appendAsLeader(TestBatches.of(NOW_MS, "kept"), 2);
    log.appendAsLeader(TestBatches.of(NOW_MS, "next"), 2);
    Path segment = segments().getLast();
    ByteBuffer copy = ByteBuffer.wrap(disk.content(segment)).position(kept);
    disk.corrupt(segment, kept + RecordBatch.HEADER_BYTES + 3);
    crashWithFlippedBit(marker);
    log.deleteRecordsBefore(RECORDS + 2);
    SegmentPatch patch = SegmentPatch.forDamageOf(log).get(0);
    patch.add(copy);

    reopenAfter(() -> new LogRepair.Patch(List.of(patch)).run(log));

    assertThat(log.integrity().isSuspect()).isFalse();
    assertThat(log.view().lastStableOffset()).isEqualTo(RECORDS + 4);
  }

  @Test
  void aStateIsCompletedWhenItsBatchesAreReadableAgain() throws IOException {
    log.roll();
    log.appendAsLeader(TestBatches.transactional(7, 0, 0, NOW_MS, 1), 2);
    int marker = log.published().activeBytes();
    endTransaction(ControlRecordType.ABORT);
    log.appendAsLeader(TestBatches.of(NOW_MS, "next"), 2);
    Path segment = segments().getLast();
    byte[] intact = disk.content(segment);
    crashWithFlippedBit(marker);
    assertThat(log.integrity().awaitsReplay()).as("while the damage lasts").isFalse();

    disk.put(segment, intact);
    run(LogVerification.of(log, /* suspectOnly= */ false));
    assertThat(log.integrity().awaitsReplay()).isTrue();
    assertThat(log.integrity().isSuspect()).isTrue();
    reopenAfter(() -> new LogRepair.Replay(log).run(log));

    assertThat(log.integrity().awaitsReplay()).isFalse();
    assertThat(log.view().lastStableOffset()).isEqualTo(RECORDS + 3);
    assertThat(log.view().abortedTransactions(RECORDS, RECORDS + 3)).hasSize(1);
  }

  @Test
  void aBatchThatMayBeAmongTheDamagedOnesIsNotAppendedAgain() throws IOException {
    log.roll();
    log.appendAsLeader(TestBatches.idempotent(7, 0, 0, NOW_MS, 1), 2);
    log.appendAsLeader(TestBatches.of(NOW_MS, "next"), 2);

    crashWithFlippedBit(0);

    assertThatThrownBy(() -> log.appendAsLeader(TestBatches.idempotent(7, 0, 0, NOW_MS, 1), 2))
        .isInstanceOfSatisfying(
            WireException.class, error -> assertThat(error.error().retriable()).isTrue());
    clock.advanceMs(1);
    log.appendAsLeader(TestBatches.idempotent(8, 0, 0, clock.nowMs(), 1), 2);
  }

  @Test
  void aProducerContinuesWhenItsDamagedBatchIsDeleted() throws IOException {
    log.roll();
    log.appendAsLeader(TestBatches.idempotent(7, 0, 0, NOW_MS, 1), 2);
    int second = log.published().activeBytes();
    log.appendAsLeader(TestBatches.idempotent(7, 0, 1, NOW_MS, 1), 2);
    log.appendAsLeader(TestBatches.of(NOW_MS, "next"), 2);
    crashWithFlippedBit(second);

    log.deleteRecordsBefore(RECORDS + 2);

    assertThat(log.producers().listing())
        .as("an unknown producer may begin with any sequence")
        .isEmpty();
  }

  @Test
  void aDamagedSequenceOfAFlushedBatchDoesNotBecomeTheProducersState() throws IOException {
    log.roll();
    log.appendAsLeader(TestBatches.idempotent(7, 0, 0, NOW_MS, 1), 2);
    log.flush();
    disk.killProcess();
    disk.corrupt(segments().getLast(), RecordBatch.BASE_SEQUENCE_AT + 3);

    log = open(new OpenState(false, RECORDS + 1, 0, RECORDS + 1));

    assertThat(log.producers().listing()).isEmpty();
    assertThat(log.integrity().needsVerification()).isTrue();
  }

  private void endTransaction(ControlRecordType outcome) {
    log.appendAsLeader(
        TestBatches.validated(
            BatchBuilder.endTransaction(outcome, 0, 7, (short) 0, NOW_MS), NOW_MS),
        2);
  }

  private void crashWithFlippedBit(int batchOfActiveSegment) throws IOException {
    long end = log.view().logEndOffset();
    disk.killProcess();
    disk.corrupt(segments().getLast(), batchOfActiveSegment + RecordBatch.HEADER_BYTES + 3);
    log = open(new OpenState(false, 0, log.logStartOffset(), end));
  }
}
