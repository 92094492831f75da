package dev.ritsem.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.log.config.TopicSettings;
import dev.ritsem.log.disk.BrokenLogException;
import dev.ritsem.log.disk.Disk;
import dev.ritsem.log.disk.LogFileNames;
import dev.ritsem.model.ErrorCode;
import dev.ritsem.model.OffsetAndEpoch;
import dev.ritsem.model.OffsetRange;
import dev.ritsem.model.WireException;
import dev.ritsem.record.BatchBuilder;
import dev.ritsem.record.BatchIterator;
import dev.ritsem.record.ControlRecordType;
import dev.ritsem.record.LogRecord;
import dev.ritsem.record.RecordBatch;
import dev.ritsem.record.RecordsSlice;
import dev.ritsem.testing.ForgedHeaders;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A log whose segment files are damaged, cut or lost, and its repair from an intact twin. */
class LogDamageTest extends LogFixture {
  private static final int RECORDS = 40;

  private final SimulatedDisk twinDisk = new SimulatedDisk();
  private final Log twin = Log.open(twinDisk, DIRECTORY, ID, config, clock, OpenState.UNKNOWN);
  private final List<String> written = new ArrayList<>();

  @BeforeEach
  void appendInThreeEpochs() {
    disk.stampWith(clock::nowMs);
    for (int i = 0; i < RECORDS; i++) {
      written.add("value-" + i);
      for (Log copy : List.of(log, twin)) {
        copy.appendAsLeader(TestBatches.of(NOW_MS, written.get(i)), i / 15);
        copy.advanceHighWatermark(Long.MAX_VALUE);
      }
    }
    log.flush();
    clock.advanceMs(2_000);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("no-mutants")
  void everyFlippedBitIsFoundAndRepaired(boolean whileClosed) throws IOException {
    for (Path segment : segments()) {
      byte[] intact = disk.content(segment);
      // Each byte of two batches, which include all header fields; a sample of the others.
      for (int position = 0;
          position < intact.length;
          position += position < 75 || position > intact.length - 80 ? 1 : 31) {
        byte[] damaged = intact.clone();
        damaged[position] ^= (byte) (1 << (position % Byte.SIZE));
        if (whileClosed) {
          restart(() -> disk.put(segment, damaged));
        } else {
          restart(() -> {});
          disk.put(segment, damaged);
        }

        assertThat(readUntilError()).as("%s at %d", segment, position).isLessThan(RECORDS);
        assertThat(damagedOffsets())
            .as("%s at %d", segment, position)
            .isBetween(log.integrity().isShort() ? 0L : 1L, 2L);
        repair();

        assertThat(disk.content(segment)).as("%s at %d", segment, position).isEqualTo(intact);
        assertThat(readUntilError()).isEqualTo(RECORDS);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void aMissingSegmentIsAGapThatNoReaderPasses(int index) throws IOException {
    Path segment = segments().get(index);
    long baseOffset = log.published().segments().get(index).baseOffset();
    long endOffset = log.published().endOffsetOf(index);

    restart(() -> disk.lose(segment));

    assertThat(log.view().logStartOffset()).isZero();
    assertThat(log.integrity().damage()).containsExactly(new OffsetRange(baseOffset, endOffset));
    assertThat(readUntilError()).isEqualTo(baseOffset);
    assertThat(values(endOffset)).isEqualTo(written.subList((int) endOffset, RECORDS));

    restart(() -> {});
    assertThat(log.integrity().damage()).as("it is not forgotten").hasSize(1);
    repair();
    assertThat(disk.content(segment)).isEqualTo(twinDisk.content(segment));
  }

  @Test
  void aMissingFirstSegmentIsNoticedWithAManifestFromBeforeTheFirstFlush() {
    long endOffset = log.published().endOffsetOf(0);
    LogManifest early =
        new LogManifest(
            0,
            0,
            0,
            0,
            List.of(new OffsetAndEpoch(0, 0)),
            List.of(),
            List.of(),
            LogManifest.NO_REPLAY);
    disk.killProcess();
    disk.lose(segments().get(0));
    disk.lose(DIRECTORY.resolve(LogFileNames.LEADER_EPOCHS));

    log = open(new OpenState(false, 0, 0, RECORDS).with(early, 2));

    assertThat(log.view().logStartOffset()).isZero();
    assertThat(log.integrity().damage()).containsExactly(new OffsetRange(0, endOffset));
  }

  @Test
  void aMissingFirstSegmentIsNoticedWithoutAManifest() {
    long endOffset = log.published().endOffsetOf(0);
    log.close();
    disk.lose(segments().get(0));

    log = open(new OpenState(true, RECORDS, 0, RECORDS));

    assertThat(log.view().logStartOffset()).isZero();
    assertThat(log.integrity().damage()).containsExactly(new OffsetRange(0, endOffset));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aLaterSegmentIsMissedWithoutAManifest(boolean keepsEmptyFile) {
    OffsetRange second =
        new OffsetRange(log.published().endOffsetOf(0), log.published().endOffsetOf(1));
    Path segment = segments().get(1);
    log.close();
    disk.lose(segment);
    if (keepsEmptyFile) {
      disk.put(segment, new byte[0]);
    }

    log = open(new OpenState(true, RECORDS, 0, RECORDS));

    assertThat(log.integrity().damage()).containsExactly(second);
    repair();
    assertThat(readUntilError()).isEqualTo(RECORDS);
  }

  @Test
  void aSegmentBehindADamagedOneIsMissedWithoutAManifest() throws IOException {
    log.close();
    disk.corrupt(segments().get(0), RecordBatch.MAGIC_AT);
    disk.lose(segments().get(1));

    log = open(new OpenState(true, RECORDS, 0, RECORDS));

    assertThat(log.integrity().damage()).hasSize(2);
    repair();
    assertThat(readUntilError()).isEqualTo(RECORDS);
  }

  @Test
  void aLostTransactionIndexIsRebuiltAlthoughItsChecksumIsUnreadable() throws IOException {
    log.roll();
    log.appendAsLeader(TestBatches.transactional(7, 0, 0, NOW_MS, 1), 2);
    endTransaction(ControlRecordType.ABORT);
    log.roll();

    restart(
        () -> {
          disk.lose(LogFileNames.file(DIRECTORY, RECORDS, LogFileNames.TRANSACTION_INDEX));
          disk.put(DIRECTORY.resolve(IndexChecksums.FILE_NAME), new byte[3]);
        });

    assertThat(log.view().abortedTransactions(RECORDS, RECORDS + 2)).hasSize(1);
  }

  @Test
  void aSegmentThatDisappearsWhileTheLogIsOpenIsNotOutOfRange() {
    disk.lose(segments().get(1));

    assertThat(readUntilError()).isEqualTo(log.published().endOffsetOf(0));
    repair();
    assertThat(readUntilError()).isEqualTo(RECORDS);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void retentionKeepsACutSegmentForItsRepair(boolean whileClosed) throws IOException {
    Path segment = segments().get(0);
    byte[] cut = Arrays.copyOf(disk.content(segment), 100);
    restart(whileClosed ? () -> disk.put(segment, cut) : () -> {});
    disk.put(segment, cut);

    assertThat(log.applyRetention()).isZero();

    assertThat(readUntilError()).isOne();
    repair();
    assertThat(readUntilError()).isEqualTo(RECORDS);
  }

  @Test
  void aSegmentThatIsCutBetweenTwoBatchesLacksTheRest() throws IOException {
    Path segment = segments().get(1);
    byte[] intact = disk.content(segment);
    int firstBatch = RecordBatch.at(ByteBuffer.wrap(intact), 0).sizeInBytes();

    restart(() -> disk.put(segment, Arrays.copyOf(intact, firstBatch)));

    assertThat(readUntilError()).isEqualTo(log.published().endOffsetOf(0) + 1);
    repair();
    assertThat(disk.content(segment)).isEqualTo(intact);
  }

  @Test
  void aLogWithoutItsLastSegmentIsShortUntilItHasTheRecordsBack() {
    Path last = segments().get(segments().size() - 1);

    restart(() -> disk.lose(last));
    restart(() -> {});

    assertThat(log.integrity().requiredEnd()).isEqualTo(RECORDS);
    repair();
    assertThat(log.integrity().isSuspect()).isFalse();
  }

  @Test
  void aCrashDoesNotCutFlushedRecordsOffAfterDamage() throws IOException {
    LogManifest manifest = log.integrity().manifest();
    disk.killProcess();
    disk.corrupt(segments().get(0), RecordBatch.MAGIC_AT);

    log = open(OpenState.UNKNOWN.with(manifest, 2));

    assertThat(log.view().logEndOffset()).isEqualTo(RECORDS);
    assertThat(log.integrity().damage()).containsExactly(new OffsetRange(0, 1));
  }

  /** The batches are flushed, but no manifest has their epochs yet. */
  @ParameterizedTest
  @ValueSource(ints = {14, 15, RECORDS - 2, RECORDS - 1})
  void aDamagedEpochInAHeaderDoesNotBecomeAnEpochOfTheLog(int offset) throws IOException {
    PublishedView view = log.published();
    Segment segment = view.segments().get(view.floor(offset));
    byte[] bytes = disk.content(segment.file().path());
    for (RecordBatch batch : BatchIterator.over(ByteBuffer.wrap(bytes))) {
      if (batch.baseOffset() == offset) {
        batch.assign(offset, batch.partitionLeaderEpoch() | 2048);
      }
    }
    disk.killProcess();
    disk.put(segment.file().path(), bytes);

    log = open(new OpenState(false, RECORDS, 0, RECORDS).with(LogManifest.EMPTY, 2));

    assertThat(log.view().latestEpoch()).isEqualTo(2);
    assertThat(readUntilError()).isEqualTo(offset);
  }

  @Test
  void aCrashDoesNotCutUnflushedRecordsOffAfterAFlippedBit() throws IOException {
    disk.killProcess();
    disk.corrupt(segments().get(0), RecordBatch.HEADER_BYTES + 3);

    log = open(OpenState.UNKNOWN);

    assertThat(log.view().logEndOffset()).isEqualTo(RECORDS);
    assertThat(log.integrity().damage()).containsExactly(new OffsetRange(0, 1));
    repair();
    assertThat(readUntilError()).isEqualTo(RECORDS);
  }

  @Test
  void zerosInUnflushedRecordsAreDamageOnlyBelowTheHighWatermark() throws IOException {
    byte[] zeroed = disk.content(segments().get(0));
    Arrays.fill(zeroed, 0, 512, (byte) 0);
    disk.killProcess();
    disk.put(segments().get(0), zeroed);

    log = open(new OpenState(false, 0, 0, RECORDS));
    assertThat(log.view().logEndOffset()).isEqualTo(RECORDS);
    assertThat(log.integrity().damage()).hasSize(1);

    disk.killProcess();
    log = open(OpenState.UNKNOWN);
    assertThat(log.view().logEndOffset()).isZero();
    assertThat(log.integrity().damage()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 100})
  void aCrashKeepsCommittedRecordsAfterACutSegment(int size) throws IOException {
    Path segment = segments().get(0);
    disk.killProcess();
    disk.put(segment, Arrays.copyOf(disk.content(segment), size));

    log = open(new OpenState(false, 0, 0, RECORDS));

    assertThat(log.view().logEndOffset()).isEqualTo(RECORDS);
    assertThat(readUntilError()).isLessThan(2);
    restart(() -> {});
    repair();
    assertThat(disk.content(segment)).isEqualTo(twinDisk.content(segment));
  }

  @ParameterizedTest
  @ValueSource(ints = {RECORDS, RECORDS + 100})
  void aBatchInTheValueOfAnIncompleteOneIsNoRecord(int highWatermark) throws IOException {
    Path active = segments().get(segments().size() - 1);
    ByteBuffer forged = ByteBuffer.allocate(1_000).put(disk.content(active));
    int tornAt = forged.position();
    forged.put(fromTwin(0)).putLong(tornAt, RECORDS).putInt(tornAt + RecordBatch.LENGTH_AT, 900);
    forged.putInt(tornAt + RecordBatch.CRC_AT, 1);
    int innerAt = forged.position();
    forged.put(fromTwin(RECORDS - 1)).putLong(innerAt, RECORDS + 1);
    disk.killProcess();
    disk.put(active, Arrays.copyOf(forged.array(), forged.position()));

    log = open(new OpenState(false, 0, 0, highWatermark));

    // Below the high watermark it may be a committed batch behind a damaged length, so it stays.
    assertThat(log.view().logEndOffset()).isEqualTo(highWatermark);
    assertThat(damagedOffsets()).isEqualTo(highWatermark - RECORDS);
    assertThat(readUntilError()).isEqualTo(RECORDS);
  }

  /** Four bytes at the end of a value give its batch the checksum of any of its prefixes. */
  @ParameterizedTest
  @ValueSource(ints = {RECORDS, RECORDS + 1})
  void aTornBatchDoesNotEndWhereItsProducerHasArrangedItsChecksum(int highWatermark) {
    config = config.with(TopicSettings.SEGMENT_BYTES, 10_000);
    log.roll();
    disk.killProcess();
    disk.put(
        segments().get(segments().size() - 1), Arrays.copyOf(batchWithArrangedChecksum(), 4_096));

    log = open(new OpenState(false, RECORDS, 0, highWatermark));

    assertThat(log.view().logEndOffset()).isEqualTo(RECORDS);
    assertThat(log.integrity().damage()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aDamagedBatchDoesNotEndWhereItsProducerHasArrangedItsChecksum(boolean isLast) {
    log.roll();
    ByteBuffer bytes = ByteBuffer.allocate(6_000).put(batchWithArrangedChecksum());
    if (!isLast) {
      bytes.put(TestBatches.placed(RECORDS + 1, 2, NOW_MS, "real"));
    }
    disk.killProcess();
    disk.put(segments().get(segments().size() - 1), Arrays.copyOf(bytes.array(), bytes.position()));

    log = open(new OpenState(false, RECORDS, 0, RECORDS + 1));

    assertThat(log.view().logEndOffset()).isEqualTo(isLast ? RECORDS : RECORDS + 2);
    assertThat(damagedOffsets()).isEqualTo(isLast ? 0 : 1);
  }

  @Test
  void aLengthThatNoBatchCanHaveIsNotTakenForATornWrite() {
    log.roll();
    ByteBuffer bytes = ByteBuffer.allocate(512);
    for (int offset = RECORDS; bytes.hasRemaining(); offset++) {
      bytes.put(TestBatches.placed(offset, 2, NOW_MS, "x".repeat(59)));
    }
    bytes.put(RecordBatch.LENGTH_AT, (byte) 1);
    disk.killProcess();
    disk.put(segments().get(segments().size() - 1), bytes.array());

    log = open(new OpenState(false, RECORDS, 0, RECORDS));

    assertThat(log.view().logEndOffset()).isEqualTo(RECORDS + 4);
    assertThat(damagedOffsets()).isEqualTo(1);
  }

  @Test
  void aLengthThatNoBatchCanHaveHidesNoBatchOfAClosedSegment() throws IOException {
    Path first = segments().get(0);
    disk.corrupt(first, RecordBatch.LENGTH_AT + 1);
    disk.corrupt(first, RecordBatch.HEADER_BYTES);
    disk.corrupt(first, disk.content(first).length - 1);

    run(log.integrity().verification(/* suspectOnly= */ false));

    assertThat(damagedOffsets()).isEqualTo(2);
  }

  @Test
  void aTruncationSetsDamagedRecordsAside() throws IOException {
    Path last = segments().get(segments().size() - 1);
    int size = disk.content(last).length;
    long baseOffset = log.published().segments().get(segments().size() - 1).baseOffset();
    disk.corrupt(last, RecordBatch.HEADER_BYTES);
    run(log.integrity().verification(/* suspectOnly= */ false));

    log.truncateTo(baseOffset);

    assertThat(bytesSetAside()).isEqualTo(size);
  }

  /** A damaged batch with two batches in its value, and the checksum of the bytes before them. */
  private static byte[] batchWithArrangedChecksum() {
    ByteBuffer outer = TestBatches.placed(RECORDS, 2, NOW_MS, "x".repeat(5_000));
    ByteBuffer bytes = ByteBuffer.allocate(outer.remaining()).put(outer);
    int innerAt = 100;
    bytes.position(innerAt).put(TestBatches.placed(RECORDS + 1, 2, NOW_MS, "forged"));
    bytes.put(TestBatches.placed(RECORDS + 2, 2, NOW_MS, "forged too"));
    CRC32C prefix = new CRC32C();
    prefix.update(bytes.array(), RecordBatch.ATTRIBUTES_AT, innerAt - RecordBatch.ATTRIBUTES_AT);
    return bytes.putInt(RecordBatch.CRC_AT, (int) prefix.getValue()).array();
  }

  /**
   * The case of a wrong length that claims the rest of the file, with no checksum to disprove it.
   */
  @Test
  void aBatchWithADamagedLengthAndValueHidesNoLaterOne() throws IOException {
    Path active = segments().get(segments().size() - 1);
    long first = log.published().endOffsetOf(segments().size() - 2);
    log.appendAsLeader(TestBatches.of(NOW_MS, "second"), 2);
    log.appendAsLeader(TestBatches.of(NOW_MS, "after the checkpoint"), 2);
    byte[] bytes = disk.content(active);
    bytes[RecordBatch.LENGTH_AT + 1] ^= 1;
    bytes[RecordBatch.HEADER_BYTES + 3] ^= 1;
    disk.killProcess();
    disk.put(active, bytes);

    log = open(new OpenState(false, 0, 0, RECORDS + 1));

    assertThat(log.view().logEndOffset()).isEqualTo(RECORDS + 2);
    assertThat(log.integrity().damage()).containsExactly(new OffsetRange(first, first + 1));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aBatchInTheValueOfADamagedOneIsNoRecord(boolean crashes) throws IOException {
    log.roll();
    ByteBuffer forged = fromTwin(RECORDS - 1);
    int valueBytes = forged.remaining() + 50;
    log.appendAsLeader(TestBatches.of(NOW_MS, "x".repeat(valueBytes), "y", "z"), 2);
    log.appendAsLeader(TestBatches.of(NOW_MS, "next"), 2);
    Path active = segments().get(segments().size() - 1);
    ByteBuffer bytes = ByteBuffer.wrap(disk.content(active));
    int inValue = RecordBatch.HEADER_BYTES + 20;
    bytes.position(inValue).put(forged).putLong(inValue, RECORDS + 1);
    disk.put(active, bytes.array());

    if (crashes) {
      disk.killProcess();
      log = open(new OpenState(false, 0, 0, RECORDS + 4));
    }
    run(log.integrity().verification(/* suspectOnly= */ false));

    assertThat(log.integrity().damage()).containsExactly(new OffsetRange(RECORDS, RECORDS + 3));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void laterBatchesThatAreWrittenToTheWrongPlaceDoNotHideThoseBetween(boolean crashes)
      throws IOException {
    Path segment = segments().get(0);
    byte[] intact = disk.content(segment);
    int size = RecordBatch.at(ByteBuffer.wrap(intact), 0).sizeInBytes();
    byte[] damaged = intact.clone();
    System.arraycopy(intact, 8 * size, damaged, size, 2 * size);
    disk.put(segment, damaged);

    if (crashes) {
      disk.killProcess();
      log = open(new OpenState(false, 0, 0, RECORDS));
    }
    run(log.integrity().verification(/* suspectOnly= */ false));

    assertThat(log.integrity().damage()).containsExactly(new OffsetRange(1, 3));
    repair();
    assertThat(disk.content(segment)).isEqualTo(intact);
  }

  @Test
  void aDamagedLengthThatEndsAtALaterBatchHidesOnlyThoseBefore() throws IOException {
    Path segment = segments().get(0);
    ByteBuffer bytes = ByteBuffer.wrap(disk.content(segment));
    int size = RecordBatch.at(bytes, 0).sizeInBytes();
    bytes.putInt(RecordBatch.LENGTH_AT, 3 * size - RecordBatch.LOG_OVERHEAD_BYTES);
    disk.put(segment, bytes.put(RecordBatch.HEADER_BYTES + 3, (byte) 77).array());

    run(log.integrity().verification(/* suspectOnly= */ false));

    assertThat(log.integrity().damage()).containsExactly(new OffsetRange(0, 3));
  }

  @Test
  void aCutSegmentThatIsAlsoDamagedLacksItsEnd() throws IOException {
    Path segment = segments().get(0);
    long end = log.published().endOffsetOf(0);
    byte[] bytes = disk.content(segment);
    int lastSize = fromTwin(end - 1).remaining();
    bytes[RecordBatch.HEADER_BYTES + 3] ^= 1;
    disk.killProcess();
    disk.put(segment, Arrays.copyOf(bytes, bytes.length - lastSize));

    log = open(new OpenState(false, 0, 0, RECORDS));

    assertThat(log.integrity().damage())
        .containsExactly(new OffsetRange(0, 1), new OffsetRange(end - 1, end));
  }

  /** The lookup passes over older batches, which nobody has verified. */
  @Test
  void aDamagedBaseOffsetIsNotServedInPlaceOfAFreshBatch() throws IOException {
    log.roll();
    log.appendAsLeader(TestBatches.of(NOW_MS, "old"), 2);
    clock.advanceMs(2_000);
    log.appendAsLeader(TestBatches.of(NOW_MS, "fresh"), 2);
    log.appendAsLeader(TestBatches.of(NOW_MS, "newest"), 2);
    Path active = segments().get(segments().size() - 1);
    disk.put(active, ByteBuffer.wrap(disk.content(active)).putLong(0, RECORDS + 8).array());

    assertThatThrownBy(() -> log.view().read(RECORDS + 1, 300, true, Long.MAX_VALUE))
        .hasMessageContaining("damaged");
  }

  @Test
  void misplacedBatchesAtTheStartOfASegmentLeaveNoGap() throws IOException {
    Path segment = segments().get(0);
    byte[] intact = disk.content(segment);
    int size = RecordBatch.at(ByteBuffer.wrap(intact), 0).sizeInBytes();
    byte[] damaged = intact.clone();
    System.arraycopy(intact, size, damaged, 0, 5 * size + 30);
    disk.put(segment, damaged);

    assertThat(readUntilError()).isZero();
    repair();
    assertThat(disk.content(segment)).isEqualTo(intact);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void bytesBehindAClosedSegmentAreSetAside(boolean whileClosed) throws IOException {
    Path segment = segments().get(0);
    byte[] intact = disk.content(segment);
    byte[] longer = Arrays.copyOf(intact, intact.length + 100);
    Arrays.fill(longer, intact.length, longer.length, (byte) 7);

    if (whileClosed) {
      restart(() -> disk.put(segment, longer));
    } else {
      disk.put(segment, longer);
      run(log.integrity().verification(/* suspectOnly= */ false));
      repair();
    }

    assertThat(disk.content(segment)).isEqualTo(intact);
    assertThat(readUntilError()).isEqualTo(RECORDS);
    assertThat(bytesSetAside()).isEqualTo(100);
  }

  @Test
  void whatARecoveryCutsRepairsAnotherReplica() throws IOException {
    long bytes = log.view().sizeInBytes();
    byte[] zeroed = disk.content(segments().get(0));
    Arrays.fill(zeroed, 0, 512, (byte) 0);
    disk.killProcess();
    disk.put(segments().get(0), zeroed);

    log = open(OpenState.UNKNOWN);
    restart(() -> {});

    assertThat(log.view().logEndOffset()).isZero();
    assertThat(bytesSetAside()).isEqualTo(bytes);
    assertThat(log.integrity().readSetAside(1, 1).remaining()).as("it was zeroed").isZero();
    for (long offset = 8; offset < RECORDS; offset++) {
      assertThat(log.integrity().readSetAside(offset, 1)).isEqualTo(fromTwin(offset));
    }
  }

  @Test
  void aRecoveryWithoutRoomToSetRecordsAsideLeavesNothingBehind() throws IOException {
    Path first = segments().get(0);
    byte[] zeroed = disk.content(first);
    Arrays.fill(zeroed, 0, 512, (byte) 0);
    disk.killProcess();
    disk.put(first, zeroed);
    disk.fullAfter(zeroed.length / 2);

    assertThatThrownBy(() -> open(OpenState.UNKNOWN))
        .hasRootCauseMessage("No space left on device");

    assertThat(disk.list(Objects.requireNonNull(DIRECTORY.getParent())))
        .extracting(Disk.Entry::path)
        .containsExactly(DIRECTORY);
    assertThat(disk.content(first)).isEqualTo(zeroed);
  }

  @Test
  void whatTheLeaderHasContradictedRepairsNothing() {
    log.setAsideFrom(5);

    assertThat(log.integrity().readSetAside(10, 1_000).remaining()).isZero();
  }

  /** Checksums leave out the epoch, and the checkpoint of the epochs has no checksum. */
  @Test
  void theManifestHasTheEpochsOfUnflushedRecords() throws IOException {
    log.appendAsLeader(TestBatches.of(NOW_MS, "unflushed"), 5);
    LogManifest manifest = log.integrity().manifest();
    disk.killProcess();
    disk.put(
        DIRECTORY.resolve(LogFileNames.LEADER_EPOCHS),
        "0\n1\n2 30\n".getBytes(StandardCharsets.UTF_8));

    log = open(OpenState.UNKNOWN.with(manifest, 5));

    assertThat(log.view().epochAt(RECORDS)).isEqualTo(5);
    assertThat(log.view().logEndOffset()).isEqualTo(RECORDS + 1);
    assertThat(log.integrity().isSuspect()).isFalse();
  }

  /** A replica takes appends while the manifest of its recovery is still being journaled. */
  @ParameterizedTest
  @CsvSource({"0, 1", "0, 3", "1, 1", "1, 3"})
  void theEpochsOfLostRecordsDoNotCondemnThoseThatTookTheirOffsets(int lostOfOldEpoch, int batches)
      throws IOException {
    log.roll();
    Path active = segments().get(segments().size() - 1);
    for (int i = 0; i < lostOfOldEpoch; i++) {
      log.appendAsLeader(TestBatches.of(NOW_MS, "lost"), 2);
    }
    log.appendAsLeader(TestBatches.of(NOW_MS, "lost"), 5);
    LogManifest outdated = log.integrity().manifest();
    disk.killProcess();
    disk.put(active, new byte[0]);
    log = open(OpenState.UNKNOWN.with(outdated, 6));
    for (int i = 0; i < batches; i++) {
      log.appendAsLeader(TestBatches.of(NOW_MS, "acknowledged"), 6);
    }
    log.flush();
    disk.killProcess();

    log = open(OpenState.UNKNOWN.with(outdated, 6));

    assertThat(log.view().logEndOffset()).isEqualTo(RECORDS + batches);
    assertThat(log.integrity().isSuspect()).isFalse();
    assertThat(log.view().epochAt(RECORDS)).isEqualTo(6);
  }

  @Test
  void theSearchForAnIntactBatchGivesUpAmongForgedHeaders() throws IOException {
    Path segment = segments().get(0);
    disk.put(segment, ForgedHeaders.over(disk.content(segment), 500, 1));

    run(log.integrity().verification(/* suspectOnly= */ false));

    assertThat(log.integrity().damage())
        .containsExactly(new OffsetRange(0, log.published().endOffsetOf(0)));
    repair();
  }

  /** Apache Kafka's compaction leaves such segments. */
  @Test
  void aPrefetchedReadPassesOverAnEmptySegmentThatTheLogWasTakenOverWith() {
    long endOffset = log.published().endOffsetOf(0);
    log.close();
    disk.put(segments().get(0), new byte[0]);
    disk.lose(DIRECTORY.resolve(LogFileNames.PARTITION_METADATA));
    log = open(new OpenState(true, RECORDS, 0, RECORDS));

    log.view().readAhead(0, 300);

    assertThat(records(log.view().read(0, 300, true, RECORDS).records()).get(0).offset())
        .isEqualTo(endOffset);
    assertThat(log.integrity().damage()).isEmpty();
  }

  @Test
  void aLogThatWasReplacedBeforeItsManifestWasJournaledIsShortAndNotDamaged() {
    LogManifest manifest = log.integrity().manifest();
    log.truncateFullyAndStartAt(1_000);
    disk.killProcess();

    log = open(OpenState.UNKNOWN.with(manifest, 2));

    assertThat(log.integrity().damage()).isEmpty();
    assertThat(log.integrity().requiredEnd()).isEqualTo(RECORDS);
  }

  /** The follower would fetch with that epoch, and be told to truncate to its end again. */
  @Test
  void aLogThatStartsOverHasNoEpochOfItsRemovedRecords() {
    log.truncateFullyAndStartAt(1_000);

    assertThat(log.view().latestEpoch()).isEqualTo(-1);
  }

  /** A leader that has lost its newest records begins its epoch again, too early. */
  @Test
  void oneFetchOfTwoEpochsCorrectsTheStartOfTheSecond() throws IOException {
    long end = log.published().endOffsetOf(0);
    log.truncateTo(end);
    log.startEpoch(1);
    // This writes the file of the epochs.
    log.deleteRecordsBefore(1);

    LogRead read = twin.view().read(end, 1_000, true, RECORDS);
    log.appendAsFollower(read.records().toByteBuffer());
    read.records().release();

    assertThat(log.view().endOffsetFor(0).offset()).isEqualTo(15);
  }

  @Test
  void appendsContinueBehindKnownDamageAtTheEndOfAnIdleLog() throws IOException {
    log.appendAsLeader(TestBatches.of(NOW_MS, "cut"), 2);
    clock.advanceMs(2_000);
    Path active = segments().get(segments().size() - 1);
    disk.put(active, Arrays.copyOf(disk.content(active), disk.content(active).length - 10));
    log.view().readAhead(RECORDS, 300);
    log.closeIdleFiles();
    log.closeIdleFiles();

    log.appendAsLeader(TestBatches.of(NOW_MS, "next"), 2);

    assertThat(log.integrity().damage()).containsExactly(new OffsetRange(RECORDS, RECORDS + 1));
    assertThat(log.view().logEndOffset()).isEqualTo(RECORDS + 2);
  }

  @Test
  void anActiveSegmentThatIsCutWhileItsFileIsClosedIsRepaired() throws IOException {
    Path active = segments().get(segments().size() - 1);
    log.closeIdleFiles();
    log.closeIdleFiles();
    disk.put(active, Arrays.copyOf(disk.content(active), disk.content(active).length - 10));

    log.appendAsLeader(TestBatches.of(NOW_MS, "next"), 2);
    run(log.integrity().verification(/* suspectOnly= */ true));

    assertThat(log.integrity().damage()).containsExactly(new OffsetRange(RECORDS - 1, RECORDS));
    repair();
  }

  @Test
  void aSegmentWhoseNewestRecordsAreDamagedDoesNotExpireByTheOlderOnes() throws IOException {
    clock.advanceMs(config.deletionMs());
    log.roll();
    log.appendAsLeader(TestBatches.of(NOW_MS, "old"), 2);
    log.appendAsLeader(TestBatches.of(NOW_MS + 5_000, "new"), 2);
    log.roll();
    log.advanceHighWatermark(Long.MAX_VALUE);
    Path segment = segments().get(segments().size() - 2);
    byte[] cut = Arrays.copyOf(disk.content(segment), disk.content(segment).length - 10);
    restart(
        () -> {
          disk.put(segment, cut);
          disk.lose(LogFileNames.file(DIRECTORY, RECORDS, LogFileNames.TIME_INDEX));
        });

    log.applyRetention();

    assertThat(log.view().logStartOffset()).isEqualTo(RECORDS);
  }

  /** The other replicas delete their intact copies when these expire. */
  @Test
  void aDamagedSegmentExpiresByTheTimeOfItsLastWrite() throws IOException {
    disk.corrupt(segments().get(0), disk.content(segments().get(0)).length - 3);
    assertThat(readUntilError()).isLessThan(RECORDS);
    log.derivedFiles().rebuild();
    clock.advanceMs(config.deletionMs());

    log.applyRetention();

    assertThat(log.integrity().damage()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void twoDamagedBaseOffsetsDoNotMakeTheLogLonger(int laterBatches) throws IOException {
    log.roll();
    log.appendAsLeader(TestBatches.of(NOW_MS, "first"), 2);
    int second = log.published().activeBytes();
    for (int i = 0; i <= laterBatches; i++) {
      log.appendAsLeader(TestBatches.of(NOW_MS, "later"), 2);
    }
    Path active = segments().get(segments().size() - 1);
    ByteBuffer bytes = ByteBuffer.wrap(disk.content(active));
    disk.killProcess();
    disk.put(active, bytes.putLong(0, 1 << 24).putLong(second, 2_049).array());

    log = open(new OpenState(false, RECORDS + 2, 0, RECORDS + 2));

    if (laterBatches == 0) {
      assertThat(log.view().logEndOffset()).isEqualTo(RECORDS);
      assertThat(log.integrity().requiredEnd()).isEqualTo(RECORDS + 2);
    } else {
      assertThat(log.view().logEndOffset()).isEqualTo(RECORDS + 3);
      assertThat(log.integrity().damage()).containsExactly(new OffsetRange(RECORDS, RECORDS + 2));
    }
  }

  /** A fetch request skips the prefetch if its log is opened, or gets a role, just afterwards. */
  @Test
  void oldRecordsAreVerifiedWithoutAPrefetchToo() throws IOException {
    disk.corrupt(segments().get(0), RecordBatch.HEADER_BYTES + 3);

    assertThatThrownBy(() -> log.view().read(0, 300, true, RECORDS))
        .isInstanceOfSatisfying(
            WireException.class,
            error -> assertThat(error.error()).isEqualTo(ErrorCode.KAFKA_STORAGE_ERROR));
    assertThat(log.integrity().needsVerification()).isTrue();
  }

  @Test
  void aReaderThatHasWaitedGetsTheRecordsThatCameAfterItsPrefetch() {
    log.view().readAhead(RECORDS - 1, 300);
    log.appendAsLeader(TestBatches.of(NOW_MS, "later"), 2);
    clock.advanceMs(2_000);

    assertThat(records(log.view().read(RECORDS - 1, 300, true, Long.MAX_VALUE).records()))
        .hasSize(2);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anUnreadableSectorIsRepaired(boolean crashes) throws IOException {
    disk.breakSector(segments().get(0), 0);
    if (crashes) {
      disk.killProcess();
      log = open(OpenState.UNKNOWN);
    }

    assertThat(readUntilError()).isZero();
    assertThat(damagedOffsets()).isBetween(1L, 7L);
    assertThat(log.view().logEndOffset()).isEqualTo(RECORDS);
    repair();
    assertThat(readUntilError()).isEqualTo(RECORDS);
  }

  @ParameterizedTest
  @ValueSource(ints = {RecordBatch.MAGIC_AT, RecordBatch.MAX_TIMESTAMP_AT + 2})
  void aSearchByTimeDoesNotPassOverDamage(int position) throws IOException {
    disk.corrupt(segments().get(0), position);

    assertThatThrownBy(() -> log.view().offsetForTimestamp(NOW_MS)).hasMessageContaining("damaged");
    run(log.integrity().verification(/* suspectOnly= */ true));
    assertThatThrownBy(() -> log.view().offsetForTimestamp(NOW_MS)).hasMessageContaining("damaged");

    repair();
    assertThat(log.view().offsetForTimestamp(NOW_MS)).map(TimestampAndOffset::offset).contains(0L);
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

  /** No repair follows, because the damaged records are deleted. */
  @Test
  void producersAreKnownBehindDamageThatOnlyTheReplayMeets() throws IOException {
    log.roll();
    log.appendAsLeader(TestBatches.of(NOW_MS, "deleted"), 2);
    log.appendAsLeader(TestBatches.idempotent(7, 0, 0, NOW_MS, 1), 2);
    log.advanceHighWatermark(Long.MAX_VALUE);
    log.deleteRecordsBefore(RECORDS + 1);
    disk.corrupt(segments().get(segments().size() - 1), RecordBatch.MAGIC_AT);
    log.appendAsLeader(TestBatches.of(NOW_MS, "x".repeat(300)), 2);
    log.roll();
    disk.lose(LogFileNames.file(DIRECTORY, RECORDS + 3, LogFileNames.PRODUCER_SNAPSHOT));
    log.appendAsLeader(TestBatches.of(NOW_MS, "truncated"), 2);

    log.truncateTo(RECORDS + 3);

    assertThat(log.producers()).hasSize(1);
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

    assertThat(log.producers()).as("an unknown producer may begin with any sequence").isEmpty();
  }

  @Test
  void aDamagedSequenceOfAFlushedBatchDoesNotBecomeTheProducersState() throws IOException {
    log.roll();
    log.appendAsLeader(TestBatches.idempotent(7, 0, 0, NOW_MS, 1), 2);
    log.flush();
    disk.killProcess();
    disk.corrupt(segments().get(segments().size() - 1), RecordBatch.BASE_SEQUENCE_AT + 3);

    log = open(new OpenState(false, RECORDS + 1, 0, RECORDS + 1));

    assertThat(log.producers()).isEmpty();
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
    disk.corrupt(
        segments().get(segments().size() - 1), batchOfActiveSegment + RecordBatch.HEADER_BYTES + 3);
    log = open(new OpenState(false, 0, 0, end));
  }

  @Test
  void theScrubberFindsDamageThatNoReaderHasMet() throws IOException {
    disk.corrupt(segments().get(1), RecordBatch.HEADER_BYTES + 3);

    run(log.integrity().verification(/* suspectOnly= */ false));

    long offset = log.published().endOffsetOf(0);
    assertThat(log.integrity().damage()).containsExactly(new OffsetRange(offset, offset + 1));
  }

  @Test
  void aDamagedSegmentIsNotUploadedButRepaired() throws IOException {
    ClosedSegment first = log.tiering().closedSegments(0).get(0);
    disk.corrupt(first.records(), RecordBatch.HEADER_BYTES + 3);

    assertThatThrownBy(() -> log.tiering().verify(first))
        .hasMessageContaining("damaged offsets [0]");
    repair();

    log.tiering().verify(first);
  }

  /** Compaction computes the checksum of its new segment from headers that may be damaged. */
  @Test
  void aSegmentWithAWrongChecksumIsRepairedOnce() {
    log.published().segments().get(0).setChecksum(Segment.EMPTY_CHECKSUM);
    run(log.integrity().verification(/* suspectOnly= */ false));
    assertThat(log.integrity().damage()).hasSize(1);

    repair();

    run(log.integrity().verification(/* suspectOnly= */ false));
    assertThat(log.integrity().damage()).isEmpty();
  }

  @Test
  void batchesOfAnotherHistoryAreNoRepair() throws IOException {
    disk.corrupt(segments().get(0), RecordBatch.HEADER_BYTES + 3);
    readUntilError();
    twin.truncateTo(0);
    twin.appendAsLeader(TestBatches.of(NOW_MS, "value-X"), 7);

    assertThat(log.integrity().patches().get(0).add(fromTwin(0))).isFalse();
  }

  @Test
  void theOnlyIntactCopyOfABatchMayLieInsideADamagedRange() throws IOException {
    int[] starts = new int[5];
    for (int offset = 1; offset < starts.length; offset++) {
      starts[offset] = starts[offset - 1] + fromTwin(offset - 1).remaining();
    }
    Path segment = segments().get(0);
    byte[] bytes = disk.content(segment);
    // The record count, and a base offset: neither neighbour confirms the offset of batch 2.
    bytes[starts[1] + RecordBatch.HEADER_BYTES - 1] ^= 4;
    bytes[starts[3] + Long.BYTES - 1] ^= 4;
    bytes[starts[4] + RecordBatch.HEADER_BYTES] ^= 1;
    disk.put(segment, bytes);
    run(log.integrity().verification(/* suspectOnly= */ false));
    assertThat(log.integrity().damage()).containsExactly(new OffsetRange(1, 5));
    SegmentPatch patch = log.integrity().patches().get(0);

    assertThat(patch.readEnclosed().remaining()).as("before any confirmation").isZero();
    patch.add(fromTwin(1));
    assertThat(patch.add(patch.readEnclosed())).isTrue();

    assertThat(patch.nextOffset()).isEqualTo(3);
    patch.add(fromTwin(3));
    assertThat(patch.readEnclosed().remaining()).as("a damaged batch").isZero();
  }

  @Test
  void recordsThatAreGivenUpLeaveAGap() throws IOException {
    disk.corrupt(segments().get(0), RecordBatch.HEADER_BYTES + 3);
    readUntilError();
    SegmentPatch patch = log.integrity().patches().get(0);

    reopenAfter(() -> new LogRepair.Patch(log.integrity().discard(List.of(patch))).run(log));

    assertThat(log.integrity().isSuspect()).isFalse();
    assertThat(records(log.view().read(0, 200, true, RECORDS).records()).get(0).offset()).isOne();
  }

  @Test
  void retentionRemovesNoFileThatTheJournaledManifestRequires() {
    log.integrity().journaled(log.integrity().manifest());
    log.deleteRecordsBefore(20);

    assertThat(log.applyRetention()).isZero();
    assertThat(log.integrity().durableLogStartOffset()).isZero();
    log.integrity().journaled(log.integrity().manifest());
    assertThat(log.applyRetention()).isOne();
  }

  @Test
  void zeroesThatEndBehindABaseOffsetDoNotMoveItsBatchToTheStart() throws IOException {
    Path segment = segments().get(0);
    byte[] intact = disk.content(segment);
    byte[] damaged = intact.clone();
    Arrays.fill(
        damaged,
        0,
        RecordBatch.at(ByteBuffer.wrap(intact), 0).sizeInBytes() + Long.BYTES,
        (byte) 0);
    disk.put(segment, damaged);

    log.view().readAhead(0, 300);

    assertThat(log.integrity().damage()).containsExactly(new OffsetRange(0, 2));
    repair();
    assertThat(disk.content(segment)).isEqualTo(intact);
  }

  @Test
  void theDeletionOfADamagedSegmentIsReported() throws IOException {
    Path segment = segments().get(0);
    disk.put(segment, Arrays.copyOf(disk.content(segment), 100));
    assertThat(readUntilError()).isOne();
    log.deleteRecordsBefore(log.published().endOffsetOf(0));
    log.integrity().journaled(log.integrity().manifest());
    AtomicBoolean reported = new AtomicBoolean();
    log.integrity().onChange(() -> reported.set(true));

    assertThat(log.applyRetention()).isOne();

    assertThat(reported).isTrue();
  }

  @Test
  void committedRecordsThatATruncationRemovesAreSetAside() throws IOException {
    long bytes = log.view().sizeInBytes();

    log.setAsideFrom(5);

    Path aside = log.integrity().takeAsideDirectories().get(0);
    assertThat(
            disk.list(aside).stream()
                .filter(file -> file.name().endsWith(".log"))
                .mapToLong(Disk.Entry::sizeInBytes)
                .sum())
        .isEqualTo(bytes - log.view().sizeInBytes());
    assertThat(values(0)).isEqualTo(written.subList(0, 5));
  }

  @Test
  void aBrokenLogIsNotClosedInOrder() {
    log.appendAsLeader(TestBatches.of(NOW_MS, "unflushed"), 2);
    disk.refuseForce(true);
    assertThatThrownBy(log::flush).isInstanceOf(BrokenLogException.class);
    disk.refuseForce(false);

    assertThatThrownBy(log::close).isInstanceOf(BrokenLogException.class);
    assertThat(log.isOpen()).isFalse();
  }

  private List<Path> segments() {
    return disk.filesBelow(DIRECTORY).stream()
        .filter(file -> file.toString().endsWith(".log"))
        .toList();
  }

  private long bytesSetAside() throws IOException {
    long bytes = 0;
    for (Path file : disk.files()) {
      if (!file.startsWith(DIRECTORY) && file.toString().endsWith(".log")) {
        bytes += disk.content(file).length;
      }
    }
    return bytes;
  }

  private long damagedOffsets() {
    return log.integrity().damage().stream().mapToLong(OffsetRange::size).sum();
  }

  private void restart(Runnable meanwhile) {
    reopenAfter(
        () -> {
          log.close();
          meanwhile.run();
        });
  }

  private void reopenAfter(Runnable closing) {
    closing.run();
    log =
        open(
            new OpenState(true, log.recoveryPoint(), 0, log.highWatermark())
                .with(log.integrity().manifest(), 2));
  }

  /** Reads as a consumer does, and checks each record. Returns the offset at which it must wait. */
  private long readUntilError() {
    long offset = 0;
    while (offset < log.view().logEndOffset()) {
      if (log.view().mayBlock(offset)) {
        log.view().readAhead(offset, 300);
      }
      try {
        List<LogRecord> records =
            records(log.view().read(offset, 300, true, Long.MAX_VALUE).records());
        assertThat(records).as("at offset %d", offset).isNotEmpty();
        for (LogRecord record : records) {
          assertThat(record.offset()).isEqualTo(offset);
          assertThat(
                  StandardCharsets.UTF_8.decode(Objects.requireNonNull(record.value())).toString())
              .isEqualTo(written.get((int) offset++));
        }
      } catch (WireException damaged) {
        assertThat(damaged.error()).isEqualTo(ErrorCode.KAFKA_STORAGE_ERROR);
        break;
      }
    }
    return offset;
  }

  /** Patches the damage, and replicates what is missing at the end. */
  private void repair() {
    List<SegmentPatch> patches = log.integrity().patches();
    for (SegmentPatch patch : patches) {
      while (!patch.isComplete()) {
        assertThat(patch.add(fromTwin(patch.nextOffset()))).isTrue();
      }
      assertThat(patch.fits()).isTrue();
    }
    reopenAfter(() -> new LogRepair.Patch(patches).run(log));
    while (log.view().logEndOffset() < RECORDS) {
      log.appendAsFollower(fromTwin(log.view().logEndOffset()));
    }
    log.advanceHighWatermark(RECORDS);
    run(log.integrity().verification(/* suspectOnly= */ true));
    assertThat(log.integrity().isSuspect()).isFalse();
    clock.advanceMs(2_000);
  }

  private ByteBuffer fromTwin(long offset) {
    RecordsSlice records = twin.view().read(offset, 1, true, Long.MAX_VALUE).records();
    try {
      return records.toByteBuffer();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } finally {
      records.release();
    }
  }

  private static void run(LogWork work) {
    LogWork.Step step = work.step();
    while (step instanceof LogWork.More) {
      step = work.step();
    }
  }
}
