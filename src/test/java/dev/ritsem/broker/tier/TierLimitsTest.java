package dev.ritsem.broker.tier;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.OffsetRange;
import dev.ritsem.base.WireException;
import dev.ritsem.base.concurrent.BlockingWaits;
import dev.ritsem.base.config.Settings;
import dev.ritsem.broker.log.read.TimestampAndOffset;
import dev.ritsem.broker.tier.config.TierSettings;
import dev.ritsem.node.internal.NodeSettings;
import dev.ritsem.testing.ManualClock;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentId;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The limits of the settings for what uses the remote storage. */
class TierLimitsTest {
  private static final Uuid TOPIC = new Uuid(1, 2);
  private static final String FETCH_RATE = "remote.log.manager.fetch.max.bytes.per.second";

  private final ManualClock clock = new ManualClock(1_700_000_000_000L);
  private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
  private Settings settings = NodeSettings.of(Map.of(FETCH_RATE, "1000"));
  private final TransferLimit limit =
      new TransferLimit(clock, () -> settings, TierSettings.FETCH_MAX_BYTES_PER_SECOND);

  @AfterEach
  void stop() {
    timer.shutdownNow();
  }

  @Test
  void aTransferWaitsUntilThoseBeforeItConformToTheLimit() {
    assertThat(limit.begin(5_000)).isZero();
    assertThat(limit.begin(1)).isEqualTo(5_000);
    clock.advanceMs(2_000);
    assertThat(limit.begin(1)).isEqualTo(3_000);
    settings = NodeSettings.of(Map.of(FETCH_RATE, "3000"));
    assertThat(limit.begin(1)).isEqualTo(1_000);
    clock.advanceMs(1_000);
    assertThat(limit.begin(1)).isZero();
  }

  @Test
  void delayedDownloadsAreBoundedAndStartLater() {
    Downloads downloads = new Downloads(Runnable::run, () -> 10, timer, limit, 1, clock);
    List<Integer> started = new ArrayList<>();
    List<IOException> refused = new ArrayList<>();
    CompletableFuture<Void> second = new CompletableFuture<>();
    downloads.start("orders", 10, () -> started.add(1), refused::add);
    downloads.start("orders", 1, () -> second.complete(null), refused::add);
    downloads.start("orders", 1, () -> started.add(3), refused::add);

    assertThat(started).containsExactly(1);
    assertThat(refused).singleElement().asString().contains(FETCH_RATE);
    clock.advanceMs(10);
    assertThat(second).succeedsWithin(Duration.ofSeconds(30));
  }

  @Test
  void downloadsOfManyTopicsWithOnePrefixDisplaceNoOthers() {
    settings = Settings.defaults();
    List<Runnable> threads = new ArrayList<>();
    List<String> refused = new ArrayList<>();
    Downloads downloads = new Downloads(threads::add, () -> 2, timer, limit, 5, clock);
    List<String> topics = new ArrayList<>(List.of("mallory", "orders", "orders"));
    IntStream.range(0, 30).forEach(i -> topics.add("mallory-" + i));

    topics.forEach(topic -> downloads.start(topic, 0, () -> {}, why -> refused.add(topic)));

    assertThat(refused).hasSize(27).doesNotContain("orders");
  }

  @Test
  void slowDownloadsLeaveAThreadForQuickOnesAndTheirQueueIsBounded() {
    settings = Settings.defaults();
    String quick = "quick";
    List<Runnable> threads = new ArrayList<>();
    List<IOException> refused = new ArrayList<>();
    Downloads downloads = new Downloads(threads::add, () -> 10, timer, limit, 5, clock);
    for (int i = 0; i < 50; i++) {
      downloads.start(quick, 0, () -> {}, refused::add);
      threads.remove(0).run();
    }
    downloads.start("orders", 0, () -> clock.advanceMs(1_000), refused::add);
    threads.remove(0).run();

    for (int i = 0; i < 20; i++) {
      downloads.start("orders", 0, () -> {}, refused::add);
    }
    assertThat(threads).hasSize(9);
    assertThat(refused).hasSize(6);

    CompletableFuture<Void> read = new CompletableFuture<>();
    downloads.start(quick, 0, () -> read.complete(null), refused::add);
    threads.get(9).run();
    assertThat(read).isDone();
  }

  /** Its thread is free for the next call, which is not interrupted. */
  @Test
  void aCallThatHangsEnds() throws Exception {
    ScheduledThreadPoolExecutor fast =
        new ScheduledThreadPoolExecutor(1) {
          @Override
          public ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
            return super.schedule(task, delay, TimeUnit.MILLISECONDS);
          }
        };
    StorageCalls calls = new StorageCalls(fast);
    try {
      assertThatThrownBy(() ->
              calls.run(
                  0,
                  () -> {
                    while (!Thread.currentThread().isInterrupted()) {
                      LockSupport.park();
                    }
                    return 1;
                  }))
          .isInstanceOf(InterruptedIOException.class)
          .hasMessageContaining("did not respond in 60 s");
      assertThat(calls.run(0, () -> Thread.currentThread().isInterrupted())).isFalse();
    } finally {
      fast.shutdownNow();
    }
  }

  @Test
  void unusedIndexesLeaveTheMemory() throws Exception {
    RemoteCopies remote = new RemoteCopies();
    remote.storeEmpty(segment());
    RemoteIndexes indexes = indexes(remote);
    assertThat(indexes.positionOf(segment(), 3)).isZero();
    assertThat(indexes.count()).isOne();
    clock.advanceMs(100);
    indexes.removeUnused(-1);
    indexes.removeUnused(100);
    assertThat(indexes.count()).isOne();
    clock.advanceMs(1);
    indexes.removeUnused(100);
    assertThat(indexes.count()).isZero();
  }

  private RemoteReader reader(RemoteCopies remote, RemoteIndexes indexes) {
    return new RemoteReader(
        new SegmentStreams(remote.storage, clock, 4),
        new StorageCalls(timer),
        indexes,
        new ObjectScans(remote.storage, new StorageCalls(timer), indexes, any -> true, clock),
        new RemoteBatchCache(1 << 20, clock),
        new Downloads(Runnable::run, () -> 10, timer, limit, 1, clock),
        new TierMetrics());
  }

  private RemoteIndexes indexes(RemoteCopies remote) {
    return new RemoteIndexes(remote.storage, new StorageCalls(timer), clock, () -> 1 << 20);
  }

  @Test
  void nothingWaitsForADelayedDownloadWhenTheNodeStops() {
    RemoteCopies remote = new RemoteCopies();
    RemoteReader reader = reader(remote, indexes(remote));
    assertThat(limit.begin(1_000_000)).isZero();

    CompletableFuture<Void> download = reader.fetch(() -> RemoteSegments.NONE, segment(), 0);
    assertThat(download).isNotDone();
    reader.close();
    assertThat(download).isCompletedExceptionally();
  }

  /** A fetch that has given up stays attached to the download, and is charged to no one. */
  @Test
  void aSlowDownloadKeepsFewOfTheReadsThatAskedForIt() {
    RemoteCopies remote = new RemoteCopies();
    RemoteReader reader = reader(remote, indexes(remote));
    assertThat(limit.begin(1_000_000)).isZero();
    List<CompletableFuture<String>> reads = new ArrayList<>();
    for (int i = 0; i < 2_000; i++) {
      reads.add(
          reader
              .fetch(() -> RemoteSegments.NONE, segment(), 0)
              .handle((done, failure) -> String.valueOf(failure)));
    }

    reader.close();

    assertThat(reads.stream().filter(read -> read.join().contains("stopping")).count())
        .isBetween(50L, 100L);
  }

  @Test
  void aSearchByTimeEndsAtItsLimit() {
    RemoteCopies remote = new RemoteCopies();
    RemoteIndexes indexes = indexes(remote);
    RemoteReader reader = reader(remote, indexes);
    RemoteTimeSearches searches =
        new RemoteTimeSearches(
            Runnable::run,
            reader,
            indexes,
            neverRun -> {},
            timer,
            () -> 60_000,
            BlockingWaits.BLOCKING);
    CompletableFuture<Optional<TimestampAndOffset>> search =
        searches
            .firstAtOrAfter("orders", () -> RemoteSegments.NONE, 1, new OffsetRange(0, 1), 10)
            .toCompletableFuture();

    assertThatThrownBy(search::join)
        .cause()
        .isInstanceOfSatisfying(
            WireException.class,
            failure -> assertThat(failure.error()).isEqualTo(ErrorCode.REQUEST_TIMED_OUT));
  }

  private static RemoteLogSegmentMetadata segment() {
    return new RemoteLogSegmentMetadata(
        new RemoteLogSegmentId(new TopicIdPartition(TOPIC, 0, "orders"), new Uuid(3, 4)),
        0,
        9,
        1,
        1,
        1,
        100,
        new TreeMap<>(Map.of(0, 0L)));
  }
}
