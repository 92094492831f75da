package dev.ritsem.broker.log.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.broker.log.Log;
import dev.ritsem.broker.log.LogFixture;
import dev.ritsem.broker.log.RemoteStart;
import dev.ritsem.broker.log.SimulatedDisk;
import dev.ritsem.broker.log.TestBatches;
import dev.ritsem.broker.log.config.LogConfig;
import dev.ritsem.broker.log.disk.Disk;
import dev.ritsem.broker.log.disk.LogFileNames;
import dev.ritsem.broker.log.disk.NioDisk;
import dev.ritsem.broker.log.manifest.OpenState;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.zip.CRC32C;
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
    var _ = bytesToCopy(directory.resolve("few"), 1);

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

  @ParameterizedTest
  @ValueSource(ints = {-1, 1_000})
  void aBatchOfAnUnlistedProducerFailsTheVerification(int number) throws IOException {
    fixture.config = LogConfig.defaults();
    fixture.closeAndReopen();
    appendThreeBatchesEach();
    fixture.log.roll();
    ProducerSnapshots snapshots =
        new ProducerSnapshots(fixture.disk, LogFixture.DIRECTORY, LogFixture.ID);
    ByteBuffer content = ByteBuffer.wrap(fixture.disk.content(snapshots.at(3_000)));
    remoteStart(3_000, content).verify();
    assertThat(snapshots.hasOriginal(3_000, fixture.log.published().history())).isTrue();

    // The last batch, before the origin.
    content.putInt(content.limit() - 16 - 28, number);
    CRC32C checksum = new CRC32C();
    checksum.update(content.slice(6, content.limit() - 6));
    fixture.disk.put(snapshots.at(3_000), content.putInt(2, (int) checksum.getValue()).array());

    assertThatThrownBy(remoteStart(3_000, content)::verify).hasMessageContaining("producer index");
    assertThat(snapshots.hasOriginal(3_000, fixture.log.published().history())).isFalse();
  }

  private static RemoteStart remoteStart(long offset, ByteBuffer snapshot) {
    ByteBuffer state = ByteBuffer.allocate(Integer.BYTES + snapshot.limit()).putInt(0);
    return new RemoteStart(0, offset, state.put(snapshot.duplicate()).flip());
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

    try (ReplayTurn first =
        new ReplayTurn(ReplayTurn.PROCESS, fixture.disk, LogFixture.DIRECTORY)) {
      first.awaitFor(MANY);
      thread.start();
      while (thread.isAlive() && thread.getState() != Thread.State.TIMED_WAITING) {
        Thread.onSpinWait();
      }
      assertThat(second).isNotDone();
      assertThat(large.footprint().producerCount()).isLessThan(MANY);
      assertEndsOnAnotherThread(() -> small.truncateTo(101));
      assertThat(ReplayTurn.PROCESS.isTaken()).as("the small replay has not outwaited it").isTrue();
    }

    assertThat(second.get(30, TimeUnit.SECONDS)).isTrue();
    assertThat(large.producers().listing()).isEmpty();
  }

  @Test
  void aRestartHoldsNoTurnWhileItWritesItsSnapshot() throws IOException {
    SimulatedDisk source = new SimulatedDisk();
    var _ = truncatable(source, MANY, /* hasSnapshot= */ true);
    byte[] snapshot =
        source.content(
            LogFileNames.file(LogFixture.DIRECTORY, MANY, LogFileNames.PRODUCER_SNAPSHOT));
    List<Boolean> held = new ArrayList<>();
    fixture.disk.beforeForce(() -> held.add(ReplayTurn.PROCESS.isTaken()));

    fixture.log.truncateFullyAndStartAt(remoteStart(MANY, ByteBuffer.wrap(snapshot)));

    assertThat(held).containsOnly(false);
  }

  @Test
  void anInterruptedWaitDoesNotMakeASnapshotLookDamaged() {
    SimulatedDisk disk = new SimulatedDisk();
    Log log = truncatable(disk, MANY, /* hasSnapshot= */ true);
    ProducerSnapshots snapshots = new ProducerSnapshots(disk, log.directory(), log.id());

    Thread.currentThread().interrupt();
    try (ReplayTurn turn = snapshots.newReplayTurn()) {
      assertThatThrownBy(() -> snapshots.read(MANY, log.published().history(), turn))
          .isInstanceOf(InterruptedIOException.class);
    } finally {
      assertThat(Thread.interrupted()).isTrue();
    }
  }

  @Test
  void aFailedReplayEndsItsTurn() throws Exception {
    SimulatedDisk disk = new SimulatedDisk();
    Log failing = truncatable(disk, MANY, /* hasSnapshot= */ true);
    // The replay has to write this snapshot again.
    disk.lose(LogFileNames.file(LogFixture.DIRECTORY, MANY, LogFileNames.PRODUCER_SNAPSHOT));
    disk.beforeOpen(() -> disk.refuseOpen(failing.footprint().producerCount() == MANY));
    assertThatThrownBy(() -> failing.truncateTo(MANY + 1)).isInstanceOf(RuntimeException.class);
    assertThat(ReplayTurn.PROCESS.isTaken()).isFalse();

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
