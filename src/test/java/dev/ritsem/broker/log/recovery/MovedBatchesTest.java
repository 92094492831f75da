package dev.ritsem.broker.log.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.OffsetRange;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.log.CompactedLogFixture;
import dev.ritsem.broker.log.Compactions;
import dev.ritsem.broker.log.LogFixture;
import dev.ritsem.broker.log.TestBatches;
import dev.ritsem.broker.log.TwinLogFixture;
import dev.ritsem.broker.log.compaction.CleanerLimits;
import dev.ritsem.broker.log.compaction.LogCompaction;
import dev.ritsem.broker.log.compaction.SegmentReading;
import dev.ritsem.broker.log.config.TopicSettings;
import dev.ritsem.broker.log.disk.LogFileNames;
import dev.ritsem.broker.log.manifest.OpenState;
import dev.ritsem.broker.log.repair.LogVerification;
import dev.ritsem.broker.log.segment.Segment;
import dev.ritsem.wire.record.BatchBuilder;
import dev.ritsem.wire.record.Compression;
import dev.ritsem.wire.record.ControlRecordType;
import dev.ritsem.wire.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** No checksum covers a base offset, so whatever reads batches must doubt where they are. */
class MovedBatchesTest extends LogFixture {
  private static final long PRODUCER = 7;
  private static final CleanerLimits LIMITS = CompactedLogFixture.LIMITS;

  @Test
  void compactionDoesNotTakeCommittedRecordsForThoseOfALaterAbortedTransaction()
      throws IOException {
    config = config.with(TopicSettings.CLEANUP_POLICY, List.of("compact"));
    log.reconfigure(config);
    put(PRODUCER, 0);
    closeSegment();
    end(PRODUCER, ControlRecordType.COMMIT);
    put(PRODUCER + 1, 0);
    closeSegment();
    put(PRODUCER, 1);
    end(PRODUCER, ControlRecordType.ABORT);
    end(PRODUCER + 1, ControlRecordType.COMMIT);
    move(3, 0, 0);

    LogCompaction compaction = LogCompaction.begin(log, log.cleaning().candidate(0), LIMITS, true);

    assertThatThrownBy(() -> Compactions.finish(compaction)).isInstanceOf(WireException.class);
    assertThat(log.integrity().needsVerification()).isTrue();
  }

  @Test
  void compactionReportsABatchBeyondTheEndOfItsSegment() throws IOException {
    append("a");
    move(0, 0, 1);

    try (SegmentReading reading =
        SegmentReading.from(log.published(), 0, 0, ByteBuffer.allocate(4_096))) {
      assertThatThrownBy(reading::next).isInstanceOf(WireException.class);
    }
  }

  @ParameterizedTest
  @CsvSource({"0", "3", "90"})
  void aReplayAcrossAMovedBatchKeepsTheOpenTransactionsAndIsRepeated(long baseOffset)
      throws IOException {
    config = config.with(TopicSettings.INDEX_INTERVAL_BYTES, 1);
    log.reconfigure(config);
    put(PRODUCER, 0);
    List.of("a", "b", "c", "d", "e").forEach(this::append);
    move(0, 1, baseOffset);

    log.truncateTo(5);

    assertThat(log.producers().hasOpenTransaction(PRODUCER, (short) 0)).isTrue();
    assertThat(log.integrity().manifest().replayFrom()).isZero();
    assertThat(log.integrity().isSuspect()).isTrue();
  }

  @Test
  void aTruncationDoesNotSilentlyTakeAnEarlierBatchThatHasGrown() throws IOException {
    fill(2);
    ByteBuffer bytes = ByteBuffer.wrap(disk.content(segment(0)));
    disk.put(segment(0), bytes.putInt(RecordBatch.LAST_OFFSET_DELTA_AT, 1).array());

    log.truncateTo(1);

    assertThat(log.view().logEndOffset() == 1 || log.integrity().isShort()).isTrue();
    assertThat(log.integrity().isSuspect()).isTrue();
  }

  @Test
  void aReplayDoesNotTakeTheHoleInACutFileForAGap() throws IOException {
    put(PRODUCER, 0);
    append("a");
    closeAndReopen();
    disk.put(segment(0), Arrays.copyOf(disk.content(segment(0)), 30));
    List.of("b", "c", "d", "e", "f").forEach(this::append);

    log.truncateTo(6);

    assertThat(log.producers().hasOpenTransaction(PRODUCER, (short) 0)).isTrue();
  }

  @ParameterizedTest
  @CsvSource({"delete, 1", "delete, 2", "compact, 1"})
  void aSegmentThatSeemsToEndLaterDoesNotHideTheLossOfTheNextOne(String policy, long baseOffset)
      throws IOException {
    closeLogOfThreeSegments(policy);
    move(0, 0, baseOffset);
    disk.lose(segment(2));

    log = open(new OpenState(true, 5, 0, 5).with(log.integrity().manifest(), 0));

    assertThat(log.integrity().damage()).contains(new OffsetRange(2, 4));
  }

  /** Apache Kafka's compaction can end a segment early, and the policy may have changed since. */
  @ParameterizedTest
  @CsvSource({"compact, 4, true", "compact, 3, true", "delete, 4, true", "delete, 3, false"})
  void aMergeThatTheJournalHasMissedIsNoLoss(String policy, long endOffset, boolean isBelieved)
      throws IOException {
    closeLogOfThreeSegments(policy);
    ByteBuffer last = TestBatches.placed(endOffset - 1, 0, NOW_MS, "merged");
    byte[] first = disk.content(segment(0));
    disk.put(
        segment(0),
        ByteBuffer.allocate(first.length + last.remaining()).put(first).put(last).array());
    disk.lose(segment(2));

    log = open(new OpenState(true, 5, 0, 5).with(log.integrity().manifest(), 0));

    assertThat(log.view().segmentCount()).isEqualTo(isBelieved ? 2 : 3);
  }

  @Test
  void aReadBehindKnownDamageIsNotLedToAnEarlierBatchThatHasGrown() throws IOException {
    config = config.with(TopicSettings.INDEX_INTERVAL_BYTES, 1_000);
    log.reconfigure(config);
    List.of("a", "b", "c").forEach(this::append);
    byte[] bytes = disk.content(segment(0));
    disk.corrupt(segment(0), 2 * bytes.length / 3 - 1);
    TwinLogFixture.run(LogVerification.of(log, /* suspectOnly= */ false));
    disk.corrupt(segment(0), RecordBatch.LAST_OFFSET_DELTA_AT + 1);
    clock.advanceMs(60_000);

    log.view().readAhead(2, 1_000);

    assertThat(log.integrity().damage()).containsExactly(new OffsetRange(0, 2));
    assertThat(values(2)).containsExactly("c");
  }

  /** The batch of offset 2 moves, and the search is for its time. */
  @ParameterizedTest
  @CsvSource({"0, 0", "0, 1", "0, 3", "0, 90", "1, 0", "2, 0"})
  void aSearchByTimeDoesNotAnswerWithAWrongOffset(long logStartOffset, long baseOffset)
      throws IOException {
    fill(4);
    log.deleteRecordsBefore(logStartOffset);
    move(0, 2, baseOffset);

    assertThatThrownBy(() -> log.view().offsetForTimestamp(NOW_MS + 2))
        .isInstanceOf(WireException.class);
  }

  @Test
  void aSearchByTimeDoesNotSkipAClosedSegmentWhoseOnlyBatchHasMoved() throws IOException {
    for (int i = 0; i < 2; i++) {
      fill(1);
      closeSegment();
    }
    move(1, 0, 0);

    assertThatThrownBy(() -> log.view().offsetForTimestamp(NOW_MS + 1))
        .isInstanceOf(WireException.class);
  }

  private void put(long producerId, int sequence) {
    try (BatchBuilder batch =
        new BatchBuilder(Compression.NONE)
            .producer(producerId, (short) 0, sequence)
            .transactional(true)) {
      batch.append(
          NOW_MS, ByteBuffer.allocate((int) producerId), ByteBuffer.allocate(1), List.of());
      log.appendAsLeader(TestBatches.validated(batch.build(), NOW_MS), 0);
    }
  }

  private void end(long producerId, ControlRecordType outcome) {
    log.appendAsLeader(TestBatches.marker(producerId, outcome, NOW_MS), 0);
    log.advanceHighWatermark(Long.MAX_VALUE);
  }

  private void closeLogOfThreeSegments(String policy) {
    config = config.with(TopicSettings.CLEANUP_POLICY, List.of(policy));
    log.reconfigure(config);
    append("a", "b");
    closeSegment();
    append("c", "d");
    closeSegment();
    append("e");
    log.close();
  }

  private void closeSegment() {
    log.roll();
    log.flush();
  }

  private void move(long segmentBase, int batch, long baseOffset) throws IOException {
    ByteBuffer bytes = ByteBuffer.wrap(disk.content(segment(segmentBase)));
    int position = 0;
    for (int i = 0; i < batch; i++) {
      position += RecordBatch.at(bytes, position).sizeInBytes();
    }
    disk.put(segment(segmentBase), bytes.putLong(position, baseOffset).array());
  }

  private static Path segment(long baseOffset) {
    return LogFileNames.file(DIRECTORY, baseOffset, LogFileNames.LOG);
  }

  @ParameterizedTest
  @CsvSource({"1, true", "5, false"})
  void aGapBeforeTheLastBatchIsSuspiciousOnlyIfItIsTheFirst(long secondOffset, boolean isSuspicious)
      throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(1_000);
    for (long offset : new long[] {0, secondOffset, 9}) {
      bytes.put(TestBatches.placed(offset, 0, NOW_MS, "a"));
    }
    Path directory = DIRECTORY.resolveSibling("other-0");
    disk.createDirectories(directory);
    disk.put(
        LogFileNames.file(directory, 0, LogFileNames.LOG),
        Arrays.copyOf(bytes.array(), bytes.position()));

    SegmentOutline outline =
        SegmentOutline.read(Segment.existing(disk, directory, 0, bytes.position(), false));

    assertThat(outline).isEqualTo(new SegmentOutline(10, isSuspicious));
  }
}
