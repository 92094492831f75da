package dev.ritsem.broker.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.OffsetRange;
import dev.ritsem.broker.log.compaction.CleanerLimits;
import dev.ritsem.broker.log.compaction.LogCompaction;
import dev.ritsem.broker.log.config.TopicSettings;
import dev.ritsem.broker.log.damage.SetAsideRecords;
import dev.ritsem.broker.log.disk.BrokenLogException;
import dev.ritsem.broker.log.disk.LogFileNames;
import dev.ritsem.broker.log.manifest.OpenState;
import dev.ritsem.broker.log.recovery.PartitionFiles;
import dev.ritsem.wire.record.ControlRecordType;
import dev.ritsem.wire.record.RecordBatch;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongConsumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** After a truncation, nothing that was derived from the removed records remains. */
class LogTruncationTest extends LogFixture {
  private static final long PRODUCER = 7;

  @Test
  void expiredProducersDoNotComeBack() {
    log.appendAsLeader(TestBatches.idempotent(PRODUCER, 0, 0, NOW_MS, 1), 0);
    append("diverged");
    clock.advanceMs(config.producerIdExpirationMs());
    killAndReopen();
    assertThat(log.producers().listing()).isEmpty();

    log.truncateTo(1);

    assertThat(log.producers().listing()).isEmpty();
  }

  @Test
  void aKnownProducerOfOldRecordsStays() {
    clock.advanceMs(config.producerIdExpirationMs());
    log.appendAsLeader(TestBatches.idempotent(PRODUCER, 0, 0, NOW_MS, 1), 0);
    append("diverged");

    log.truncateTo(1);

    assertThat(log.producers().listing()).hasSize(1);
  }

  @Test
  void aTruncationThatFailsLowersTheConfirmedEnd() {
    fill(10);
    disk.refuseForce(true);

    assertThatThrownBy(() -> log.truncateTo(4)).isInstanceOf(BrokenLogException.class);

    assertThat(log.integrity().confirmedEnd()).isEqualTo(4);
  }

  @Test
  void unknownDamageBeforeTheOffsetDoesNotKeepTheTruncatedBatches() throws IOException {
    append("damaged");
    append("kept");
    Path segment = LogFileNames.file(DIRECTORY, 0, LogFileNames.LOG);
    long keptBytes = disk.sizeOf(segment);
    append("truncated");
    disk.corrupt(segment, RecordBatch.MAGIC_AT);

    log.truncateTo(2);

    assertThat(disk.sizeOf(segment)).isEqualTo(keptBytes);
    assertThat(log.integrity().damage()).containsExactly(new OffsetRange(0, 1));
  }

  @Test
  void aLogIsShortIfTheTruncatedDamageBeginsBeforeTheOffset() throws IOException {
    damageTheLastTwoOfThreeRecords();

    log.truncateTo(2);

    assertThat(log.integrity().lostEnd()).isEqualTo(new OffsetRange(1, 2));
  }

  @Test
  void theManifestRequiresTheRecordsBeforeATruncationTakesThemWithTheDamage() throws IOException {
    damageTheLastTwoOfThreeRecords();

    log.prepareTruncation(2);

    assertThat(log.integrity().manifest().requiredEnd()).isEqualTo(2);
  }

  @Test
  void aLogIsNotShortIfTheTruncatedDamageBeginsAtTheOffset() throws IOException {
    damageTheLastTwoOfThreeRecords();

    log.prepareTruncation(1);
    assertThat(log.integrity().isShort()).isFalse();
    log.truncateTo(1);
    assertThat(log.integrity().isShort()).isFalse();
  }

  @Test
  void aLogIsNotShortIfItsDamageEndsAtTheOffset() throws IOException {
    append("damaged");
    append("truncated");
    append("truncated too");
    disk.corrupt(LogFileNames.file(DIRECTORY, 0, LogFileNames.LOG), RecordBatch.HEADER_BYTES);
    log.integrity().suspect(0);

    log.prepareTruncation(1);

    assertThat(log.integrity().damage()).containsExactly(new OffsetRange(0, 1));
    assertThat(log.integrity().isShort()).isFalse();
  }

  @Test
  void aPreparedTruncationThatRemovesNothingEnds() {
    append("a");
    log.prepareTruncation(1);
    log.truncateTo(1);

    append("b");

    assertThat(log.integrity().confirmedEnd()).isEqualTo(2);
  }

  @Test
  void aLogThatIsSetAsideRemembersTheEpochOfItsCommittedRecords() {
    log.appendAsLeader(TestBatches.of(0, "committed"), 5);
    log.appendAsLeader(TestBatches.of(0, "uncommitted"), 6);
    log.advanceHighWatermark(1);

    log.setAsideAll();
    log.setAsideAll();

    assertThat(log.integrity().requiredEpoch()).isEqualTo(5);
  }

  private void damageTheLastTwoOfThreeRecords() throws IOException {
    append("kept");
    Path segment = LogFileNames.file(DIRECTORY, 0, LogFileNames.LOG);
    int keptBytes = disk.content(segment).length;
    append("committed");
    append("truncated");
    byte[] bytes = disk.content(segment);
    Arrays.fill(bytes, keptBytes, bytes.length, (byte) 0);
    disk.put(segment, bytes);
  }

  @Test
  void theDeletionOfAMissingSegmentSparesALaterOneOfItsName() {
    append("a");
    log.roll();
    append("b");
    log.roll();
    disk.lose(LogFileNames.file(DIRECTORY, 1, LogFileNames.LOG));
    log.truncateTo(0);
    append("c");
    log.roll();
    append("d");

    clock.advanceMs(config.fileDeleteDelayMs());
    log.removeDeletedFiles();
    closeAndReopen();

    assertThat(values(0)).containsExactly("c", "d");
  }

  @Test
  void truncatedCopiesNeedNoConfirmation() {
    log.copyMark().add(new OffsetRange(0, 1_000));
    fill(2);

    log.truncateTo(1);

    assertThat(log.copyMark().confirm(new OffsetRange(0, 1))).isTrue();
  }

  @Test
  void aLogThatStartsOverKeepsNoSnapshotOfItsRemovedRecords() {
    fill(1);
    log.roll();
    long end = log.view().logEndOffset();

    log.truncateFullyAndStartAt(end);

    assertThat(disk.files())
        .doesNotContain(LogFileNames.file(DIRECTORY, end, LogFileNames.PRODUCER_SNAPSHOT));
  }

  @Test
  void aTruncatedBatchIsNoDuplicateWhenItsProducerSendsItAgain() {
    append("a");
    produce(0);

    log.truncateTo(1);

    assertThat(log.producers().listing()).isEmpty();
    assertThat(produce(0).duplicate()).isFalse();
  }

  @Test
  void theProducersOfTheRemainingBatchesAreKnown() {
    produce(0);
    produce(1);

    log.truncateTo(1);

    assertThat(produce(0).duplicate()).isTrue();
    assertThat(produce(1).duplicate()).isFalse();
  }

  @Test
  void removedOffsetsCountAsUnflushedAndLoseTheirEpochsAndSnapshots() {
    append("a");
    log.appendAsLeader(TestBatches.idempotent(PRODUCER, 0, 0, NOW_MS, 1), 3);
    log.roll();
    log.flush();
    assertThat(snapshots()).isNotEmpty();

    log.truncateTo(1);

    assertThat(log.recoveryPoint()).isOne();
    assertThat(log.view().latestEpoch()).isZero();
    assertThat(snapshots()).isEmpty();
  }

  @Test
  void aLogThatStartsOverHasNothingToFlushAndNoSnapshots() {
    produce(0);
    log.roll();

    log.truncateFullyAndStartAt(50);

    assertThat(log.recoveryPoint()).isEqualTo(50);
    assertThat(snapshots()).isEmpty();
  }

  @Test
  void committedRecordsAreHiddenBeforeTheirFilesChange() {
    fill(3);
    List<Long> seen = new ArrayList<>();
    disk.beforeChange(() -> seen.add(log.view().highWatermark()));

    log.truncateTo(1);

    assertThat(seen).containsOnly(1L);
  }

  @Test
  void aTruncationAtTheLogEndDropsOnlyAnEpochWithoutRecords() {
    fill(1);
    log.startEpoch(4);
    LogCompaction running = beginCompaction();

    log.truncateTo(1);

    assertThat(log.view().latestEpoch()).isZero();
    assertThat(running.isCurrent()).isTrue();
  }

  @ParameterizedTest
  @CsvSource({"false, 3, 3", "true, 3, 0", "true, 2, 2"})
  void belowTheFirstSegmentALogIsEmptiedAndATieredOneStartsOver(
      boolean tiered, long offset, long end) {
    log.reconfigure(config.with(TopicSettings.REMOTE_STORAGE_ENABLE, tiered));
    log.truncateFullyAndStartAt(RemoteStarts.of(2, 5));
    append("a");

    log.truncateTo(offset);

    assertThat(log.view().logEndOffset()).isEqualTo(end);
    assertThat(log.view().sizeInBytes()).isZero();
  }

  @ParameterizedTest
  @CsvSource({"1, false", "1, true", "3, false", "3, true"})
  void aShortLogKeepsWhateverATruncationRemoves(long offset, boolean isReplaced)
      throws IOException {
    log.truncateFullyAndStartAt(2);
    produce(0);
    produce(1);
    log.integrity().doubtEnd();

    LongConsumer removal = isReplaced ? log::replaceFrom : log::truncateTo;
    removal.accept(offset);

    List<Path> directories = log.integrity().takeAsideDirectories();
    assertThat(directories).hasSize(1);
    assertThat(SetAsideRecords.isSpare(disk, directories.getFirst())).isFalse();
  }

  @Test
  void aRestartFromRemoteStorageKeepsOnlyTheLeadersSnapshot() {
    produce(0);
    log.roll();

    log.truncateFullyAndStartAt(RemoteStarts.of(0, 5));

    assertThat(snapshots()).containsExactly(5L);
  }

  @ParameterizedTest
  @CsvSource({"2, 0", "3, 3"})
  void aLogThatIsSetAsideIsShortIfItHadCommittedRecords(long highWatermark, long requiredEnd) {
    log.truncateFullyAndStartAt(2);
    produce(0);
    log.advanceHighWatermark(highWatermark);

    log.setAsideAll();

    assertThat(log.view().logEndOffset()).isEqualTo(2);
    assertThat(log.integrity().requiredEnd()).isEqualTo(requiredEnd);
    assertThat(log.integrity().takeAsideDirectories()).isNotEmpty();
  }

  @Test
  void aCompactedLogThatIsSetAsideForgetsTheTransactionsBeforeItsFirstSegment() {
    log.appendAsLeader(TestBatches.transactional(7, 0, 0, NOW_MS, 1), 0);
    log.roll();
    log.appendAsLeader(TestBatches.marker(7, ControlRecordType.ABORT, NOW_MS), 0);
    log.advanceHighWatermark(2);
    log.flush();
    log.deleteRecordsBefore(1);
    assertThat(log.applyRetention()).isOne();
    log.reconfigure(config.with(TopicSettings.CLEANUP_POLICY, List.of("compact", "delete")));

    log.setAsideAll();

    assertThat(log.producers().hasOpenTransaction(7, (short) 0)).isFalse();
  }

  @Test
  void aLogThatIsSetAsideLeavesNoRestoredSegmentBehind() throws IOException {
    produce(0);
    Path restored = LogFileNames.file(DIRECTORY, 7, LogFileNames.LOG);
    disk.put(restored, new byte[] {1});

    log.setAsideAll();

    assertThat(disk.exists(restored)).isFalse();
    assertThat(log.integrity().takeAsideDirectories())
        .anyMatch(aside -> disk.files().contains(aside.resolve(restored.getFileName())));
  }

  @Test
  void producerStateThatWasRebuiltAcrossDamageIsMarkedForAnotherReplay() throws IOException {
    for (int sequence = 0; sequence < 3; sequence++) {
      produce(sequence);
    }
    disk.corrupt(LogFileNames.file(DIRECTORY, 0, LogFileNames.LOG), RecordBatch.HEADER_BYTES);

    log.truncateTo(2);

    assertThat(log.integrity().manifest().replayFrom()).isZero();
  }

  @Test
  void aFollowersAppendReportsItsFirstOffset() {
    ByteBuffer batches = ByteBuffer.allocate(1_000);
    batches.put(TestBatches.placed(0, 0, NOW_MS, "a")).put(TestBatches.placed(1, 0, NOW_MS, "b"));

    assertThat(log.appendAsFollower(batches.flip()).firstOffset()).isZero();
  }

  private LogAppend produce(int sequence) {
    return log.appendAsLeader(TestBatches.idempotent(PRODUCER, 0, sequence, NOW_MS, 1), 0);
  }

  private LogCompaction beginCompaction() {
    CleanerLimits limits = new CleanerLimits(1 << 10, 0.9, 4096, 1 << 20);
    return LogCompaction.begin(
        log, log.cleaning().candidate(0), limits, /* deletionsExpire= */ true);
  }

  private Set<Long> snapshots() {
    try {
      return PartitionFiles.snapshots(disk, DIRECTORY);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The process dies before each change of the disk in turn. */
  @ParameterizedTest
  @ValueSource(longs = {0, 7})
  void theNextStartCompletesAnInterruptedRestart(long offsetsBehind) {
    for (int changes = 0; ; changes++) {
      LogFixture dying = new LogFixture() {};
      dying.fill(30);
      dying.log.appendAsLeader(TestBatches.transactional(7, 0, 0, NOW_MS, 1), 0);
      dying.log.roll();
      dying.log.flush();
      long offset = 31 + offsetsBehind;
      dying.log.prepareRestartAt(offset);
      OpenState journaled =
          new OpenState(false, 31, 0, 30).with(dying.log.integrity().manifest(), 0);
      AtomicInteger left = new AtomicInteger(changes);
      SimulatedDisk atDeath = new SimulatedDisk();
      dying.disk.beforeChange(() -> {
        if (left.getAndDecrement() == 0) {
          atDeath.restore(dying.disk);
        }
      });
      dying.log.truncateFullyAndStartAt(offset);
      if (left.get() >= 0) {
        assertThat(changes).isGreaterThan(3);
        return;
      }

      Log started = Log.open(atDeath, DIRECTORY, ID, config, clock, journaled);

      assertThat(started.integrity().isSuspect()).as("after %d changes", changes).isFalse();
      assertThat(started.logStartOffset()).isEqualTo(offset);
      assertThat(started.view().logEndOffset()).isEqualTo(offset);
      assertThat(started.producers().listing()).as("after %d changes", changes).isEmpty();
    }
  }
}
