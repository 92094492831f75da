package dev.ritsem.broker.log.read;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.broker.log.LogFixture;
import dev.ritsem.broker.log.TestBatches;
import dev.ritsem.broker.log.config.TopicSettings;
import dev.ritsem.broker.log.segment.Segment;
import dev.ritsem.broker.log.segment.SegmentIndexer;
import dev.ritsem.wire.record.BatchBuilder;
import dev.ritsem.wire.record.Compression;
import dev.ritsem.wire.record.RecordBatch;
import dev.ritsem.wire.record.TimestampType;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Searches by time in logs that change, or whose records are unusual. */
class TimeLookupTest extends LogFixture {
  @Test
  void aSegmentWithoutTimestampsHasAValidIndex() throws IOException {
    for (int i = 0; i < 10; i++) {
      log.appendAsLeader(TestBatches.validated(TestBatches.placed(0, 0, -1, "value"), NOW_MS), 0);
    }
    log.roll();

    assertThat(lookup().largestIndexedTimestamp(0)).hasValue(RecordBatch.NO_TIMESTAMP);
    assertThat(log.derivedFiles().prepareRebuild()).isFalse();
  }

  @Test
  void aSearchReadsOnlyTheEndOfASegmentWithoutTimestamps() {
    config = config.with(TopicSettings.SEGMENT_BYTES, 4 << 20);
    closeAndReopen();
    String value = "v".repeat(10_000);
    for (int i = 0; i < 200; i++) {
      log.appendAsLeader(TestBatches.validated(TestBatches.placed(0, 0, -1, value), NOW_MS), 0);
    }
    log.roll();
    append("timed");
    long before = disk.bytesRead();

    assertThat(lookup().firstAtOrAfter(0)).map(TimestampAndOffset::offset).hasValue(200L);
    assertThat(lookup().newest()).map(TimestampAndOffset::offset).hasValue(200L);

    assertThat(disk.bytesRead() - before).isLessThan(500_000);
  }

  @Test
  void appendsDuringASearchDoNotMakeTheIndexLookDamaged() {
    fill(5);
    TimeLookup begun = lookup();
    fill(7);
    assertThat(segmentCount()).isOne();

    assertThat(begun.newest()).map(TimestampAndOffset::offset).hasValue(4L);
    assertThat(begun.firstAtOrAfter(Long.MAX_VALUE)).isEmpty();
    assertThat(((PublishedView) log.view()).segments().get(0).hasDamagedIndex()).isFalse();
  }

  @Test
  void theNewestRecordIsOneThatWasNotDeleted() {
    try (BatchBuilder batch = new BatchBuilder(Compression.NONE)) {
      batch.append(NOW_MS + 2, null, null, List.of());
      batch.append(NOW_MS + 1, null, null, List.of());
      log.appendAsLeader(TestBatches.validated(batch.build(), NOW_MS), 0);
    }
    log.advanceHighWatermark(2);
    log.deleteRecordsBefore(1);

    assertThat(lookup().newest()).map(TimestampAndOffset::offset).hasValue(1L);
  }

  /** Each of them may inflate to a hundred megabytes. */
  @Test
  void aSearchOpensOnlyAFewBatchesWhoseHeadersAreNewerThanTheirRecords() {
    for (int offset = 0; offset < 2 * TimeLookup.MISSES_MAX; offset++) {
      ByteBuffer batch = TestBatches.placed(offset, 0, NOW_MS - 5, "value");
      RecordBatch.at(batch, 0).setMaxTimestamp(TimestampType.CREATE_TIME, NOW_MS);
      log.appendAsFollower(batch);
    }

    assertThat(lookup().firstAtOrAfter(NOW_MS))
        .hasValue(new TimestampAndOffset(NOW_MS, TimeLookup.MISSES_MAX, 0));
  }

  /** Retention would take the segment for older than it is. */
  @Test
  void aRebuiltIndexDoesNotAdoptADamagedTimestamp() throws IOException {
    fill(3);
    log.roll();
    Segment segment = log.published().segments().get(0);
    disk.corrupt(segment.file().path(), RecordBatch.MAX_TIMESTAMP_AT + 3);

    SegmentIndexer.rebuild(segment, config.indexIntervalBytes());

    assertThat(log.integrity().needsVerification()).isTrue();
  }

  @Test
  void anIndexThatIsRebuiltFromACutFileMakesItsSegmentSuspect() throws IOException {
    fill(3);
    log.roll();
    Segment segment = log.published().segments().get(0);
    disk.put(segment.file().path(), new byte[0]);

    SegmentIndexer.rebuild(segment, config.indexIntervalBytes());

    assertThat(log.integrity().needsVerification()).isTrue();
  }

  private TimeLookup lookup() {
    return new TimeLookup((PublishedView) log.view());
  }
}
