package dev.ritsem.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.log.config.TopicSettings;
import dev.ritsem.model.WireException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Rolling, retention, and the deletion of records. */
class LogRetentionTest extends LogFixture {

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
    assertThat(log.integrity().hasDamagedIndexes()).isTrue();
    log.integrity().rebuildDamagedIndexes();
    assertThat(log.integrity().hasDamagedIndexes()).isFalse();
    assertThat(values(0)).startsWith(all.get(0));
    assertThat(log.applyRetention()).isPositive();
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
}
