package dev.ritsem.broker.log.compaction;

import static dev.ritsem.broker.log.Compactions.firstReplacement;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.IdSource;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.TopicIdPartition;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.log.CleanableLog;
import dev.ritsem.broker.log.CommittedLogReader;
import dev.ritsem.broker.log.Compactions;
import dev.ritsem.broker.log.Log;
import dev.ritsem.broker.log.LogWork;
import dev.ritsem.broker.log.SimulatedDisk;
import dev.ritsem.broker.log.TestBatches;
import dev.ritsem.broker.log.config.LogConfig;
import dev.ritsem.broker.log.config.TopicSettings;
import dev.ritsem.broker.log.directory.LogDirectory;
import dev.ritsem.broker.log.directory.TestLogDirectories;
import dev.ritsem.broker.log.disk.LogFileNames;
import dev.ritsem.broker.log.manifest.OpenState;
import dev.ritsem.broker.log.read.LogRead;
import dev.ritsem.testing.ManualClock;
import dev.ritsem.testing.Seeds;
import dev.ritsem.wire.record.BatchBuilder;
import dev.ritsem.wire.record.Compression;
import dev.ritsem.wire.record.LogRecord;
import dev.ritsem.wire.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

class LogCompactionTest {
  private static final long NOW_MS = 1_700_000_000_000L;
  private static final Path DATA = Path.of("/data");
  private static final TopicIdPartition ID = new TopicIdPartition(new TopicId(1, 2), "t", 0);
  private static final CleanerLimits LIMITS = new CleanerLimits(1 << 20, 0.9, 4096, 1 << 20);

  private final SimulatedDisk disk = new SimulatedDisk();
  private final ManualClock clock = new ManualClock(NOW_MS);
  private final LogDirectory data =
      TestLogDirectories.openAll(
              disk, List.of(DATA), new BrokerId(1), IdSource.from(Seeds.random(1)), clock)
          .get(0);
  private LogConfig config =
      LogConfig.defaults()
          .with(TopicSettings.CLEANUP_POLICY, List.of("compact"))
          .with(TopicSettings.SEGMENT_BYTES, 1_000)
          .with(TopicSettings.INDEX_INTERVAL_BYTES, 200);
  private Log log = open("t-0");

  private Log open(String name) {
    return Log.open(disk, DATA.resolve(name), ID, config, clock, OpenState.UNKNOWN);
  }

  @Test
  void onlyClosedDecidedAndFlushedSegmentsAreLookedAt() {
    fill(40);
    long active = activeBase();
    assertThat(log.cleaning().candidate(0).dirtyBytes()).as("not flushed").isZero();

    log.flush();

    CleanableLog found = log.cleaning().candidate(0);
    assertThat(found.upToOffset()).isEqualTo(active);
    assertThat(found.dirtyRatio()).isEqualTo(1);
    assertThat(found.isWorthCleaning()).isTrue();
    log.appendAsLeader(TestBatches.transactional(5, 0, 0, NOW_MS, 1), 0);
    log.roll();
    fill(20);
    log.flush();
    assertThat(log.cleaning().candidate(0).upToOffset())
        .as("the transaction is not decided")
        .isEqualTo(40);
  }

  @Test
  void recordsThatAreNotOnAllReplicasAreSkipped() {
    fill(40);
    log.flush();
    log = replaceLogWithHighWatermark(12);

    assertThat(log.cleaning().candidate(0).upToOffset()).isLessThanOrEqualTo(12);
  }

  private Log replaceLogWithHighWatermark(long highWatermark) {
    log.close();
    return Log.open(
        disk,
        DATA.resolve("t-0"),
        ID,
        config,
        clock,
        new OpenState(true, log.recoveryPoint(), 0, highWatermark));
  }

  @Test
  void aCleanPartCountsAgainstTheDirtyOne() {
    fill(40);
    log.flush();
    long cleanedUpTo = clean(0);
    fill(10);
    log.roll();
    log.flush();

    CleanableLog found = log.cleaning().candidate(cleanedUpTo);

    assertThat(found.firstDirtyOffset()).isEqualTo(cleanedUpTo);
    assertThat(found.cleanBytes()).isPositive();
    assertThat(found.dirtyRatio()).isBetween(0.1, 0.99);
    assertThat(log.cleaning().candidate(1_000).firstDirtyOffset()).as("a mistake").isZero();
  }

  @Test
  void recentRecordsWaitAndOldOnesAreCompactedWithAnyDirtyRatio() {
    fill(40);
    log.flush();
    log.reconfigure(config.with(TopicSettings.MIN_COMPACTION_LAG_MS, 60_000L));
    assertThat(log.cleaning().candidate(0).dirtyBytes()).isZero();
    clock.advanceMs(60_001);
    assertThat(log.cleaning().candidate(0).dirtyBytes()).isPositive();

    log.reconfigure(
        config
            .with(TopicSettings.MIN_CLEANABLE_DIRTY_RATIO, 1.0)
            .with(TopicSettings.MAX_COMPACTION_LAG_MS, 100_000L));
    assertThat(log.cleaning().candidate(0).isWorthCleaning()).isFalse();
    clock.advanceMs(40_000);
    assertThat(log.cleaning().candidate(0).isWorthCleaning()).isTrue();
  }

  @Test
  void aPrefetchOfRecordsThatAreCompactedAwayDoesNotLimitLaterReads() {
    fill(40);
    log.flush();
    clock.advanceMs(2_000);
    log.view().readAhead(0, 300);

    clean(0);

    assertThat(log.view().mayBlock(0)).as("the new segment is not verified").isTrue();
    LogRead read = log.view().read(0, 300, true, 40);
    assertThat(read.isEmpty()).isFalse();
    read.records().release();
  }

  @Test
  void aTruncationCancelsACompaction() {
    fill(40);
    log.flush();
    LogCompaction cleaning = begin(0);
    LogWork.Commit ready = firstReplacement(cleaning);
    log.truncateTo(log.view().logEndOffset() - 1);

    assertThat(ready.change().test(log)).isFalse();
    assertThat(cleaning.step()).isEqualTo(LogWork.End.OVERTAKEN);
    assertThat(disk.files()).noneMatch(file -> file.toString().endsWith(LogFileNames.CLEANED));
    assertThat(committed(log)).hasSize(39);
  }

  @Test
  void retentionMayDeleteSegmentsDuringTheirCompaction() {
    fill(40);
    log.flush();
    LogCompaction cleaning = begin(0);
    LogWork.Commit ready = firstReplacement(cleaning);
    log.deleteRecordsBefore(activeBase());
    log.applyRetention();

    assertThat(ready.change().test(log)).isFalse();
    assertThat(cleaning.step()).isEqualTo(LogWork.End.OVERTAKEN);
  }

  @Test
  void aCancelledSegmentCannotBeInstalled() {
    fill(40);
    log.flush();
    LogCompaction cleaning = begin(0);
    LogWork.Commit ready = firstReplacement(cleaning);
    cleaning.abandon();

    assertThat(ready.change().test(log)).isFalse();
    assertThat(committed(log)).hasSize(40);
  }

  @Test
  void theResultOfACompactionIsDurableEvenIfAnInterruptedOneDidTheWork() {
    fill(6);
    log.roll();
    log.flush();
    LogCompaction interrupted = begin(0);
    assertThat(firstReplacement(interrupted).change().test(log)).isTrue();
    interrupted.abandon();
    assertThat(clean(0)).isEqualTo(6);

    disk.undoUnforcedNames();
    disk.killProcess();
    log = open("t-0");
    log.advanceHighWatermark(Long.MAX_VALUE);

    assertThat(committed(log)).map(LogRecord::offset).containsExactly(2L, 3L, 4L, 5L);
  }

  @Test
  void aCorruptBatchEndsTheCompactionWithoutChanges() throws IOException {
    fill(40);
    log.flush();
    disk.corrupt(DATA.resolve("t-0").resolve("00000000000000000000.log"), 100);

    assertThatThrownBy(() -> clean(0))
        .isInstanceOfSatisfying(
            WireException.class,
            refusal -> assertThat(refusal.error()).isEqualTo(ErrorCode.CORRUPT_MESSAGE));
    assertThat(disk.files()).noneMatch(file -> file.toString().endsWith(LogFileNames.CLEANED));
  }

  @Test
  void theCompactedOffsetIsStoredLoweredByATruncationAndDeletedWithTheLog() {
    fill(40);
    log.flush();
    LogCompaction cleaning = begin(0);
    long upTo = run(cleaning);
    data.checkpoints().writeCleaned(cleaning, upTo);
    assertThat(data.checkpoints().cleanedUpTo(ID.topicPartition())).isEqualTo(upTo);

    log.truncateTo(5);
    data.checkpoints().writeTruncations(List.of(log));
    data.checkpoints().writeCleaned(cleaning, upTo);
    assertThat(data.checkpoints().cleanedUpTo(ID.topicPartition()))
        .as("it is overtaken")
        .isLessThan(6);

    data.delete(log);
    assertThat(data.checkpoints().cleanedUpTo(ID.topicPartition())).isZero();
  }

  /** The directory of a partition can be restored without the checkpoint of its cleaner. */
  @Test
  void aCleanerOffsetThatIsTooHighDoesNotBringADeletedKeyBack() {
    for (ByteBuffer value : Arrays.asList(bytes("deleted"), null)) {
      try (BatchBuilder builder = new BatchBuilder(Compression.NONE)) {
        builder.append(clock.nowMs(), bytes("customer"), value, List.of());
        log.appendAsLeader(TestBatches.validated(builder.build(), clock.nowMs()), 0);
      }
    }
    long cleanedUpTo = 2;

    for (int round = 0; round < 4; round++) {
      fill(20);
      log.flush();
      cleanedUpTo = clean(cleanedUpTo);
      clock.advanceMs(config.deleteRetentionMs() + 1);
    }

    assertThat(committed(log)).extracting(LogRecord::key).doesNotContain(bytes("customer"));
  }

  @Test
  void aFollowerAppendsBatchesWithTheGapsOfACompactedLog() {
    fill(40);
    log.roll();
    log.flush();
    clean(0);
    fill(5);
    Log follower = open("t-1");
    long offset = 0;
    while (offset < log.view().logEndOffset()) {
      ByteBuffer some =
          CommittedLogReader.bytes(log.view().read(offset, 300, true, Long.MAX_VALUE));
      offset = follower.appendAsFollower(some).lastOffset() + 1;
    }
    follower.advanceHighWatermark(Long.MAX_VALUE);

    assertThat(follower.view().logEndOffset()).isEqualTo(log.view().logEndOffset());
    assertThat(committed(follower)).isEqualTo(committed(log));
    assertThat(committed(log)).hasSizeLessThan(15);
  }

  private void fill(int records) {
    for (int i = 0; i < records; i++) {
      try (BatchBuilder builder = new BatchBuilder(Compression.NONE)) {
        builder.append(clock.nowMs(), bytes("key-" + i % 4), bytes("v".repeat(50)), List.of());
        log.appendAsLeader(TestBatches.validated(builder.build(), clock.nowMs()), 0);
      }
    }
    log.advanceHighWatermark(Long.MAX_VALUE);
  }

  private long activeBase() {
    List<Path> logs =
        disk.files().stream().filter(file -> file.toString().endsWith(LogFileNames.LOG)).toList();
    return LogFileNames.offset(String.valueOf(logs.getLast().getFileName()), LogFileNames.LOG)
        .orElseThrow();
  }

  private LogCompaction begin(long cleanedUpTo) {
    return LogCompaction.begin(
        log, log.cleaning().candidate(cleanedUpTo), LIMITS, /* deletionsExpire= */ true);
  }

  private long clean(long cleanedUpTo) {
    return run(begin(cleanedUpTo));
  }

  private static long run(LogCompaction cleaning) {
    return Compactions.finish(cleaning).cleanedUpToOffset();
  }

  private static List<LogRecord> committed(Log log) {
    CommittedLogReader reader = new CommittedLogReader(log.view()).read(500);
    for (RecordBatch batch : reader.batches) {
      assertThat(batch.hasValidCrc()).isTrue();
    }
    return reader.committed;
  }

  private static ByteBuffer bytes(String text) {
    return ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
  }
}
