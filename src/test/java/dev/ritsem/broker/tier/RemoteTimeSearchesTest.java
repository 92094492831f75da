package dev.ritsem.broker.tier;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.OffsetRange;
import dev.ritsem.base.WireException;
import dev.ritsem.base.concurrent.BlockingWaits;
import dev.ritsem.broker.log.Log;
import dev.ritsem.broker.log.disk.NioDisk;
import dev.ritsem.broker.log.manifest.OpenState;
import dev.ritsem.broker.log.read.TimestampAndOffset;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RemoteTimeSearchesTest extends TieredPartitionInMemory {
  private static final int SEGMENTS = 3;

  private final List<Runnable> decodings = new ArrayList<>();
  private RemoteSegments uploaded = RemoteSegments.NONE;

  /** A new leader may not have read the metadata of its predecessor's last uploads. */
  @ParameterizedTest
  @ValueSource(ints = {1, SEGMENTS - 1})
  void aSearchDoesNotPassASegmentThatIsNotKnown(int unknown, @TempDir Path directory)
      throws Exception {
    Log log = Log.open(NioDisk.INSTANCE, directory, ID, config, clock, OpenState.UNKNOWN);
    long startMs = clock.nowMs();
    for (int i = 0; i < SEGMENTS; i++) {
      append(log, 1, 0);
      log.roll();
      clock.advanceMs(1);
    }
    append(log, 1, 0);
    work(lead(log, 1));
    assertThat(log.applyRetention()).isEqualTo(SEGMENTS);
    assertThat(offsetFor(log, startMs + SEGMENTS)).isEqualTo(SEGMENTS);
    RemoteLogSegmentMetadata hidden = remote.segments().get(unknown);
    remote.hide(hidden::equals);
    assertThat(lead(log, 2).refresh()).isTrue();

    assertThat(offsetFor(log, startMs + unknown - 1)).isEqualTo(unknown - 1);
    assertThatThrownBy(() -> offsetFor(log, startMs + unknown))
        .cause()
        .isInstanceOfSatisfying(
            WireException.class,
            refused -> assertThat(refused.error()).isEqualTo(ErrorCode.REPLICA_NOT_AVAILABLE));
    log.abandon();
  }

  /** Each one holds a copy of a batch, and the memory to decompress it. */
  @Test
  void aSearchWaitsForItsTurnToReadRecordsWithoutAThread(@TempDir Path directory) throws Exception {
    RemoteTimeSearches searches = searchesIn(directory, Runnable::run, timer);

    assertThatThrownBy(search(searches, "orders", 10)::join).hasMessageContaining("timed out");
    CompletableFuture<Optional<TimestampAndOffset>> search = search(searches, "orders", 0);
    assertThat(search).isNotDone();

    decodings.forEach(Runnable::run);
    assertThat(search.join()).isPresent();
  }

  @Test
  void aSearchReadsRecordsBeforeTheWaitingSearchesOfABusyPrefix(@TempDir Path directory)
      throws Exception {
    RemoteTimeSearches searches = searchesIn(directory, Runnable::run, timer);
    var arrivesDuringATurn =
        search(searches, "busy-1", 0).thenCompose(found -> search(searches, "orders", 0));
    var earlier = List.of(search(searches, "busy-2", 0), search(searches, "busy-3", 0));

    decodings.remove(0).run();
    decodings.remove(0).run();

    assertThat(arrivesDuringATurn).isCompleted();
    assertThat(earlier).noneMatch(CompletableFuture::isDone);
  }

  @Test
  void aSearchTakesANewTurnForEachPart(@TempDir Path directory) throws Exception {
    List<Runnable> threads = new ArrayList<>();
    RemoteBatchCache cache = new RemoteBatchCache(1, clock);
    reader = newReader(cache);
    RemoteTimeSearches searches = searchesIn(directory, threads::add, timer);
    var search = search(searches, "orders", 0);
    threads.remove(0).run();
    cache.free(
        Objects.requireNonNull(cache.allocate("orders", 3 * RemoteBatchCache.PART_BYTES, null)));

    decodings.remove(0).run();
    assertThat(search).isNotDone();

    threads.remove(0).run();
    decodings.remove(0).run();
    assertThat(search.join()).isPresent();
  }

  @Test
  void theTimeoutOfAClientIsCapped(@TempDir Path directory) throws Exception {
    List<Long> limitsMs = new ArrayList<>();
    ScheduledExecutorService recording =
        new ScheduledThreadPoolExecutor(1) {
          @Override
          public ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
            limitsMs.add(unit.toMillis(delay));
            return timer.schedule(() -> {}, 0, unit);
          }
        };
    RemoteTimeSearches searches = searchesIn(directory, neverRun -> {}, recording);

    for (int limitMs : List.of(0, 45_000, Integer.MAX_VALUE)) {
      assertThat(search(searches, "orders", limitMs)).isNotDone();
    }

    assertThat(limitsMs).containsExactly(30_000L, 45_000L, 60_000L);
  }

  private RemoteTimeSearches searchesIn(
      Path directory, Executor threads, ScheduledExecutorService timeouts) throws Exception {
    Log log = fill(directory);
    TieredPartition leader = lead(log, 1);
    work(leader);
    uploaded = leader.log().loaded();
    log.abandon();
    return new RemoteTimeSearches(
        decodings::add, reader, indexes, threads, timeouts, () -> 30_000, BlockingWaits.BLOCKING);
  }

  private CompletableFuture<Optional<TimestampAndOffset>> search(
      RemoteTimeSearches searches, String topic, int limitMs) {
    return searches
        .firstAtOrAfter(topic, () -> uploaded, 1, new OffsetRange(0, 1), limitMs)
        .toCompletableFuture();
  }

  private static long offsetFor(Log log, long timestampMs) {
    return log.view()
        .offsetForTimestamp(timestampMs, 60_000, Runnable::run, log::view)
        .toCompletableFuture()
        .join()
        .orElseThrow()
        .offset();
  }
}
