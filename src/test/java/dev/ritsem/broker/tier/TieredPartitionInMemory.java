package dev.ritsem.broker.tier;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.TopicIdPartition;
import dev.ritsem.base.concurrent.BlockingWaits;
import dev.ritsem.base.config.Settings;
import dev.ritsem.base.time.ClockAndRandomness;
import dev.ritsem.broker.log.ClosedSegment;
import dev.ritsem.broker.log.Log;
import dev.ritsem.broker.log.config.LogConfig;
import dev.ritsem.broker.log.config.TopicSettings;
import dev.ritsem.broker.log.disk.NioDisk;
import dev.ritsem.broker.log.manifest.OpenState;
import dev.ritsem.broker.log.read.LogRead;
import dev.ritsem.broker.replication.Partition;
import dev.ritsem.broker.replication.Role;
import dev.ritsem.broker.tier.config.TierSettings;
import dev.ritsem.node.internal.NodeSettings;
import dev.ritsem.testing.ManualClock;
import dev.ritsem.testing.Seeds;
import dev.ritsem.wire.record.BatchBuilder;
import dev.ritsem.wire.record.BatchRules;
import dev.ritsem.wire.record.BatchValidator;
import dev.ritsem.wire.record.Compression;
import dev.ritsem.wire.record.Origin;
import dev.ritsem.wire.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import org.apache.kafka.server.log.remote.storage.RemoteStorageException;
import org.junit.jupiter.api.AfterEach;

/** A tiered partition with a real log, and a remote storage in memory. */
abstract class TieredPartitionInMemory {
  static final int RECORDS = 60;
  static final TopicIdPartition ID = new TopicIdPartition(new TopicId(1, 2), "orders", 0);

  final ManualClock clock = new ManualClock(1_700_000_000_000L);
  final RemoteCopies remote = new RemoteCopies();
  final LogConfig config =
      LogConfig.defaults()
          .with(TopicSettings.SEGMENT_BYTES, 1_000)
          .with(TopicSettings.REMOTE_STORAGE_ENABLE, true)
          .with(TopicSettings.LOCAL_RETENTION_BYTES, 1L)
          .with(TopicSettings.FILE_DELETE_DELAY_MS, 0L);

  final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
  final StorageCalls calls = new StorageCalls(timer);
  final RemoteIndexes indexes = new RemoteIndexes(remote.storage, calls, clock, () -> 1 << 20);
  Settings settings = Settings.defaults();
  ObjectScans scans = new ObjectScans(remote.storage, calls, indexes, any -> true, clock);
  RemoteScrubber scrubber = new RemoteScrubber(scans, Runnable::run, () -> settings, clock);
  final TierMetrics readerMetrics = new TierMetrics();
  RemoteReader reader = newReader();

  /** From now on the leaders are on a node that has nothing in memory. */
  final void restartNode() {
    scans = new ObjectScans(remote.storage, calls, indexes, any -> true, clock);
    scrubber = new RemoteScrubber(scans, Runnable::run, () -> settings, clock);
    reader = newReader();
  }

  private RemoteReader newReader() {
    return newReader(new RemoteBatchCache(1 << 20, clock));
  }

  final RemoteReader newReader(RemoteBatchCache cache) {
    return new RemoteReader(
        new SegmentStreams(remote.storage, clock, 4),
        calls,
        indexes,
        scans,
        cache,
        new Downloads(
            Runnable::run,
            () -> 10,
            timer,
            new TransferLimit(
                clock, () -> NodeSettings.of(Map.of()), TierSettings.FETCH_MAX_BYTES_PER_SECOND),
            1,
            clock),
        readerMetrics);
  }

  @AfterEach
  final void stop() {
    timer.shutdown();
  }

  Log fill(Path directory) {
    Log log = Log.open(NioDisk.INSTANCE, directory, ID, config, clock, OpenState.UNKNOWN);
    append(log, RECORDS, 0);
    return log;
  }

  /** Appends committed and flushed records, each in a batch of its own. */
  void append(Log log, int records, int leaderEpoch) {
    log.startEpoch(leaderEpoch);
    for (int i = 0; i < records; i++) {
      ByteBuffer batch;
      try (BatchBuilder builder = new BatchBuilder(Compression.NONE)) {
        builder.append(clock.nowMs(), null, ByteBuffer.allocate(100), List.of());
        batch = builder.build();
      }
      log.appendAsLeader(
          BatchValidator.validate(batch, BatchRules.INTERNAL, clock.nowMs(), Origin.COORDINATOR),
          leaderEpoch);
      log.advanceHighWatermark(Long.MAX_VALUE);
    }
    log.flush();
  }

  SegmentTransfer transfer(int seed) {
    return new SegmentTransfer(
        remote.storage,
        calls,
        scans,
        remote.metadata,
        new BrokerId(1),
        ClockAndRandomness.of(clock, Seeds.random(seed)),
        128,
        new TierMetrics(),
        BlockingWaits.BLOCKING);
  }

  TieredPartition lead(Log log, int seed) {
    return lead(log, seed, reader);
  }

  TieredPartition lead(Log log, int seed, RemoteReader reader) {
    return attach(log, Role.LEADER, seed, reader);
  }

  TieredPartition follow(Log log, int seed) {
    return attach(log, Role.FOLLOWER, seed, reader);
  }

  TieredPartition attach(Log log, Role role, int seed, RemoteReader reader) {
    Partition replica = new LeaderOfLog(log, role);
    TieredLog tiered =
        new TieredLog(
            replica,
            reader,
            new RemoteTimeSearches(
                Runnable::run,
                reader,
                indexes,
                Runnable::run,
                timer,
                () -> 1_000,
                BlockingWaits.BLOCKING),
            new DeletionCheck.Services(
                scans,
                Runnable::run,
                new TransferLimit(clock, () -> settings, TierSettings.FETCH_MAX_BYTES_PER_SECOND),
                () -> settings,
                clock),
            scrubber,
            () -> 1_000,
            log.config().tieredEpoch());
    log.serveRemote(tiered);
    return new TieredPartition(
        replica, tiered, remote.metadata, transfer(seed), BlockingWaits.BLOCKING);
  }

  void work(TieredPartition partition)
      throws RemoteStorageException, IOException, InterruptedException {
    assertThat(partition.refresh()).isTrue();
    Optional<ClosedSegment> next = partition.nextToCopy(clock.nowMs());
    for (int copies = 0; next.isPresent(); copies++) {
      assertThat(copies).as("uploads without a pause").isLessThan(2 * RECORDS);
      assertThat(partition.copy(next.get())).isTrue();
      partition.expire(clock.nowMs());
      next = partition.nextToCopy(clock.nowMs());
    }
    partition.expire(clock.nowMs());
  }

  /** Reads batches from the remote storage as a fetch request does. */
  static ByteBuffer read(Log log, long offset) throws IOException {
    log.view().remote().fetch(offset, 1_000, true).toCompletableFuture().join();
    LogRead read = log.view().read(offset, 1_000, true, log.view().logEndOffset());
    ByteBuffer batches = read.records().toByteBuffer();
    read.records().release();
    return batches;
  }

  /** Reads the log as a consumer does; each offset once. */
  static Set<Long> offsets(Log log) throws IOException {
    Set<Long> offsets = new HashSet<>();
    long offset = log.view().logStartOffset();
    while (offset < log.view().logEndOffset()) {
      if (offset < log.view().localLogStartOffset()) {
        log.view().remote().fetch(offset, 1_000, true).toCompletableFuture().join();
      }
      LogRead read = log.view().read(offset, 1_000, true, log.view().logEndOffset());
      ByteBuffer batches = read.records().toByteBuffer();
      read.records().release();
      assertThat(batches.hasRemaining()).as("records at %d", offset).isTrue();
      for (int at = 0; RecordBatch.fits(batches, at); ) {
        RecordBatch batch = RecordBatch.at(batches, at);
        assertThat(batch.hasValidCrc()).isTrue();
        if (batch.baseOffset() >= offset) {
          assertThat(batch.baseOffset()).isEqualTo(offset);
          assertThat(offsets.add(offset)).isTrue();
          offset = batch.nextOffset();
        }
        at += batch.sizeInBytes();
      }
    }
    return offsets;
  }
}
