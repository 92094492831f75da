package dev.ritsem.broker.tier;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.OffsetRange;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.TopicIdPartition;
import dev.ritsem.base.concurrent.BlockingWaits;
import dev.ritsem.base.concurrent.PrefixExecutor;
import dev.ritsem.base.time.ClockAndRandomness;
import dev.ritsem.broker.log.Log;
import dev.ritsem.broker.log.disk.NioDisk;
import dev.ritsem.broker.log.manifest.OpenState;
import dev.ritsem.broker.log.read.LogView;
import dev.ritsem.broker.metadata.controller.Controller;
import dev.ritsem.broker.metadata.image.ImagePublisher;
import dev.ritsem.broker.replication.Replicas;
import dev.ritsem.broker.tier.config.TierSettings;
import dev.ritsem.broker.tier.metadata.MetadataLog;
import dev.ritsem.node.internal.NodeSettings;
import dev.ritsem.testing.Seeds;
import java.lang.ref.WeakReference;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.RunnableScheduledFuture;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.server.log.remote.storage.RemoteLogMetadataManager;
import org.apache.kafka.server.log.remote.storage.RemoteStorageException;
import org.apache.kafka.server.log.remote.storage.RemoteStorageManager;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the tasks that wait for the threads of tiered storage hold, and whom they delay. */
class TierQueuesTest extends TieredPartitionInMemory {
  private final List<Runnable> checks = new ArrayList<>();
  private final List<Runnable> tasks = new ArrayList<>();
  private final ScheduledThreadPoolExecutor byHand =
      new ScheduledThreadPoolExecutor(1) {
        @Override
        public ScheduledFuture<?> scheduleWithFixedDelay(
            Runnable check, long first, long delay, TimeUnit unit) {
          checks.add(check);
          return schedule(() -> {}, 0, unit);
        }

        @Override
        public void execute(Runnable task) {
          task.run();
        }
      };

  private static <T> T answering(Class<T> type, Object answer) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> answer));
  }

  private void runTasks() {
    while (!tasks.isEmpty()) {
      tasks.remove(0).run();
    }
  }

  private final List<LeaderOfLog> replicas = new ArrayList<>();
  private final List<Log> logs = new ArrayList<>();
  private TieredStorage storage = storageWith(remote.metadata);

  @TempDir Path directory;

  private TieredStorage storageWith(RemoteLogMetadataManager metadata) {
    return TieredStorageOnExecutors.of(
        parts(metadata, List.of()), byHand, tasks::add, BlockingWaits.BLOCKING);
  }

  private TieredStorage.Parts parts(RemoteLogMetadataManager metadata, Object controllerAnswer) {
    return new TieredStorage.Parts(
        new BrokerId(1),
        answering(Replicas.class, replicas),
        new ImagePublisher(),
        answering(Controller.class, controllerAnswer),
        deletingSlowly(),
        metadata,
        () -> settings,
        ClockAndRandomness.of(clock, Seeds.random(2)));
  }

  private RemoteStorageManager deletingSlowly() {
    return (RemoteStorageManager)
        Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {RemoteStorageManager.class},
            (proxy, method, arguments) -> {
              if (method.getName().equals("deleteLogSegmentData")) {
                clock.advanceMs(2_000);
              }
              return method.invoke(remote.storage, arguments);
            });
  }

  @BeforeEach
  void start() {
    storage.start();
  }

  @AfterEach
  void abort() {
    storage.abort();
    logs.forEach(Log::abandon);
  }

  private void check() {
    checks.forEach(Runnable::run);
  }

  private Log leadTopic(String topic, int records) {
    TopicIdPartition id = new TopicIdPartition(new TopicId(1, 2 + logs.size()), topic, 0);
    Log log =
        Log.open(NioDisk.INSTANCE, directory.resolve(topic), id, config, clock, OpenState.UNKNOWN);
    append(log, records, 0);
    logs.add(log);
    replicas.add(new LeaderOfLog(log));
    return log;
  }

  private Log uploaded(String topic) {
    Log log = leadTopic(topic, RECORDS);
    check();
    runTasks();
    return log;
  }

  private static void assertCollected(WeakReference<?> reference) {
    System.gc();
    assertThat(reference.get() == null).as("collected").isTrue();
  }

  @Test
  void theSegmentsOfADeletedTopicAreChargedUntilTheyAreDeletedInSlices() {
    uploaded("orders");
    LeaderOfLog leader = replicas.get(0);
    check();
    int segments = leader.chargedSegments;

    replicas.clear();
    check();
    assertThat(leader.chargedSegments).isEqualTo(segments).isGreaterThan(2);
    tasks.remove(0).run();
    assertThat(leader.chargedSegments).isEqualTo(segments - 1);

    runTasks();
    assertThat(remote.stored()).isEmpty();
    assertThat(leader.chargedSegments).isZero();
  }

  /** Starts again with metadata of a plugin, whose listings fail while there is a failure. */
  private void startWithPlugin(AtomicReference<@Nullable Throwable> failure) {
    checks.clear();
    storage =
        storageWith(
            (RemoteLogMetadataManager)
                Proxy.newProxyInstance(
                    getClass().getClassLoader(),
                    new Class<?>[] {RemoteLogMetadataManager.class},
                    (proxy, method, arguments) -> {
                      Throwable thrown = failure.get();
                      if (thrown != null && method.getName().equals("listRemoteLogSegments")) {
                        throw thrown;
                      }
                      return method.invoke(remote.metadata, arguments);
                    }));
    storage.start();
  }

  @Test
  void theChargeOfADeletedTopicFallsAlsoIfAPluginHasTheMetadata() {
    startWithPlugin(new AtomicReference<>());
    uploaded("orders");
    check();
    LeaderOfLog leader = replicas.remove(0);
    int segments = leader.chargedSegments;
    check();

    tasks.remove(0).run();
    tasks.remove(0).run();

    assertThat(leader.chargedSegments).isPositive().isLessThan(segments);
    runTasks();
    assertThat(leader.chargedSegments).isZero();
  }

  @Test
  void aDeletionGoesOnAfterAnError() {
    AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
    startWithPlugin(failure);
    uploaded("orders");
    check();
    failure.set(new StackOverflowError());
    LeaderOfLog leader = replicas.remove(0);
    byHand.getQueue().clear();
    check();
    runTasks();
    assertThat(leader.chargedSegments).isPositive();

    failure.set(null);
    byHand.purge();
    byHand.getQueue().element().run();
    runTasks();

    assertThat(leader.chargedSegments).isZero();
  }

  @Test
  void aDeletionThatAPluginRefusesIsRepeatedEverMoreRarely() {
    AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
    startWithPlugin(failure);
    uploaded("orders");
    failure.set(new RemoteStorageException("down"));
    replicas.clear();
    byHand.getQueue().clear();
    check();

    List<Long> pauses = new ArrayList<>();
    for (int i = 0; i < 7; i++) {
      runTasks();
      byHand.purge();
      RunnableScheduledFuture<?> retry = (RunnableScheduledFuture<?>) byHand.getQueue().element();
      pauses.add(Math.round(retry.getDelay(TimeUnit.SECONDS) / 30.0));
      byHand.remove(retry);
      retry.run();
    }

    assertThat(pauses).as("in task intervals").containsExactly(1L, 2L, 4L, 8L, 16L, 20L, 20L);
    failure.set(null);
    runTasks();
    assertThat(remote.stored()).isEmpty();
  }

  @Test
  void expiredSegmentsAreDeletedInSlices() {
    Log log = uploaded("orders");
    int segments = remote.stored().size();
    log.deleteRecordsBefore(log.view().remote().endOffset());
    clock.advanceMs(60_000);
    check();

    while (remote.stored().size() == segments) {
      tasks.remove(0).run();
    }
    assertThat(remote.stored()).hasSize(segments - 1);
    runTasks();
    assertThat(remote.stored()).isEmpty();
  }

  @Test
  void theDeletionsOfOnePrefixShareATurn() {
    for (int i = 0; i < 4; i++) {
      uploaded("mallory-" + i);
    }
    uploaded("orders");
    LeaderOfLog victim = replicas.get(4);
    replicas.retainAll(List.of(victim));
    check();
    int segments = victim.chargedSegments;
    replicas.clear();
    check();

    tasks.remove(0).run();
    tasks.remove(0).run();

    assertThat(victim.chargedSegments).isLessThan(segments);
  }

  @Test
  void aSweepTakesNoExpirationThread() {
    uploaded("orders");
    Log metadata = MetadataLog.with(directory.resolve("metadata"), clock, remote.records());
    logs.add(metadata);
    replicas.set(0, new LeaderOfLog(metadata));
    checks.clear();
    settings = NodeSettings.of(Map.of(TierSettings.EXPIRATION_THREADS.name(), "1"));
    CompletableFuture<List<TopicId>> tiered = new CompletableFuture<>();
    TierThreads threads =
        new TierThreads(() -> settings, byHand, pool -> pool, BlockingWaits.BLOCKING);
    TieredStorage onThreads = new TieredStorage(parts(remote.metadata, tiered), threads, 64 << 20);
    try {
      onThreads.start();
      check();
      clock.advanceMs(TimeUnit.HOURS.toMillis(1));
      check();

      assertThat(CompletableFuture.runAsync(() -> {}, threads.expirations()))
          .succeedsWithin(10, TimeUnit.SECONDS);
    } finally {
      tiered.complete(List.of());
      onThreads.close();
    }
  }

  @Test
  void aDeletedReplicaIsNotHeldByATaskThatWaits() {
    settings = NodeSettings.of(Map.of(TierSettings.SCRUB_INTERVAL_MS.name(), "0"));
    Log log = leadTopic("orders", 1);
    check();
    assertThat(tasks).isNotEmpty();
    WeakReference<?> replica = new WeakReference<>(replicas.remove(0));

    check();

    assertCollected(replica);
    assertThat(log.view().remote().endOffset()).isZero();
  }

  @Test
  void waitingReadsHoldNoListOfSegments() {
    Log log = leadTopic("orders", RECORDS);
    check();
    runTasks();
    TieredLog tiered = (TieredLog) log.view().remote();
    WeakReference<?> before = new WeakReference<>(tiered.loaded());
    var search = tiered.firstAtOrAfter(1, new OffsetRange(0, 1), 60_000);
    var download = tiered.fetch(0, 1_000, true);
    var producers = tiered.producersBefore(1, Long.MAX_VALUE);

    tiered.changed(remote.segments(), log.view());

    assertCollected(before);
    assertThat(List.of(search, download, producers)).doesNotContainNull();
  }

  /** The memory has three parts, of which unread responses can keep one. */
  @Test
  void noMoreDownloadsRunThanFindMemory() {
    Log log = uploaded("orders");

    remote.segments().forEach(one -> log.view().remote().fetch(one.startOffset(), 1_000, true));

    assertThat(tasks).hasSizeBetween(1, 2);
  }

  @Test
  void theSearchesOfOnePrefixShareATurn() {
    for (int i = 0; i < 4; i++) {
      uploaded("mallory-" + i);
    }
    uploaded("orders");
    List<CompletableFuture<?>> searches = new ArrayList<>();
    for (Log log : logs) {
      searches.add(
          log.view()
              .remote()
              .firstAtOrAfter(Long.MAX_VALUE, new OffsetRange(0, 1), 60_000)
              .toCompletableFuture());
    }

    tasks.remove(0).run();
    tasks.remove(0).run();

    assertThat(searches.get(4)).isCompleted();
  }

  private Log partlyLocal() {
    Log log = uploaded("orders");
    deleteLocally(log);
    assertThat(log.view().localLogStartOffset()).isPositive();
    return log;
  }

  private void deleteLocally(Log log) {
    int unused = log.applyRetention();
    runTasks();
    unused = log.applyRetention();
  }

  @Test
  void aWaitingSearchHoldsNoViewOfTheLog() {
    Log log = partlyLocal();
    WeakReference<LogView> before = new WeakReference<>(log.view());
    var search = log.view().offsetForTimestamp(Long.MAX_VALUE, 60_000, Runnable::run, log::view);

    append(log, 1, 0);

    assertCollected(before);
    runTasks();
    assertThat(search.toCompletableFuture()).isCompleted();
  }

  @Test
  void aSearchBeginsLaterIfTheOldestSegmentExpiredMeanwhile() {
    Log log = partlyLocal();
    var search = log.view().offsetForTimestamp(Long.MAX_VALUE, 60_000, Runnable::run, log::view);
    log.deleteRecordsBefore(remote.segments().get(1).startOffset());
    ((TieredLog) log.view().remote()).changed(remote.segments(), log.view());

    runTasks();

    assertThat(search.toCompletableFuture().join()).isEmpty();
  }

  @Test
  void aSearchDoesNotPassRecordsThatLeftTheDiskMeanwhile() {
    Log log = partlyLocal();
    List<Runnable> local = new ArrayList<>();
    long timestampMs = clock.nowMs() + 1;
    var search = log.view().offsetForTimestamp(timestampMs, 60_000, local::add, log::view);
    runTasks();
    clock.advanceMs(60_000);
    append(log, RECORDS, 0);
    check();
    runTasks();
    deleteLocally(log);

    local.forEach(Runnable::run);

    assertThatThrownBy(search.toCompletableFuture()::join).hasMessageContaining("has changed");
  }

  @Test
  void aFullQueueShedsTheNewestTaskOfTheBusiestPrefix() {
    PrefixExecutor queue =
        new PrefixExecutor(task -> {
          if (tasks.size() == 3) {
            throw new RejectedExecutionException();
          }
          tasks.add(task);
        });
    List<String> run = new ArrayList<>();
    List<String> shed = new ArrayList<>();
    for (String topic :
        List.of("orders", "mallory-1", "mallory-2", "orders-2", "mallory-2", "bills")) {
      queue.executeOrShed(topic, () -> run.add(topic), () -> shed.add(topic));
    }
    runTasks();

    assertThat(shed).hasSize(3);
    assertThat(run).extracting(topic -> topic.charAt(0)).containsExactlyInAnyOrder('o', 'm', 'b');
  }
}
