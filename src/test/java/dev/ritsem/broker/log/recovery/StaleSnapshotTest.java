package dev.ritsem.broker.log.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.broker.log.Log;
import dev.ritsem.broker.log.LogFixture;
import dev.ritsem.broker.log.SimulatedDisk;
import dev.ritsem.broker.log.TestBatches;
import dev.ritsem.broker.log.config.LogConfig;
import dev.ritsem.broker.log.disk.Disk;
import dev.ritsem.broker.log.disk.LogFileNames;
import dev.ritsem.broker.log.disk.NioDisk;
import dev.ritsem.broker.log.manifest.OpenState;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Snapshots and segments list producers that have expired, and for which nothing is charged. */
class StaleSnapshotTest {
  private static final int MANY = 10_000;
  private static final long LONG_AGO_MS = LogFixture.NOW_MS - TimeUnit.DAYS.toMillis(2);

  private final LogFixture fixture = new LogFixture() {};

  @Test
  void retentionAndScrubsCopyASnapshotInPieces(@TempDir Path directory) throws IOException {
    // The first round loads the classes.
    long unused = bytesToCopy(directory.resolve("few"), 1);

    assertThat(bytesToCopy(directory.resolve("many"), MANY)).isLessThan(MANY * 46);
  }

  private long bytesToCopy(Path directory, int producers) throws IOException {
    Log log = withExpired(NioDisk.values()[0], directory, producers);
    try {
      log.roll();
      log.flush();
      log.deleteRecordsBefore(Log.HIGH_WATERMARK);
      Path snapshot = LogFileNames.file(directory, producers, LogFileNames.PRODUCER_SNAPSHOT);
      byte[] content = Files.readAllBytes(snapshot);

      long before = allocatedBytes();
      int removed = log.applyRetention();
      Files.delete(snapshot);
      int restored = log.derivedFiles().verify(log.published(), 0);
      long allocated = allocatedBytes() - before;

      assertThat(removed).isOne();
      assertThat(restored).isOne();
      assertThat(snapshot).hasBinaryContent(content);
      return allocated;
    } finally {
      log.abandon();
    }
  }

  @Test
  void aSnapshotOfManyPiecesHasAllBatches() {
    fixture.config = LogConfig.defaults();
    fixture.closeAndReopen();
    appendThreeBatchesEach();

    fixture.closeAndReopen();
    appendThreeBatchesEach();

    assertThat(fixture.log.view().logEndOffset()).isEqualTo(3_000);
  }

  private void appendThreeBatchesEach() {
    for (int i = 0; i < 3_000; i++) {
      fixture.log.appendAsLeader(TestBatches.idempotent(i / 3, 0, i % 3, LogFixture.NOW_MS, 1), 0);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void onlyLargeReplaysWaitForEachOther(boolean hasSnapshot) throws Exception {
    Log large = truncatable(new SimulatedDisk(), MANY, hasSnapshot);
    Log small = truncatable(new SimulatedDisk(), 100, hasSnapshot);
    FutureTask<Boolean> second = new FutureTask<>(() -> large.truncateTo(MANY + 1), true);
    Thread thread = new Thread(second);

    try (ReplayTurn first = new ReplayTurn()) {
      first.awaitFor(MANY);
      thread.start();
      while (thread.isAlive() && thread.getState() != Thread.State.WAITING) {
        Thread.onSpinWait();
      }
      assertThat(second).isNotDone();
      assertThat(large.footprint().producerCount()).isLessThan(MANY);
      assertEndsOnAnotherThread(() -> small.truncateTo(101));
    }

    assertThat(second.get(30, TimeUnit.SECONDS)).isTrue();
    assertThat(large.producers().listing()).isEmpty();
  }

  @Test
  void aFailedReplayEndsItsTurn() throws Exception {
    SimulatedDisk disk = new SimulatedDisk();
    Log failing = truncatable(disk, MANY, /* hasSnapshot= */ true);
    // The replay has to write this snapshot again.
    disk.lose(LogFileNames.file(LogFixture.DIRECTORY, MANY, LogFileNames.PRODUCER_SNAPSHOT));
    disk.beforeOpen(() -> disk.refuseOpen(failing.footprint().producerCount() == MANY));
    assertThatThrownBy(() -> failing.truncateTo(MANY + 1)).isInstanceOf(RuntimeException.class);

    Log next = truncatable(new SimulatedDisk(), MANY, /* hasSnapshot= */ true);
    assertEndsOnAnotherThread(() -> next.truncateTo(MANY + 1));
  }

  private static void assertEndsOnAnotherThread(Runnable task) throws Exception {
    CompletableFuture.runAsync(task, one -> new Thread(one).start()).get(30, TimeUnit.SECONDS);
  }

  private Log truncatable(Disk disk, int producers, boolean hasSnapshot) {
    Log log = withExpired(disk, LogFixture.DIRECTORY, producers);
    if (hasSnapshot) {
      log.roll();
    }
    log.appendAsLeader(TestBatches.of(LogFixture.NOW_MS, "kept"), 0);
    log.appendAsLeader(TestBatches.of(LogFixture.NOW_MS, "truncated"), 0);
    assertThat(log.producers().expire(/* isCrowded= */ false)).isEqualTo(producers);
    return log;
  }

  private Log withExpired(Disk disk, Path directory, int producers) {
    Log log =
        Log.open(
            disk, directory, LogFixture.ID, LogConfig.defaults(), fixture.clock, OpenState.UNKNOWN);
    for (int id = 0; id < producers; id++) {
      log.appendAsLeader(TestBatches.idempotent(id, 0, 0, LONG_AGO_MS, 1), 0);
    }
    log.advanceHighWatermark(Long.MAX_VALUE);
    return log;
  }

  private static long allocatedBytes() {
    return ((com.sun.management.ThreadMXBean) ManagementFactory.getThreadMXBean())
        .getCurrentThreadAllocatedBytes();
  }
}
