package dev.ritsem.broker.log.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.broker.log.Compactions;
import dev.ritsem.broker.log.LogFixture;
import dev.ritsem.broker.log.TestBatches;
import dev.ritsem.broker.log.compaction.CleanerLimits;
import dev.ritsem.broker.log.compaction.LogCompaction;
import dev.ritsem.broker.log.config.TopicSettings;
import dev.ritsem.broker.log.disk.AtomicFile;
import dev.ritsem.broker.log.disk.LogFileNames;
import dev.ritsem.broker.log.manifest.LogManifest;
import dev.ritsem.broker.log.manifest.OpenState;
import dev.ritsem.broker.log.producer.ProducerSnapshotFile;
import dev.ritsem.broker.log.producer.ProducerState;
import dev.ritsem.broker.log.segment.IndexChecksums;
import dev.ritsem.testing.OldMessages;
import dev.ritsem.wire.record.BatchBuilder;
import dev.ritsem.wire.record.BatchFilter;
import dev.ritsem.wire.record.Compression;
import dev.ritsem.wire.record.ControlRecordType;
import dev.ritsem.wire.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A transaction begins at offset 0, and is open in the snapshot of the second segment. */
class ProducerReplayTest extends LogFixture {
  private static final long PRODUCER = 7;
  private static final long SECOND_BASE = 2;
  private static final long THIRD_BASE = 5;
  private static final CleanerLimits LIMITS = new CleanerLimits(1 << 20, 0.9, 4096, 1 << 20);

  /** Two segments with such a value are not merged. */
  private static final int LARGE_BYTES = 600;

  @BeforeEach
  void beginTransaction() {
    config = config.with(TopicSettings.CLEANUP_POLICY, List.of("compact"));
    log.reconfigure(config);
    log.appendAsLeader(TestBatches.transactional(PRODUCER, 0, 0, NOW_MS, 1), 0);
    appendKeyed(LARGE_BYTES);
    log.roll();
  }

  @Test
  void aCompactedTransactionStaysEndedAfterACrashBeforeTheCheckpoint() {
    abortAndCompact();

    disk.killProcess();
    log = open(new OpenState(false, SECOND_BASE + 1, 0, THIRD_BASE));

    assertThat(log.view().lastStableOffset()).isEqualTo(THIRD_BASE);
  }

  @Test
  void anAbortThatIsNotCommittedIsNotStableAfterARestart() {
    log.appendAsLeader(TestBatches.marker(PRODUCER, ControlRecordType.ABORT, NOW_MS), 0);
    log.close();

    log = open(new OpenState(true, SECOND_BASE + 1, 0, SECOND_BASE));

    assertThat(log.view().lastStableOffset()).isZero();
    log.advanceHighWatermark(SECOND_BASE + 1);
    assertThat(log.view().lastStableOffset()).isEqualTo(SECOND_BASE + 1);
  }

  @Test
  void theSnapshotOfLostRecordsDoesNotReturnAfterACrash() throws IOException {
    appendKeyed(1);
    Path active = LogFileNames.file(DIRECTORY, SECOND_BASE, LogFileNames.LOG);
    byte[] flushed = disk.content(active);
    appendKeyed(1);
    log.close();
    Path snapshot = LogFileNames.file(DIRECTORY, SECOND_BASE + 2, LogFileNames.PRODUCER_SNAPSHOT);
    assertThat(disk.exists(snapshot)).isTrue();
    disk.put(active, flushed);

    log = open(new OpenState(false, SECOND_BASE + 1, 0, 0));

    disk.undoUnforcedNames();
    assertThat(disk.exists(snapshot)).isFalse();
  }

  @Test
  void aSnapshotThatAReplayWritesForAFlushedSegmentIsDurable() throws IOException {
    appendKeyed(LARGE_BYTES);
    log.roll();
    appendKeyed(1);
    log.close();
    disk.put(DIRECTORY.resolve(IndexChecksums.FILE_NAME), new byte[0]);

    log = open(new OpenState(true, log.recoveryPoint(), 0, 0));

    Path snapshot = LogFileNames.file(DIRECTORY, SECOND_BASE, LogFileNames.PRODUCER_SNAPSHOT);
    assertThat(disk.durableCopy().content(snapshot)).isEqualTo(disk.content(snapshot));
  }

  @Test
  void aCompactedTransactionStaysEndedAfterATruncation() {
    abortAndCompact();

    log.truncateTo(THIRD_BASE - 1);

    assertThat(log.view().lastStableOffset()).isEqualTo(THIRD_BASE - 1);
  }

  @Test
  void aCompactedTransactionStaysEndedIfTheLogEndsInTheGapOfItsMarker() {
    abortAndCompact();

    log.truncateTo(SECOND_BASE + 1);

    assertThat(log.view().lastStableOffset()).isEqualTo(SECOND_BASE + 1);
  }

  @Test
  void aCompactedTransactionIsEndedInASnapshotForTieredStorage() throws IOException {
    abortAndCompact();
    Path snapshot = LogFileNames.file(DIRECTORY, THIRD_BASE, LogFileNames.PRODUCER_SNAPSHOT);
    disk.delete(snapshot);

    assertThat(List.copyOf(log.tiering().closedSegments(0))).hasSize(2);

    assertThat(ProducerSnapshotFile.read(AtomicFile.read(disk, snapshot), snapshot, THIRD_BASE))
        .noneMatch(ProducerState::hasOpenTransaction);
  }

  @Test
  void aCompactedTransactionStaysEndedIfRetentionHasDeletedItsSegment() {
    abortAndCompact();
    deleteFirstSegment();

    log.truncateTo(THIRD_BASE - 1);

    assertThat(log.view().lastStableOffset()).isEqualTo(THIRD_BASE - 1);
  }

  @Test
  void anOpenTransactionStaysOpenAcrossAGapThatAFollowerHasCopied() {
    log.appendAsFollower(TestBatches.placed(THIRD_BASE, 0, NOW_MS, "after a gap"));

    killAndReopen();

    assertThat(log.producers().hasOpenTransaction(PRODUCER, (short) 0)).isTrue();
  }

  @Test
  void anOpenTransactionStaysOpenAcrossAGapIfDamageHidesItsBatch() throws IOException {
    log.appendAsFollower(TestBatches.placed(THIRD_BASE, 0, NOW_MS, "after a gap"));
    appendKeyed(1);
    disk.corrupt(LogFileNames.file(DIRECTORY, 0, LogFileNames.LOG), RecordBatch.PRODUCER_ID_AT + 7);

    log.truncateTo(THIRD_BASE + 1);

    assertThat(log.producers().hasOpenTransaction(PRODUCER, (short) 0)).isTrue();
    assertThat(log.integrity().manifest().replayFrom()).isZero();
  }

  @Test
  void damageBeforeTheSnapshotIsReportedAndNeedsNoSecondReplay() throws IOException {
    appendKeyed(1);
    appendKeyed(1);
    closeAndReopen();
    for (int i = 0; i < 8; i++) {
      appendKeyed(1);
    }
    Path active = LogFileNames.file(DIRECTORY, SECOND_BASE, LogFileNames.LOG);
    disk.put(active, ByteBuffer.wrap(disk.content(active)).putLong(0, SECOND_BASE + 2).array());

    log.truncateTo(SECOND_BASE + 9);

    assertThat(log.producers().hasOpenTransaction(PRODUCER, (short) 0)).isTrue();
    assertThat(log.integrity().needsVerification()).isTrue();
    assertThat(log.integrity().manifest().replayFrom()).isEqualTo(LogManifest.NO_REPLAY);
  }

  @Test
  void damageInDeletedRecordsKeepsNoTransactionOpenAcrossAGap() throws IOException {
    log.deleteRecordsBefore(1);
    log.appendAsFollower(TestBatches.placed(THIRD_BASE, 0, NOW_MS, "after a gap"));
    appendKeyed(1);
    disk.corrupt(LogFileNames.file(DIRECTORY, 0, LogFileNames.LOG), RecordBatch.PRODUCER_ID_AT + 7);

    log.truncateTo(THIRD_BASE + 1);

    assertThat(log.producers().hasOpenTransaction(PRODUCER, (short) 0)).isFalse();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aReplayReadsTheRecordsBeforeItsSnapshotOnlyIfItMeetsAGap(boolean hasGap) throws IOException {
    for (int i = 0; i < 4; i++) {
      appendKeyed(1);
    }
    closeAndReopen();
    log.appendAsFollower(TestBatches.placed(SECOND_BASE + (hasGap ? 5 : 4), 0, NOW_MS, "a"));
    for (int i = 0; i < 5; i++) {
      appendKeyed(1);
    }
    disk.corrupt(
        LogFileNames.file(DIRECTORY, SECOND_BASE, LogFileNames.LOG), RecordBatch.HEADER_BYTES + 3);

    log.truncateTo(log.view().logEndOffset() - 1);

    assertThat(log.integrity().needsVerification()).isEqualTo(hasGap);
  }

  @Test
  void anOpenTransactionStaysOpenIfRetentionHasDeletedItsSegment() {
    appendKeyed(1);
    log.flush();
    deleteFirstSegment();

    killAndReopen();

    assertThat(log.producers().hasOpenTransaction(PRODUCER, (short) 0)).isTrue();
  }

  @ParameterizedTest
  @ValueSource(longs = {0, SECOND_BASE + 1})
  void anAbortInTheFirstRecoveredSegmentIsIndexedAgain(long recoveryPoint) {
    log.appendAsLeader(TestBatches.marker(PRODUCER, ControlRecordType.ABORT, NOW_MS), 0);
    log.flush();

    disk.killProcess();
    log = open(new OpenState(false, recoveryPoint, 0, SECOND_BASE + 1));

    assertThat(log.view().abortedTransactions(0, SECOND_BASE + 1)).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aTransactionWithoutBatchesEndsAtAMarkerThatKafkaHasEmptied(boolean emptied) {
    ByteBuffer bytes =
        BatchBuilder.endTransaction(ControlRecordType.COMMIT, 1, PRODUCER + 1, (short) 0, NOW_MS);
    RecordBatch marker = RecordBatch.at(bytes, bytes.position());
    marker.assign(SECOND_BASE, 0);
    RecordBatch stored = emptied ? BatchFilter.emptied(marker) : marker;
    log.appendAsFollower(stored.buffer().slice(stored.position(), stored.sizeInBytes()));
    log.flush();
    deleteFirstSegment();

    disk.killProcess();
    log = open(new OpenState(false, SECOND_BASE + 1, SECOND_BASE, SECOND_BASE + 1));

    assertThat(log.producers().hasOpenTransaction(PRODUCER, (short) 0)).isEqualTo(!emptied);
  }

  @Test
  void aTransactionWithoutBatchesIsEndedInTheSnapshotAfterAGapBetweenSegments() {
    appendKeyed(1);
    log.flush();
    deleteFirstSegment();
    disk.put(LogFileNames.file(DIRECTORY, 10, LogFileNames.LOG), OldMessages.of(2, 10, 1, 1));

    for (long recoveryPoint : new long[] {10, 11}) {
      disk.killProcess();
      log = open(new OpenState(false, recoveryPoint, SECOND_BASE, 11));

      assertThat(log.producers().hasOpenTransaction(PRODUCER, (short) 0)).isFalse();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aSnapshotOfTruncatedRecordsIsNotBelieved(boolean becomesFirst) throws IOException {
    Path snapshot = LogFileNames.file(DIRECTORY, SECOND_BASE, LogFileNames.PRODUCER_SNAPSHOT);
    byte[] old = disk.content(snapshot);
    log.setAsideFrom(1);
    log.appendAsLeader(TestBatches.marker(PRODUCER, ControlRecordType.ABORT, NOW_MS), 1);
    log.advanceHighWatermark(SECOND_BASE);
    log.roll();
    log.flush();
    disk.put(snapshot, old);
    if (becomesFirst) {
      log.deleteRecordsBefore(SECOND_BASE);
      log.applyRetention();
      log.derivedFiles().rebuild();
      log.applyRetention();
      assertThat(log.view().segmentCount()).isOne();
    }
    log.appendAsLeader(TestBatches.of(NOW_MS, "truncated"), 1);

    log.truncateTo(SECOND_BASE);

    assertThat(log.producers().hasOpenTransaction(PRODUCER, (short) 0)).isFalse();
  }

  private void abortAndCompact() {
    log.appendAsLeader(TestBatches.marker(PRODUCER, ControlRecordType.ABORT, NOW_MS), 0);
    appendKeyed(LARGE_BYTES);
    appendKeyed(1);
    log.roll();
    log.flush();
    // One compaction each removes the batch, sets the marker's delete horizon, and removes it.
    for (int i = 0; i < 3; i++) {
      clock.advanceMs(Duration.ofDays(2).toMillis());
      log.producers().expire(/* isCrowded= */ false);
      compact();
    }
  }

  private void compact() {
    Compactions.finish(
        LogCompaction.begin(log, log.cleaning().candidate(0), LIMITS, /* deletionsExpire= */ true));
  }

  private void deleteFirstSegment() {
    log.deleteRecordsBefore(SECOND_BASE);
    assertThat(log.applyRetention()).isOne();
  }

  /** Each record has a key of its own, so compaction keeps it. */
  private void appendKeyed(int valueBytes) {
    ByteBuffer key = StandardCharsets.UTF_8.encode("key-" + log.view().logEndOffset());
    try (BatchBuilder builder = new BatchBuilder(Compression.NONE)) {
      builder.append(NOW_MS, key, ByteBuffer.allocate(valueBytes), List.of());
      log.appendAsLeader(TestBatches.validated(builder.build(), NOW_MS), 0);
    }
    log.advanceHighWatermark(Long.MAX_VALUE);
  }
}
