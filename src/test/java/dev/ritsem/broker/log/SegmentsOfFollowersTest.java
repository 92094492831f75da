package dev.ritsem.broker.log;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.broker.log.config.TopicSettings;
import dev.ritsem.broker.log.segment.Segment;
import dev.ritsem.wire.record.ValidatedBatches;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A leader admits only its own segments, and a follower closes its at other places. */
class SegmentsOfFollowersTest extends LogFixture {
  private static final long MINUTE_MS = 60_000;

  @BeforeEach
  void rollForEachRecord() {
    config =
        config
            .with(TopicSettings.SEGMENT_MS, 1L)
            .with(TopicSettings.RETENTION_MS, -1L)
            .with(TopicSettings.FILE_DELETE_DELAY_MS, 0L);
    log.reconfigure(config);
  }

  private void replicate(int count) {
    for (int i = 0; i < count; i++) {
      clock.advanceMs(5);
      replicateAt(clock.nowMs());
    }
  }

  private void replicateAt(long timestampMs) {
    ValidatedBatches batches = TestBatches.of(timestampMs, "a");
    batches.assign(log.view().logEndOffset(), 0);
    log.appendAsFollower(batches.buffer());
    log.advanceHighWatermark(Long.MAX_VALUE);
  }

  private void replicateBetweenRetentionChecks(int minutes) {
    for (int i = 0; i < minutes; i++) {
      replicateAndCheckRetention();
      log.removeDeletedFiles();
    }
  }

  private void replicateAndCheckRetention() {
    replicateAt(clock.nowMs());
    clock.advanceMs(MINUTE_MS);
    log.flush();
    log.applyRetention();
  }

  @Test
  void theirNumberGrowsOnlyWhileThereIsMemory() {
    replicate(20);
    assertThat(segmentCount()).isEqualTo(20);

    log.footprint().memoryIsShort(true);
    replicate(50);
    assertThat(segmentCount()).isEqualTo(20);
    assertThat(values(0)).hasSize(70);

    log.footprint().memoryIsShort(false);
    replicate(1);
    assertThat(segmentCount()).isEqualTo(21);
  }

  @Test
  void aCopyWithLoweredSizesMakesFew() {
    log.reconfigure(
        config
            .with(TopicSettings.SEGMENT_MS, MINUTE_MS)
            .with(TopicSettings.SEGMENT_INDEX_BYTES, 4));
    log.footprint().memoryIsShort(true);

    replicate(200);

    assertThat(segmentCount()).isEqualTo(3);
  }

  @Test
  void retentionChecksMakeFew() {
    log.footprint().memoryIsShort(true);

    replicateBetweenRetentionChecks(30);

    assertThat(segmentCount()).isEqualTo(3);
  }

  @Test
  void thoseThatWaitForTheirRemovalCount() {
    log.reconfigure(
        config
            .with(TopicSettings.RETENTION_MS, 1L)
            .with(TopicSettings.FILE_DELETE_DELAY_MS, Long.MAX_VALUE));
    log.footprint().memoryIsShort(true);

    for (int i = 0; i < 30; i++) {
      replicateAndCheckRetention();
    }

    assertThat(log.footprint().localSegments()).isEqualTo(3);
  }

  @Test
  void recordsStayForAtMostTwiceTheRetentionWhileMemoryIsShort() {
    log.reconfigure(config.with(TopicSettings.RETENTION_MS, 10 * MINUTE_MS));
    log.footprint().memoryIsShort(true);

    for (int i = 0; i < 100; i++) {
      replicateBetweenRetentionChecks(1);

      assertThat(log.view().logEndOffset() - log.published().segments().get(0).baseOffset())
          .isLessThanOrEqualTo(20);
    }
  }

  @Test
  void aLeaderBeginsThoseThatWereAdmitted() {
    log.footprint().memoryIsShort(true);
    replicate(10);

    clock.advanceMs(5);
    append("a");

    assertThat(segmentCount()).isEqualTo(4);
  }

  @Test
  void aNewLeaderRollsByAgeBeforeItsFirstAppend() {
    log.footprint().memoryIsShort(true);
    replicate(10);

    log.startEpoch(1);
    clock.advanceMs(MINUTE_MS);
    log.applyRetention();

    assertThat(segmentCount()).isEqualTo(4);
  }

  @Test
  void aRollDoesNotRegisterWithEarlierSegmentsAgain() {
    replicate(2);
    Segment first = log.published().segments().get(0);
    AtomicInteger reports = new AtomicInteger();
    first.reportTo(reports::incrementAndGet);

    replicate(1);
    first.health().suspect();

    assertThat(reports).hasValue(1);
  }
}
