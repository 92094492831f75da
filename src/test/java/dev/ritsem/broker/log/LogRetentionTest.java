package dev.ritsem.broker.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.OffsetRange;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.log.config.LogConfig;
import dev.ritsem.broker.log.config.TopicSettings;
import dev.ritsem.broker.log.disk.LogFileNames;
import dev.ritsem.broker.log.manifest.OpenState;
import dev.ritsem.broker.log.segment.Damage;
import dev.ritsem.broker.log.segment.IndexChecksums;
import dev.ritsem.broker.log.segment.Segment;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Rolling, retention, and the deletion of records. */
class LogRetentionTest extends LogFixture {

  @Test
  void readsOnlyTheHeadersOfLargeBatches() {
    int batchBytes = 500_000;
    config = LogConfig.defaults().with(TopicSettings.RETENTION_MS, 1_000L);
    closeAndReopen();
    for (int segment = 0; segment < 4; segment++) {
      append("x".repeat(batchBytes));
      log.roll();
    }
    log.flush();
    clock.advanceMs(10_000);
    long before = disk.bytesRead();

    assertThat(log.applyRetention()).isEqualTo(4);

    assertThat(disk.bytesRead() - before).isLessThan(batchBytes);
  }

  @Test
  void deletedSegmentsDoNotKeepTheirIndexesInMemory() throws IOException {
    fill(100);
    log.flush();
    Segment first = log.published().segments().get(0);
    assertThat(first.timeIndex().last()).isNotNull();
    log.deleteRecordsBefore(100);

    assertThat(log.applyRetention()).isPositive();
    assertThat(loadsIndex(first)).isTrue();

    log.footprint().closeIdleFiles();
    log.footprint().closeIdleFiles();
    assertThat(loadsIndex(first)).as("after a late reader").isTrue();
  }

  private boolean loadsIndex(Segment segment) throws IOException {
    long before = disk.bytesRead();
    return segment.timeIndex().last() != null && disk.bytesRead() > before;
  }

  @Test
  void hidesDeletedRecordsAndThenRemovesTheirSegments() {
    List<String> all = fill(100);

    assertThat(log.deleteRecordsBefore(50)).isEqualTo(50);
    assertThat(log.view().logStartOffset()).isEqualTo(50);
    assertThat(values(50)).isEqualTo(all.subList(50, 100));
    assertThat(log.applyRetention()).as("nothing is flushed yet").isZero();
    log.flush();
    assertThat(log.applyRetention()).isPositive();
    assertThat(values(50)).isEqualTo(all.subList(50, 100));
    assertThatThrownBy(() -> log.deleteRecordsBefore(101)).isInstanceOf(WireException.class);
    assertThat(disk.files()).anyMatch(file -> file.toString().endsWith(".log.deleted"));
    clock.advanceMs(config.fileDeleteDelayMs());
    log.removeDeletedFiles();
    assertThat(disk.files()).noneMatch(file -> file.toString().endsWith(".deleted"));
  }

  @Test
  void expiresSegmentsByTheirNewestRecord() {
    config = config.with(TopicSettings.RETENTION_MS, 1_000L);
    log.reconfigure(config);
    fill(100);
    clock.advanceMs(10_000);
    log.appendAsLeader(TestBatches.of(clock.nowMs(), "young"), 0);

    log.flush();
    log.applyRetention();

    long start = log.view().logStartOffset();
    assertThat(start).isPositive().isLessThan(100);
    assertThat(values(start)).hasSize((int) (101 - start));
  }

  @Test
  void expiredRecordsOfALogWithoutTrafficAreDeleted() {
    log.reconfigure(config.with(TopicSettings.RETENTION_MS, 1_000L));
    fill(99);
    log.appendAsLeader(TestBatches.of(clock.nowMs(), "not replicated yet"), 0);
    clock.advanceMs(10_000);
    log.flush();
    log.applyRetention();
    assertThat(log.expiredAwaitFlush()).isFalse();
    assertThat(log.view().logStartOffset()).isLessThan(99);

    log.advanceHighWatermark(100);
    log.applyRetention();
    assertThat(log.expiredAwaitFlush()).isTrue();
    log.flush();
    assertThat(log.applyRetention()).isOne();
    assertThat(log.expiredAwaitFlush()).isFalse();
    assertThat(log.view().logStartOffset()).isEqualTo(100);
    assertThat(log.view().logEndOffset()).isEqualTo(100);
    assertThat(log.view().sizeInBytes()).isZero();
    assertThat(log.applyRetention()).as("an empty segment stays").isZero();

    killAndReopen();
    assertThat(log.view().logStartOffset()).isEqualTo(100);
    append("after");
    assertThat(values(100)).containsExactly("after");
  }

  @Test
  void recordsOfTheFutureDoNotExpire() {
    log.reconfigure(config.with(TopicSettings.RETENTION_MS, 1_000L));
    log.appendAsLeader(TestBatches.of(clock.nowMs() + 1_000_000, "future"), 0);
    log.advanceHighWatermark(1);
    clock.advanceMs(10_000);
    log.applyRetention();
    log.flush();
    assertThat(log.applyRetention()).isZero();
    assertThat(log.view().logStartOffset()).isZero();
  }

  /** Without the index the age of a segment is only known after reading all of it. */
  @Test
  void aSegmentWithADamagedIndexStaysUntilThatIsRebuilt() {
    log.reconfigure(config.with(TopicSettings.RETENTION_MS, 1_000L));
    List<String> all = fill(100);
    log.flush();
    clock.advanceMs(10_000);
    append("young");
    log.published().segments().get(0).indexIsDamaged();

    assertThat(log.applyRetention()).isZero();
    assertThat(log.derivedFiles().prepareRebuild()).isTrue();
    log.derivedFiles().rebuild();
    assertThat(log.derivedFiles().prepareRebuild()).isFalse();
    assertThat(values(0)).startsWith(all.get(0));
    assertThat(log.applyRetention()).isPositive();
  }

  @Test
  void damageThatIsLocatedDuringTheCheckCounts() {
    disk.stampWith(clock::nowMs);
    for (int i = 0; i < 3; i++) {
      log.appendAsLeader(TestBatches.of(NOW_MS - 5_000, "a"), 0);
    }
    log.roll();
    log.flush();
    clock.advanceMs(1_000);
    int bytes = firstSegment().sizeInBytes() / 3;
    Damage damage = new Damage(new OffsetRange(1, 2), bytes, 2 * bytes);

    disk.beforeOpen(() -> firstSegment().health().verified(List.of(damage)));

    assertThat(newestOfFirstSegmentMs()).isEqualTo(NOW_MS);
  }

  @Test
  void retentionWaitsUntilTheRebuildOfASnapshotHasEnded() {
    log.reconfigure(config.with(TopicSettings.RETENTION_MS, 1_000L));
    append("old");
    log.roll();
    log.flush();
    clock.advanceMs(10_000);
    append("young");
    disk.put(LogFileNames.file(DIRECTORY, 1, LogFileNames.PRODUCER_SNAPSHOT), new byte[3]);
    assertThat(log.applyRetention()).isZero();

    disk.beforeOpen(() -> {
      disk.beforeOpen(() -> {});
      assertThat(log.applyRetention()).isZero();
    });
    log.derivedFiles().rebuild();

    assertThat(log.applyRetention()).isOne();
  }

  @Test
  void retainsAtMostRetentionBytes() {
    fill(100);
    log.flush();
    log.reconfigure(config.with(TopicSettings.RETENTION_BYTES, 3_000L));

    log.applyRetention();

    assertThat(log.view().sizeInBytes()).isBetween(3_000L, 4_000L);
    log.reconfigure(config.with(TopicSettings.RETENTION_BYTES, 0L));
    log.applyRetention();
    log.flush();
    log.applyRetention();
    assertThat(log.view().sizeInBytes()).isZero();
    assertThat(log.view().logEndOffset()).isEqualTo(100);
  }

  @Test
  void compactedTopicsHaveNoRetention() {
    log.reconfigure(
        config
            .with(TopicSettings.CLEANUP_POLICY, List.of("compact"))
            .with(TopicSettings.RETENTION_BYTES, 0L)
            .with(TopicSettings.RETENTION_MS, 0L));
    fill(100);
    log.flush();
    clock.advanceMs(1_000_000);

    assertThat(log.applyRetention()).isZero();
  }

  @Test
  void closesTheActiveSegmentByAgeSoThatItCanExpire() {
    log.reconfigure(
        config.with(TopicSettings.SEGMENT_MS, 1_000L).with(TopicSettings.RETENTION_MS, 5_000L));
    append("old");
    clock.advanceMs(1_001);
    assertThat(log.applyRetention()).isZero();
    log.flush();
    clock.advanceMs(4_000);
    assertThat(log.applyRetention()).isOne();
    assertThat(log.view().logStartOffset()).isOne();
    assertThat(log.view().logEndOffset()).isOne();
  }

  @Test
  void rollsByTheAgeOfTheRecordsNotOfTheClock() {
    log.reconfigure(config.with(TopicSettings.SEGMENT_MS, 1_000L));
    log.appendAsLeader(TestBatches.of(NOW_MS - 10_000, "a"), 0);
    log.appendAsLeader(TestBatches.of(NOW_MS - 9_000, "b"), 0);
    clock.advanceMs(5_000);
    log.appendAsLeader(TestBatches.of(NOW_MS - 9_000, "c"), 0);
    assertThat(segmentCount()).isOne();
    log.appendAsLeader(TestBatches.of(NOW_MS - 8_999, "d"), 0);
    assertThat(segmentCount()).isEqualTo(2);
  }

  @ParameterizedTest
  @ValueSource(longs = {0, 1_000})
  void aSegmentExpiresWhenItsNewestRecordIsOlderThanTheRetention(long retentionMs) {
    log.reconfigure(config.with(TopicSettings.RETENTION_MS, retentionMs));
    append("closed");
    log.roll();
    append("active");
    log.flush();

    clock.advanceMs(retentionMs);
    assertThat(log.applyRetention()).isZero();
    assertThat(segmentCount()).isEqualTo(2);

    clock.advanceMs(1);
    assertThat(log.applyRetention()).isOne();
    log.flush();
    assertThat(log.applyRetention()).as("the segment that was active").isOne();
  }

  @Test
  void theActiveSegmentIsNotClosedBeforeItsNewestRecordHasExpired() {
    log.reconfigure(config.with(TopicSettings.RETENTION_MS, 1_000L));
    append("a");
    clock.advanceMs(1_000);

    log.applyRetention();

    assertThat(segmentCount()).isOne();
  }

  @Test
  void anExpiredActiveSegmentIsNotClosedBehindOneThatHasNotExpired() {
    log.reconfigure(config.with(TopicSettings.RETENTION_MS, 1_000L));
    log.appendAsLeader(TestBatches.of(NOW_MS + 1_000_000, "future"), 0);
    log.roll();
    append("a");
    clock.advanceMs(10_000);

    log.applyRetention();

    assertThat(segmentCount()).isEqualTo(2);
  }

  @ParameterizedTest
  @CsvSource({"-1, 1", "0, 2"})
  void onlyRecordsWithoutATimestampAreAsOldAsTheirFile(long timestampMs, int segments) {
    disk.stampWith(clock::nowMs);
    log.reconfigure(
        config.with(TopicSettings.RETENTION_MS, 1_000L).with(TopicSettings.SEGMENT_MS, NOW_MS * 2));
    log.appendAsLeader(TestBatches.of(timestampMs, "a"), 0);
    log.advanceHighWatermark(1);

    assertThat(newestOfFirstSegmentMs()).isEqualTo(timestampMs < 0 ? NOW_MS : timestampMs);
    log.applyRetention();

    assertThat(segmentCount()).isEqualTo(segments);
  }

  @ParameterizedTest
  @CsvSource({"1, 0", "2, 1000"})
  void aDamagedSegmentIsAsYoungAsItsFileOrTheNextOneIfItLacksItsEnd(int offset, long laterMs) {
    disk.stampWith(clock::nowMs);
    for (int i = 0; i < 3; i++) {
      log.appendAsLeader(TestBatches.of(NOW_MS - 5_000, "a"), 0);
    }
    log.roll();
    log.flush();
    clock.advanceMs(1_000);
    append("later");
    clock.advanceMs(1_000);
    assertThat(newestOfFirstSegmentMs()).isEqualTo(NOW_MS - 5_000);
    int bytes = firstSegment().sizeInBytes() / 3;

    firstSegment()
        .health()
        .verified(
            List.of(
                new Damage(
                    new OffsetRange(offset, offset + 1), offset * bytes, (offset + 1) * bytes)));

    assertThat(newestOfFirstSegmentMs()).isEqualTo(NOW_MS + laterMs);
  }

  @Test
  void aSegmentWhoseAgeCannotBeReadIsVerifiedAndDoesNotExpire() {
    log.appendAsLeader(TestBatches.of(-1, "a"), 0);
    log.roll();
    log.flush();
    disk.lose(LogFileNames.file(DIRECTORY, 0, LogFileNames.LOG));

    assertThat(newestOfFirstSegmentMs()).isEqualTo(clock.nowMs());
    assertThat(firstSegment().health().isSuspect()).isTrue();
  }

  @Test
  void aSegmentThatEndsAtTheLogStartOffsetIsDeletedWithItsProducerSnapshot() {
    for (int sequence = 0; sequence < 2; sequence++) {
      log.appendAsLeader(TestBatches.idempotent(7, 0, sequence, clock.nowMs(), 1), 0);
      log.roll();
    }
    log.advanceHighWatermark(2);
    log.flush();
    Path snapshot = LogFileNames.file(DIRECTORY, 1, LogFileNames.PRODUCER_SNAPSHOT);
    assertThat(disk.files()).contains(snapshot);

    assertThat(log.deleteRecordsBefore(0)).isZero();
    assertThat(log.deleteRecordsBefore(2)).isEqualTo(2);

    assertThat(log.applyRetention()).isEqualTo(2);
    assertThat(disk.files()).doesNotContain(snapshot);
  }

  @Test
  void theNeedForAFlushIsReportedUntilItHappens() {
    log.reconfigure(config.with(TopicSettings.RETENTION_MS, 1_000L));
    append("a");
    log.roll();
    log.applyRetention();
    assertThat(log.expiredAwaitFlush()).as("nothing has expired").isFalse();

    append("b");
    clock.advanceMs(10_000);
    log.applyRetention();
    log.applyRetention();
    assertThat(log.expiredAwaitFlush()).isTrue();
  }

  @Test
  void aSegmentDoesNotExpireByAnIndexOfKafkaUntilThatIsRebuilt() {
    config = config.with(TopicSettings.RETENTION_MS, 1_000L);
    append("old");
    log.roll();
    clock.advanceMs(10_000);
    append("young");
    log.close();
    disk.lose(DIRECTORY.resolve(IndexChecksums.FILE_NAME));
    disk.put(
        DIRECTORY.resolve(LogFileNames.PARTITION_METADATA),
        ("version: 0\ntopic_id: " + ID.topicId()).getBytes(StandardCharsets.UTF_8));
    log = open(new OpenState(true, 2, 0, 2));

    assertThat(log.applyRetention()).isZero();

    assertThat(log.derivedFiles().prepareRebuild()).isTrue();
    log.derivedFiles().rebuild();
    assertThat(log.applyRetention()).isOne();
  }

  private Segment firstSegment() {
    return log.published().segments().get(0);
  }

  private long newestOfFirstSegmentMs() {
    try {
      return new Retention(log.published(), config, 0, clock.nowMs()).newestOfFirstSegmentMs();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
