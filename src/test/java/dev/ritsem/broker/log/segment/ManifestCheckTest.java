package dev.ritsem.broker.log.segment;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.OffsetAndEpoch;
import dev.ritsem.base.OffsetRange;
import dev.ritsem.broker.log.LogFixture;
import dev.ritsem.broker.log.TestBatches;
import dev.ritsem.broker.log.config.TopicSettings;
import dev.ritsem.broker.log.disk.LogFileNames;
import dev.ritsem.broker.log.manifest.LogManifest;
import dev.ritsem.broker.log.manifest.OpenState;
import dev.ritsem.broker.log.manifest.SealedSegment;
import dev.ritsem.broker.log.recovery.PartitionFiles;
import dev.ritsem.testing.OldMessages;
import dev.ritsem.wire.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Closed segments at the offsets 0, 2 and 4 and an active one at 6, compared with a manifest. */
class ManifestCheckTest extends LogFixture {
  private static final long END = 7;

  private LogManifest manifest = LogManifest.EMPTY;

  @BeforeEach
  void writeFourSegments() {
    for (int i = 0; i < 3; i++) {
      fill(2);
      log.roll();
    }
    fill(1);
    log.flush();
    log.close();
    manifest = log.integrity().manifest();
  }

  @Test
  void unchangedSegmentsKeepTheirChecksumsWithoutBeingRead() throws IOException {
    disk.corrupt(segment(2), 0);

    openWith(manifest);

    assertThat(log.integrity().damage()).isEmpty();
    assertThat(closed(1).health().isSealed()).isTrue();
    assertThat(log.integrity().manifest().segments()).hasSize(3).isEqualTo(manifest.segments());
  }

  @ParameterizedTest
  @CsvSource({"-10, true", "10, false"})
  void aDamagedSegmentOfAnotherSizeHasRoomForItsRepair(int change, boolean sizeIsKnown)
      throws IOException {
    byte[] intact = disk.content(segment(2));
    byte[] damaged = Arrays.copyOf(intact, intact.length + change);
    damaged[intact.length - 12] ^= 1;
    disk.put(segment(2), damaged);

    openWith(manifest);

    assertThat(log.integrity().damage()).containsExactly(new OffsetRange(3, 4));
    assertThat(closed(1).sizeInBytes()).isGreaterThanOrEqualTo(intact.length);
    assertThat(closed(1).isSizeKnown()).isEqualTo(sizeIsKnown);
    assertNoFileStaysOpen();
  }

  @ParameterizedTest
  @CsvSource({"2, 2, 0", "4, 7, 1"})
  void theSegmentAfterTheSealedOnesIsRequiredIfItHadFlushedRecords(
      long flushedOffset, long end, int damaged) {
    disk.lose(segment(2));

    log = open(OpenState.UNKNOWN.with(manifest(flushedOffset, 1), 0));

    assertThat(log.view().logEndOffset()).isEqualTo(end);
    assertThat(log.integrity().damage()).hasSize(damaged);
    assertNoFileStaysOpen();
  }

  /** Compaction would read their one file twice, and write every batch twice. */
  @Test
  void aLogThatEndsWhereAMissingSegmentBeginsHasNoSecondSegmentThere() {
    disk.lose(segment(0));
    disk.lose(segment(2));

    log = open(new OpenState(false, 0, 2, 3).with(LogManifest.lost(2), 0));

    assertThat(log.view().logEndOffset()).isEqualTo(2);
    assertThat(log.published().segments()).extracting(Segment::baseOffset).containsExactly(2L);
    assertNoFileStaysOpen();
  }

  @Test
  void aGapThatEndsAtTheRecoveryPointIsDamage() {
    disk.lose(segment(2));

    log = open(new OpenState(false, 4, 0, 0));

    assertThat(log.integrity().damage()).containsExactly(new OffsetRange(2, 4));
    assertNoFileStaysOpen();
  }

  @Test
  void aGapBeforeTheLogStartIsNoDamage() {
    disk.lose(segment(2));

    openWith(LogManifest.startingAt(4));

    assertThat(closed(0).baseOffset()).isEqualTo(4);
    assertThat(log.integrity().isSuspect()).isFalse();
  }

  @Test
  void aSegmentWhoseEndIsHiddenHasRoomForTheMissingOneAfterIt() throws IOException {
    int bytes = disk.content(segment(0)).length;
    disk.corrupt(segment(0), bytes / 2 + RecordBatch.LENGTH_AT);
    disk.lose(segment(2));

    openWith(LogManifest.EMPTY);

    assertThat(log.integrity().damage()).containsExactly(new OffsetRange(1, 4));
    assertThat(closed(0).sizeInBytes()).isGreaterThan(bytes);
  }

  @ParameterizedTest
  @ValueSource(longs = {0, 6})
  void aSingleEmptySegmentIsTheLogUnlessTheManifestHasRecordsBeforeAGap(long flushed) {
    Stream.of(0, 2, 4).forEach(baseOffset -> disk.lose(segment(baseOffset)));
    disk.put(segment(6), new byte[0]);

    log = open(OpenState.UNKNOWN.with(manifest(flushed, 0), 0));

    assertThat(log.view().logEndOffset()).isEqualTo(6);
    assertThat(log.integrity().damage()).hasSize(flushed > 0 ? 1 : 0);
  }

  @Test
  void aSegmentThatIsSetAsideLeavesNoFileAlsoAfterAPowerCut() {
    disk.lose(segment(2));
    for (long offset : new long[] {2, 4, 6, END}) {
      disk.lose(LogFileNames.file(DIRECTORY, offset, LogFileNames.PRODUCER_SNAPSHOT));
    }

    log = open(OpenState.UNKNOWN);
    disk.undoUnforcedNames();

    assertThat(disk.filesBelow(DIRECTORY))
        .noneMatch(file -> file.toString().contains(LogFileNames.of(4, "")));
  }

  @Test
  void aReplayAcrossTheMissingEndOfASegmentIsNoted() throws IOException {
    byte[] intact = disk.content(segment(2));
    disk.put(segment(2), Arrays.copyOf(intact, intact.length / 2));
    for (long offset : PartitionFiles.snapshots(disk, DIRECTORY)) {
      disk.lose(LogFileNames.file(DIRECTORY, offset, LogFileNames.PRODUCER_SNAPSHOT));
    }

    openWith(manifest);

    assertThat(log.integrity().manifest().replayFrom()).isEqualTo(2);
  }

  @Test
  void anEmptySegmentBeyondTheManifestIsRemoved() {
    Stream.of(0, 2, 4).forEach(baseOffset -> disk.lose(segment(baseOffset)));
    disk.put(segment(6), new byte[0]);

    log = open(OpenState.UNKNOWN.with(manifest(4, 0), 0));

    assertThat(log.integrity().isShort()).isTrue();
    assertThat(disk.files()).doesNotContain(segment(6));
  }

  @Test
  void aLogThatStartsWithinASegmentWithUnnoticedDamageLacksNoFile() throws IOException {
    disk.corrupt(segment(0), RecordBatch.LENGTH_AT);
    openWith(unsealed(1, 2, List.of()));

    assertThat(closed(1).baseOffset()).isEqualTo(2);
  }

  @Test
  void aDamagedSegmentBeforeTheLogStartDoesNotHideTheMissingFirstOne() {
    disk.lose(segment(2));
    openWith(unsealed(2, 4, List.of(0L)));

    assertThat(closed(1).baseOffset()).isEqualTo(2);
    assertThat(log.integrity().damage()).containsExactly(new OffsetRange(2, 4));
  }

  @Test
  void offloadedSegmentsWithoutAGapAreLeftToTheRetention() {
    openOffloadedUpToOffset4(0);

    assertThat(log.integrity().takeAsideDirectories()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"0, true, true", "0, false, false", "4, true, false"})
  void theFirstSnapshotIsMissedIfEarlierRecordsAreInTheTier(
      long logStartOffset, boolean isLost, boolean isMissed) {
    Stream.of(0, 2).forEach(baseOffset -> disk.lose(segment(baseOffset)));
    if (isLost) {
      disk.lose(LogFileNames.file(DIRECTORY, 4, LogFileNames.PRODUCER_SNAPSHOT));
    }

    openOffloadedUpToOffset4(logStartOffset);

    assertThat(closed(0).health().lacksSnapshot()).isEqualTo(isMissed);
  }

  private void openOffloadedUpToOffset4(long logStartOffset) {
    config = config.with(TopicSettings.REMOTE_STORAGE_ENABLE, true);
    openWith(
        new LogManifest(
            logStartOffset,
            4,
            END,
            0,
            manifest.epochs(),
            manifest.segments().subList(2, 3),
            List.of(),
            LogManifest.NO_REPLAY));
  }

  private static LogManifest unsealed(long start, long flushedOffset, List<Long> damaged) {
    return new LogManifest(
        start, start, flushedOffset, 0, List.of(), List.of(), damaged, LogManifest.NO_REPLAY);
  }

  private LogManifest manifest(long flushedOffset, int sealed) {
    return new LogManifest(
        0,
        0,
        flushedOffset,
        0,
        List.of(),
        manifest.segments().subList(0, sealed),
        List.of(),
        LogManifest.NO_REPLAY);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anOldCopyOfAMergedSegmentIsSetAside(boolean isManifestLost) throws IOException {
    byte[] first = disk.content(segment(0));
    byte[] second = disk.content(segment(2));
    byte[] merged =
        ByteBuffer.allocate(first.length + second.length).put(first).put(second).array();
    disk.put(segment(0), merged);

    openWith(
        isManifestLost
            ? LogManifest.lost(0)
            : manifest.withSegments(
                List.of(new SealedSegment(0, 4, merged.length, 0), manifest.segments().get(2))));

    assertThat(log.published().segments()).map(Segment::baseOffset).containsExactly(0L, 4L, 6L);
    assertThat(log.integrity().takeAsideDirectories()).hasSize(1);
    assertThat(values(0)).hasSize((int) END);
    assertThat(disk.files())
        .doesNotContain(LogFileNames.file(DIRECTORY, 2, LogFileNames.OFFSET_INDEX));
  }

  @Test
  void anOldCopyOfAnOffloadedSegmentHidesNoRemoteRecords() {
    disk.lose(segment(2));

    openOffloadedUpToOffset4(0);

    assertThat(log.view().localLogStartOffset()).isEqualTo(4);
    assertThat(log.integrity().isSuspect()).isFalse();
  }

  @Test
  void anOldCopyOfAnExpiredSegmentDoesNotPrecedeTheLog() {
    disk.lose(segment(2));

    openOffloadedUpToOffset4(4);

    assertThat(closed(0).baseOffset()).isEqualTo(4);
  }

  @Test
  void theLossOfAnUnsealedSegmentIsFoundAtEachStart() {
    disk.lose(segment(2));
    for (int start = 0; start < 2; start++) {
      log = open(OpenState.UNKNOWN.with(manifest(4, 1), 0));

      assertThat(log.integrity().damage()).containsExactly(new OffsetRange(2, 4));
      disk.killProcess();
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void theMissingEndOfADamagedSegmentDoesNotBecomeAGap(int batches) throws IOException {
    config = config.with(TopicSettings.CLEANUP_POLICY, List.of("compact"));
    int bytes = batches * disk.content(segment(0)).length / 2;
    disk.put(segment(0), Arrays.copyOf(disk.content(segment(0)), bytes));
    List<SealedSegment> sealed = new ArrayList<>(manifest.segments());
    sealed.set(0, new SealedSegment(0, 2, bytes, Segment.UNKNOWN_CHECKSUM));

    openWith(
        new LogManifest(
            0, 0, END, 0, manifest.epochs(), sealed, List.of(0L), LogManifest.NO_REPLAY));

    assertThat(log.integrity().damage()).containsExactly(new OffsetRange(batches, 2));
    assertThat(closed(0).isSizeKnown()).isFalse();
  }

  @Test
  void theLossOfUnflushedSegmentsDoesNotMoveTheLogStart() {
    Stream.of(0, 2, 4).forEach(baseOffset -> disk.lose(segment(baseOffset)));
    disk.put(segment(6), new byte[0]);
    LogManifest unflushed =
        new LogManifest(0, 0, 0, 0, manifest.epochs(), List.of(), List.of(), LogManifest.NO_REPLAY);

    log = open(new OpenState(false, 0, 0, 6).with(unflushed, 0));

    assertThat(log.logStartOffset()).isZero();
    assertThat(log.integrity().lostEnd()).isEqualTo(new OffsetRange(0, 6));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anOldCopyHidesNoRemoteRecordsIfItIsEmptyOrTheNextSegmentIsLost(boolean isEmpty) {
    disk.lose(segment(2));
    if (isEmpty) {
      disk.put(segment(0), new byte[0]);
    } else {
      disk.lose(segment(4));
    }

    openOffloadedUpToOffset4(0);

    assertThat(log.view().localLogStartOffset()).isEqualTo(4);
  }

  @Test
  void allOldCopiesBeforeAGapAreSetAside() {
    config = config.with(TopicSettings.REMOTE_STORAGE_ENABLE, true);
    disk.lose(segment(4));

    openWith(
        new LogManifest(
            0, 6, END, 0, manifest.epochs(), List.of(), List.of(), LogManifest.NO_REPLAY));

    assertThat(log.view().localLogStartOffset()).isEqualTo(6);
  }

  @Test
  void anOldCopyOfATruncatedSegmentIsSetAside() throws IOException {
    disk.put(segment(4), OldMessages.join(disk.content(segment(4)), disk.content(segment(6))));

    openWith(manifest(END, 2));

    assertThat(log.published().segments()).map(Segment::baseOffset).containsExactly(0L, 2L, 4L);
    assertThat(values(0)).hasSize((int) END);
  }

  @ParameterizedTest
  @CsvSource({"2, 7", "4, 6"})
  void aSegmentAtAJournaledBoundaryStaysAlthoughTheOneBeforeHasItsBatches(
      long earlier, long flushedOffset) throws IOException {
    disk.put(
        segment(earlier),
        OldMessages.join(disk.content(segment(earlier)), disk.content(segment(earlier + 2))));

    openWith(manifest(flushedOffset, 2));

    assertThat(log.published().segments()).map(Segment::baseOffset).contains(earlier + 2);
  }

  @Test
  void aDamagedSegmentWithTheLogStartStays() throws IOException {
    disk.lose(segment(0));
    disk.corrupt(segment(2), RecordBatch.LENGTH_AT);

    openWith(unsealed(3, END, List.of(2L)));

    assertThat(closed(0).baseOffset()).isEqualTo(2);
    assertThat(disk.content(segment(2))).isNotEmpty();
  }

  @ParameterizedTest
  @CsvSource({"false, 10, false", "true, 0, false", "true, 10, true"})
  void aGapIsDoubtedIfADamagedSegmentHadMoreBytesThanItsBatchesExplain(
      boolean wasDamaged, int sealedExcess, boolean isDamaged) throws IOException {
    config = config.with(TopicSettings.CLEANUP_POLICY, List.of("compact"));
    byte[] both = disk.content(segment(0));
    int bytes = both.length / 2;
    disk.put(segment(0), Arrays.copyOfRange(both, bytes, both.length + 20));
    List<SealedSegment> sealed = new ArrayList<>(manifest.segments());
    sealed.set(0, new SealedSegment(0, 2, bytes + sealedExcess, Segment.UNKNOWN_CHECKSUM));
    List<Long> damaged = wasDamaged ? List.of(0L) : List.of();

    openWith(
        new LogManifest(0, 0, END, 0, manifest.epochs(), sealed, damaged, LogManifest.NO_REPLAY));

    assertThat(log.integrity().damage()).hasSize(isDamaged ? 1 : 0);
  }

  @Test
  void aSealedSegmentDoesNotBecomeTheActiveOne() {
    disk.lose(segment(6));

    openWith(manifest);

    assertThat(log.published().segments()).map(Segment::baseOffset).endsWith(4L, 6L);
    assertNoFileStaysOpen();
  }

  /** The backup was taken while the second segment was the active one. */
  @Test
  void theEndOfABackupWithinAMergedSegmentIsNoGap() throws IOException {
    config = config.with(TopicSettings.CLEANUP_POLICY, List.of("compact"));
    byte[] second = disk.content(segment(2));
    disk.put(segment(2), Arrays.copyOf(second, second.length / 2));

    openWith(
        manifest.withSegments(
            List.of(new SealedSegment(0, 4, 2 * second.length, 0), manifest.segments().get(2))));

    assertThat(log.integrity().damage()).containsExactly(new OffsetRange(3, 4));
  }

  @Test
  void aMissingSegmentOfOurOwnCompactedLogIsNoGapAfterTheJournalIsLost() {
    config = config.with(TopicSettings.CLEANUP_POLICY, List.of("compact"));
    log.integrity().journaled(manifest.withGeneration(1));
    disk.lose(segment(2));

    openWith(LogManifest.lost(0));

    assertThat(log.integrity().damage()).containsExactly(new OffsetRange(2, 4));
  }

  @Test
  void aMissingSegmentOfACopiedCompactedLogIsNoGapAfterTheJournalIsLost() {
    config = config.with(TopicSettings.CLEANUP_POLICY, List.of("compact"));
    log.integrity().journaled(manifest.withGeneration(1));
    disk.put(LogFileNames.file(DIRECTORY, 6, GapMark.SUFFIX), new byte[0]);
    disk.lose(segment(2));

    openWith(LogManifest.lost(0));

    assertThat(log.integrity().damage()).containsExactly(new OffsetRange(2, 4));
  }

  /** A comparison of the logs would make the other replicas delete what is before its start. */
  @Test
  void aLogDoesNotStartLaterBecauseAllEvidenceOfItsStartIsLost() {
    disk.lose(segment(0));
    disk.lose(DIRECTORY.resolve(LogFileNames.LEADER_EPOCHS));

    openWith(LogManifest.lost(0));

    assertThat(log.view().logStartOffset()).isZero();
    assertThat(log.integrity().damage()).containsExactly(new OffsetRange(0, 2));
  }

  /** Readers would look for these records in the tier, which has only the earlier ones. */
  @Test
  void aTieredLogMissesItsFirstLocalSegmentEvenIfNothingCountsAsFlushed() {
    Stream.of(0, 2).forEach(baseOffset -> disk.lose(segment(baseOffset)));
    config = config.with(TopicSettings.REMOTE_STORAGE_ENABLE, true);

    openWith(
        new LogManifest(
            0, 2, 0, 0, manifest.epochs(), List.of(), List.of(), LogManifest.NO_REPLAY));

    assertThat(log.integrity().damage()).containsExactly(new OffsetRange(2, 4));
  }

  @Test
  void aGapThatKafkaHasLeftIsNoDamageAfterTheJournalIsLost() {
    takeOverWithGap();

    openWith(LogManifest.lost(0));

    assertThat(log.integrity().damage()).isEmpty();
  }

  @Test
  void aMissingSegmentFromAfterATakeoverIsNoGapAfterTheJournalIsLost() {
    takeOverWithGap();
    openWith(manifest);
    log.roll();
    fill(2);
    log.roll();
    log.close();
    disk.lose(segment(END));

    log = open(new OpenState(true, END + 2, 0, END + 2).with(LogManifest.lost(0), 0));

    assertThat(log.integrity().damage()).containsExactly(new OffsetRange(END, END + 2));
  }

  @Test
  void theEmptyFileOfAMissingSegmentIsNoGapAfterTheJournalIsLost() {
    config = config.with(TopicSettings.CLEANUP_POLICY, List.of("compact"));
    disk.put(segment(2), new byte[0]);

    openWith(LogManifest.lost(0));

    assertThat(log.integrity().damage()).containsExactly(new OffsetRange(2, 4));
  }

  @Test
  void misdirectedBatchesDoNotContinueASegmentThatWasEmptyAtACleanShutdown() throws IOException {
    openWith(manifest);
    log.roll();
    log.close();
    manifest = log.integrity().manifest();
    ByteBuffer content = ByteBuffer.allocate(1_000).position(100);
    content.put(TestBatches.placed(80, 0, NOW_MS, "a")).put(TestBatches.placed(81, 0, NOW_MS, "b"));
    byte[] bytes = Arrays.copyOf(content.array(), content.position());
    Arrays.fill(bytes, 0, 100, (byte) 0x55);
    disk.put(segment(END), bytes);

    openWith(manifest);

    assertThat(log.view().logEndOffset()).isEqualTo(END);
  }

  /** No replica could repair the offsets in between, and no follower could pass them. */
  @Test
  void misdirectedBatchesDoNotContinueALogThatWasClosedCleanly() throws IOException {
    ByteBuffer content = ByteBuffer.allocate(1_000).put(disk.content(segment(6)));
    content.put(TestBatches.placed(80, 0, NOW_MS, "a")).put(TestBatches.placed(81, 0, NOW_MS, "b"));
    disk.put(segment(6), Arrays.copyOf(content.array(), content.position()));
    disk.corrupt(segment(6), RecordBatch.MAGIC_AT);

    openWith(manifest);

    assertThat(log.integrity().isShort()).as("the clean mark may be an old copy").isTrue();
    assertThat(log.view().logEndOffset()).isEqualTo(END);
    assertThat(log.integrity().damage()).containsExactly(new OffsetRange(6, END));
  }

  /** A follower that ends below the mark gives up its log, which may be the last intact one. */
  @Test
  void aDerivedPurgeMarkEndsWithTheDamage() throws IOException {
    config = config.with(TopicSettings.CLEANUP_POLICY, List.of("compact"));
    log = open(new OpenState(true, END, 0, END));
    fill(3);
    disk.corrupt(segment(6), RecordBatch.HEADER_BYTES);
    disk.killProcess();

    log = open(new OpenState(false, 0, 0, END));

    assertThat(log.integrity().damage()).containsExactly(new OffsetRange(6, END));
    assertThat(log.view().purgeMark().offset()).isEqualTo(END);
  }

  @Test
  void aRepairedSegmentLacksNothing() {
    openWith(unsealed(0, END, List.of(2L)));

    assertThat(closed(1).isSizeKnown()).isTrue();
    assertThat(log.integrity().damage()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "compact, 9, 5, 3, 0",
    "compact, 7, 5, 3, 7",
    "delete,  9, 5, 3, 7",
    "compact, 9, 0, 3, 7",
    "compact, 9, 5, 0, 7"
  })
  void anOldCopyOfACompactedLogMayEndWithRecordsThatALaterEpochHasReplaced(
      String policy, long checkpoint, long generation, int laterEpoch, long highWatermark) {
    config = config.with(TopicSettings.CLEANUP_POLICY, List.of(policy));
    List<OffsetAndEpoch> epochs =
        List.of(new OffsetAndEpoch(0, 0), new OffsetAndEpoch(END, laterEpoch));
    LogManifest newer =
        new LogManifest(
            0, 0, END, 0, epochs, manifest.segments(), List.of(), LogManifest.NO_REPLAY);

    log = open(new OpenState(true, END, 0, checkpoint).with(newer.withGeneration(generation), 3));

    assertThat(log.highWatermark()).isEqualTo(highWatermark);
  }

  @Test
  void withoutItsEpochFileALogBeginsWhereTheManifestSays() {
    disk.lose(segment(0));
    disk.lose(DIRECTORY.resolve(LogFileNames.LEADER_EPOCHS));

    openWith(unsealed(2, 2, List.of()));

    assertThat(closed(0).baseOffset()).isEqualTo(2);
  }

  @Test
  void theSnapshotBeforeADamagedSegmentStays() {
    config = config.with(TopicSettings.REMOTE_STORAGE_ENABLE, true);
    Stream.of(0, 2).forEach(baseOffset -> disk.lose(segment(baseOffset)));

    openWith(new LogManifest(0, 4, END, 0, manifest.epochs(), List.of(), List.of(), 4));

    assertThat(closed(0).health().lacksSnapshot()).isFalse();
  }

  /** Kafka has compacted the second segment away. */
  private void takeOverWithGap() {
    config = config.with(TopicSettings.CLEANUP_POLICY, List.of("compact"));
    disk.lose(segment(2));
    disk.put(
        DIRECTORY.resolve(LogFileNames.PARTITION_METADATA),
        ("version: 0\ntopic_id: " + ID.topicId() + "\n").getBytes(StandardCharsets.UTF_8));
    openWith(LogManifest.EMPTY);
    log.close();
    manifest = log.integrity().manifest().withGeneration(1);
    log.integrity().journaled(manifest);
  }

  private void openWith(LogManifest journaled) {
    log = open(new OpenState(true, END, 0, END).with(journaled, 0));
  }

  private void assertNoFileStaysOpen() {
    log.close();
    assertThat(disk.openFiles()).isZero();
  }

  private Segment closed(int index) {
    return log.published().segments().get(index);
  }

  private static Path segment(long baseOffset) {
    return LogFileNames.file(DIRECTORY, baseOffset, LogFileNames.LOG);
  }
}
