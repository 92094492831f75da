package dev.ritsem.broker.log.segment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.OffsetRange;
import dev.ritsem.broker.log.TestBatches;
import dev.ritsem.broker.log.TwinLogFixture;
import dev.ritsem.broker.log.config.TopicSettings;
import dev.ritsem.broker.log.disk.Disk;
import dev.ritsem.broker.log.disk.LogFileNames;
import dev.ritsem.broker.log.manifest.LogManifest;
import dev.ritsem.broker.log.manifest.OpenState;
import dev.ritsem.broker.log.read.LogRead;
import dev.ritsem.broker.log.read.PublishedView;
import dev.ritsem.broker.log.repair.LogVerification;
import dev.ritsem.wire.record.BatchIterator;
import dev.ritsem.wire.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What a recovery keeps of unflushed segments that are damaged as well. */
class DamageAfterCrashTest extends TwinLogFixture {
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
    Path active = segments().getLast();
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
    disk.put(segments().getLast(), Arrays.copyOf(batchWithArrangedChecksum(), 4_096));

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
    disk.put(segments().getLast(), Arrays.copyOf(bytes.array(), bytes.position()));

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
    disk.put(segments().getLast(), bytes.array());

    log = open(new OpenState(false, RECORDS, 0, RECORDS));

    assertThat(log.view().logEndOffset()).isEqualTo(RECORDS + 4);
    assertThat(damagedOffsets()).isEqualTo(1);
  }

  /**
   * The case of a wrong length that claims the rest of the file, with no checksum to disprove it.
   */
  @Test
  void aBatchWithADamagedLengthAndValueHidesNoLaterOne() throws IOException {
    Path active = segments().getLast();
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
    Path active = segments().getLast();
    ByteBuffer bytes = ByteBuffer.wrap(disk.content(active));
    int inValue = RecordBatch.HEADER_BYTES + 20;
    bytes.position(inValue).put(forged).putLong(inValue, RECORDS + 1);
    disk.put(active, bytes.array());

    if (crashes) {
      disk.killProcess();
      log = open(new OpenState(false, 0, 0, RECORDS + 4));
    }
    run(LogVerification.of(log, /* suspectOnly= */ false));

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
    run(LogVerification.of(log, /* suspectOnly= */ false));

    assertThat(log.integrity().damage()).containsExactly(new OffsetRange(1, 3));
    repair();
    assertThat(disk.content(segment)).isEqualTo(intact);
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
  void aCutFileThatCannotBeOpenedIsNoSourceUntilItCan() throws IOException {
    byte[] zeroed = disk.content(segments().get(0));
    Arrays.fill(zeroed, 0, 512, (byte) 0);
    disk.killProcess();
    disk.put(segments().get(0), zeroed);
    log = open(OpenState.UNKNOWN);
    Predicate<Path> firstCutFile =
        file -> !file.startsWith(DIRECTORY) && file.endsWith(LogFileNames.of(0, LogFileNames.LOG));

    for (int attempt = 0; attempt < 2; attempt++) {
      disk.denyAccess(firstCutFile);
      assertThat(log.integrity().readSetAside(8, 1).remaining()).isZero();
      assertThat(log.integrity().readSetAside(RECORDS - 1, 1)).isEqualTo(fromTwin(RECORDS - 1));
      long bytesRead = disk.bytesRead();
      log.integrity().readSetAside(8, 1);
      assertThat(disk.bytesRead()).as("the other files are not read again").isEqualTo(bytesRead);

      disk.denyAccess(file -> false);
      assertThat(log.integrity().readSetAside(8, 1)).isEqualTo(fromTwin(8));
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

  /** The damage may have hidden the epoch that the leader missed. */
  @Test
  void whatATruncationRemovesWithDamageRemainsASource() throws IOException {
    disk.killProcess();
    disk.corrupt(segments().get(0), RecordBatch.HEADER_BYTES + 3);
    log = open(OpenState.UNKNOWN);
    assertThat(log.integrity().readSetAside(1, 1).remaining()).isZero();

    log.truncateTo(0);

    for (long offset = 1; offset < RECORDS; offset++) {
      assertThat(log.integrity().readSetAside(offset, 1)).isEqualTo(fromTwin(offset));
    }
  }

  @Test
  void aNewerCutOfAnotherHistoryDoesNotHideAnOlderOne() throws IOException {
    damageFirstBatchAndTruncate();
    log.appendAsLeader(TestBatches.of(NOW_MS, "damaged"), 1);
    log.appendAsLeader(TestBatches.of(NOW_MS, "abandoned"), 1);
    log.appendAsLeader(TestBatches.of(NOW_MS, "abandoned"), 1);
    damageFirstBatchAndTruncate();

    log.appendAsFollower(fromTwin(0));
    log.appendAsFollower(fromTwin(1));

    assertThat(log.integrity().readSetAside(1, 1)).isEqualTo(fromTwin(1));
  }

  private void damageFirstBatchAndTruncate() throws IOException {
    disk.killProcess();
    disk.corrupt(segments().get(0), RecordBatch.HEADER_BYTES + 3);
    log = open(OpenState.UNKNOWN);
    log.truncateTo(0);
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
    Path active = segments().getLast();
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

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void twoDamagedBaseOffsetsDoNotMakeTheLogLonger(int laterBatches) throws IOException {
    log.roll();
    log.appendAsLeader(TestBatches.of(NOW_MS, "first"), 2);
    int second = log.published().activeBytes();
    for (int i = 0; i <= laterBatches; i++) {
      log.appendAsLeader(TestBatches.of(NOW_MS, "later"), 2);
    }
    Path active = segments().getLast();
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
}
