package dev.ritsem.broker.tier;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.OffsetRange;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.log.Log;
import dev.ritsem.broker.log.disk.NioDisk;
import dev.ritsem.broker.log.manifest.OpenState;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RemoteTimeSearchesTest extends TieredPartitionInMemory {
  private static final int SEGMENTS = 3;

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
  void aSearchWaitsForItsTurnToReadRecords(@TempDir Path directory) throws Exception {
    Log log = fill(directory);
    TieredPartition leader = lead(log, 1);
    work(leader);
    RemoteSegments segments = leader.log().loaded();
    DecodingTurns decodings = new DecodingTurns(1);
    CompletableFuture<Void> running = decodings.request("other");
    ExecutorService thread = Executors.newSingleThreadExecutor();
    RemoteTimeSearches searches =
        new RemoteTimeSearches(
            decodings, reader, indexes, thread, timer, () -> 60_000, BlockingWaits.BLOCKING);
    try {
      assertThatThrownBy(
              searches
                      .firstAtOrAfter("orders", () -> segments, 1, new OffsetRange(0, 1), 300)
                      .toCompletableFuture()
                  ::join)
          .hasMessageContaining("timed out");

      decodings.end("other", running);
      assertThat(
              searches
                  .firstAtOrAfter("orders", () -> segments, 1, new OffsetRange(0, 1), 0)
                  .toCompletableFuture()
                  .join())
          .isPresent();
    } finally {
      thread.shutdownNow();
      log.abandon();
    }
  }

  @Test
  void aSearchReadsRecordsBeforeTheWaitingSearchesOfABusyPrefix(@TempDir Path directory)
      throws Exception {
    Log log = fill(directory);
    TieredPartition leader = lead(log, 1);
    work(leader);
    DecodingTurns decodings = new DecodingTurns(1);
    CompletableFuture<Void> running = decodings.request("busy-1");
    List<CompletableFuture<Void>> earlier =
        List.of(decodings.request("busy-2"), decodings.request("busy-3"));
    BlockingWaits whileOneTurnEnds =
        new BlockingWaits() {
          @Override
          public <T> T get(CompletableFuture<T> future, Duration limit)
              throws ExecutionException, TimeoutException, InterruptedException {
            if (!future.isDone()) {
              decodings.end("busy-1", running);
            }
            return BLOCKING.get(future, Duration.ZERO);
          }
        };
    RemoteTimeSearches searches =
        new RemoteTimeSearches(
            decodings, reader, indexes, Runnable::run, timer, () -> 60_000, whileOneTurnEnds);

    assertThat(
            searches
                .firstAtOrAfter("orders", leader.log()::loaded, 1, new OffsetRange(0, 1), 0)
                .toCompletableFuture()
                .join())
        .isPresent();
    assertThat(earlier.get(0)).isDone();
    assertThat(earlier.get(1)).isNotDone();
    log.abandon();
  }

  @Test
  void aWithdrawnTurnNeitherTakesNorFreesAPlace() {
    DecodingTurns decodings = new DecodingTurns(1);
    CompletableFuture<Void> running = decodings.request("a");
    decodings.end("b", decodings.request("b"));
    CompletableFuture<Void> next = decodings.request("c");
    assertThat(next).isNotDone();

    decodings.end("a", running);
    assertThat(next).isDone();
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
