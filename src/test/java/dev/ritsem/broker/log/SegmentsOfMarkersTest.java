package dev.ritsem.broker.log;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.broker.log.config.TopicSettings;
import dev.ritsem.wire.record.ControlRecordType;
import org.junit.jupiter.api.Test;

/** Markers are never refused, so they must not be a way to fill the memory with segments. */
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

    assertThat(log.footprint().segmentsInMemory()).isEqualTo(9);
  }

  @Test
  void expiryClosesOnlyAFewOfThem() {
    configure(1);

    abortOften();

    assertThat(log.footprint().segmentsInMemory()).isEqualTo(9);
  }

  @Test
  void theFirstRecordAfterThemCountsAsANewSegment() {
    configure(-1);
    abortOften();
    log.roll();
    appendMarker();
    int segments = log.footprint().segmentsInMemory();

    assertThat(log.footprint().wouldRollEarly(TestBatches.of(clock.nowMs(), "a"))).isTrue();
    append("a");
    assertThat(log.footprint().wouldRollEarly(TestBatches.of(clock.nowMs(), "b"))).isFalse();
    checkRetentionLater();
    assertThat(log.footprint().segmentsInMemory()).isEqualTo(segments + 1);
  }
}
