package dev.ritsem.broker.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.OffsetAndEpoch;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.log.disk.BrokenLogException;
import dev.ritsem.broker.log.disk.Disk;
import dev.ritsem.broker.log.disk.DiskFile;
import dev.ritsem.broker.log.disk.LogIoException;
import dev.ritsem.broker.log.index.AbortedTransaction;
import dev.ritsem.broker.log.manifest.OpenState;
import dev.ritsem.broker.log.read.LogRead;
import dev.ritsem.broker.log.read.TimestampAndOffset;
import dev.ritsem.testing.Seeds;
import dev.ritsem.wire.record.BatchBuilder;
import dev.ritsem.wire.record.ControlRecordType;
import dev.ritsem.wire.record.LogRecord;
import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class LogTest extends LogFixture {

  @Test
  void assignsOffsetsInTheOrderOfAppendsAndReadsRecords() {
    assertThat(append("a", "b")).isEqualTo(new LogAppend(0, 1, -1, 0, false));
    assertThat(append("c")).isEqualTo(new LogAppend(2, 2, -1, 0, false));

    assertThat(values(0)).containsExactly("a", "b", "c");
    assertThat(values(1)).containsExactly("b", "c");
    assertThat(log.view().logEndOffset()).isEqualTo(3);
  }

  @Test
  void anOldRecordMayBlockUntilItWasReadAhead() {
    fill(200);
    long old = log.view().logStartOffset() + 1;
    assertThat(log.view().mayBlock(log.view().logEndOffset() - 1)).isFalse();
    assertThat(log.view().mayBlock(old)).isTrue();

    log.view().readAhead(old, 100);

    assertThat(log.view().mayBlock(old)).isFalse();
    clock.advanceMs(31_000);
    assertThat(log.view().mayBlock(old)).isTrue();
  }

  @Test
  void anIdleLogHasNoOpenFilesUntilItsNextUse() {
    List<String> all = fill(30);
    assertThat(values(0)).isEqualTo(all);

    log.footprint().closeIdleFiles();
    assertThat(disk.openFiles()).isPositive();
    log.footprint().closeIdleFiles();
    assertThat(disk.openFiles()).isZero();

    assertThat(values(0)).isEqualTo(all);
    append("next");
    assertThat(values(30)).containsExactly("next");
    log.close();
    assertThat(disk.openFiles()).isZero();
  }

  @Test
  void returnsTheEpochOfAnOffset() {
    log.appendAsLeader(TestBatches.of(clock.nowMs(), "a", "b"), 3);
    log.appendAsLeader(TestBatches.of(clock.nowMs(), "c"), 5);

    assertThat(log.view().epochAt(0)).isEqualTo(3);
    assertThat(log.view().epochAt(1)).isEqualTo(3);
    assertThat(log.view().epochAt(2)).isEqualTo(5);
    assertThat(log.view().epochAt(-1)).isEqualTo(-1);
  }

  @Test
  void offsetsOutsideOfTheLogNeverBlock() {
    fill(200);
    assertThat(log.view().mayBlock(-1)).isFalse();
    assertThat(log.view().mayBlock(log.view().logEndOffset())).isFalse();
    log.view().readAhead(log.view().logEndOffset() + 5, 100);
    assertThat(log.integrity().isSuspect()).isFalse();
  }

  @Test
  void readsAcrossSegmentsFromAnyOffset() {
    List<String> all = fill(200);

    assertThat(disk.files())
        .filteredOn(file -> file.toString().endsWith(".log"))
        .hasSizeGreaterThan(5);
    for (int from = 0; from < all.size(); from++) {
      assertThat(values(from)).isEqualTo(all.subList(from, all.size()));
    }
  }

  @Test
  void refusesOffsetsOutsideTheLog() {
    fill(3);

    assertThat(log.view().read(3, 100, true, Long.MAX_VALUE).isEmpty()).isTrue();
    for (long offset : new long[] {-1, 4}) {
      assertThatThrownBy(() -> log.view().read(offset, 100, true, Long.MAX_VALUE))
          .isInstanceOfSatisfying(
              WireException.class,
              e -> assertThat(e.error()).isEqualTo(ErrorCode.OFFSET_OUT_OF_RANGE));
    }
  }

  @Test
  void neverReturnsABatchThatReachesTheBound() {
    fill(10);

    for (long bound = 0; bound <= 10; bound++) {
      LogRead read = log.view().read(0, 1 << 20, true, bound);
      assertThat(records(read.records())).hasSize((int) bound);
    }
  }

  @Test
  void returnsATooLargeFirstBatchOnlyOnRequest() {
    append("a".repeat(300));
    append("b");

    assertThat(records(log.view().read(0, 10, true, 2).records())).hasSize(1);
    assertThat(log.view().read(0, 10, false, 2).isEmpty()).isTrue();
  }

  @Test
  void afterAReleaseOnlyActiveAndRecentSegmentsStayOpen() {
    fill(200);

    values(0);
    assertThat(disk.openFiles()).isBetween(1, 3);
    log.close();
    assertThat(disk.openFiles()).isZero();
  }

  @Test
  void survivesAnOrderlyStop() {
    List<String> all = fill(100);
    closeAndReopen();

    assertThat(values(0)).isEqualTo(all);
    assertThat(log.view().logEndOffset()).isEqualTo(100);
    append("after");
    assertThat(values(100)).containsExactly("after");
  }

  @Test
  void survivesAKilledProcess() {
    List<String> all = fill(100);
    killAndReopen();

    assertThat(values(0)).isEqualTo(all);
    append("after");
    assertThat(values(100)).containsExactly("after");
  }

  @Test
  void cutsATornTail() throws IOException {
    fill(5);
    Path segment = DIRECTORY.resolve("00000000000000000000.log");
    byte[] bytes = disk.content(segment);
    disk.killProcess();
    disk.put(segment, java.util.Arrays.copyOf(bytes, bytes.length - 3));
    log = open(OpenState.UNKNOWN);

    assertThat(log.view().logEndOffset()).isEqualTo(4);
    assertThat(values(0)).hasSize(4);
  }

  @Test
  void answersARepeatWithTheStoredOffsets() {
    for (int i = 0; i < 6; i++) {
      log.appendAsLeader(TestBatches.idempotent(7, 0, i * 2, NOW_MS, 2), 0);
    }

    for (int i = 1; i < 6; i++) {
      LogAppend repeat = log.appendAsLeader(TestBatches.idempotent(7, 0, i * 2, NOW_MS, 2), 0);
      assertThat(repeat).isEqualTo(new LogAppend(i * 2L, i * 2L + 1, NOW_MS, 0, true));
    }
    assertThat(log.view().logEndOffset()).isEqualTo(12);
    assertThatThrownBy(() -> log.appendAsLeader(TestBatches.idempotent(7, 0, 0, NOW_MS, 2), 0))
        .isInstanceOfSatisfying(
            WireException.class,
            e -> assertThat(e.error()).isEqualTo(ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER));
  }

  @Test
  void remembersProducersAcrossStopsOfBothKinds() {
    log.appendAsLeader(TestBatches.idempotent(7, 0, 0, NOW_MS, 2), 0);
    closeAndReopen();
    assertThat(log.appendAsLeader(TestBatches.idempotent(7, 0, 0, NOW_MS, 2), 0).duplicate())
        .isTrue();
    log.appendAsLeader(TestBatches.idempotent(7, 0, 2, NOW_MS, 2), 0);
    killAndReopen();
    assertThat(log.appendAsLeader(TestBatches.idempotent(7, 0, 2, NOW_MS, 2), 0).duplicate())
        .isTrue();
  }

  @Test
  void recognisesARepeatOfAnyOfTheLastFiveBatchesAfterAnOrderlyStop() {
    for (int i = 0; i < 6; i++) {
      log.appendAsLeader(TestBatches.idempotent(7, 0, i * 2, NOW_MS, 2), 0);
    }
    closeAndReopen();

    for (int i = 1; i < 6; i++) {
      assertThat(log.appendAsLeader(TestBatches.idempotent(7, 0, i * 2, NOW_MS, 2), 0))
          .isEqualTo(new LogAppend(i * 2L, i * 2L + 1, NOW_MS, 0, true));
    }
  }

  @Test
  void recognisesADuplicateFromEarlierSegments() {
    for (int i = 0; i < 5; i++) {
      log.appendAsLeader(TestBatches.idempotent(7, 0, i * 2, NOW_MS, 2), 0);
      append("x".repeat(700));
    }
    assertThat(segmentCount()).isGreaterThanOrEqualTo(5);
    closeAndReopen();

    for (int i = 0; i < 5; i++) {
      assertThat(log.appendAsLeader(TestBatches.idempotent(7, 0, i * 2, NOW_MS, 2), 0))
          .isEqualTo(new LogAppend(i * 3L, i * 3L + 1, NOW_MS, 0, true));
    }
  }

  @Test
  void openTransactionsLimitTheLastStableOffset() {
    append("a");
    log.appendAsLeader(TestBatches.transactional(9, 0, 0, NOW_MS, 2), 0);
    append("b");
    assertThat(log.view().lastStableOffset()).isEqualTo(1);

    ByteBuffer abort =
        BatchBuilder.endTransaction(ControlRecordType.ABORT, 3, 9, (short) 0, NOW_MS);
    log.appendAsLeader(TestBatches.validated(abort, NOW_MS), 0);
    assertThat(log.view().lastStableOffset()).isEqualTo(1);
    log.advanceHighWatermark(5);
    assertThat(log.view().lastStableOffset()).isEqualTo(5);
    assertThat(log.view().abortedTransactions(0, 5))
        .containsExactly(new AbortedTransaction(9, 1, 4, 5));
    killAndReopen();
    assertThat(log.view().abortedTransactions(0, 5))
        .containsExactly(new AbortedTransaction(9, 1, 4, 5));
  }

  /** A reader is told of the aborted transactions up to there, and there may be millions. */
  @Test
  void aSmallReadEndsAtItsLastRecord() {
    fill(10);

    for (int maxBytes = 1; maxBytes < 400; maxBytes += 10) {
      LogRead read = log.view().read(2, maxBytes, /* atLeastOneBatch= */ true, 10);

      assertThat(read.upToOffset()).isEqualTo(read.replay(batch -> {}));
    }
  }

  @Test
  void truncatesToAnOffset() {
    List<String> all = fill(100);
    log.truncateTo(37);

    assertThat(log.view().logEndOffset()).isEqualTo(37);
    assertThat(values(0)).isEqualTo(all.subList(0, 37));
    append("after");
    assertThat(values(37)).containsExactly("after");
    killAndReopen();
    assertThat(values(36)).containsExactly("value-36", "after");
  }

  @Test
  void followersUseTheLeadersOffsetsAndEpochs() {
    log.appendAsFollower(TestBatches.placed(5, 2, NOW_MS, "a", "b"));
    ByteBuffer two = ByteBuffer.allocate(1000);
    two.put(TestBatches.placed(7, 2, NOW_MS, "c")).put(TestBatches.placed(9, 4, NOW_MS, "d"));
    ByteBuffer cutOff = TestBatches.placed(10, 4, NOW_MS, "e");
    two.put(cutOff.limit(cutOff.limit() - 1)).flip();

    assertThat(log.appendAsFollower(two)).isEqualTo(new LogAppend(7, 9, -1, 0, false));
    assertThat(log.view().logEndOffset()).isEqualTo(10);
    assertThat(log.view().endOffsetFor(2)).isEqualTo(new OffsetAndEpoch(9, 2));
    assertThat(log.view().latestEpoch()).isEqualTo(4);
    assertThatThrownBy(() -> log.appendAsFollower(TestBatches.placed(9, 4, NOW_MS, "x")))
        .isInstanceOf(WireException.class);
    ByteBuffer damaged = TestBatches.placed(10, 4, NOW_MS, "e");
    damaged.put(damaged.limit() - 2, (byte) 1);
    assertThatThrownBy(() -> log.appendAsFollower(damaged))
        .isInstanceOfSatisfying(
            WireException.class, e -> assertThat(e.error()).isEqualTo(ErrorCode.CORRUPT_MESSAGE));
    assertThat(records(log.view().read(6, 1000, true, 10).records()))
        .extracting(LogRecord::offset)
        .containsExactly(5L, 6L, 7L, 9L);
  }

  @Test
  void aReadSliceStaysValidAfterItsSegmentWasDeleted() throws IOException {
    fill(100);
    log.flush();
    LogRead read = log.view().read(0, 500, true, 100);
    log.deleteRecordsBefore(90);
    log.applyRetention();
    clock.advanceMs(config.fileDeleteDelayMs());
    log.removeDeletedFiles();

    assertThat(read.records().toByteBuffer().remaining()).isPositive();
    read.records().release();
  }

  @Test
  void aFileThatIsShorterThanPromisedEndsTheTransferInsteadOfStallingIt() {
    fill(3);
    LogRead read = log.view().read(0, 500, true, 3);
    log.truncateTo(0);

    assertThatThrownBy(() ->
            read.records().transferTo(Channels.newChannel(OutputStream.nullOutputStream()), 0))
        .isInstanceOf(EOFException.class);
    read.records().release();
  }

  @Test
  void findsRecordsByTime() {
    fill(100);

    for (int i = 0; i < 100; i++) {
      assertThat(log.view().offsetForTimestamp(NOW_MS + i))
          .contains(new TimestampAndOffset(NOW_MS + i, i, 0));
    }
    assertThat(log.view().offsetForTimestamp(NOW_MS + 100)).isEmpty();
    assertThat(log.view().maxTimestampOffset())
        .contains(new TimestampAndOffset(NOW_MS + 99, 99, 0));
  }

  @Test
  void returnsTheEndOfEachEpoch() {
    append("a");
    log.startEpoch(3);
    log.appendAsLeader(TestBatches.of(NOW_MS, "b"), 3);

    assertThat(log.view().endOffsetFor(0)).isEqualTo(new OffsetAndEpoch(1, 0));
    assertThat(log.view().endOffsetFor(2)).isEqualTo(new OffsetAndEpoch(1, 0));
    assertThat(log.view().endOffsetFor(3)).isEqualTo(new OffsetAndEpoch(2, 3));
    assertThat(log.view().endOffsetFor(4)).isEqualTo(new OffsetAndEpoch(-1, -1));
    killAndReopen();
    assertThat(log.view().endOffsetFor(2)).isEqualTo(new OffsetAndEpoch(1, 0));
  }

  @Test
  void aFullDiskRejectsTheAppendAndLeavesTheLogUnchanged() {
    fill(3);
    disk.fullAfter(20);
    assertThatThrownBy(() -> append("too much")).isInstanceOf(LogIoException.class);
    disk.emptied();

    append("fits");
    assertThat(values(0)).containsExactly("value-0", "value-1", "value-2", "fits");
    killAndReopen();
    assertThat(values(0)).containsExactly("value-0", "value-1", "value-2", "fits");
  }

  @Test
  void aRollThatCannotOpenItsFileHidesNoLaterRecords() {
    log.close();
    Disk failing = openingOnce(DIRECTORY.resolve("00000000000000000001.log"));
    log = Log.open(failing, DIRECTORY, ID, config, clock, OpenState.UNKNOWN);
    append("before");
    assertThatThrownBy(log::roll).isInstanceOf(LogIoException.class);

    append("after");
    closeAndReopen();

    assertThat(segmentCount()).isEqualTo(1);
    assertThat(values(0)).containsExactly("before", "after");
  }

  /** The disk of a process that runs out of file descriptors after it has created a file. */
  private Disk openingOnce(Path file) {
    AtomicInteger opens = new AtomicInteger();
    return (Disk)
        Proxy.newProxyInstance(
            Disk.class.getClassLoader(),
            new Class<?>[] {Disk.class},
            (self, method, arguments) -> {
              if (method.getReturnType() == DiskFile.class
                  && file.equals(arguments[0])
                  && opens.getAndIncrement() > 0) {
                throw new IOException("Too many open files");
              }
              try {
                return method.invoke(disk, arguments);
              } catch (InvocationTargetException e) {
                throw e.getCause();
              }
            });
  }

  @Test
  void anAppendThatCannotBeUndoneBreaksTheLog() {
    fill(3);
    disk.fullAfter(20);
    disk.refuseTruncate(true);
    assertThatThrownBy(() -> append("too much")).isInstanceOf(BrokenLogException.class);
    disk.emptied();
    disk.refuseTruncate(false);

    assertThatThrownBy(() -> append("never")).isInstanceOf(BrokenLogException.class);
    assertThatThrownBy(() -> log.flush()).isInstanceOf(BrokenLogException.class);
  }

  @Test
  void aFailedFlushBreaksTheLog() {
    fill(3);
    disk.refuseForce(true);
    assertThatThrownBy(() -> log.flush()).isInstanceOf(BrokenLogException.class);
    disk.refuseForce(false);

    assertThatThrownBy(() -> append("never")).isInstanceOf(BrokenLogException.class);
  }

  @Test
  void aCrashDuringATruncationLeavesNoGap() {
    for (int operations = 0; operations < 60; operations++) {
      PowerCutDisk power = new PowerCutDisk(disk);
      log = Log.open(power.disk(), DIRECTORY, ID, config, clock, OpenState.UNKNOWN);
      while (log.view().logEndOffset() < 60) {
        append("value");
      }
      log.flush();
      power.cutAfter(operations);
      try {
        log.truncateTo(5);
      } catch (PowerCutDisk.PowerCut cut) {
        assertThat(power.isOn()).isFalse();
      }
      disk.crash(Seeds.random(operations));
      // The recovery point in the checkpoint is still that from before the truncation.
      log = open(new OpenState(false, 60, 0, 0));
      assertThat(values(0)).hasSize((int) log.view().logEndOffset());
      log.close();
    }
  }
}
