package dev.ritsem.broker.log.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.ritsem.base.OffsetAndEpoch;
import dev.ritsem.base.OffsetRange;
import dev.ritsem.broker.log.LogFixture;
import dev.ritsem.broker.log.LogWork;
import dev.ritsem.broker.log.TestBatches;
import dev.ritsem.broker.log.compaction.SegmentReading;
import dev.ritsem.broker.log.config.TopicSettings;
import dev.ritsem.broker.log.disk.LogFileNames;
import dev.ritsem.broker.log.manifest.LogManifest;
import dev.ritsem.broker.log.manifest.OpenState;
import dev.ritsem.broker.log.read.PurgeMark;
import dev.ritsem.broker.log.repair.LogRepair;
import dev.ritsem.broker.log.repair.LogVerification;
import dev.ritsem.broker.log.repair.SegmentPatch;
import dev.ritsem.broker.log.segment.GapMark;
import dev.ritsem.wire.record.BatchIterator;
import dev.ritsem.wire.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A follower that copies a log which was compacted once has gaps in its active segment, whatever
 * the topic's policy is now. A crash must not turn them into damage.
 */
class RecoveryOfGapsTest extends LogFixture {
  private static final Path SEGMENT = LogFileNames.file(DIRECTORY, 0, LogFileNames.LOG);

  @Test
  void anEpochWithoutRecordsDoesNotClaimOlderOnesBehindAGap() {
    copy(0, 0);
    log.startEpoch(1);

    copy(0, 5);
    copy(1, 6);

    assertThat(log.integrity().position().epochs())
        .containsExactly(new OffsetAndEpoch(0, 0), new OffsetAndEpoch(6, 1));
  }

  @Test
  void anEpochThatThePartitionNeverHadIsNotReported() {
    copy(3, 0);
    copy(16_387, 1);

    assertThat(log.integrity().position().epochsUpTo(3)).containsExactly(new OffsetAndEpoch(0, 3));
  }

  @Test
  void anImpossibleEpochDoesNotKeepTheBatchBehindItDamaged() throws IOException {
    copy(0, 0, 1, 2, 3);
    disk.killProcess();
    ByteBuffer bytes = ByteBuffer.wrap(disk.content(SEGMENT));
    bytes.putInt(bytes.limit() / 2 + RecordBatch.PARTITION_LEADER_EPOCH_AT, 32);
    disk.put(SEGMENT, bytes.array());
    disk.lose(DIRECTORY.resolve(LogFileNames.LEADER_EPOCHS));
    log = open(new OpenState(false, 0, 0, 4).with(LogManifest.lost(0), Integer.MAX_VALUE));
    verify();
    assertThat(log.integrity().damage()).containsExactly(new OffsetRange(3, 4));

    log.integrity().rejectEpochAfter(4);
    verify();

    assertThat(log.integrity().damage()).containsExactly(new OffsetRange(2, 3));
  }

  @Test
  void anImpossibleEpochIsAlsoFoundInADamagedLastBatch() throws IOException {
    copy(0, 0, 1);
    copy(32, 2);
    disk.corrupt(SEGMENT, disk.content(SEGMENT).length - 1);
    verify();

    assertThat(log.integrity().damage()).containsExactly(new OffsetRange(2, 3));
    assertThat(log.integrity().batchWithEpochAfter(4)).hasValue(2);
  }

  /** As after the restore of a backup that a deposed leader had made. */
  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void aBatchThatReachesAcrossTheLogStartOffsetMustHaveTheEpochThere(int storedEpoch)
      throws IOException {
    copy(0, 0);
    log.appendAsFollower(TestBatches.placed(1, 1, NOW_MS, "deleted", "kept"));
    log.advanceHighWatermark(3);
    log.deleteRecordsBefore(2);
    LogManifest manifest = log.integrity().manifest();
    int position =
        log.published().activeBytes()
            - TestBatches.placed(1, 1, NOW_MS, "deleted", "kept").remaining();
    disk.killProcess();
    disk.put(
        SEGMENT,
        ByteBuffer.wrap(disk.content(SEGMENT))
            .putInt(position + RecordBatch.PARTITION_LEADER_EPOCH_AT, storedEpoch)
            .array());

    log = open(new OpenState(false, 0, 2, 3).with(manifest, 1));

    assertThat(log.integrity().isSuspect()).isEqualTo(storedEpoch == 0);
  }

  @ParameterizedTest
  @CsvSource({"0, delete", "1, delete", "0, compact", "1, compact"})
  void aCutFileWhoseLastBatchHasMovedToTheEndOfTheLogHasNoGap(int moved, String policy)
      throws IOException {
    config = config.with(TopicSettings.CLEANUP_POLICY, List.of(policy));
    copy(0, 0, 1, 2);
    byte[] bytes = disk.content(SEGMENT);
    int batchBytes = bytes.length / 3;
    ByteBuffer.wrap(bytes).putLong(moved * batchBytes, 2);
    disk.put(SEGMENT, Arrays.copyOf(bytes, (moved + 1) * batchBytes));

    killAndOpen(3);
    assertThat(log.integrity().damage()).containsExactly(new OffsetRange(moved, 3));

    verify();
    assertThat(log.integrity().damage())
        .as("after a scrub")
        .containsExactly(new OffsetRange(moved, 3));

    killAndOpen(3);
    assertThat(log.integrity().damage())
        .as("after another crash")
        .containsExactly(new OffsetRange(moved, 3));

    log.flush();
    killAndOpen(3);
    verify();
    assertThat(log.integrity().damage())
        .as("after the cut file was sealed")
        .containsExactly(new OffsetRange(moved, 3));
  }

  @Test
  void aClosedSegmentThatWasCutBehindAMovedBatchHasNoGap() throws IOException {
    copy(0, 0, 1, 2);
    log.roll();
    copy(0, 3);
    log.flush();
    byte[] bytes = disk.content(SEGMENT);
    int batchBytes = bytes.length / 3;
    ByteBuffer.wrap(bytes).putLong(batchBytes, 2);
    disk.put(SEGMENT, Arrays.copyOf(bytes, 2 * batchBytes));
    LogManifest manifest = log.integrity().manifest();
    disk.killProcess();

    log = open(new OpenState(false, 4, 0, 4).with(manifest, 1));

    assertThat(log.integrity().damage()).containsExactly(new OffsetRange(1, 3));
  }

  /** The patch is smaller by just the size that stands for a lost end. */
  @Test
  void aLostFileConfirmsNoGapOfAPatch() throws IOException {
    config = config.with(TopicSettings.CLEANUP_POLICY, List.of("compact"));
    log.reconfigure(config);
    copy(0, 0, 1);
    int recordBytes = log.published().activeBytes() / 2 - RecordBatch.HEADER_BYTES;
    log.roll();
    disk.lose(SEGMENT);
    log.published().verify(0);
    SegmentPatch patch = SegmentPatch.forDamageOf(log).get(0);

    patch.add(TestBatches.placed(1, 0, NOW_MS, "a".repeat(1 + recordBytes)));

    assertThat(patch.isComplete()).isTrue();
    assertThat(patch.fits()).isFalse();
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 5})
  void aTakeoverMarksTheGapsThatKafkaHasLeftUnderAnEarlierPolicy(int last) throws IOException {
    copy(0, 0, 1, last);
    log.close();
    disk.lose(LogFileNames.file(DIRECTORY, 0, GapMark.SUFFIX));
    disk.put(
        DIRECTORY.resolve(LogFileNames.PARTITION_METADATA),
        ("version: 0\ntopic_id: " + ID.topicId() + "\n").getBytes(StandardCharsets.UTF_8));
    log = open(new OpenState(true, last + 1, 0, last + 1));

    killAndOpen(last + 1);

    assertThat(log.integrity().damage()).isEmpty();
    assertThat(hasMark()).isEqualTo(last > 2);
  }

  @Test
  void aDeletedBatchThatHasMovedToTheLogStartOffsetIsNotServed() throws IOException {
    copy(0, 0, 1, 2);
    log.advanceHighWatermark(3);
    log.deleteRecordsBefore(2);
    byte[] bytes = disk.content(SEGMENT);
    ByteBuffer.wrap(bytes).putLong(0, 2);
    disk.put(SEGMENT, Arrays.copyOf(bytes, bytes.length / 3));

    for (int start = 0; start < 2; start++) {
      LogManifest manifest = log.integrity().manifest();
      disk.killProcess();
      log = open(new OpenState(false, 0, 2, 3).with(manifest, 1));

      assertThat(log.integrity().damage()).anyMatch(range -> range.contains(2));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"delete", "compact"})
  void aRepairConfirmsTheLastGapOfALogThatHasLostItsMark(String policy) throws IOException {
    config = config.with(TopicSettings.CLEANUP_POLICY, List.of(policy));
    copy(0, 0, 1, 5);
    disk.lose(LogFileNames.file(DIRECTORY, 0, GapMark.SUFFIX));
    killAndOpen(6);
    assertThat(log.integrity().damage()).containsExactly(new OffsetRange(2, 6));

    SegmentPatch other = SegmentPatch.forDamageOf(log).get(0);
    other.add(TestBatches.placed(4, 0, NOW_MS, "a"));
    other.add(TestBatches.placed(6, 0, NOW_MS, "a"));
    assertThat(other.fits()).as("a patch of that size with another gap fits").isFalse();

    repairWith(5);

    assertThat(log.integrity().damage()).isEmpty();
  }

  @Test
  void aRepairThatLeavesOutDeletedRecordsMovesNoBatch() throws IOException {
    copy(0, 0, 1, 2);
    log.advanceHighWatermark(3);
    log.deleteRecordsBefore(2);
    byte[] bytes = disk.content(SEGMENT);
    Arrays.fill(bytes, bytes.length / 3, bytes.length, (byte) 1);
    disk.put(SEGMENT, bytes);
    verify();

    repairWith(2);

    assertThat(log.integrity().damage()).isEmpty();
  }

  /** A gap would need the mark, which weakens later checks, and a batch could move into it. */
  @Test
  void aRepairFillsTheOffsetsOfDeletedRecords() throws IOException {
    copy(0, 0, 1, 2, 3);
    log.advanceHighWatermark(4);
    log.deleteRecordsBefore(2);
    byte[] bytes = disk.content(SEGMENT);
    Arrays.fill(bytes, (byte) 1);
    disk.put(SEGMENT, bytes);
    verify();

    repairWith(2, 3);

    assertThat(log.integrity().damage()).isEmpty();
    assertThat(hasMark()).isFalse();
    assertThat(BatchIterator.over(ByteBuffer.wrap(disk.content(SEGMENT))))
        .extracting(RecordBatch::baseOffset, RecordBatch::nextOffset)
        .containsExactly(tuple(0L, 2L), tuple(2L, 3L), tuple(3L, 4L));
  }

  @Test
  void aCopyThatBeginsWithAGapKeepsItsLogStartOffsetIfThatSegmentIsLost() {
    copy(0, 2, 3);
    log.roll();
    copy(0, 4);
    disk.lose(SEGMENT);

    killAndOpen(5);

    assertThat(log.logStartOffset()).isZero();
  }

  /** Without it, the copy would start over, and count as a log that has lost records. */
  @Test
  void aCopyKeepsItsInheritedPurgeMarkIfItIsKilledBeforeItsFirstFlush() {
    PurgeMark leaders = PurgeMark.NONE.next(20, 1_000, NOW_MS);
    log.cleaning().continueFrom(leaders);
    copy(0, 0, 5, 6);

    killAndOpen(7);

    assertThat(log.view().purgeMark()).isEqualTo(leaders);
  }

  @Test
  void aSealedSegmentOfKafkaKeepsItsLastGapThroughARepair() throws IOException {
    copy(0, 0, 1, 2, 5);
    log.roll();
    log.close();
    disk.lose(LogFileNames.file(DIRECTORY, 0, GapMark.SUFFIX));
    log = open(new OpenState(true, 6, 0, 6));
    disk.corrupt(SEGMENT, RecordBatch.HEADER_BYTES);
    verify();

    repairWith(0, 1, 2, 5);

    assertThat(log.integrity().damage()).isEmpty();
  }

  @Test
  void theNextSegmentConfirmsAnEpochThatTheCheckpointFileLacks() throws IOException {
    copy(0, 0, 1);
    LogManifest manifest = log.integrity().manifest();
    Path epochs = DIRECTORY.resolve(LogFileNames.LEADER_EPOCHS);
    byte[] stale = disk.content(epochs);
    copy(1, 2);
    log.roll();
    copy(1, 3, 4);
    disk.killProcess();
    disk.put(epochs, stale);

    log = open(new OpenState(false, 0, 0, 5).with(manifest, 1));

    assertThat(log.integrity().damage()).isEmpty();
  }

  /** A replay or a compaction that began at the end of the segment would miss the damage. */
  @Test
  void aLookupFindsTheBatchAfterAGapAlthoughTheNextHeaderIsDamaged() throws IOException {
    copy(0, 0, 5, 6, 7);
    int batchBytes = disk.content(SEGMENT).length / 4;
    disk.corrupt(SEGMENT, 2 * batchBytes + RecordBatch.MAGIC_AT);

    try (SegmentReading reading =
        SegmentReading.from(log.published(), 0, 3, ByteBuffer.allocate(4_096))) {
      assertThat(reading.next()).extracting(RecordBatch::baseOffset).isEqualTo(5L);
    }
    assertThat(log.integrity().needsVerification()).isTrue();
  }

  @Test
  void aRepairRestoresAnEpochThatBeginsInTheBatchAtTheLogStartOffset() throws IOException {
    copy(1, 0);
    int position = log.published().activeBytes();
    log.appendAsFollower(TestBatches.placed(1, 2, NOW_MS, "deleted", "kept"));
    copy(2, 3, 4);
    byte[] intact = disk.content(SEGMENT);
    disk.killProcess();
    disk.corrupt(SEGMENT, position + RecordBatch.MAGIC_AT);
    disk.lose(DIRECTORY.resolve(LogFileNames.LEADER_EPOCHS));
    log = open(new OpenState(false, 0, 2, 5).with(LogManifest.lost(2), 2));
    verify();
    assertThat(log.view().epochAt(2)).isOne();

    SegmentPatch patch = SegmentPatch.forDamageOf(log).get(0);

    assertThat(patch.add(ByteBuffer.wrap(intact).position(position))).isTrue();
    assertThat(patch.isComplete()).isTrue();
  }

  @Test
  void aKillCutsAtMostTheLastBatch() {
    copy(0, 0, 5, 10, 20, 30, 40);

    killAndOpen(21);

    assertThat(log.integrity().damage()).isEmpty();
    assertThat(log.view().logEndOffset()).isEqualTo(31);
  }

  @Test
  void zerosBeforeTheLogStartOffsetAreNoInterruptedWrite() throws IOException {
    log.appendAsLeader(TestBatches.of(NOW_MS, "x".repeat(600)), 0);
    int deletedBytes = log.published().activeBytes();
    fill(3);
    disk.killProcess();
    byte[] bytes = disk.content(SEGMENT);
    Arrays.fill(bytes, 0, deletedBytes, (byte) 0);
    disk.put(SEGMENT, bytes);

    log = open(new OpenState(false, 0, 1, 0));

    assertThat(log.view().logEndOffset()).isEqualTo(4);
  }

  @Test
  void aTornWriteCutsOnlyItsBatch() throws IOException {
    copy(0, 0, 5, 10, 20, 21, 22, 23, 24);
    byte[] bytes = disk.content(SEGMENT);
    disk.put(SEGMENT, Arrays.copyOf(bytes, bytes.length - 5));

    killAndOpen(24);

    assertThat(log.integrity().damage()).isEmpty();
    assertThat(log.view().logEndOffset()).isEqualTo(24);
  }

  @Test
  void recordsAfterATruncationIntoAGapStay() {
    copy(0, 0, 1, 10);
    log.truncateTo(5);
    copy(1, 5, 6, 7);

    killAndOpen(5);

    assertThat(log.integrity().damage()).isEmpty();
    assertThat(log.view().logEndOffset()).isEqualTo(8);
  }

  /** Compaction does not touch the active segment, and this replica has copied no gaps into it. */
  @Test
  void batchesOfAnotherLogDoNotPassForAGapAmongTheNewestRecords() throws IOException {
    config = config.with(TopicSettings.CLEANUP_POLICY, List.of("compact"));
    copy(0, 0, 1, 2, 3, 4, 5);
    ByteBuffer bytes = ByteBuffer.wrap(disk.content(SEGMENT));
    bytes.position(bytes.limit() / 3);
    for (long offset = 900; offset < 903; offset++) {
      bytes.put(TestBatches.placed(offset, 0, NOW_MS, "b"));
    }
    disk.put(SEGMENT, bytes.array());

    killAndOpen(1);

    assertThat(log.view().logEndOffset()).isLessThanOrEqualTo(6);
  }

  @ParameterizedTest
  @ValueSource(strings = {"runs", "has restarted", "crashes"})
  void theLastBatchInThePlaceOfTheFirstDoesNotPassForAGap(String node) throws IOException {
    config = config.with(TopicSettings.CLEANUP_POLICY, List.of("compact"));
    log.reconfigure(config);
    copy(0, 0, 1);
    log.advanceHighWatermark(2);
    if (node.equals("has restarted")) {
      killAndOpen(2);
    }
    byte[] bytes = disk.content(SEGMENT);
    disk.put(SEGMENT, Arrays.copyOfRange(bytes, bytes.length / 2, bytes.length * 3 / 2));

    if (node.equals("crashes")) {
      killAndOpen(2);
    } else {
      verify();
    }

    assertThat(log.integrity().damage()).containsExactly(new OffsetRange(0, 2));
    log.roll();
    LogManifest manifest = log.integrity().manifest();
    log.close();
    log = open(new OpenState(true, 2, 0, 2).with(manifest, 1));
    assertThat(log.integrity().damage()).as("once closed").containsExactly(new OffsetRange(0, 2));
  }

  @Test
  void theLastBatchAtTheStartOfAClosedSegmentDoesNotPassForAGapAfterACrash() throws IOException {
    config = config.with(TopicSettings.CLEANUP_POLICY, List.of("compact"));
    copy(0, 0, 5);
    log.roll();
    copy(0, 6);
    byte[] bytes = disk.content(SEGMENT);
    disk.put(SEGMENT, Arrays.copyOfRange(bytes, bytes.length / 2, bytes.length * 3 / 2));

    killAndOpen(7);

    assertThat(log.integrity().damage()).containsExactly(new OffsetRange(0, 6));
  }

  @Test
  void aScrubSetsAsideASegmentThatHasAppearedInAGap() throws IOException {
    copy(0, 0, 10);
    Path returned = LogFileNames.file(DIRECTORY, 5, LogFileNames.LOG);
    disk.put(returned, disk.content(SEGMENT));

    LogWork.Step first = LogVerification.of(log, /* suspectOnly= */ false).step();

    assertThat(((LogWork.Commit) first).change()).accepts(log);
    assertThat(disk.exists(returned)).isFalse();
    assertThat(log.integrity().takeAsideDirectories()).hasSize(1);
    assertThat(disk.exists(SEGMENT)).isTrue();
  }

  @Test
  void aMarkAllowsNoGapsInLaterSegments() {
    copy(0, 0, 5);
    log.roll();
    copy(0, 7);
    killAndOpen(8);
    assertThat(log.published().segments().get(1).mayHaveGaps()).isTrue();

    log.roll();
    copy(0, 8);
    killAndOpen(9);
    assertThat(log.published().segments().get(2).mayHaveGaps()).isFalse();
    assertThat(disk.files())
        .filteredOn(file -> file.toString().endsWith(GapMark.SUFFIX))
        .hasSize(1);
  }

  @Test
  void aPatchThatRestoresTheSegmentsChecksumNeedsNoCopyOfAGap() throws IOException {
    SegmentPatch patch = patchOfBatchBeforeGap();

    patch.add(TestBatches.placed(8, 0, NOW_MS, "a"));

    assertThat(patch.isComplete()).isTrue();
    assertThat(patch.fits()).isTrue();
  }

  @Test
  void aPatchOfEqualSizeDoesNotStandInForAnotherBatch() throws IOException {
    SegmentPatch patch = patchOfBatchBeforeGap();

    patch.add(TestBatches.placed(7, 0, NOW_MS, "a"));

    assertThat(patch.isComplete()).isFalse();
  }

  @ParameterizedTest
  @CsvSource({"delete, true, 6", "compact, false, 6", "delete, false, 1"})
  void aGapBesideDamageInAClosedSegmentNeedsAMarkOrCompaction(
      String policy, boolean hasMark, long damagedFrom) throws IOException {
    config = config.with(TopicSettings.CLEANUP_POLICY, List.of(policy));
    copy(0, 0, 5, 10, 11);
    log.roll();
    copy(0, 12);
    disk.corrupt(SEGMENT, disk.content(SEGMENT).length / 2 + RecordBatch.CRC_AT);
    if (!hasMark) {
      disk.lose(LogFileNames.file(DIRECTORY, 0, GapMark.SUFFIX));
    }

    killAndOpen(13);

    assertThat(log.integrity().damage()).containsExactly(new OffsetRange(damagedFrom, 11));
  }

  @ParameterizedTest
  @CsvSource({"0, false", "1, true"})
  void theLastSegmentOfKafkasCompactedLogMayHaveGaps(int records, boolean isMarked) {
    config = config.with(TopicSettings.CLEANUP_POLICY, List.of("compact"));
    fill(records);

    killAndReopen();

    assertThat(hasMark()).isEqualTo(isMarked);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aClosedSegmentThatBecomesTheLastOneMayHaveGaps(boolean losesActive) throws IOException {
    config = config.with(TopicSettings.CLEANUP_POLICY, List.of("compact"));
    fill(2);
    log.roll();
    fill(1);
    log.flush();
    if (losesActive) {
      disk.lose(LogFileNames.file(DIRECTORY, 2, LogFileNames.LOG));
      // With its sealed size it would stay closed.
      disk.put(SEGMENT, Arrays.copyOf(disk.content(SEGMENT), disk.content(SEGMENT).length / 2));
    }

    killAndOpen(3);

    assertThat(hasMark()).isEqualTo(losesActive);
  }

  @ParameterizedTest
  @CsvSource({"compact, 1, true", "compact, 2, false", "delete, 1, false"})
  void aTruncationIntoAClosedSegmentOfACompactedLogAllowsGaps(
      String policy, long offset, boolean isMarked) {
    log.reconfigure(config.with(TopicSettings.CLEANUP_POLICY, List.of(policy)));
    copy(0, 0, 1);
    log.roll();
    copy(0, 2);

    log.truncateTo(offset);

    assertThat(hasMark()).isEqualTo(isMarked);
    assertThat(log.integrity().takeAsideDirectories()).isEmpty();
  }

  @Test
  void copiedGapsShowThatTheLogWasCompacted() {
    copy(0, 0);
    assertThat(log.cleaning().hasLeftMarks()).isFalse();

    copy(0, 5);
    assertThat(log.cleaning().hasLeftMarks()).isTrue();
  }

  private SegmentPatch patchOfBatchBeforeGap() throws IOException {
    copy(0, 2, 8, 11);
    log.advanceHighWatermark(12);
    log.roll();
    log.flush();
    disk.corrupt(SEGMENT, disk.content(SEGMENT).length / 2 + 10);
    config = config.with(TopicSettings.CLEANUP_POLICY, List.of("compact"));
    LogManifest manifest = log.integrity().manifest();
    log.close();
    log = open(new OpenState(true, 12, 0, 12).with(manifest, 1));
    verify();
    assertThat(log.integrity().damage()).containsExactly(new OffsetRange(3, 11));
    return SegmentPatch.forDamageOf(log).get(0);
  }

  private void repairWith(long... offsets) {
    SegmentPatch patch = SegmentPatch.forDamageOf(log).get(0);
    for (long offset : offsets) {
      patch.add(TestBatches.placed(offset, 0, NOW_MS, "a"));
    }
    assertThat(patch.isComplete() && patch.fits()).as("the patch is complete and fits").isTrue();
    new LogRepair.Patch(List.of(patch)).run(log);
    OpenState state =
        new OpenState(true, log.recoveryPoint(), log.view().logStartOffset(), log.highWatermark());
    log = open(state.with(log.integrity().manifest(), 1));
    verify();
  }

  private boolean hasMark() {
    return disk.files().stream().anyMatch(file -> file.toString().endsWith(GapMark.SUFFIX));
  }

  private void verify() {
    LogWork verification = LogVerification.of(log, /* suspectOnly= */ false);
    LogWork.Step step = verification.step();
    while (step instanceof LogWork.More) {
      step = verification.step();
    }
  }

  private void copy(int epoch, long... offsets) {
    for (long offset : offsets) {
      log.appendAsFollower(TestBatches.placed(offset, epoch, NOW_MS, "a"));
    }
  }

  private void killAndOpen(long highWatermark) {
    LogManifest manifest = log.integrity().manifest();
    disk.killProcess();
    log = open(new OpenState(false, 0, 0, highWatermark).with(manifest, 1));
  }
}
