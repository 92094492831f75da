package dev.ritsem.broker.log;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.broker.log.config.TopicSettings;
import dev.ritsem.wire.record.ControlRecordType;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Markers and deliveries are never refused, so they must not fill the memory with segments. */
class SegmentsOfMarkersTest extends LogFixture {
  private static final int MINUTE_MS = 60_000;

  private void configure(long retentionMs) {
    config =
        config
            .with(TopicSettings.SEGMENT_MS, (long) MINUTE_MS)
            .with(TopicSettings.RETENTION_MS, retentionMs)
            .with(TopicSettings.FILE_DELETE_DELAY_MS, Long.MAX_VALUE);
    log.reconfigure(config);
  }

  private void appendMarker() {
    log.appendAsLeader(TestBatches.marker(1, ControlRecordType.ABORT, clock.nowMs()), 0);
    log.advanceHighWatermark(Long.MAX_VALUE);
  }

  private void checkRetentionLater() {
    clock.advanceMs(5 * MINUTE_MS);
    log.flush();
    log.applyRetention();
  }

  private void abortOften() {
    for (int i = 0; i < 30; i++) {
      appendMarker();
      checkRetentionLater();
    }
  }

  @Test
  void ageClosesOnlyAFewOfThem() {
    configure(-1);

    abortOften();

    assertThat(log.footprint().localSegments()).isEqualTo(9);
  }

  @Test
  void expiryClosesOnlyAFewOfThem() {
    configure(1);

    abortOften();

    assertThat(log.footprint().localSegments()).isEqualTo(9);
  }

  private void deliverOften() {
    for (int i = 0; i < 30; i++) {
      log.appendAsLeader(TestBatches.delivered(clock.nowMs()), 0);
      log.advanceHighWatermark(Long.MAX_VALUE);
      checkRetentionLater();
    }
  }

  @ParameterizedTest
  @CsvSource({"-1, false, 9", "1, false, 9", "-1, true, 2", "1, true, 2"})
  void timeClosesOnlyAFewWithDeliveriesWhileMemoryIsCrowded(
      long retentionMs, boolean isShort, int segments) {
    configure(retentionMs);
    log.footprint().memoryIsCrowdedWhen(() -> true);
    log.footprint().memoryIsShort(isShort);

    deliverOften();
    assertThat(log.footprint().localSegments()).isEqualTo(segments);

    log.footprint().memoryIsCrowdedWhen(() -> false);
    checkRetentionLater();
    assertThat(log.footprint().localSegments()).isEqualTo(segments + 1);
  }

  @Test
  void theFirstRecordAfterDeliveriesCountsAsANewSegmentWhileMemoryIsCrowded() {
    configure(-1);
    log.footprint().memoryIsCrowdedWhen(() -> true);
    deliverOften();
    log.roll();
    log.appendAsLeader(TestBatches.delivered(clock.nowMs()), 0);

    assertThat(log.footprint().wouldRollEarly(TestBatches.of(clock.nowMs(), "a"))).isTrue();
  }

  @Test
  void theFirstRecordAfterThemCountsAsANewSegment() {
    configure(-1);
    abortOften();
    log.roll();
    appendMarker();
    int segments = log.footprint().localSegments();

    assertThat(log.footprint().wouldRollEarly(TestBatches.of(clock.nowMs(), "a"))).isTrue();
    append("a");
    assertThat(log.footprint().wouldRollEarly(TestBatches.of(clock.nowMs(), "b"))).isFalse();
    checkRetentionLater();
    assertThat(log.footprint().localSegments()).isEqualTo(segments + 1);
  }
}
