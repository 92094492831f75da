package dev.ritsem.broker.tier;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.OffsetRange;
import dev.ritsem.base.concurrent.BlockingWaits;
import dev.ritsem.base.config.Settings;
import dev.ritsem.broker.log.Log;
import dev.ritsem.broker.log.config.LogConfig;
import dev.ritsem.broker.log.config.TopicSettings;
import dev.ritsem.broker.log.disk.NioDisk;
import dev.ritsem.broker.log.manifest.OpenState;
import dev.ritsem.broker.tier.config.TierSettings;
import dev.ritsem.testing.Seeds;
import dev.ritsem.wire.record.BatchBuilder;
import dev.ritsem.wire.record.BatchRules;
import dev.ritsem.wire.record.BatchValidator;
import dev.ritsem.wire.record.Compression;
import dev.ritsem.wire.record.Origin;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** How much is downloaded ahead of a consumer. */
@Tag("pre-merge")
class ReadAheadTest extends TieredPartitionInMemory {
  private static final int BATCHES = 300;
  private static final int BATCH_BYTES = 100_000;

  private Log fill(Path directory, int segmentBytes) {
    LogConfig large =
        config
            .with(TopicSettings.SEGMENT_BYTES, segmentBytes)
            .with(TopicSettings.LOCAL_RETENTION_BYTES, 0L);
    Log log = Log.open(NioDisk.INSTANCE, directory, ID, large, clock, OpenState.UNKNOWN);
    byte[] value = new byte[BATCH_BYTES];
    Seeds.random(1).nextBytes(value);
    for (int i = 0; i < BATCHES; i++) {
      try (BatchBuilder builder = new BatchBuilder(Compression.NONE)) {
        builder.append(clock.nowMs(), null, ByteBuffer.wrap(value), List.of());
        log.appendAsLeader(
            BatchValidator.validate(
                builder.build(), BatchRules.INTERNAL, clock.nowMs(), Origin.COORDINATOR),
            0);
      }
      log.advanceHighWatermark(Long.MAX_VALUE);
    }
    log.roll();
    log.flush();
    return log;
  }

  /** One download takes as long as a consumer needs for several parts. */
  private int mostAtOnce(Path directory, int segmentBytes, int downloadMs) throws Exception {
    return read(directory, segmentBytes, downloadMs, () -> {});
  }

  private int read(Path directory, int segmentBytes, int downloadMs, Runnable atEnd)
      throws Exception {
    Log log = fill(directory, segmentBytes);
    work(lead(log, 1));
    var _ = log.applyRetention();
    assertThat(log.view().localLogStartOffset()).isEqualTo(BATCHES);
    ExecutorService threads = Executors.newFixedThreadPool(8);
    try {
      Downloads downloads =
          new Downloads(
              threads,
              () -> 10,
              timer,
              new TransferLimit(clock, Settings::defaults, TierSettings.FETCH_MAX_BYTES_PER_SECOND),
              1,
              clock);
      SegmentStreams streams = new SegmentStreams(remote.storage, clock, 4);
      RemoteReader ahead =
          new RemoteReader(
              streams,
              calls,
              indexes,
              scans,
              new RemoteBatchCache(16L * RemoteBatchCache.PART_BYTES, clock),
              downloads,
              new TierMetrics());
      TieredPartition partition = lead(log, 2, ahead);
      assertThat(partition.refresh()).isTrue();
      remote.delayReads(clock, downloadMs);

      assertThat(offsets(log)).hasSize(BATCHES);
      atEnd.run();
      return remote.mostReadsAtOnce();
    } finally {
      threads.shutdown();
      log.abandon();
    }
  }

  @Test
  void aSlowStorageIsReadInSeveralPartsAtOnce(@TempDir Path directory) throws Exception {
    assertThat(mostAtOnce(directory.resolve("one"), 100_000_000, 100)).isBetween(3, 5);
    assertThat(mostAtOnce(directory.resolve("several"), 5_000_000, 100)).isBetween(3, 5);
  }

  @Test
  void aFastStorageIsReadOnePartAhead(@TempDir Path directory) throws Exception {
    assertThat(mostAtOnce(directory, 100_000_000, 1)).isLessThanOrEqualTo(2);
  }

  /** Plugins fetch whole chunks, and would fetch those twice in which two requests meet. */
  @Test
  void aFastStorageIsReadInOneRequestForManyParts(@TempDir Path directory) throws Exception {
    int _ =
        read(
            directory,
            100_000_000,
            1,
            () -> assertThat(remote.requests()).as("for eight parts").isLessThanOrEqualTo(3));
  }

  @Test
  void aSearchByTimeThatHasEndedDownloadsNothing(@TempDir Path directory) throws Exception {
    TieredPartition partition = lead(fill(directory), 1);
    work(partition);
    RemoteSegments segments = Objects.requireNonNull(partition.log().segments());
    assertThat(segments.all()).isNotEmpty();
    List<Runnable> waiting = new ArrayList<>();
    RemoteTimeSearches searches =
        new RemoteTimeSearches(
            Runnable::run, reader, indexes, waiting::add, timer, () -> 1, BlockingWaits.BLOCKING);

    assertThat(
            searches
                .firstAtOrAfter("orders", () -> segments, 1, new OffsetRange(0, 1), 1)
                .toCompletableFuture())
        .failsWithin(Duration.ofSeconds(30));
    waiting.forEach(Runnable::run);

    assertThat(waiting).hasSize(1);
    assertThat(indexes.count()).isZero();
  }
}
