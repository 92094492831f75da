package dev.ritsem.broker.log.repair;

import static dev.ritsem.testing.OldMessages.join;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.OffsetRange;
import dev.ritsem.broker.log.Log;
import dev.ritsem.broker.log.LogFixture;
import dev.ritsem.broker.log.LogWork;
import dev.ritsem.broker.log.TestBatches;
import dev.ritsem.broker.log.config.TopicSettings;
import dev.ritsem.broker.log.disk.LogFileNames;
import dev.ritsem.broker.log.disk.LogIoException;
import dev.ritsem.broker.log.manifest.OpenState;
import dev.ritsem.broker.log.manifest.SealedSegment;
import dev.ritsem.broker.log.recovery.PurgeMarkFile;
import dev.ritsem.broker.log.segment.Damage;
import dev.ritsem.broker.log.segment.GapMark;
import dev.ritsem.broker.log.segment.Segment;
import dev.ritsem.wire.record.BatchBuilder;
import dev.ritsem.wire.record.Compression;
import dev.ritsem.wire.record.ControlRecordType;
import dev.ritsem.wire.record.RecordBatch;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.StringJoiner;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A closed segment with five batches of two records each, and the patches for its damage. */
class SegmentPatchTest extends LogFixture {
  private static final Path SEGMENT = LogFileNames.file(DIRECTORY, 0, LogFileNames.LOG);
  private static final Path INDEX = LogFileNames.file(DIRECTORY, 0, LogFileNames.OFFSET_INDEX);
  private static final Path TIME_INDEX = LogFileNames.file(DIRECTORY, 0, LogFileNames.TIME_INDEX);
  private static final int VALUE_BYTES = 10;
  private static final int BATCH_BYTES = batch(0).length;

  @BeforeEach
  void writeTheSegment() {
    for (int i = 0; i < 5; i++) {
      log.appendAsLeader(TestBatches.validated(ByteBuffer.wrap(batch(0)), NOW_MS), 0);
    }
    log.roll();
    append("active");
    log.flush();
  }

  @Test
  void aPatchCollectsTheDamagedBatchesInSteps() throws IOException {
    SegmentPatch patch = damage(2, 4);

    assertThat(add(patch, batch(2))).isTrue();
    assertThat(add(patch, batch(2))).isFalse();
    assertThat(patch.missing()).isEqualTo(new OffsetRange(4, 6));
    assertThat(patch.mayBeCompactedLess()).isTrue();

    assertThat(add(patch, batch(4), batch(6))).isTrue();
    assertThat(patch.isComplete()).isTrue();
    assertThat(patch.sizeInBytes()).isEqualTo(2 * BATCH_BYTES);
    assertThat(patch.mayBeCompactedLess()).isFalse();
    assertThat(patch.fits()).isTrue();
  }

  @Test
  void aRepairWhoseFlushFailsIsWrittenAgain() throws IOException {
    byte[] intact = segmentBytes();
    SegmentPatch patch = damage(2);
    add(patch, batch(2));
    disk.failNextFlush(SEGMENT::equals);
    assertThatThrownBy(() -> apply(patch)).isInstanceOf(LogIoException.class);

    killAndReopen();

    assertThat(disk.durableCopy().content(SEGMENT)).isEqualTo(intact);
  }

  @ParameterizedTest
  @ValueSource(
      ints = {RecordBatch.PARTITION_LEADER_EPOCH_AT, RecordBatch.MAGIC_AT, RecordBatch.CRC_AT})
  void aDamagedCopyIsRefused(int position) throws IOException {
    byte[] copy = batch(2);
    copy[position] ^= 1;

    assertThat(add(damage(2), copy)).isFalse();
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 3})
  void aBatchThatReachesBeyondTheDamageIsRefused(long baseOffset) throws IOException {
    assertThat(add(damage(2), batch(baseOffset))).isFalse();
  }

  @Test
  void deletedRecordsAreNotNeeded() throws IOException {
    log.deleteRecordsBefore(4);
    SegmentPatch patch = damage(2, 4);

    assertThat(add(patch, batch(2))).isFalse();
    assertThat(add(patch, batch(4))).isTrue();
    assertThat(patch.isComplete()).isTrue();
    assertThat(patch.sizeInBytes()).isEqualTo(BATCH_BYTES);
  }

  @ParameterizedTest
  @CsvSource({"4, 6", "2, 8"})
  void aCopyWithAGapCompletesAPatchThatDoesNotFit(long first, long second) throws IOException {
    SegmentPatch patch = damage(2, 4);

    assertThat(add(patch, batch(first), batch(second))).isTrue();
    assertThat(patch.isComplete()).isTrue();
    assertThat(patch.fits()).isFalse();
  }

  @ParameterizedTest
  @CsvSource({"delete, -1, true", "delete, 1, false", "compact, -1, false", "compact, 0, true"})
  void onlyALogWithoutCompactionTakesASmallerPatch(String policy, int change, boolean fits)
      throws IOException {
    log.reconfigure(config.with(TopicSettings.CLEANUP_POLICY, List.of(policy)));
    SegmentPatch patch = damage(2);
    add(patch, batch(2, VALUE_BYTES + change));

    assertThat(patch.fits()).isEqualTo(fits);
    assertThat(patch.mayBeCompactedLess()).isEqualTo(change > 0);
  }

  @ParameterizedTest
  @ValueSource(ints = {VALUE_BYTES, 1})
  void aRepairIsDurableAndLeavesNoOutdatedIndex(int valueBytes) throws IOException {
    SegmentPatch patch = damage(2);
    byte[] repaired = join(batch(0), batch(2, valueBytes), batch(4), batch(6), batch(8));
    add(patch, batch(2, valueBytes));
    apply(patch);
    disk.undoUnforcedNames();

    assertThat(disk.durableCopy().content(SEGMENT)).isEqualTo(repaired);
    assertThat(disk.files())
        .doesNotContain(INDEX, TIME_INDEX, LogFileNames.file(DIRECTORY, 0, LogFileNames.REPLAY))
        .noneMatch(SegmentPatchTest::isTemporary);
  }

  @Test
  void theIndexesAreGoneForGoodBeforeTheSegmentChanges() throws IOException {
    SegmentPatch patch = damage(2);
    add(patch, batch(2));
    log.close();
    byte[] damaged = disk.content(SEGMENT);
    disk.beforeChange(() -> {
      if (!Arrays.equals(damaged, segmentBytes())) {
        throw new UncheckedIOException(new IOException("power loss"));
      }
    });

    assertThatThrownBy(patch::apply).hasRootCauseMessage("power loss");
    disk.undoUnforcedNames();
    assertThat(disk.files()).doesNotContain(INDEX, TIME_INDEX);
  }

  @ParameterizedTest
  @CsvSource({"10, 0", "1, 1"})
  void damagedBytesAreSetAsideUnlessThePatchHasTheirSize(int valueBytes, int copies)
      throws IOException {
    SegmentPatch patch = damage(2);
    byte[] damaged = Arrays.copyOfRange(disk.content(SEGMENT), BATCH_BYTES, 2 * BATCH_BYTES);
    add(patch, batch(2, valueBytes));
    apply(patch);

    List<byte[]> aside = new ArrayList<>();
    for (Path file : disk.files()) {
      if (!file.startsWith(DIRECTORY) && file.toString().endsWith(LogFileNames.LOG)) {
        aside.add(disk.content(file));
      }
    }
    assertThat(aside).hasSize(copies).allMatch(bytes -> Arrays.equals(bytes, damaged));
  }

  @Test
  void anEmptyBatchStandsForAGapAtTheEndOfAPatch() throws IOException {
    SegmentPatch patch = damage(2, 4);
    add(patch, batch(2), batch(6));
    assertThat(patch.isComplete()).isTrue();
    apply(patch);

    ByteBuffer content = ByteBuffer.wrap(disk.content(SEGMENT));
    RecordBatch empty = RecordBatch.at(content, 2 * BATCH_BYTES);
    assertThat(empty.isEmpty() && empty.hasValidCrc()).isTrue();
    assertThat(List.of(empty.baseOffset(), empty.nextOffset())).containsExactly(4L, 6L);
    assertThat(content.position(2 * BATCH_BYTES + empty.sizeInBytes()))
        .isEqualTo(ByteBuffer.wrap(join(batch(6), batch(8))));
  }

  @ParameterizedTest
  @CsvSource({"0, 2, true", "8, 10, true", "0, 10, false"})
  void aSegmentKeepsItsChecksumUnlessAllOfItIsReplaced(long from, long to, boolean keeps)
      throws IOException {
    long[] offsets =
        LongStream.iterate(from, offset -> offset < to, offset -> offset + 2).toArray();
    Segment segment = log.published().segments().get(0);
    SegmentPatch patch = damage(offsets);
    LongStream.of(offsets).forEach(offset -> add(patch, batch(offset)));
    apply(patch);

    assertThat(segment.checksum() != Segment.UNKNOWN_CHECKSUM).isEqualTo(keeps);
  }

  @Test
  void aBatchBetweenDamagedOnesIsUsedOnceTheBatchBeforeItIsRepaired() throws IOException {
    damage(2, 6);
    SegmentPatch patch = patchOf(2, 8);
    assertThat(patch.readEnclosed().remaining()).isZero();

    add(patch, batch(2));
    ByteBuffer enclosed = patch.readEnclosed();
    assertThat(enclosed).isEqualTo(ByteBuffer.wrap(batch(4)));

    patch.add(enclosed);
    assertThat(patch.readEnclosed().remaining()).isZero();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aRepairAtTheLogEndKeepsTheBatchThatItConfirms(boolean isClean) throws IOException {
    Path last = LogFileNames.file(DIRECTORY, 11, LogFileNames.LOG);
    log.close();
    // The last batch pretends to be the committed one, and nothing confirms the one before it.
    disk.put(last, join(batch(11), batch(13), batch(11)));
    disk.corrupt(last, RecordBatch.RECORDS_COUNT_AT);
    log = open(new OpenState(false, 11, 0, 13));
    assertThat(log.integrity().damage()).containsExactly(new OffsetRange(11, 13));

    SegmentPatch patch = SegmentPatch.forDamageOf(log).get(0);
    add(patch, batch(11));
    apply(patch);
    disk.restore(disk.durableCopy());
    log = open(new OpenState(isClean, 13, 0, 13));

    assertThat(log.integrity().damage()).isEmpty();
    assertThat(log.view().read(13, 1_000, true, 15).records().toByteBuffer())
        .isEqualTo(ByteBuffer.wrap(batch(13)));
    assertThat(log.view().logEndOffset()).isEqualTo(15);
  }

  @Test
  void aPatchWithoutTheDeletedBatchesConfirmsNoPosition() throws IOException {
    log.deleteRecordsBefore(4);
    disk.put(SEGMENT, join(batch(0), batch(2), batch(6), batch(6), batch(8)));
    SegmentPatch patch = patchOf(2, 8);

    add(patch, batch(4));

    assertThat(patch.readEnclosed().remaining()).isZero();
  }

  @ParameterizedTest
  @CsvSource({"true, -1, true", "true, 5, false", "false, -1, false"})
  void aMarkerWithoutATimestampStandsForAnAcceptedLoss(
      boolean isMarker, long timestampMs, boolean isLoss) {
    ByteBuffer copy =
        isMarker
            ? BatchBuilder.endTransaction(ControlRecordType.ABORT, 0, 7, (short) 0, timestampMs)
            : TestBatches.placed(2, 0, timestampMs, "a");
    RecordBatch.at(copy, copy.position()).assign(2, 0);
    SegmentPatch patch = patchOf(2, 4);

    assertThat(patch.add(copy)).isTrue();
    assertThat(patch.copiesLoss()).isEqualTo(isLoss);
  }

  @Test
  void aSegmentKeepsItsChecksumIfItSuppliesEnclosedBatchesItself() {
    Segment segment = log.published().segments().get(0);
    SegmentPatch patch = patchOf(0, 10);
    add(patch, batch(0));
    while (!patch.isComplete()) {
      assertThat(patch.add(patch.readEnclosed())).isTrue();
    }

    apply(patch);

    assertThat(segment.checksum()).isNotEqualTo(Segment.UNKNOWN_CHECKSUM);
  }

  @Test
  void anIncompletePatchRepairsTheRangeBeforeAnEnclosedBatch() throws IOException {
    damage(2, 6);
    SegmentPatch patch = patchOf(2, 8);
    add(patch, batch(2));
    patch.add(patch.readEnclosed());

    patch.endAtEnclosed();

    assertThat(patch.isComplete() && patch.fits()).isTrue();
    assertThat(patch.offsets()).isEqualTo(new OffsetRange(2, 4));
    apply(patch);
    assertThat(segmentBytes())
        .hasSize(5 * BATCH_BYTES)
        .startsWith(join(batch(0), batch(2), batch(4)));
  }

  @Test
  void aSegmentThatIsGoneEnclosesNoBatch() {
    SegmentPatch patch = patchOf(2, 8);
    disk.lose(SEGMENT);
    add(patch, batch(2), batch(4));

    assertThat(patch.readEnclosed().remaining()).isZero();
    assertThat(add(patch, batch(6))).isTrue();
  }

  @Test
  void aSegmentThatIsGoneConfirmsNoGap() {
    SegmentPatch patch = patchOf(new Damage(new OffsetRange(2, 6), BATCH_BYTES, 2 * BATCH_BYTES));
    disk.lose(SEGMENT);
    add(patch, batch(2));

    assertThat(patch.isComplete()).isFalse();
  }

  @ParameterizedTest
  @CsvSource({"0, true", "1, false"})
  void aPatchDoesNotExceedTheLargestSegmentSize(int moreBytes, boolean isAdded) throws IOException {
    SegmentPatch patch = damage(2, 4);
    log.published().segments().get(0).setSizeInBytes(Integer.MAX_VALUE);
    add(patch, batch(2));

    assertThat(add(patch, batch(4, VALUE_BYTES + moreBytes))).isEqualTo(isAdded);
  }

  @ParameterizedTest
  @CsvSource({"2, 1, 2 0", "3, 1, 0", "3, 2, 2 2"})
  void anAcceptedLossKeepsTheCollectedBatchesUnlessTheyMayHavePurgedValues(
      long purgedBefore, int collected, String recordCounts) throws IOException {
    log.close();
    disk.put(DIRECTORY.resolve(purgedBefore + "-1" + PurgeMarkFile.SUFFIX), new byte[0]);
    log = open(new OpenState(true, 11, 0, 11).with(log.integrity().manifest(), 0));
    SegmentPatch patch = damage(2, 4);
    IntStream.rangeClosed(1, collected).forEach(i -> add(patch, batch(2L * i)));

    StringJoiner counts = new StringJoiner(" ");
    new DamageDiscard(log)
        .of(List.of(patch))
        .get(0)
        .forEachBatch(batch -> counts.add(String.valueOf(batch.recordsCount())));

    assertThat(counts).hasToString(recordCounts);
  }

  @Test
  void theGapsOfADiscardedCopyDoNotMarkTheLog() throws IOException {
    log.close();
    disk.put(DIRECTORY.resolve("9-1" + PurgeMarkFile.SUFFIX), new byte[0]);
    log = open(new OpenState(true, 11, 0, 11).with(log.integrity().manifest(), 0));
    SegmentPatch patch = damage(2, 4, 6);
    add(patch, batch(4));

    apply(new DamageDiscard(log).of(List.of(patch)).get(0));

    assertThat(disk.files()).noneMatch(file -> file.toString().endsWith(GapMark.SUFFIX));
  }

  @Test
  void aSegmentThatARepairHasShortenedIsNotTakenForACutOne() throws IOException {
    log.deleteRecordsBefore(8);
    disk.corrupt(SEGMENT, RecordBatch.MAGIC_AT);
    SegmentPatch patch = damage(6, 8);
    add(patch, batch(8));
    apply(patch);

    log = open(new OpenState(true, 11, 8, 11).with(log.integrity().manifest(), 0));

    assertThat(log.integrity().damage()).isEmpty();
  }

  @Test
  void aSegmentKeepsItsSizeAndChecksumWhenAppendedBytesAreRemoved() throws IOException {
    List<SealedSegment> sealed = log.integrity().manifest().segments();
    disk.put(SEGMENT, Arrays.copyOf(segmentBytes(), 5 * BATCH_BYTES + 7));
    damage();
    SegmentPatch patch = damage();
    assertThat(log.integrity().damage()).hasSize(1);

    apply(patch);

    assertThat(log.integrity().manifest().segments()).isEqualTo(sealed);
  }

  @Test
  void aPatchWithoutDeletedRecordsWaitsUntilTheDeletionIsJournaled() throws IOException {
    log.integrity().journaled(log.integrity().manifest());
    log.deleteRecordsBefore(4);
    SegmentPatch patch = damage(2, 4);
    add(patch, batch(4));
    assertThat(patch.isCurrent(log)).isFalse();

    log.integrity().journaled(log.integrity().manifest());

    assertThat(patch.isCurrent(log)).isTrue();
  }

  @Test
  void theManifestHasTheNewSizeOfASegmentAndNotItsOldChecksum() throws IOException {
    SegmentPatch patch = damage(2);
    add(patch, batch(2, 1));

    apply(patch);

    assertThat(log.integrity().manifest().segments())
        .containsExactly(new SealedSegment(0, 10, segmentBytes().length, Segment.UNKNOWN_CHECKSUM));
  }

  @Test
  void aPatchIsCurrentWhileItsLogHasTheDamage() throws IOException {
    SegmentPatch patch = damage(2);
    assertThat(patch.isCurrent(log)).isTrue();
    assertThat(
            patch.isCurrent(Log.open(disk.copy(), DIRECTORY, ID, config, clock, OpenState.UNKNOWN)))
        .isFalse();

    damage(4);
    assertThat(patch.isCurrent(log)).isFalse();
  }

  @Test
  void anAbandonedPatchLeavesNoFile() throws IOException {
    SegmentPatch patch = damage(2);
    add(patch, batch(2));
    patch.abandon();

    assertThat(disk.files()).noneMatch(SegmentPatchTest::isTemporary);
  }

  /** Damages the batches at these offsets, and returns the patch of the first damaged range. */
  private SegmentPatch damage(long... baseOffsets) throws IOException {
    for (long offset : baseOffsets) {
      disk.corrupt(SEGMENT, (int) offset / 2 * BATCH_BYTES + RecordBatch.HEADER_BYTES + 3);
    }
    LogVerification verification = LogVerification.of(log, /* suspectOnly= */ false);
    LogWork.Step step;
    do {
      step = verification.step();
    } while (step instanceof LogWork.More);
    return SegmentPatch.forDamageOf(log).get(0);
  }

  private SegmentPatch patchOf(int from, int to) {
    return patchOf(
        new Damage(new OffsetRange(from, to), from / 2 * BATCH_BYTES, to / 2 * BATCH_BYTES));
  }

  private SegmentPatch patchOf(Damage damage) {
    return new SegmentPatch(disk, log, log.published(), log.published().segments().get(0), damage);
  }

  private byte[] segmentBytes() {
    try {
      return disk.content(SEGMENT);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void apply(SegmentPatch patch) {
    new LogRepair.Patch(List.of(patch)).run(log);
  }

  private static boolean add(SegmentPatch patch, byte[]... batches) {
    return patch.add(ByteBuffer.wrap(join(batches)));
  }

  private static boolean isTemporary(Path file) {
    return file.toString().endsWith(LogFileNames.TEMPORARY);
  }

  private static byte[] batch(long baseOffset) {
    return batch(baseOffset, VALUE_BYTES);
  }

  private static byte[] batch(long baseOffset, int valueBytes) {
    try (BatchBuilder builder = new BatchBuilder(Compression.NONE)) {
      for (int i = 0; i < 2; i++) {
        builder.append(NOW_MS, null, ByteBuffer.allocate(valueBytes), List.of());
      }
      ByteBuffer built = builder.build();
      byte[] bytes = new byte[built.remaining()];
      built.get(bytes);
      RecordBatch.at(ByteBuffer.wrap(bytes), 0).assign(baseOffset, 0);
      return bytes;
    }
  }
}
