package dev.ritsem.broker.log;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.OffsetRange;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.TopicIdPartition;
import dev.ritsem.broker.log.compaction.CleanerLimits;
import dev.ritsem.broker.log.compaction.LogCompaction;
import dev.ritsem.broker.log.config.LogConfig;
import dev.ritsem.broker.log.config.TopicSettings;
import dev.ritsem.broker.log.digest.DigestScope;
import dev.ritsem.broker.log.digest.KeyHashRange;
import dev.ritsem.broker.log.digest.LogDigest;
import dev.ritsem.broker.log.manifest.OpenState;
import dev.ritsem.testing.ManualClock;
import dev.ritsem.wire.record.BatchBuilder;
import dev.ritsem.wire.record.Compression;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Two replicas of one compacted log, with different segment sizes. */
class LogDigestsTest {
  private static final long NOW_MS = 1_700_000_000_000L;
  private static final TopicIdPartition ID = new TopicIdPartition(new TopicId(1, 2), "t", 0);
  private static final CleanerLimits LIMITS = new CleanerLimits(1 << 20, 0.9, 4096, 1 << 20);
  private static final int RECORDS = 40;

  private final SimulatedDisk disk = new SimulatedDisk();
  private final Log log = filled("/one/t-0", 1_000);
  private final Log other = filled("/two/t-0", 700);

  @Test
  void segmentBoundariesAndLogStartOffsetsDoNotMatter() {
    other.deleteRecordsBefore(11);
    DigestScope common = batches(11, 33);

    assertThat(digest(log, common)).isEqualTo(digest(other, common));
    assertThat(digest(log, common).value()).isNotEqualTo(digest(log, batches(11, 32)).value());
    assertThat(begin(other, batches(10, 33))).isEmpty();
    assertThat(begin(other, state(RECORDS + 1))).isEmpty();
  }

  @Test
  void compactionKeepsTheStateAtTheHighWatermarkButNoEarlierOne() {
    assertThat(compact(log)).isEqualTo(LogWork.End.DONE);

    assertThat(log.view().sizeInBytes()).isLessThan(other.view().sizeInBytes());
    assertThat(digest(log, state(RECORDS)).value())
        .isEqualTo(digest(other, state(RECORDS)).value());
    assertThat(begin(log, state(RECORDS - 1))).isEmpty();
  }

  @Test
  void aDigestHoldsOnlyTheKeysThatFitItsMemory() {
    LogDigest whole = digest(log, state(RECORDS));

    assertThat(withLittleMemory(/* readsAllKeys= */ false).keysEnd()).isLessThan(whole.keysEnd());
    assertThat(withLittleMemory(/* readsAllKeys= */ true)).isEqualTo(whole);
  }

  private LogDigest withLittleMemory(boolean readsAllKeys) {
    DigestReading reading = log.digests().begin(state(RECORDS), readsAllKeys, 64).orElseThrow();
    LogWork.Step step = reading.step();
    while (step instanceof LogWork.More) {
      step = reading.step();
    }
    return reading.result();
  }

  @Test
  void aStepEndsWhenItsRecordsHaveInflatedEnough() {
    Log inflating = open("/one/inflating-0", LogConfig.defaults());
    int batches = 10;
    for (int i = 0; i < batches; i++) {
      try (BatchBuilder builder = new BatchBuilder(Compression.ZSTD)) {
        builder.append(NOW_MS, ByteBuffer.allocate(1), ByteBuffer.allocate(4 << 20), List.of());
        inflating.appendAsLeader(TestBatches.validated(builder.build(), NOW_MS), 0);
      }
    }
    inflating.advanceHighWatermark(batches);

    DigestReading reading = begin(inflating, state(batches)).orElseThrow();
    int steps = 0;
    while (reading.step() instanceof LogWork.More) {
      steps++;
    }

    assertThat(steps).isGreaterThan(batches);
  }

  @Test
  void noSegmentIsReplacedWhileItIsRead() {
    DigestReading reading = begin(log, state(RECORDS)).orElseThrow();
    assertThat(compact(log)).isEqualTo(LogWork.End.OVERTAKEN);

    reading.abandon();
    assertThat(compact(log)).isEqualTo(LogWork.End.DONE);
  }

  @Test
  void aLogRemembersThatItWasCompacted() {
    Log plain = open("/one/plain-0", LogConfig.defaults());
    assertThat(digest(plain, batches(0, 0)).wasCompacted()).isFalse();
    plain.reconfigure(log.config());
    fill(plain);

    assertThat(compact(plain)).isEqualTo(LogWork.End.DONE);
    plain.close();

    Log reopened = open("/one/plain-0", LogConfig.defaults());
    assertThat(digest(reopened, batches(RECORDS - 1, RECORDS)).wasCompacted()).isTrue();
  }

  @Test
  void copiesStayMarkedAcrossRestartsUntilAllOfThemAreConfirmed() {
    log.copyMark().add(new OffsetRange(20, 30));
    log.copyMark().add(new OffsetRange(10, 12));
    assertThat(log.copyMark().confirm(new OffsetRange(11, 30))).isFalse();
    assertThat(log.copyMark().confirm(new OffsetRange(10, 29))).isFalse();
    log.close();

    Log reopened = open("/one/t-0", log.config());
    assertThat(reopened.copyMark().from()).isEqualTo(10);
    assertThat(reopened.copyMark().confirm(new OffsetRange(10, RECORDS))).isTrue();
    reopened.close();

    assertThat(open("/one/t-0", log.config()).copyMark().exists()).isFalse();
  }

  @Test
  void aTruncationEndsTheReading() {
    DigestReading reading = begin(log, state(RECORDS)).orElseThrow();
    log.truncateTo(5);

    assertThat(run(reading)).isEqualTo(LogWork.End.OVERTAKEN);
    assertThat(log.integrity().isSuspect()).isFalse();
    assertThat(log.digests().isReading()).isFalse();
    assertThat(run(begin(log, state(5)).orElseThrow())).as("the next").isEqualTo(LogWork.End.DONE);
  }

  @Test
  void damageGivesNoDigestButASuspectLog() throws IOException {
    Path segment = log.published().segments().get(1).file().path();
    byte[] bytes = disk.content(segment);
    bytes[bytes.length - 3] ^= 1;
    disk.put(segment, bytes);

    assertThat(run(begin(log, state(RECORDS)).orElseThrow())).isEqualTo(LogWork.End.OVERTAKEN);
    assertThat(log.integrity().needsVerification()).isTrue();
    assertThat(begin(log, state(RECORDS))).isEmpty();
  }

  @Test
  void aRemovedFileGivesNoDigestAlthoughItIsStillOpen() {
    disk.lose(log.published().segments().get(log.published().segmentCount() - 1).file().path());

    assertThat(run(begin(log, state(RECORDS)).orElseThrow())).isEqualTo(LogWork.End.OVERTAKEN);
  }

  @Test
  void theNewestBytesMayBeginInAnySegment() {
    long size = log.view().sizeInBytes();

    assertThat(log.digests().startOfLast(size / 2, RECORDS)).isEqualTo(RECORDS / 2);
    assertThat(log.digests().startOfLast(2 * size, RECORDS)).isZero();
    assertThat(log.digests().startOfLast(size / 4, 29)).isEqualTo(29 - RECORDS / 4);
  }

  private Log filled(String directory, int segmentBytes) {
    LogConfig config =
        LogConfig.defaults()
            .with(TopicSettings.CLEANUP_POLICY, List.of("compact"))
            .with(TopicSettings.SEGMENT_BYTES, segmentBytes);
    return fill(open(directory, config));
  }

  private Log open(String directory, LogConfig config) {
    return Log.open(
        disk, Path.of(directory), ID, config, new ManualClock(NOW_MS), OpenState.UNKNOWN);
  }

  private static Log fill(Log opened) {
    for (int i = 0; i < RECORDS; i++) {
      try (BatchBuilder builder = new BatchBuilder(Compression.NONE)) {
        builder.append(
            NOW_MS,
            ByteBuffer.wrap(new byte[] {(byte) (i % 4)}),
            ByteBuffer.allocate(50),
            List.of());
        opened.appendAsLeader(TestBatches.validated(builder.build(), NOW_MS), 0);
      }
    }
    opened.advanceHighWatermark(RECORDS);
    opened.flush();
    return opened;
  }

  private static Optional<DigestReading> begin(Log of, DigestScope scope) {
    return of.digests().begin(scope, /* readsAllKeys= */ true, 32 << 20);
  }

  private static DigestScope state(long end) {
    return new DigestScope(
        new OffsetRange(0, end), KeyHashRange.all(1), DigestScope.COMPACTED, true);
  }

  private static DigestScope batches(long from, long to) {
    return new DigestScope(new OffsetRange(from, to), KeyHashRange.all(1), 0, false);
  }

  private LogDigest digest(Log of, DigestScope scope) {
    DigestReading reading = begin(of, scope).orElseThrow();
    assertThat(run(reading)).isEqualTo(LogWork.End.DONE);
    return reading.result();
  }

  private static LogWork.End compact(Log of) {
    return run(
        of,
        LogCompaction.begin(of, of.cleaning().candidate(0), LIMITS, /* deletionsExpire= */ true));
  }

  private LogWork.End run(LogWork work) {
    return run(log, work);
  }

  private static LogWork.End run(Log of, LogWork work) {
    while (true) {
      LogWork.Step step = work.step();
      if (step instanceof LogWork.Commit commit) {
        var _ = commit.change().test(of);
      } else if (step instanceof LogWork.End end) {
        return end;
      }
    }
  }
}
