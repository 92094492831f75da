package dev.ritsem.broker.log.directory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.IdSource;
import dev.ritsem.base.OffsetRange;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.TopicIdPartition;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.log.Checkpointed;
import dev.ritsem.broker.log.ClosedLog;
import dev.ritsem.broker.log.Log;
import dev.ritsem.broker.log.SimulatedDisk;
import dev.ritsem.broker.log.TestBatches;
import dev.ritsem.broker.log.config.LogConfig;
import dev.ritsem.broker.log.config.TopicSettings;
import dev.ritsem.broker.log.read.LogView;
import dev.ritsem.testing.ManualClock;
import dev.ritsem.testing.Seeds;
import dev.ritsem.wire.record.ValidatedBatches;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class ClosedLogsTest {
  private static final Path DATA = Path.of("/data");
  private static final Path FILE = DATA.resolve(ClosedLogs.FILE);
  private static final TopicIdPartition ID = new TopicIdPartition(new TopicId(1, 2), "a-b", 7);
  private static final int SEEDS = 60;

  private final SimulatedDisk disk = new SimulatedDisk();
  private final ManualClock clock = new ManualClock(1_700_000_000_000L);
  private final IdSource ids = IdSource.from(Seeds.random(1));
  private LogConfig config =
      LogConfig.defaults()
          .with(TopicSettings.SEGMENT_BYTES, 500)
          .with(TopicSettings.RETENTION_MS, 60_000L);

  private LogDirectory start() {
    return TestLogDirectories.openAll(disk, List.of(DATA), new BrokerId(3), ids, clock).get(0);
  }

  private Log open(LogDirectory directory) {
    return Log.open(
        disk,
        directory.pathOf(ID.topicPartition()),
        ID,
        config,
        clock,
        directory.stateOf(ID.topicPartition(), false));
  }

  private static void stop(LogDirectory directory, Checkpointed log) {
    if (log instanceof Log open) {
      open.close();
    }
    directory.closeCleanly(List.of(log), 1);
  }

  private void append(Log log, int leaderEpoch, String... values) {
    ValidatedBatches batches = TestBatches.of(clock.nowMs(), values);
    log.startEpoch(leaderEpoch);
    log.advanceHighWatermark(log.appendAsLeader(batches, leaderEpoch).lastOffset() + 1);
  }

  private static LogView view(ClosedLog closed, int leaderEpoch) {
    return closed.view(leaderEpoch, CompletableFuture::new);
  }

  /**
   * A log that is closed, not opened at some starts, opened again, and crashes in between answers
   * like one that was always open.
   */
  @Test
  void aClosedLogAnswersLikeTheOpenOne() {
    Seeds.forEach(
        ClosedLogsTest.class, SEEDS, seed -> new ClosedLogsTest().run(Seeds.random(seed)));
  }

  private void run(Random random) {
    long end = 0;
    long start = 0;
    int epoch = 0;
    for (int life = 0; life < 12; life++) {
      LogDirectory directory = start();
      epoch += 1 + random.nextInt(2);
      ClosedLog closed = random.nextInt(4) == 0 ? null : directory.takeClosed(ID);
      if (closed != null) {
        check(view(closed, epoch), start, end, epoch);
      }
      if (closed != null && random.nextBoolean()) {
        // Nothing uses the log in this life of the node.
        directory.checkpoints().writeHighWatermarks(() -> List.of(closed));
        directory.checkpoints().writeRecoveryPoints(() -> List.of(closed));
        if (random.nextInt(3) == 0) {
          disk.crash(random);
        } else {
          stop(directory, closed);
        }
        continue;
      }
      Log log = open(directory);
      log.startEpoch(epoch);
      if (closed != null) {
        compare(view(closed, epoch), log.view());
      }
      check(log.view(), start, end, epoch);
      for (int i = random.nextInt(8); i > 0; i--) {
        append(log, epoch, "v".repeat(random.nextInt(200)));
        end++;
      }
      if (random.nextInt(3) == 0) {
        start = log.deleteRecordsBefore(start + random.nextInt((int) (end - start) + 1));
        log.applyRetention();
      }
      log.flush();
      directory.checkpoints().writeRecoveryPoints(() -> List.of(log));
      directory.checkpoints().writeLogStartOffsets(() -> List.of(log));
      directory.checkpoints().writeHighWatermarks(() -> List.of(log));
      if (random.nextInt(3) == 0) {
        disk.crash(random);
        assertThat(disk.files()).doesNotContain(FILE);
      } else {
        stop(directory, log);
      }
    }
  }

  private static void check(LogView view, long start, long end, int epoch) {
    assertThat(view.logStartOffset()).isEqualTo(start);
    assertThat(view.logEndOffset()).isEqualTo(end);
    assertThat(view.highWatermark()).isEqualTo(end);
    assertThat(view.latestEpoch()).isEqualTo(epoch);
    assertThat(view.read(end, 100, true, Long.MAX_VALUE).isEmpty()).isTrue();
  }

  private static void compare(LogView closed, LogView open) {
    assertThat(closed.lastStableOffset()).isEqualTo(open.lastStableOffset());
    assertThat(closed.sizeInBytes()).isEqualTo(open.sizeInBytes());
    assertThat(closed.segmentCount()).isEqualTo(open.segmentCount());
    for (int epoch = -1; epoch <= open.latestEpoch() + 1; epoch++) {
      assertThat(closed.endOffsetFor(epoch)).isEqualTo(open.endOffsetFor(epoch));
    }
    for (long offset = open.logStartOffset(); offset <= open.logEndOffset(); offset++) {
      assertThat(closed.epochAt(offset)).isEqualTo(open.epochAt(offset));
    }
  }

  @Test
  void aReaderOfRecordsHasTheLogOpened() {
    ClosedLog closed = closedAfter("a", "b");
    CompletableFuture<Void> opening = new CompletableFuture<>();
    LogView view = closed.view(1, () -> opening);

    assertThat(view.opening(2)).isNull();
    assertThat(view.opening(1)).isSameAs(opening);
    assertThatThrownBy(() -> view.read(1, 100, true, Long.MAX_VALUE))
        .isInstanceOfSatisfying(
            WireException.class,
            e -> assertThat(e.error()).isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER));
    assertThatThrownBy(() -> view.read(3, 100, true, Long.MAX_VALUE))
        .isInstanceOfSatisfying(
            WireException.class,
            e -> assertThat(e.error()).isEqualTo(ErrorCode.OFFSET_OUT_OF_RANGE));
  }

  @Test
  void itsRecordsExpireWhenTheNewestOfTheFirstSegmentDoes() {
    ClosedLog closed = closedAfter("a", "b");
    assertThat(closed.hasExpired(config, clock.nowMs() + 60_000)).isFalse();
    assertThat(closed.hasExpired(config, clock.nowMs() + 60_001)).isTrue();
  }

  /** Else it would be opened, found unused and closed again without end. */
  @Test
  void aLogAboveItsMaximumSizeStaysOpen() {
    config = config.with(TopicSettings.RETENTION_BYTES, 100L);
    LogDirectory directory = start();
    Log log = open(directory);
    append(log, 0, "a".repeat(10));
    log.footprint().closeIdleFiles();
    log.footprint().closeIdleFiles();
    assertThat(log.footprint().isUnused()).isTrue();
    append(log, 0, "b".repeat(100));
    log.footprint().closeIdleFiles();
    log.footprint().closeIdleFiles();
    assertThat(log.footprint().isUnused()).isFalse();
    stop(directory, log);

    assertThat(start().takeClosed(ID)).isNull();
  }

  /** The producers of a closed log are not charged after a restart. */
  @Test
  void aLogWithMoreThanAFewProducersStaysOpen() {
    LogDirectory directory = start();
    Log log = open(directory);
    for (int id = 1; id <= 17; id++) {
      log.appendAsLeader(TestBatches.idempotent(id, 0, 0, clock.nowMs(), 1), 0);
      log.advanceHighWatermark(Long.MAX_VALUE);
      log.footprint().closeIdleFiles();
      log.footprint().closeIdleFiles();
      assertThat(log.footprint().isUnused()).isEqualTo(id <= 16);
    }
    stop(directory, log);

    assertThat(start().takeClosed(ID)).isNull();
  }

  @Test
  void aLogWithUnconfirmedCopiesStaysOpen() {
    LogDirectory directory = start();
    Log log = open(directory);
    append(log, 0, "a");
    log.copyMark().add(new OffsetRange(0, 1));
    log.footprint().closeIdleFiles();
    log.footprint().closeIdleFiles();
    assertThat(log.footprint().isUnused()).isFalse();
    stop(directory, log);

    assertThat(start().takeClosed(ID)).isNull();
  }

  @Test
  void anotherProgramMayHaveChangedTheLogSinceItWasClosed() throws IOException {
    closedAfter("a");
    stopAfter("b");
    byte[] old = disk.content(FILE);
    stopAfter("c");
    // Apache Kafka would not have replaced the file.
    disk.put(FILE, old);

    assertThat(start().takeClosed(ID)).isNull();
  }

  @Test
  void aDamagedFileIsNotUsed() throws IOException {
    stopAfter("a");
    String text = new String(disk.content(FILE), StandardCharsets.UTF_8);
    assertThat(ClosedLogs.read(FILE, text)).hasSize(1);
    disk.corrupt(FILE, 30);

    assertThat(start().takeClosed(ID)).isNull();
    assertThat(disk.files()).doesNotContain(FILE);
  }

  private void stopAfter(String... values) {
    LogDirectory directory = start();
    Log log = open(directory);
    if (values.length > 0) {
      append(log, 0, values);
    }
    stop(directory, log);
  }

  private ClosedLog closedAfter(String... values) {
    stopAfter(values);
    LogDirectory directory = start();
    ClosedLog closed = Objects.requireNonNull(directory.takeClosed(ID));
    directory.close();
    return closed;
  }
}
