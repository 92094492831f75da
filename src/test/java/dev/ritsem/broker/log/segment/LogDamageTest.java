package dev.ritsem.broker.log.segment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.OffsetRange;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.log.ClosedSegment;
import dev.ritsem.broker.log.TestBatches;
import dev.ritsem.broker.log.TwinLogFixture;
import dev.ritsem.broker.log.config.TopicSettings;
import dev.ritsem.broker.log.disk.BrokenLogException;
import dev.ritsem.broker.log.disk.Disk;
import dev.ritsem.broker.log.disk.LogFileNames;
import dev.ritsem.broker.log.manifest.LogManifest;
import dev.ritsem.broker.log.manifest.OpenState;
import dev.ritsem.broker.log.read.TimestampAndOffset;
import dev.ritsem.broker.log.repair.DamageDiscard;
import dev.ritsem.broker.log.repair.LogRepair;
import dev.ritsem.broker.log.repair.LogVerification;
import dev.ritsem.broker.log.repair.SegmentPatch;
import dev.ritsem.testing.ForgedHeaders;
import dev.ritsem.wire.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** How damaged batches are found, kept from readers and repaired. */
class LogDamageTest extends TwinLogFixture {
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

  @Test
  void aLengthThatNoBatchCanHaveHidesNoBatchOfAClosedSegment() throws IOException {
    Path first = segments().get(0);
    disk.corrupt(first, RecordBatch.LENGTH_AT + 1);
    disk.corrupt(first, RecordBatch.HEADER_BYTES);
    disk.corrupt(first, disk.content(first).length - 1);

    run(LogVerification.of(log, /* suspectOnly= */ false));

    assertThat(damagedOffsets()).isEqualTo(2);
  }

  @Test
  void anOldCopyOfASegmentDoesNotMakeItsNewerRecordsExpire() throws IOException {
    config = config.with(TopicSettings.RETENTION_MS, 10_000L);
    log.roll();
    log.appendAsLeader(TestBatches.of(NOW_MS, "old"), 2);
    Path file = segments().getLast();
    byte[] backup = disk.content(file);
    clock.advanceMs(20_000);
    log.appendAsLeader(TestBatches.of(clock.nowMs(), "new"), 2);
    log.roll();
    log.appendAsLeader(TestBatches.of(clock.nowMs(), "active"), 2);
    log.advanceHighWatermark(Long.MAX_VALUE);
    restart(() -> {
      disk.put(file, backup);
      disk.setLastModifiedMs(file, NOW_MS);
      disk.lose(LogFileNames.file(DIRECTORY, RECORDS, LogFileNames.TIME_INDEX));
    });

    log.applyRetention();

    assertThat(log.logStartOffset()).isEqualTo(RECORDS);
    assertThat(log.tiering().closedSegments(RECORDS).get(0).maxTimestamp())
        .as("for the retention of a tiered log")
        .isEqualTo(clock.nowMs());
  }

  @Test
  void anOldBatchWithADamagedOffsetRangeIsNotSentInThePlaceOfAFreshOne() throws IOException {
    log.roll();
    log.appendAsLeader(TestBatches.of(NOW_MS, "old"), 2);
    clock.advanceMs(2_000);
    log.appendAsLeader(TestBatches.of(NOW_MS, "fresh"), 2);
    log.appendAsLeader(TestBatches.of(NOW_MS, "tail"), 2);
    Path file = segments().getLast();
    byte[] bytes = disk.content(file);
    ByteBuffer.wrap(bytes).putInt(RecordBatch.LAST_OFFSET_DELTA_AT, 1);
    disk.put(file, bytes);

    assertThatThrownBy(() -> log.view().read(RECORDS + 1, 1, true, Long.MAX_VALUE))
        .isInstanceOf(WireException.class);
    assertThat(log.integrity().needsVerification()).isTrue();
  }

  @Test
  void aVerificationDoesNotCountForAnotherFileOfTheSameName() throws IOException {
    log.view().readAhead(0, 1 << 20);
    byte[] other = disk.content(segments().get(0));
    other[RecordBatch.HEADER_BYTES] ^= 1;
    disk.put(segments().get(0), Arrays.copyOf(other, other.length + 1));

    assertThatThrownBy(() -> log.view().read(0, 1, true, Long.MAX_VALUE))
        .isInstanceOf(WireException.class);
  }

  @Test
  void evenFreshRecordsAreVerifiedBeforeAnotherReplicaReliesOnThem() throws IOException {
    log.roll();
    log.appendAsLeader(TestBatches.of(NOW_MS, "fresh"), 2);
    disk.corrupt(segments().getLast(), RecordBatch.HEADER_BYTES);

    assertThat(log.integrity().readForRepair(RECORDS, 1, bytes -> true).hasRemaining()).isFalse();
    assertThat(log.integrity().damage()).containsExactly(new OffsetRange(RECORDS, RECORDS + 1));
  }

  @Test
  void aRemovedFileIsNoSourceForARepairAlthoughItIsStillOpen() {
    assertThat(log.integrity().readForRepair(RECORDS - 1, 1, bytes -> true).hasRemaining())
        .isTrue();

    disk.lose(segments().getLast());

    assertThat(log.integrity().readForRepair(RECORDS - 1, 1, bytes -> true).hasRemaining())
        .isFalse();
  }

  @Test
  void aTruncationSetsDamagedRecordsAside() throws IOException {
    Path last = segments().getLast();
    int size = disk.content(last).length;
    long baseOffset = log.published().segments().get(segments().size() - 1).baseOffset();
    disk.corrupt(last, RecordBatch.HEADER_BYTES);
    run(LogVerification.of(log, /* suspectOnly= */ false));

    log.truncateTo(baseOffset);

    assertThat(bytesSetAside()).isEqualTo(size);
  }

  @Test
  void aDamagedLengthThatEndsAtALaterBatchHidesOnlyThoseBefore() throws IOException {
    Path segment = segments().get(0);
    ByteBuffer bytes = ByteBuffer.wrap(disk.content(segment));
    int size = RecordBatch.at(bytes, 0).sizeInBytes();
    bytes.putInt(RecordBatch.LENGTH_AT, 3 * size - RecordBatch.LOG_OVERHEAD_BYTES);
    disk.put(segment, bytes.put(RecordBatch.HEADER_BYTES + 3, (byte) 77).array());

    run(LogVerification.of(log, /* suspectOnly= */ false));

    assertThat(log.integrity().damage()).containsExactly(new OffsetRange(0, 3));
  }

  @ParameterizedTest
  @CsvSource({"1, true", "8, true", "8, false"})
  void aDamagedBaseOffsetIsNotServedWhenTheNextHeaderIsDamagedToo(
      int raisedBy, boolean isUnreadable) throws IOException {
    log.roll();
    log.appendAsLeader(TestBatches.of(NOW_MS, "old"), 2);
    int second = log.published().activeBytes();
    log.appendAsLeader(TestBatches.of(NOW_MS, "old"), 2);
    clock.advanceMs(2_000);
    log.appendAsLeader(TestBatches.of(NOW_MS, "fresh"), 2);
    log.appendAsLeader(TestBatches.of(NOW_MS, "newest"), 2);
    Path active = segments().getLast();
    ByteBuffer bytes = ByteBuffer.wrap(disk.content(active)).putLong(0, RECORDS + 1 + raisedBy);
    if (isUnreadable) {
      bytes.put(second + RecordBatch.MAGIC_AT, (byte) 7);
    } else {
      bytes.putLong(second, RECORDS + 100);
    }
    disk.put(active, bytes.array());

    assertThatThrownBy(() -> log.view().read(RECORDS + 2, 300, true, Long.MAX_VALUE))
        .hasMessageContaining("damaged");
  }

  /** The lookup passes over older batches without verifying them. */
  @ParameterizedTest
  @ValueSource(ints = {1, 8})
  void aDamagedBaseOffsetIsNotServedInPlaceOfAFreshBatch(int raisedBy) throws IOException {
    log.roll();
    log.appendAsLeader(TestBatches.of(NOW_MS, "old"), 2);
    clock.advanceMs(2_000);
    log.appendAsLeader(TestBatches.of(NOW_MS, "fresh"), 2);
    log.appendAsLeader(TestBatches.of(NOW_MS, "newest"), 2);
    Path active = segments().getLast();
    disk.put(active, ByteBuffer.wrap(disk.content(active)).putLong(0, RECORDS + raisedBy).array());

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

  @Test
  void theSearchForAnIntactBatchGivesUpAmongForgedHeaders() throws IOException {
    Path segment = segments().get(0);
    disk.put(segment, ForgedHeaders.over(disk.content(segment), 500, 1));

    run(LogVerification.of(log, /* suspectOnly= */ false));

    assertThat(log.integrity().damage())
        .containsExactly(new OffsetRange(0, log.published().endOffsetOf(0)));
    repair();
  }

  @Test
  void appendsContinueBehindKnownDamageAtTheEndOfAnIdleLog() throws IOException {
    log.appendAsLeader(TestBatches.of(NOW_MS, "cut"), 2);
    clock.advanceMs(2_000);
    Path active = segments().getLast();
    disk.put(active, Arrays.copyOf(disk.content(active), disk.content(active).length - 10));
    log.view().readAhead(RECORDS, 300);
    log.footprint().closeIdleFiles();
    log.footprint().closeIdleFiles();

    log.appendAsLeader(TestBatches.of(NOW_MS, "next"), 2);

    assertThat(log.integrity().damage()).containsExactly(new OffsetRange(RECORDS, RECORDS + 1));
    assertThat(log.view().logEndOffset()).isEqualTo(RECORDS + 2);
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
    restart(() -> {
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
    run(LogVerification.of(log, /* suspectOnly= */ true));
    assertThatThrownBy(() -> log.view().offsetForTimestamp(NOW_MS)).hasMessageContaining("damaged");

    repair();
    assertThat(log.view().offsetForTimestamp(NOW_MS)).map(TimestampAndOffset::offset).contains(0L);
  }

  /** No repair follows, because the damaged records are deleted. */
  @Test
  void producersAreKnownBehindDamageThatOnlyTheReplayMeets() throws IOException {
    log.roll();
    log.appendAsLeader(TestBatches.of(NOW_MS, "deleted"), 2);
    log.appendAsLeader(TestBatches.idempotent(7, 0, 0, NOW_MS, 1), 2);
    log.advanceHighWatermark(Long.MAX_VALUE);
    log.deleteRecordsBefore(RECORDS + 1);
    disk.corrupt(segments().getLast(), RecordBatch.MAGIC_AT);
    log.appendAsLeader(TestBatches.of(NOW_MS, "x".repeat(300)), 2);
    log.roll();
    disk.lose(LogFileNames.file(DIRECTORY, RECORDS + 3, LogFileNames.PRODUCER_SNAPSHOT));
    log.appendAsLeader(TestBatches.of(NOW_MS, "truncated"), 2);

    log.truncateTo(RECORDS + 3);

    assertThat(log.producers().listing()).hasSize(1);
  }

  @Test
  void theScrubberFindsDamageThatNoReaderHasMet() throws IOException {
    disk.corrupt(segments().get(1), RecordBatch.HEADER_BYTES + 3);

    run(LogVerification.of(log, /* suspectOnly= */ false));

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
    run(LogVerification.of(log, /* suspectOnly= */ false));
    assertThat(log.integrity().damage()).hasSize(1);

    repair();

    run(LogVerification.of(log, /* suspectOnly= */ false));
    assertThat(log.integrity().damage()).isEmpty();
  }

  /** Without the journal and the checkpoint file, the epoch seems to begin behind the damage. */
  @Test
  void aRepairRestoresTheStartOfALeaderEpoch() throws IOException {
    log.close();
    corruptMagicOf(15);
    openWithoutEpochs();
    assertThat(log.view().epochAt(15)).isZero();

    repair();

    assertThat(log.published().epochs()).isEqualTo(twin.published().epochs());
    assertThat(readUntilError()).isEqualTo(RECORDS);
  }

  /** A coordinator would take an empty read for the end of its log. */
  @Test
  void aBatchThatSeemsToReachBeyondTheEndOfAReadIsDamage() throws IOException {
    log.roll();
    log.appendAsLeader(TestBatches.of(NOW_MS, "damaged"), 2);
    log.appendAsLeader(TestBatches.of(NOW_MS, "uncommitted"), 2);
    log.appendAsLeader(TestBatches.of(NOW_MS, "uncommitted"), 2);
    disk.corrupt(segments().getLast(), RecordBatch.LAST_OFFSET_DELTA_AT + 2);

    assertThatThrownBy(() -> log.view().read(RECORDS, 1_000, true, RECORDS + 1))
        .isInstanceOf(WireException.class);
    assertThat(log.integrity().needsVerification()).isTrue();
  }

  /** A follower sets its records in a gap aside, and they may be the last copy. */
  @Test
  void aDamagedBaseOffsetOfTheLastBatchIsNoGap() throws IOException {
    config = config.with(TopicSettings.CLEANUP_POLICY, List.of("compact"));
    restart(() -> {});
    log.roll();
    log.appendAsLeader(TestBatches.of(NOW_MS, "last"), 2);
    disk.corrupt(segments().getLast(), 1);

    assertThat(log.view().isGap(new OffsetRange(RECORDS, RECORDS + 1))).isFalse();
    assertThat(log.integrity().needsVerification()).isTrue();
  }

  @Test
  void aRepairRestoresALeaderEpochThatLiesWithinTheDamage() throws IOException {
    log.close();
    for (long offset = 15; offset < 30; offset++) {
      corruptMagicOf(offset);
    }
    openWithoutEpochs();
    assertThat(log.published().epochs().entries()).hasSize(2);

    List<SegmentPatch> patches = SegmentPatch.forDamageOf(log);
    for (SegmentPatch patch : patches) {
      ByteBuffer rest = ByteBuffer.allocate(10_000);
      LongStream.range(patch.nextOffset(), RECORDS).forEach(offset -> rest.put(fromTwin(offset)));
      patch.add(rest.flip());
    }
    assertThat(patches).allMatch(SegmentPatch::isComplete);
    reopenAfter(() -> new LogRepair.Patch(patches).run(log));

    assertThat(log.published().epochs()).isEqualTo(twin.published().epochs());
    assertThat(readUntilError()).isEqualTo(RECORDS);
  }

  @Test
  void aHiddenEpochMustLeadFromTheDamageToTheNextKnownOne() throws IOException {
    log.close();
    for (long offset = 15; offset < 30; offset++) {
      corruptMagicOf(offset);
    }
    openWithoutEpochs();
    SegmentPatch first = SegmentPatch.forDamageOf(log).get(0);
    ByteBuffer behindIt = ByteBuffer.allocate(10_000);
    LongStream.range(log.integrity().damage().get(0).to(), RECORDS)
        .forEach(offset -> behindIt.put(fromTwin(offset)));

    assertThat(first.add(fromTwin(15))).isFalse();
    assertThat(first.add(behindIt.flip())).isFalse();
  }

  @Test
  void noEpochIsHiddenInDamageThatAnIntactBatchOfTheOldEpochFollows() throws IOException {
    corruptMagicOf(5);
    readUntilError();

    assertThat(
            SegmentPatch.forDamageOf(log).get(0).add(TestBatches.placed(5, 1, NOW_MS, "value-5")))
        .isFalse();
  }

  private void corruptMagicOf(long offset) throws IOException {
    Path segment = log.published().segments().get(log.published().floor(offset)).file().path();
    ByteBuffer intact = ByteBuffer.wrap(twinDisk.content(segment));
    int position = 0;
    while (RecordBatch.at(intact, position).baseOffset() < offset) {
      position += RecordBatch.at(intact, position).sizeInBytes();
    }
    disk.corrupt(segment, position + RecordBatch.MAGIC_AT);
  }

  private void openWithoutEpochs() {
    disk.lose(DIRECTORY.resolve(LogFileNames.LEADER_EPOCHS));
    log = open(new OpenState(false, 0, 0, RECORDS).with(LogManifest.lost(0), 2));
    run(LogVerification.of(log, /* suspectOnly= */ false));
    log.integrity().acceptEnd();
  }

  @Test
  void batchesOfAnotherHistoryAreNoRepair() throws IOException {
    disk.corrupt(segments().get(0), RecordBatch.HEADER_BYTES + 3);
    readUntilError();
    twin.truncateTo(0);
    twin.appendAsLeader(TestBatches.of(NOW_MS, "value-X"), 7);

    assertThat(SegmentPatch.forDamageOf(log).get(0).add(fromTwin(0))).isFalse();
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
    run(LogVerification.of(log, /* suspectOnly= */ false));
    assertThat(log.integrity().damage()).containsExactly(new OffsetRange(1, 5));
    SegmentPatch patch = SegmentPatch.forDamageOf(log).get(0);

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
    SegmentPatch patch = SegmentPatch.forDamageOf(log).get(0);

    reopenAfter(() -> new LogRepair.Patch(new DamageDiscard(log).of(List.of(patch))).run(log));

    assertThat(log.integrity().isSuspect()).isFalse();
    assertThat(records(log.view().read(0, 200, true, RECORDS).records()).get(0).offset()).isOne();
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
}
