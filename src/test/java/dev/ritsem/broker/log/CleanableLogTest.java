package dev.ritsem.broker.log;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.broker.log.config.TopicSettings;
import dev.ritsem.wire.record.BatchBuilder;
import dev.ritsem.wire.record.Compression;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The limits of the part of a log that may be compacted. */
class CleanableLogTest extends CompactedLogFixture {
  @Test
  void overdueLogsComeFirstAndThenTheDirtiest() {
    CleanableLog overdue = new CleanableLog(0, 1, 90, 10, true, 0.5);
    CleanableLog dirtiest = new CleanableLog(0, 1, 10, 90, false, 0.5);
    CleanableLog dirty = new CleanableLog(0, 1, 40, 60, false, 0.5);

    assertThat(Stream.of(dirty, dirtiest, overdue).sorted())
        .containsExactly(overdue, dirtiest, dirty);
    assertThat(new CleanableLog(0, 0, 90, 0, true, 0.5).isWorthCleaning()).isFalse();
  }

  @Test
  void aLogThatIsCompactedToItsEndHasNothingDirty() {
    segment("a", "b");

    assertThat(log.cleaning().candidate(2))
        .isEqualTo(new CleanableLog(2, 2, log.view().sizeInBytes(), 0, false, 0.5));
  }

  @Test
  void withoutAMinimumLagRecordsOfTheFutureAreCompacted() {
    put(new BatchBuilder(Compression.NONE), NOW_MS + 1_000, "a");
    closeSegment();

    assertThat(log.cleaning().candidate(0).upToOffset()).isOne();
  }

  @ParameterizedTest
  @CsvSource({"-1, 0", "0, 1", "1699999999000, 1", "1699999999001, 0"})
  void aSegmentWaitsForTheMinimumLagByItsRecordsOrElseItsFile(long timestampMs, long upToOffset) {
    disk.stampWith(clock::nowMs);
    configure(config.with(TopicSettings.MIN_COMPACTION_LAG_MS, 1_000L));
    put(new BatchBuilder(Compression.NONE), timestampMs, "a");
    closeSegment();

    assertThat(log.cleaning().candidate(0).upToOffset()).isEqualTo(upToOffset);
  }

  @ParameterizedTest
  @CsvSource({"0, false", "1699999999000, false", "1699999998999, true"})
  void onlyADirtySegmentWithAnOldFirstRecordIsOverdue(long timestampMs, boolean overdue) {
    put(new BatchBuilder(Compression.NONE), timestampMs, "a");
    closeSegment();
    put(new BatchBuilder(Compression.NONE), 1, "in the active segment");
    configure(config.with(TopicSettings.MAX_COMPACTION_LAG_MS, 1_000L));

    assertThat(log.cleaning().candidate(0).overdue()).isEqualTo(overdue);

    log.close();
    assertThat(disk.openFiles()).isZero();
  }
}
