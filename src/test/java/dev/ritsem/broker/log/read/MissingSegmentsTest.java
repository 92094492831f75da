package dev.ritsem.broker.log.read;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.OffsetAndEpoch;
import dev.ritsem.base.OffsetRange;
import dev.ritsem.broker.log.TestBatches;
import dev.ritsem.broker.log.TwinLogFixture;
import dev.ritsem.broker.log.config.TopicSettings;
import dev.ritsem.broker.log.disk.LogFileNames;
import dev.ritsem.broker.log.manifest.LogManifest;
import dev.ritsem.broker.log.manifest.OpenState;
import dev.ritsem.broker.log.repair.LogVerification;
import dev.ritsem.wire.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Segment files that are lost, cut or longer than they should be. */
class MissingSegmentsTest extends TwinLogFixture {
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
  void aMissingFirstSegmentIsNoticedAlthoughTheNextOneIsEmpty() {
    log.close();
    disk.put(segments().get(1), new byte[0]);
    disk.lose(segments().get(0));

    log = open(new OpenState(false, 0, 0, RECORDS));

    assertThat(log.view().logStartOffset()).isZero();
  }

  @Test
  void aTieredLogWithoutAJournalDoesNotMissItsOffloadedSegments() {
    config = config.with(TopicSettings.REMOTE_STORAGE_ENABLE, true);
    long localStart = log.published().endOffsetOf(0);
    log.close();
    disk.lose(segments().get(0));

    log = open(new OpenState(false, 0, 0, RECORDS));

    assertThat(log.published().localLogStartOffset()).isEqualTo(localStart);
  }

  /** Other replicas delete what lies before a start offset that an election has seen. */
  @ParameterizedTest
  @CsvSource({
    "0, true, true",
    "0, false, true",
    "1, true, true",
    "1, false, true",
    "1, false, false",
    "2, false, false"
  })
  void aLogDoesNotStartAtItsLastSegmentAfterItHasLostTheOthersAndItsJournal(
      int emptySegments, boolean hasEpochs, boolean knowsOfLoss) {
    log.integrity().journaled(log.integrity().manifest().withGeneration(1));
    if (emptySegments > 0) {
      log.roll();
    }
    log.close();
    List<Path> files = segments();
    files
        .subList(files.size() - emptySegments, files.size())
        .forEach(file -> disk.put(file, new byte[0]));
    files.subList(0, files.size() - Math.max(1, emptySegments)).forEach(disk::lose);
    if (!hasEpochs) {
      disk.lose(DIRECTORY.resolve(LogFileNames.LEADER_EPOCHS));
    }

    log =
        open(
            new OpenState(false, RECORDS, 0, RECORDS)
                .with(knowsOfLoss ? LogManifest.lost(0) : LogManifest.EMPTY, 2));

    assertThat(log.view().logStartOffset()).isZero();
    assertThat(log.integrity().damage()).map(OffsetRange::from).contains(0L);
  }

  /** The manifest is from before the first append. */
  @Test
  void anEmptySegmentDoesNotMoveTheStartOfALogWithAJournal() {
    log.roll();
    log.close();
    segments().subList(0, segments().size() - 1).forEach(disk::lose);

    log = open(new OpenState(false, 0, 0, RECORDS).with(LogManifest.EMPTY.withGeneration(1), 2));

    assertThat(log.view().logStartOffset()).isZero();
    assertThat(log.integrity().isShort()).isTrue();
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
    Path last = segments().getLast();

    restart(() -> disk.lose(last));
    restart(() -> {});

    assertThat(log.integrity().requiredEnd()).isEqualTo(RECORDS);
    repair();
    assertThat(log.integrity().isSuspect()).isFalse();
  }

  @Test
  void aShortLogRemembersTheEpochOfItsLostEnd() {
    log.roll();
    log.appendAsLeader(TestBatches.of(NOW_MS, "lost"), 7);
    Path last = segments().getLast();

    restart(() -> disk.lose(last));
    restart(() -> {});

    assertThat(log.integrity().requiredEpoch()).isEqualTo(7);
    log.integrity().acceptEnd();
    assertThat(log.integrity().manifest().requiredEpoch()).isZero();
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
      run(LogVerification.of(log, /* suspectOnly= */ false));
      repair();
    }

    assertThat(disk.content(segment)).isEqualTo(intact);
    assertThat(readUntilError()).isEqualTo(RECORDS);
    assertThat(bytesSetAside()).isEqualTo(100);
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

  @Test
  void anActiveSegmentThatIsCutWhileItsFileIsClosedIsRepaired() throws IOException {
    Path active = segments().getLast();
    log.footprint().closeIdleFiles();
    log.footprint().closeIdleFiles();
    disk.put(active, Arrays.copyOf(disk.content(active), disk.content(active).length - 10));

    log.appendAsLeader(TestBatches.of(NOW_MS, "next"), 2);
    run(LogVerification.of(log, /* suspectOnly= */ true));

    assertThat(log.integrity().damage()).containsExactly(new OffsetRange(RECORDS - 1, RECORDS));
    repair();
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
}
