package dev.ritsem.broker.log.compaction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.OffsetRange;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.log.CleanableLog;
import dev.ritsem.broker.log.CompactedLogFixture;
import dev.ritsem.broker.log.Compactions;
import dev.ritsem.broker.log.LogWork;
import dev.ritsem.broker.log.TestBatches;
import dev.ritsem.broker.log.config.TopicSettings;
import dev.ritsem.broker.log.disk.LogFileNames;
import dev.ritsem.broker.log.disk.LogIoException;
import dev.ritsem.broker.log.manifest.LogManifest;
import dev.ritsem.broker.log.manifest.OpenState;
import dev.ritsem.broker.log.read.PurgeMark;
import dev.ritsem.broker.log.recovery.PartitionFiles;
import dev.ritsem.broker.log.repair.LogVerification;
import dev.ritsem.broker.log.repair.SegmentPatch;
import dev.ritsem.broker.log.segment.Segment;
import dev.ritsem.wire.record.BatchBuilder;
import dev.ritsem.wire.record.Compression;
import dev.ritsem.wire.record.ControlRecordType;
import dev.ritsem.wire.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What a compaction reads, replaces and leaves behind. */
class CompactionStepsTest extends CompactedLogFixture {
  private static final long PRODUCER = 7;

  @Test
  void damageBelowTheLogStartOffsetDoesNotStopCompaction() throws IOException {
    segment("a", "b", "b");
    disk.corrupt(LogFileNames.file(DIRECTORY, 0, LogFileNames.LOG), RecordBatch.HEADER_BYTES);
    LogVerification.of(log, /* suspectOnly= */ false).step();
    log.deleteRecordsBefore(1);

    compact(0);

    assertThat(committedOffsets()).containsExactly(2L);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aSegmentFromBeforeACompactionHasTheReplicasCompared(boolean restored) throws IOException {
    segment("a", "a", "b");
    Path file = LogFileNames.file(DIRECTORY, 0, LogFileNames.LOG);
    byte[] backup = disk.content(file);
    compact(0);
    log.close();
    if (restored) {
      disk.put(file, backup);
    }

    log = open(new OpenState(true, 3, 0, 3).with(log.integrity().manifest(), 0));

    assertThat(log.digests().takeComparisonDue()).isEqualTo(restored);
  }

  /** The later segment may have lost the tombstones for the values in the old one. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void noPatchFitsBesideASegmentFromBeforeACompaction(boolean restored) throws IOException {
    segment("a", "a", "b");
    Path file = LogFileNames.file(DIRECTORY, 0, LogFileNames.LOG);
    byte[] backup = disk.content(file);
    compact(0);
    segment("c");
    log.close();
    Path later = LogFileNames.file(DIRECTORY, 3, LogFileNames.LOG);
    ByteBuffer copy = ByteBuffer.wrap(disk.content(later));
    disk.lose(later);
    if (restored) {
      disk.put(file, backup);
    }
    log = open(new OpenState(true, 4, 0, 4).with(log.integrity().manifest(), 0));

    SegmentPatch patch = SegmentPatch.forDamageOf(log).get(0);
    patch.add(copy);

    assertThat(patch.isComplete()).isTrue();
    assertThat(patch.fits()).isEqualTo(!restored);
  }

  @Test
  void aStepEndsWhenItHasTakenLong() {
    segment("a", "a", "b", "c");
    int quick = stepsToTheReplacement();

    disk.beforeOpen(() -> clock.advanceMs(2_000));
    disk.beforeChange(() -> clock.advanceMs(2_000));

    assertThat(stepsToTheReplacement()).isGreaterThan(quick);
  }

  private int stepsToTheReplacement() {
    LogCompaction compaction = begin(0, new CleanerLimits(1 << 12, 0.9, 128, 1 << 20));
    int steps = 0;
    while (compaction.step() instanceof LogCompaction.More) {
      steps++;
    }
    compaction.abandon();
    return steps;
  }

  @Test
  void aMergeThatTheJournalHasMissedIsNoOldCopy() {
    segment("a");
    segment("b");
    LogManifest beforeMerge = log.integrity().manifest();
    compact(0);
    log.close();

    log = open(new OpenState(true, 2, 0, 2).with(beforeMerge, 0));

    assertThat(log.published().segmentCount()).isEqualTo(2);
    assertThat(log.integrity().hasOutdatedSegment()).isFalse();
  }

  @Test
  void aSegmentThatWasFoundMissingIsNoGapAfterTheJournalIsLost() {
    segment("a");
    segment("b");
    segment("c");
    log.close();
    disk.lose(LogFileNames.file(DIRECTORY, 1, LogFileNames.LOG));
    OpenState closed = new OpenState(true, 3, 0, 3);
    open(closed.with(log.integrity().manifest(), 0)).close();

    log = open(closed.with(LogManifest.lost(0), 0));

    assertThat(log.integrity().damage()).containsExactly(new OffsetRange(1, 2));
  }

  /** The lost segment may have had a tombstone that the other replica has purged. */
  @Test
  void anEmptyBatchDoesNotFitInPlaceOfASegmentOfUnknownSize() throws IOException {
    segment("a");
    segment("a");
    segment("c");
    log.close();
    disk.lose(LogFileNames.file(DIRECTORY, 1, LogFileNames.LOG));
    OpenState closed = new OpenState(true, 3, 0, 3);
    open(closed.with(log.integrity().manifest(), 0)).close();
    log = open(closed.with(LogManifest.lost(0), 0));
    SegmentPatch.forDamageOf(log).get(0).skipRest(List.of());
    byte[] emptyBatch =
        disk.content(LogFileNames.file(DIRECTORY, 1, ".0.patch" + LogFileNames.TEMPORARY));

    SegmentPatch patch = SegmentPatch.forDamageOf(log).get(0);
    patch.add(ByteBuffer.wrap(emptyBatch));

    assertThat(patch.isComplete()).isTrue();
    assertThat(patch.fits()).isFalse();
  }

  @Test
  void anAbortedValueDoesNotReplaceTheCommittedOne() {
    segment("a");
    put(
        new BatchBuilder(Compression.NONE).producer(PRODUCER, (short) 0, 0).transactional(true),
        NOW_MS,
        "a");
    closeSegment();
    log.appendAsLeader(TestBatches.marker(PRODUCER, ControlRecordType.ABORT, NOW_MS), 0);
    closeSegment();

    compact(0);
    closeAndReopen();
    log.advanceHighWatermark(Long.MAX_VALUE);

    assertThat(committedOffsets()).containsExactly(0L);
    assertThat(log.view().abortedTransactions(0, 3)).hasSize(1);
  }

  @Test
  void theFirstDirtyRecordReplacesACleanOneAndTheActiveSegmentReplacesNothing() {
    segment("a", "b");
    compact(0);
    segment("a");
    put(new BatchBuilder(Compression.NONE), NOW_MS, "b");

    assertThat(compact(2).cleanedUpToOffset()).isEqualTo(3);
    assertThat(committedOffsets()).containsExactly(1L, 2L, 3L);
  }

  @Test
  void aMapThatFillsWithinABatchEndsTheCleanPartAtItsLastKey() {
    put(new BatchBuilder(Compression.NONE), NOW_MS, "a", "b", "c", "d", "a");
    closeSegment();
    CleanerLimits twoKeys = new CleanerLimits(3L * OffsetMap.ENTRY_BYTES, 1, 4096, 1 << 20);

    assertThat(Compactions.finish(begin(0, twoKeys)).cleanedUpToOffset()).isEqualTo(2);
    assertThat(committedOffsets()).hasSize(5);
  }

  @Test
  void theResultCountsTheBytesOfChangedAndUnchangedSegments() {
    configure(config.with(TopicSettings.SEGMENT_BYTES, 200));
    segment("a", "b");
    segment("c", "c");
    long before = log.view().sizeInBytes();

    assertThat(compact(0)).isEqualTo(new LogCompaction.Result(4, before, before * 3 / 4));
    assertNothingIsLeft();
  }

  @Test
  void eachStepReadsAboutItsLimit() {
    segment("a", "b", "c");
    long batchBytes = log.view().sizeInBytes() / 3;
    LogCompaction compaction = begin(0, new CleanerLimits(1 << 12, 0.9, 4096, batchBytes));

    assertThat(compaction.step()).isEqualTo(new LogWork.More(batchBytes));

    compaction.abandon();
    assertNothingIsLeft();
  }

  @Test
  void theLastDirtySegmentIsCleanedEvenIfItHasOneRecord() {
    segment("a");
    put(new BatchBuilder(Compression.NONE), NOW_MS, "b");
    closeSegment();

    compact(0);

    assertThat(segmentCount()).as("one merged and the active one").isEqualTo(2);
  }

  @Test
  void mergedSegmentsLoseTheirSnapshotsAndTheResultIsDurable() throws IOException {
    for (int sequence = 0; sequence < 2; sequence++) {
      put(new BatchBuilder(Compression.NONE).producer(PRODUCER, (short) 0, sequence), NOW_MS, "a");
      closeSegment();
    }

    compact(0);
    assertThat(PartitionFiles.snapshots(disk, DIRECTORY)).containsExactly(2L);

    disk.undoUnforcedNames();
    killAndReopen();
    log.advanceHighWatermark(Long.MAX_VALUE);
    assertThat(committedOffsets()).containsExactly(1L);
  }

  @Test
  void theWholeLogIsFlushedBeforeAnythingIsRemoved() {
    segment("a", "a");
    put(new BatchBuilder(Compression.NONE), NOW_MS, "b");

    Compactions.firstReplacement(begin(0, LIMITS));

    assertThat(log.recoveryPoint()).isEqualTo(3);
  }

  @Test
  void aFullDiskEndsTheCompactionAndLeavesNoFiles() {
    segment("a", "a", "b");
    LogCompaction compaction = begin(0, LIMITS);
    disk.fullAfter(0);

    assertThatThrownBy(() -> Compactions.finish(compaction)).isInstanceOf(LogIoException.class);

    disk.emptied();
    assertThat(committedOffsets()).hasSize(3);
    assertNothingIsLeft();
  }

  @Test
  void damageInTheCleanPartEndsTheCompactionAndLeavesNoFiles() throws IOException {
    segment("a", "b");
    segment("a");
    disk.corrupt(LogFileNames.file(DIRECTORY, 0, LogFileNames.LOG), RecordBatch.HEADER_BYTES);

    assertThatThrownBy(() -> compact(2)).isInstanceOf(WireException.class);

    assertNothingIsLeft();
  }

  @Test
  void aClosedLogIsNotCompacted() {
    segment("a", "a");
    LogWork.Commit ready = Compactions.firstReplacement(begin(0, LIMITS));
    CleanableLog target = log.cleaning().candidate(0);
    log.close();

    assertThatThrownBy(() -> ready.change().test(log)).isInstanceOf(RuntimeException.class);
    assertThatThrownBy(() -> LogCompaction.begin(log, target, LIMITS, true))
        .isInstanceOf(RuntimeException.class);
    assertThatThrownBy(() -> log.cleaning().continueFrom(PurgeMark.NONE))
        .isInstanceOf(RuntimeException.class);
  }

  @Test
  void aLogThatEndsAtTheLeadersPurgeMarkKeepsItsRecords() {
    segment("a", "b");

    log.cleaning().continueFrom(PurgeMark.NONE.next(2, 0, NOW_MS));

    assertThat(committedOffsets()).hasSize(2);
  }

  @Test
  void aCopyThatReachesTheInheritedPurgeMarkKeepsIt() {
    PurgeMark inherited = PurgeMark.NONE.next(1, 0, NOW_MS);
    LogCompaction earlier = begin(0, LIMITS);
    log.cleaning().continueFrom(inherited);
    assertThat(earlier.isCurrent()).isFalse();
    assertThat(log.integrity().takeAsideDirectories()).as("of an empty log").isEmpty();
    log.appendAsFollower(TestBatches.placed(0, 0, NOW_MS, "a"));

    log.cleaning().continueFrom(PurgeMark.NONE);

    assertThat(log.view().purgeMark()).isEqualTo(inherited);
  }

  @Test
  void withoutItsFileThePurgeMarkIsTheEndOfTheLastGap() {
    log.appendAsFollower(TestBatches.placed(5, 0, NOW_MS, "b"));
    log.advanceHighWatermark(6);

    closeAndReopen();

    assertThat(log.view().purgeMark().offset()).isEqualTo(5);
    assertNothingIsLeft();
  }

  @ParameterizedTest
  @CsvSource({"2, 3, 2", "4, 4, 4", "100, 66, 64"})
  void aGroupIsLimitedByBytesAndByItsNumberOfSegments(int batches, int segments, int firstGroup) {
    for (int i = 0; i < segments; i++) {
      segment("a");
    }
    int batchBytes = (int) log.view().sizeInBytes() / segments;

    List<List<Segment>> groups =
        SegmentGroups.of(log.published(), Long.MAX_VALUE, batches * batchBytes);

    assertThat(groups.get(0)).hasSize(firstGroup);
    assertThat(groups.stream().flatMap(List::stream)).as("all closed ones").hasSize(segments);
    assertThat(SegmentGroups.of(log.published(), 1, Integer.MAX_VALUE).get(0)).hasSize(1);
  }

  @ParameterizedTest
  @CsvSource({"0, 1", "1, 2"})
  void theOffsetsOfAGroupFitIntoItsIndex(int excess, int groups) {
    log.truncateFullyAndStartAt(10);
    log.appendAsFollower(TestBatches.placed(10, 0, NOW_MS, "a"));
    log.roll();
    log.appendAsFollower(TestBatches.placed(10L + Integer.MAX_VALUE + excess, 0, NOW_MS, "b"));
    log.roll();

    assertThat(SegmentGroups.of(log.published(), Long.MAX_VALUE, 1_000)).hasSize(groups);
  }

  @Test
  void aSegmentWhoseAbortedBatchesAreGoneGetsAnEmptyTransactionIndex() throws IOException {
    log.appendAsLeader(TestBatches.transactional(PRODUCER, 0, 0, NOW_MS, 1), 0);
    log.appendAsLeader(TestBatches.marker(PRODUCER, ControlRecordType.ABORT, NOW_MS), 0);
    closeSegment();
    clock.advanceMs(Duration.ofDays(2).toMillis());
    log.producers().expire(/* isCrowded= */ false);

    compact(0);
    compact(0);

    assertThat(disk.content(LogFileNames.file(DIRECTORY, 0, LogFileNames.TRANSACTION_INDEX)))
        .isEmpty();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10})
  void aCompactionThatIsAbandonedAfterAnyStepLeavesNothing(int steps) {
    segment("a", "b", "c");
    LogCompaction compaction = begin(0, new CleanerLimits(1 << 12, 0.9, 4096, 1));
    for (int i = 0; i < steps; i++) {
      compaction.step();
    }

    compaction.abandon();

    assertNothingIsLeft();
  }

  @Test
  void aRecordThatIsTooYoungReplacesNothing() {
    configure(config.with(TopicSettings.MIN_COMPACTION_LAG_MS, 1_000L));
    segment("a");
    clock.advanceMs(2_000);
    segment("a");

    assertThat(compact(0).cleanedUpToOffset()).isOne();
    assertThat(committedOffsets()).containsExactly(0L, 1L);
  }

  @Test
  void aCompactionThatPurgesNothingKeepsThePurgeMark() {
    segment("a", "a");

    compact(0);

    assertThat(log.view().purgeMark()).isEqualTo(PurgeMark.NONE);
  }

  @Test
  void anInheritedPurgeMarkSurvivesAPowerCutAndTheEndOfCompaction() {
    segment("a");
    LogManifest manifest = log.integrity().manifest();
    PurgeMark inherited = PurgeMark.NONE.next(9, 0, NOW_MS);
    log.cleaning().continueFrom(inherited);

    disk.undoUnforcedNames();
    disk.killProcess();
    config = config.with(TopicSettings.CLEANUP_POLICY, List.of("delete"));
    log = open(OpenState.UNKNOWN.with(manifest, 0));

    assertThat(log.view().purgeMark()).isEqualTo(inherited);
  }

  @Test
  void aPurgeMarkWithoutAManifestIsDerivedAgainAlsoFromAnEmptySegment() {
    log.cleaning().continueFrom(PurgeMark.NONE.next(9, 0, NOW_MS));
    log.close();
    disk.put(LogFileNames.file(DIRECTORY, 5, LogFileNames.LOG), new byte[0]);

    log = open(new OpenState(true, 5, 0, 5));

    assertThat(log.view().purgeMark().offset()).isEqualTo(5);
  }

  private void assertNothingIsLeft() {
    assertThat(disk.files()).noneMatch(file -> file.toString().endsWith(LogFileNames.CLEANED));
    clock.advanceMs(config.fileDeleteDelayMs());
    log.removeDeletedFiles();
    log.close();
    assertThat(disk.openFiles()).isZero();
  }
}
