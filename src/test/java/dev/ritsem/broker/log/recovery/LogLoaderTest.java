package dev.ritsem.broker.log.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.fail;

import dev.ritsem.base.OffsetAndEpoch;
import dev.ritsem.base.OffsetRange;
import dev.ritsem.broker.log.LogFixture;
import dev.ritsem.broker.log.TestBatches;
import dev.ritsem.broker.log.config.TopicSettings;
import dev.ritsem.broker.log.disk.LogFileNames;
import dev.ritsem.broker.log.disk.LogIoException;
import dev.ritsem.broker.log.manifest.LogManifest;
import dev.ritsem.broker.log.manifest.OpenState;
import dev.ritsem.testing.OldMessages;
import dev.ritsem.wire.record.ControlRecordType;
import dev.ritsem.wire.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * What the start of a log rebuilds, and what it leaves alone. The segments at the offsets 0, 2 and
 * 4 each have an aborted transaction of a producer of their own. The active one has offset 6.
 */
class LogLoaderTest extends LogFixture {
  private static final long END = 7;

  @BeforeEach
  void appendThreeTransactions() {
    for (long producer = 0; producer < 3; producer++) {
      log.appendAsLeader(TestBatches.transactional(producer, 0, 0, NOW_MS, 1), 0);
      log.appendAsLeader(TestBatches.marker(producer, ControlRecordType.ABORT, NOW_MS), 0);
      log.roll();
    }
    append("active");
    log.flush();
  }

  @ParameterizedTest
  @ValueSource(longs = {0, END})
  void aCleanStartChangesNoFile(long recoveryPoint) {
    log.close();
    disk.beforeChange(() -> fail("a file was changed"));

    log = open(new OpenState(true, recoveryPoint, 0, END));

    assertThat(log.flushDue())
        .as("only the recovery point proves a flush")
        .isEqualTo(recoveryPoint < END);
    assertIntact();
    disk.beforeChange(() -> {});
    log.flush();
    assertThat(log.cleaning().candidate(0).upToOffset()).as("flushed segments").isEqualTo(6);
  }

  @ParameterizedTest
  @CsvSource({"0, 0", "4, 2", "5, 4", "6, 4", "7, 6"})
  void aSegmentCountsAsFlushedIfTheRecoveryPointLiesInTheNextOne(long recoveryPoint, long flushed)
      throws IOException {
    crashAndOpen(new OpenState(false, recoveryPoint, 0, END));

    assertThat(log.cleaning().candidate(0).upToOffset()).isEqualTo(flushed);
    assertIntact();
    assertEachTransactionIndexHasOneEntry();
  }

  @Test
  void theIndexesOfTheSegmentBeforeTheRecoveryPointAreRebuilt() throws IOException {
    Path index = file(2, LogFileNames.TIME_INDEX);
    byte[] intact = disk.content(index);
    disk.put(index, new byte[intact.length]);

    crashAndOpen(new OpenState(false, 4, 0, END));
    log.flush();

    assertThat(log.view().offsetForTimestamp(NOW_MS)).isPresent();
    assertThat(disk.content(index)).isNotEqualTo(new byte[intact.length]);
  }

  @ParameterizedTest
  @ValueSource(longs = {0, 4})
  void aMissingIndexOfAClosedSegmentIsRebuiltDurably(long baseOffset) throws IOException {
    log.close();
    Path index = file(baseOffset, LogFileNames.TIME_INDEX);
    byte[] intact = disk.content(index);
    disk.lose(index);

    log = open(new OpenState(true, END, 0, END));
    disk.forceDirectory(DIRECTORY);

    assertThat(disk.durableCopy().content(index)).isEqualTo(intact);
  }

  @Test
  void aDamagedTransactionIndexIsRebuiltOnceWithTheLaterOnes() throws IOException {
    log.close();
    disk.corrupt(file(2, LogFileNames.TRANSACTION_INDEX), 5);

    log = open(new OpenState(true, END, 0, END));

    assertIntact();
    assertEachTransactionIndexHasOneEntry();
    closeAndReopen();
    log.advanceHighWatermark(END);
    assertIntact();
  }

  @Test
  void stateThatWasComputedAcrossDamageIsComputedAgain() throws IOException {
    log.close();
    ProducerSnapshots snapshots = new ProducerSnapshots(disk, DIRECTORY, ID);
    snapshots.write(END, log.published().history(), List.of());
    LogManifest replay = new LogManifest(0, 0, 0, 0, List.of(), List.of(), List.of(), 2);

    log = open(new OpenState(true, END, 0, END).with(replay, 0));
    assertIntact();
    assertEachTransactionIndexHasOneEntry();

    crashAndOpen(new OpenState(true, END, 0, END));
    assertIntact();
  }

  @Test
  void aSnapshotAcrossDamageDoesNotReturnAfterAPowerLoss() throws IOException {
    log.close();
    new ProducerSnapshots(disk, DIRECTORY, ID)
        .writeDurably(END, log.published().history(), List.of());
    LogManifest replay = new LogManifest(0, 0, 0, 0, List.of(), List.of(), List.of(), END - 1);

    log = open(new OpenState(true, END, 0, END).with(replay, 0));

    disk.undoUnforcedNames();
    assertThat(disk.exists(file(END, LogFileNames.PRODUCER_SNAPSHOT))).isFalse();
  }

  /** No batch is left whose epoch could show an election that a longer log continues this one. */
  @Test
  void aLogThatHasLostAllRecordsAfterItsStartStaysShortWithTheirEpoch() {
    long start = END + 1;
    List<OffsetAndEpoch> epochs = List.of(new OffsetAndEpoch(start, 3));
    LogManifest journaled =
        new LogManifest(start, start, 0, 0, epochs, List.of(), List.of(), LogManifest.NO_REPLAY);

    for (int crash = 0; crash < 2; crash++) {
      crashAndOpen(new OpenState(false, 0, start, 0).with(journaled, 3));

      assertThat(log.integrity().requiredEnd()).isEqualTo(LogManifest.UNKNOWN_END);
      assertThat(log.integrity().requiredEpoch()).isEqualTo(3);
      journaled = log.integrity().manifest();
    }
  }

  @Test
  void aLogWhoseRecordsWereAllDeletedIsNotShort() {
    crashAndOpen(new OpenState(false, 0, END, 0).with(LogManifest.startingAt(END), 3));

    assertThat(log.integrity().isShort()).isFalse();
  }

  @Test
  void aLogThatEndsBelowItsStartIsSetAsideWithItsProducers() {
    crashAndOpen(new OpenState(false, 0, END + 1, 0));

    assertThat(log.view().logEndOffset()).isEqualTo(END + 1);
    assertThat(log.view().sizeInBytes()).isZero();
    assertThat(log.producers().listing()).isEmpty();
    assertThat(log.integrity().takeAsideDirectories()).hasSize(1);
  }

  @Test
  void aLogThatEndsAtItsStartKeepsItsProducers() {
    crashAndOpen(new OpenState(false, 0, END, END));

    assertThat(log.producers().listing()).hasSize(3);
    assertThat(log.integrity().takeAsideDirectories()).isEmpty();
  }

  @Test
  void aLogStartsAtItsFirstSegmentIfTheCheckpointIsOlder() {
    log.deleteRecordsBefore(2);
    log.applyRetention();
    log.close();
    disk.lose(DIRECTORY.resolve(LogFileNames.LEADER_EPOCHS));

    log = open(new OpenState(true, END, 0, END));

    assertThat(log.view().logStartOffset()).isEqualTo(2);
    assertThat(log.view().epochAt(2)).as("read from the batches").isZero();
    assertThat(disk.files()).contains(DIRECTORY.resolve(LogFileNames.LEADER_EPOCHS));
  }

  @ParameterizedTest
  @CsvSource({"3, 2", "4, 7"})
  void segmentsAfterAGapStayOnlyIfTheOffsetsBeforeThemWereCommitted(long highWatermark, long end) {
    disk.killProcess();
    disk.put(file(2, LogFileNames.LOG), new byte[0]);

    log = open(new OpenState(false, 0, 0, highWatermark));

    assertThat(log.view().logEndOffset()).isEqualTo(end);
    assertThat(log.integrity().damage()).hasSize(end == END ? 1 : 0);
  }

  @ParameterizedTest
  @CsvSource({"true, false, 1", "true, true, 0", "false, false, 0"})
  void aGapBetweenFlushedSegmentsIsDamageUnlessKafkaHasWrittenThem(
      boolean cleanShutdown, boolean ofKafka, int damaged) {
    log.close();
    disk.lose(file(2, LogFileNames.LOG));
    if (ofKafka) {
      disk.put(
          DIRECTORY.resolve(LogFileNames.PARTITION_METADATA),
          ("version: 0\ntopic_id: " + ID.topicId()).getBytes(StandardCharsets.UTF_8));
    }

    log = open(new OpenState(cleanShutdown, 0, 0, 0));

    assertThat(log.integrity().damage()).hasSize(damaged);
  }

  @Test
  void theAgeOfASegmentWithoutTimestampsCountsFromTheStart() {
    log.roll();
    log.appendAsLeader(TestBatches.of(-1, "a"), 0);
    closeAndReopen();
    long segments = segmentCount();

    log.appendAsLeader(TestBatches.of(-1, "b"), 0);

    assertThat(segmentCount()).isEqualTo(segments);
  }

  @Test
  void aCrashDoesNotAddASegment() {
    crashAndOpen(OpenState.UNKNOWN);

    assertThat(segmentCount()).isEqualTo(4);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theReplayVerifiesTheBatchesThatTheRecoveryHasNot(boolean cleanShutdown) throws IOException {
    log.close();
    for (long offset : PartitionFiles.snapshots(disk, DIRECTORY)) {
      disk.lose(file(offset, LogFileNames.PRODUCER_SNAPSHOT));
    }
    disk.corrupt(file(0, LogFileNames.LOG), RecordBatch.HEADER_BYTES);

    log = open(new OpenState(cleanShutdown, cleanShutdown ? 0 : END, 0, END));

    assertThat(log.integrity().needsVerification()).isTrue();
    assertThat(log.integrity().manifest().replayFrom()).isZero();
  }

  @Test
  void aValidSnapshotSparesTheReplay() throws IOException {
    log.close();
    disk.corrupt(file(0, LogFileNames.LOG), RecordBatch.HEADER_BYTES);

    log = open(new OpenState(true, END, 0, END));

    assertIntact();
  }

  @Test
  void damagedSnapshotsAreReplacedFromAnOlderOne() throws IOException {
    log.close();
    for (long offset : new long[] {4, 6, END}) {
      disk.corrupt(file(offset, LogFileNames.PRODUCER_SNAPSHOT), 12);
    }

    log = open(new OpenState(true, END, 0, END));

    assertIntact();
    assertThat(PartitionFiles.snapshots(disk, DIRECTORY)).containsExactly(2L, 4L, 6L);
  }

  @Test
  void anOpenTransactionWithABatchBeforeAGapStaysOpen() {
    log.appendAsLeader(TestBatches.transactional(9, 0, 0, NOW_MS, 1), 0);
    log.appendAsFollower(TestBatches.placed(20, 0, NOW_MS, "after the gap"));
    log.appendAsFollower(TestBatches.placed(21, 0, NOW_MS, "last"));

    crashAndOpen(new OpenState(false, END, 0, 22));

    assertThat(log.view().lastStableOffset()).isEqualTo(END);
  }

  @Test
  void aBatchAtTheRecoveryPointIsVerified() throws IOException {
    disk.corrupt(file(6, LogFileNames.LOG), RecordBatch.HEADER_BYTES);

    crashAndOpen(new OpenState(false, 6, 0, 0));

    assertThat(log.view().logEndOffset()).isEqualTo(6);
  }

  @Test
  void committedDamageAtTheEndClosesTheSegment() throws IOException {
    disk.corrupt(file(6, LogFileNames.LOG), RecordBatch.MAGIC_AT - 1);

    crashAndOpen(new OpenState(false, 6, 0, END));

    assertThat(log.integrity().damage()).containsExactly(new OffsetRange(6, END));
    assertThat(segmentCount()).isEqualTo(5);
  }

  @Test
  void damageBeforeAnIntactBatchLeavesTheSegmentOpen() throws IOException {
    append("intact");
    disk.corrupt(file(6, LogFileNames.LOG), RecordBatch.HEADER_BYTES);

    crashAndOpen(new OpenState(false, 6, 0, END + 1));

    assertThat(log.integrity().damage()).containsExactly(new OffsetRange(6, END));
    assertThat(segmentCount()).isEqualTo(4);
  }

  @Test
  void aBatchWithAnOffsetOfTheNextSegmentIsSetAside() throws IOException {
    Path segment = file(4, LogFileNames.LOG);
    byte[] intact = disk.content(segment);
    disk.put(segment, OldMessages.join(intact, disk.content(file(6, LogFileNames.LOG))));

    crashAndOpen(new OpenState(false, 0, 0, END));

    assertThat(disk.content(segment)).isEqualTo(intact);
    assertIntact();
  }

  @Test
  void aRecoveryWritesTheIndexesThatItHasRebuilt() throws IOException {
    Path index = file(6, LogFileNames.OFFSET_INDEX);
    fill(8);
    log.close();
    byte[] intact = disk.content(index);
    disk.lose(index);

    log = open(new OpenState(true, log.recoveryPoint(), 0, 0));

    assertThat(disk.content(index)).isNotEmpty().isEqualTo(intact);
  }

  @Test
  void aTransactionIndexThatIsRebuiltBelowTheRecoveryPointIsDurable() throws IOException {
    Path index = file(4, LogFileNames.TRANSACTION_INDEX);
    disk.put(index, new byte[0]);

    crashAndOpen(new OpenState(false, 6, 0, END));
    disk.forceDirectory(DIRECTORY);

    assertThat(disk.durableCopy().content(index)).isNotEmpty().isEqualTo(disk.content(index));
  }

  @Test
  void aRequestForAReplayIsCarriedOutOnce() {
    log.close();
    disk.put(file(2, LogFileNames.REPLAY), new byte[0]);

    log = open(new OpenState(true, END, 0, END));

    assertIntact();
    assertThat(disk.files()).doesNotContain(file(2, LogFileNames.REPLAY));
  }

  @Test
  void aGapOfACompactedLogAtTheRecoveryPointCutsNothing() {
    config = config.with(TopicSettings.CLEANUP_POLICY, List.of("compact"));
    disk.put(file(2, LogFileNames.LOG), new byte[0]);

    crashAndOpen(new OpenState(false, 4, 0, 0));

    assertThat(log.view().logEndOffset()).isEqualTo(END);
    assertThat(log.integrity().damage()).isEmpty();
  }

  @Test
  void onlyTheFirstSnapshotKeepsItsCopy() {
    Path first = DIRECTORY.resolve(ProducerSnapshots.copyName(0));
    Path other = DIRECTORY.resolve(ProducerSnapshots.copyName(2));
    disk.put(first, new byte[0]);
    disk.put(other, new byte[0]);

    closeAndReopen();

    assertThat(disk.files()).contains(first).doesNotContain(other);
  }

  @Test
  void aReplayFromOffsetZeroNeedsNoSnapshot() {
    crashAndOpen(OpenState.UNKNOWN);

    assertThat(log.published().segments().get(0).health().lacksSnapshot()).isFalse();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aReplayFromALaterFirstSegmentMissesItsSnapshot(boolean isLost) {
    log.deleteRecordsBefore(2);
    log.applyRetention();
    if (isLost) {
      disk.lose(file(2, LogFileNames.PRODUCER_SNAPSHOT));
      disk.lose(DIRECTORY.resolve(ProducerSnapshots.copyName(2)));
    }

    crashAndOpen(new OpenState(false, 0, 2, END));

    assertThat(log.published().segments().get(0).health().lacksSnapshot()).isEqualTo(isLost);
  }

  @Test
  void aReplayNotesTheUnreadableEndOfASegment() throws IOException {
    log.close();
    for (long offset : PartitionFiles.snapshots(disk, DIRECTORY)) {
      disk.lose(file(offset, LogFileNames.PRODUCER_SNAPSHOT));
    }
    Path segment = file(2, LogFileNames.LOG);
    int marker = RecordBatch.at(ByteBuffer.wrap(disk.content(segment)), 0).sizeInBytes();
    disk.corrupt(segment, marker + RecordBatch.LENGTH_AT);

    log = open(new OpenState(true, END, 0, END).with(log.integrity().manifest(), 0));

    assertThat(log.integrity().manifest().replayFrom()).isEqualTo(2);
  }

  @Test
  void aFlushThatFailsDuringTheStartIsNotedForTheNextOne() {
    disk.killProcess();
    disk.failNextFlush(file -> true);

    assertThatThrownBy(() -> open(OpenState.UNKNOWN)).isInstanceOf(LogIoException.class);
    assertThat(disk.files()).contains(DIRECTORY.resolve("flush-failed"));
  }

  private void crashAndOpen(OpenState state) {
    disk.killProcess();
    log = open(state);
  }

  private void assertIntact() {
    assertThat(log.view().abortedTransactions(0, END)).hasSize(3);
    assertThat(log.producers().listing()).hasSize(3);
    assertThat(log.integrity().isSuspect()).isFalse();
  }

  private void assertEachTransactionIndexHasOneEntry() throws IOException {
    int entryBytes = disk.content(file(0, LogFileNames.TRANSACTION_INDEX)).length;
    for (long baseOffset : new long[] {2, 4}) {
      assertThat(disk.content(file(baseOffset, LogFileNames.TRANSACTION_INDEX)))
          .hasSize(entryBytes);
    }
  }

  private static Path file(long baseOffset, String suffix) {
    return LogFileNames.file(DIRECTORY, baseOffset, suffix);
  }
}
