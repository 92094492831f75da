package dev.ritsem.broker.log.epoch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertTimeout;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.OffsetAndEpoch;
import dev.ritsem.base.OffsetRange;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.log.ClosedSegment;
import dev.ritsem.broker.log.Log;
import dev.ritsem.broker.log.LogFixture;
import dev.ritsem.broker.log.PowerCutDisk;
import dev.ritsem.broker.log.RemoteStart;
import dev.ritsem.broker.log.SimulatedDisk;
import dev.ritsem.broker.log.TestBatches;
import dev.ritsem.broker.log.config.LogConfig;
import dev.ritsem.broker.log.config.TopicSettings;
import dev.ritsem.broker.log.disk.AtomicFile;
import dev.ritsem.broker.log.disk.LogFileNames;
import dev.ritsem.broker.log.disk.LogIoException;
import dev.ritsem.broker.log.index.AbortedTransaction;
import dev.ritsem.broker.log.manifest.LogManifest;
import dev.ritsem.broker.log.manifest.OpenState;
import dev.ritsem.broker.log.producer.ProducerSnapshotFile;
import dev.ritsem.broker.log.producer.ProducerState;
import dev.ritsem.broker.log.read.LogRead;
import dev.ritsem.broker.log.read.RemoteLog;
import dev.ritsem.broker.log.read.TimestampAndOffset;
import dev.ritsem.broker.log.recovery.ProducerSnapshots;
import dev.ritsem.broker.log.repair.LogRepair;
import dev.ritsem.testing.Seeds;
import dev.ritsem.wire.record.ControlRecordType;
import dev.ritsem.wire.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The local part of a tiered log. */
class LogTieringTest extends LogFixture {
  private static final long PRODUCER = 7;
  private static final Path FIRST_SNAPSHOT =
      LogFileNames.file(DIRECTORY, 1, LogFileNames.PRODUCER_SNAPSHOT);

  private final CopiedRecords remote = new CopiedRecords();

  /** A remote log that has everything up to an offset. */
  private static final class CopiedRecords implements RemoteLog {
    private long endOffset;
    private int endEpoch;
    private long verifiedEnd = Long.MAX_VALUE;

    /** After so many calls it is not known any more what was copied. */
    private int knownCalls = Integer.MAX_VALUE;

    @Override
    public long endOffset() {
      return knownCalls-- > 0 ? endOffset : 0;
    }

    @Override
    public long verifiedUpTo(OffsetRange local) {
      return Math.max(local.from(), Math.min(local.to(), Math.min(endOffset, verifiedEnd)));
    }

    @Override
    public int endEpoch() {
      return endEpoch;
    }

    @Override
    public LogRead read(long offset, int maxBytes, boolean atLeastOneBatch, long upToOffset) {
      return LogRead.empty(offset);
    }

    @Override
    public CompletionStage<Void> fetch(long offset, int maxBytes, boolean readCommitted) {
      return CompletableFuture.completedFuture(null);
    }

    @Override
    public List<AbortedTransaction> abortedTransactions(
        long fromOffset, long upToOffset, long localOffset) {
      return List.of();
    }

    @Override
    public CompletionStage<Optional<TimestampAndOffset>> firstAtOrAfter(
        long timestampMs, OffsetRange notLocal, int limitMs) {
      return CompletableFuture.completedFuture(Optional.empty());
    }
  }

  @BeforeEach
  void tiered() {
    config =
        config
            .with(TopicSettings.REMOTE_STORAGE_ENABLE, true)
            .with(TopicSettings.LOCAL_RETENTION_MS, 1_000L);
    log.reconfigure(config);
    log.serveRemote(remote);
  }

  @Test
  void aSegmentStaysUntilTheProducersAreReplayedWithoutItsDamage() throws IOException {
    fill(100);
    log.flush();
    List<ClosedSegment> closed = log.tiering().closedSegments(0);
    disk.killProcess();
    disk.corrupt(log.published().segments().get(1).file().path(), 64);
    log = open(new OpenState(false, 0, 0, 100));
    log.serveRemote(remote);
    log.flush();
    clock.advanceMs(10_000);
    disk.setLastModifiedMs(log.published().segments().get(1).file().path(), NOW_MS);
    remote.endOffset = closed.get(2).endOffset();

    assertThat(log.applyRetention()).isOne();
  }

  @Test
  void theActiveSegmentIsRolledOnlyForAnOffsetWithinIt() {
    log.roll();
    long baseOffset = log.view().logEndOffset();
    assertThat(log.tiering().rollIfActiveBefore(baseOffset + 1)).as("while it is empty").isFalse();
    append("a");
    int segments = log.view().segmentCount();

    assertThat(log.tiering().rollIfActiveBefore(baseOffset)).isFalse();
    assertThat(log.tiering().rollIfActiveBefore(baseOffset + 1)).isTrue();
    assertThat(log.view().segmentCount()).isEqualTo(segments + 1);
  }

  @Test
  void noSegmentIsUploadedWithTransactionsThatWereIndexedAcrossDamage() throws IOException {
    fill(100);
    disk.killProcess();
    disk.corrupt(log.published().segments().get(1).file().path(), 64);
    log = open(new OpenState(false, 0, 0, 100));
    log.serveRemote(remote);
    log.flush();
    List<ClosedSegment> closed = log.tiering().closedSegments(0);

    assertThatNoException().isThrownBy(() -> log.tiering().verify(closed.get(0)));
    assertThatThrownBy(() -> log.tiering().verify(closed.get(2)))
        .hasMessageContaining("after the repair of earlier damage");
  }

  @Test
  void aSegmentWithUnknownDamageIsAsNewAsItsFile() throws IOException {
    append("old");
    int second = log.published().activeBytes();
    clock.advanceMs(10_000);
    append("new");
    log.roll();
    log.flush();
    Path segment = log.published().segments().get(0).file().path();
    disk.corrupt(segment, second + RecordBatch.MAX_TIMESTAMP_AT + 7);
    disk.setLastModifiedMs(segment, clock.nowMs());

    assertThat(log.tiering().closedSegments(0).get(0).maxTimestamp()).isEqualTo(clock.nowMs());
  }

  @Test
  void onlyCopiedSegmentsExpireLocally() {
    fill(100);
    log.flush();
    clock.advanceMs(10_000);
    assertThat(log.applyRetention()).as("nothing is copied").isZero();

    List<ClosedSegment> closed = List.copyOf(log.tiering().closedSegments(0));
    remote.endOffset = closed.get(1).endOffset();
    assertThat(log.applyRetention()).isEqualTo(2);

    assertThat(log.view().logStartOffset()).isZero();
    assertThat(log.view().localLogStartOffset()).isEqualTo(closed.get(1).endOffset());
    assertThat(log.view().epochAt(0)).isZero();
    closeAndReopen();
    assertThat(log.view().logStartOffset()).isZero();
    assertThat(log.view().localLogStartOffset()).isEqualTo(closed.get(1).endOffset());
    killAndReopen();
    assertThat(log.view().logStartOffset()).isZero();
    // Without the file the epochs are read from the local records.
    disk.lose(DIRECTORY.resolve(LogFileNames.LEADER_EPOCHS));
    killAndReopen();
    killAndReopen();
    assertThat(log.view().logStartOffset()).isZero();
  }

  @Test
  void copiedSegmentsAlsoExpireLocallyWithoutACleanupPolicy() {
    log.reconfigure(config.with(TopicSettings.CLEANUP_POLICY, List.of()));
    fill(100);
    log.flush();
    clock.advanceMs(10_000);
    remote.endOffset = log.tiering().closedSegments(0).get(1).endOffset();

    assertThat(log.applyRetention()).isEqualTo(2);
    assertThat(log.view().logStartOffset()).isZero();
  }

  /** The local limit may be a default of the broker, which no check of the topic sees. */
  @Test
  void withoutCopiesTheLocalLimitDeletesNothing() {
    log.reconfigure(
        config
            .with(TopicSettings.REMOTE_LOG_COPY_DISABLE, true)
            .with(TopicSettings.RETENTION_MS, -1L));
    fill(100);
    log.flush();
    clock.advanceMs(10_000);

    assertThat(log.applyRetention()).isZero();
  }

  /** A higher start would have the remote records deleted. */
  @Test
  void copiesThatBecomeUnknownWhileLocalSegmentsGoDoNotMoveTheStart() {
    fill(100);
    log.flush();
    clock.advanceMs(10_000);
    remote.endOffset = log.tiering().closedSegments(0).get(3).endOffset();
    int removed = 0;
    for (int calls = 0; calls < 10; calls++) {
      remote.knownCalls = calls;
      removed += log.applyRetention();
      assertThat(log.view().logStartOffset()).isZero();
    }
    assertThat(removed).isEqualTo(4);
  }

  /** The remote log still has the records of the leader before. */
  @Test
  void recordsAfterAnUncleanElectionAreNotTakenForCopiedOnes() {
    fill(100);
    log.flush();
    remote.endOffset = log.tiering().closedSegments(0).get(2).endOffset();
    log.truncateTo(5);
    log.startEpoch(5);
    while (log.view().logEndOffset() < 100) {
      log.appendAsLeader(TestBatches.of(clock.nowMs(), "other"), 5);
    }
    log.advanceHighWatermark(100);
    log.flush();
    clock.advanceMs(10_000);

    assertThat(log.applyRetention()).isZero();
    assertThat(log.tiering().start()).isEmpty();
  }

  @Test
  void readersOfRecordsThatAreNotKnownYetTryAgain() {
    fill(100);
    log.flush();
    clock.advanceMs(10_000);
    remote.endOffset = log.tiering().closedSegments(0).get(0).endOffset();
    log.applyRetention();
    log.serveRemote(RemoteLog.UNKNOWN);

    assertThatThrownBy(() -> log.view().read(0, 1_000, true, 100))
        .isInstanceOfSatisfying(
            WireException.class,
            refused -> assertThat(refused.error()).isEqualTo(ErrorCode.REPLICA_NOT_AVAILABLE));
  }

  @Test
  void recordsWithoutTimestampsAreAsOldAsTheirFile() {
    log.startEpoch(3);
    log.appendAsLeader(TestBatches.of(-1, "a"), 3);
    log.advanceHighWatermark(1);
    log.roll();
    log.flush();

    assertThat(log.tiering().closedSegments(0).get(0).maxTimestamp()).isNotNegative();
  }

  @Test
  void theFilesOfAClosedSegmentAreComplete() throws IOException {
    log.startEpoch(3);
    log.appendAsLeader(TestBatches.idempotent(PRODUCER, 0, 0, clock.nowMs(), 1), 3);
    log.advanceHighWatermark(1);
    log.roll();
    log.flush();

    ClosedSegment closed = log.tiering().closedSegments(0).get(0);

    assertThat(closed.baseOffset()).isZero();
    assertThat(closed.endOffset()).isOne();
    assertThat(closed.maxTimestamp()).isEqualTo(clock.nowMs());
    assertThat(closed.epochs()).containsExactly(new OffsetAndEpoch(0, 3));
    assertThat(disk.files())
        .contains(
            closed.records(), closed.offsetIndex(), closed.timeIndex(), closed.producerSnapshot());
    assertThat(closed.transactionIndex()).isNull();
    assertThat(
            ProducerSnapshotFile.read(
                AtomicFile.read(disk, closed.producerSnapshot()),
                closed.producerSnapshot(),
                closed.endOffset()))
        .hasSize(1);
    // Logs of other programs may lack the snapshot. Later producers are not part of it.
    log.appendAsLeader(TestBatches.idempotent(PRODUCER + 1, 0, 0, clock.nowMs(), 1), 3);
    disk.lose(closed.producerSnapshot());
    assertThat(log.tiering().closedSegments(0).get(0).producerSnapshot())
        .isEqualTo(closed.producerSnapshot());
    assertThat(
            ProducerSnapshotFile.read(
                AtomicFile.read(disk, closed.producerSnapshot()),
                closed.producerSnapshot(),
                closed.endOffset()))
        .hasSize(1);
  }

  @Test
  void aNewReplicaBeginsAfterTheCopiedRecordsAndKnowsTheirProducers() {
    RemoteStart start = startAfterOneBatch();
    SimulatedDisk otherDisk = new SimulatedDisk();
    Log replica = Log.open(otherDisk, DIRECTORY, ID, config, clock, OpenState.UNKNOWN);

    replica.truncateFullyAndStartAt(start);

    assertThat(replica.view().logStartOffset()).isZero();
    assertThat(replica.view().localLogStartOffset()).isEqualTo(start.startOffset());
    assertThat(replica.view().logEndOffset()).isEqualTo(start.startOffset());
    assertThat(replica.view().highWatermark()).isEqualTo(start.startOffset());
    assertThat(replica.recoveryPoint()).isEqualTo(start.startOffset());
    assertThat(replica.view().epochAt(0)).isEqualTo(3);
    assertThat(replica.producers().listing()).hasSize(1);
    replica.abandon();
    otherDisk.killProcess();
    Log reopened = Log.open(otherDisk, DIRECTORY, ID, config, clock, OpenState.UNKNOWN);
    assertThat(reopened.view().logStartOffset()).isZero();
    assertThat(reopened.view().logEndOffset()).isEqualTo(start.startOffset());
    assertThat(reopened.producers().listing()).hasSize(1);
  }

  private RemoteStart startAfterOneBatch() {
    log.startEpoch(3);
    log.appendAsLeader(TestBatches.idempotent(PRODUCER, 0, 0, clock.nowMs(), 1), 3);
    log.advanceHighWatermark(1);
    log.roll();
    log.flush();
    remote.endOffset = 1;
    remote.endEpoch = 3;
    return log.tiering().start().orElseThrow();
  }

  /** A log that begins there without its producers would take repeated batches. */
  @Test
  void aPowerCutNeverLeavesAStartWithoutItsProducers() {
    RemoteStart start = startAfterOneBatch();
    boolean completed = false;
    for (int operations = 0; !completed; operations++) {
      SimulatedDisk otherDisk = new SimulatedDisk();
      PowerCutDisk other = new PowerCutDisk(otherDisk);
      Log replica = Log.open(other.disk(), DIRECTORY, ID, config, clock, OpenState.UNKNOWN);
      other.cutAfter(operations);
      try {
        replica.truncateFullyAndStartAt(start);
        completed = true;
      } catch (PowerCutDisk.PowerCut cut) {
        completed = false;
      }
      other.restore();
      otherDisk.crash(Seeds.random(operations));

      Log reopened = Log.open(other.disk(), DIRECTORY, ID, config, clock, OpenState.UNKNOWN);
      assertThat(reopened.producers().listing())
          .as("after %d operations", operations)
          .hasSize(reopened.view().logEndOffset() == start.startOffset() ? 1 : 0);
      reopened.abandon();
    }
  }

  /** The epoch file grows in place, here beyond one sector, so a power cut can tear it. */
  @Test
  @Tag("no-mutants")
  void aPowerCutAfterANewEpochKeepsRemoteAndFlushedEpochs() {
    RemoteStart start = startAfterOneBatch();
    for (int newest = 5; newest < 125; newest++) {
      SimulatedDisk otherDisk = new SimulatedDisk();
      Log replica = Log.open(otherDisk, DIRECTORY, ID, config, clock, OpenState.UNKNOWN);
      replica.truncateFullyAndStartAt(start);
      LogManifest manifest = replica.integrity().manifest();
      for (int epoch = 4; epoch < newest; epoch++) {
        replica.appendAsLeader(TestBatches.of(clock.nowMs(), "flushed"), epoch);
      }
      replica.flush();
      long flushed = replica.recoveryPoint();
      replica.appendAsLeader(TestBatches.of(clock.nowMs(), "unflushed"), newest);
      LeaderEpochs expected = replica.published().epochs();
      otherDisk.crash(Seeds.random(newest));

      OpenState state = new OpenState(false, flushed, 0, 0).with(manifest, newest);
      Log reopened = Log.open(otherDisk, DIRECTORY, ID, config, clock, state);
      long end = reopened.view().logEndOffset();
      assertThat(end).isGreaterThanOrEqualTo(flushed);
      assertThat(reopened.published().epochs().startsBefore(end))
          .as("after epoch %d", newest)
          .isEqualTo(expected.startsBefore(end));
      reopened.abandon();
    }
  }

  @Test
  void aDamagedStartRemovesNothing() {
    RemoteStart start = startAfterOneBatch();
    ByteBuffer state = start.state().duplicate();
    ByteBuffer damaged = ByteBuffer.allocate(state.remaining()).put(state).flip();
    damaged.put(damaged.limit() - 1, (byte) (damaged.get(damaged.limit() - 1) + 1));

    assertThatThrownBy(
            () -> log.truncateFullyAndStartAt(new RemoteStart(0, start.startOffset(), damaged)))
        .isInstanceOfSatisfying(
            WireException.class,
            refused -> assertThat(refused.error()).isEqualTo(ErrorCode.CORRUPT_MESSAGE));
    assertThat(values(0)).hasSize(1);
  }

  /** As a broken or hostile node could send them; lengths that are too large cost no memory. */
  @Test
  @Tag("no-mutants")
  void noStateOfALeaderDoesMoreThanBeRefused() {
    RemoteStart start = startAfterOneBatch();
    assertThatNoException().isThrownBy(start::verify);
    assertThatThrownBy(() -> new RemoteStart(2, 1, start.state()).verify())
        .hasMessageContaining("after its end");
    Seeds.forEach(
        getClass(),
        2_000,
        seed -> {
          Random random = Seeds.random(seed);
          ByteBuffer state = start.state().duplicate();
          byte[] bytes = new byte[Integer.BYTES + random.nextInt(2 * state.remaining())];
          state.get(bytes, 0, Math.min(bytes.length, state.remaining()));
          if (random.nextBoolean()) {
            ByteBuffer.wrap(bytes).putInt(random.nextInt());
          } else {
            bytes[random.nextInt(bytes.length)] ^= (byte) (1 + random.nextInt(255));
          }
          try {
            new RemoteStart(0, start.startOffset(), ByteBuffer.wrap(bytes)).verify();
          } catch (WireException refused) {
            assertThat(refused.error()).isEqualTo(ErrorCode.CORRUPT_MESSAGE);
          }
        });
  }

  /** A frame has room for that many. */
  @Test
  @Tag("no-mutants")
  void aMillionLeaderEpochsAreReadAtOnce() {
    List<LeaderEpochs.Entry> entries = new ArrayList<>();
    for (int i = 0; i < 1_000_000; i++) {
      entries.add(new LeaderEpochs.Entry(i, i));
    }

    assertTimeout(
        Duration.ofSeconds(10),
        () -> assertThat(LeaderEpochs.of(entries).entries()).hasSize(entries.size()));
  }

  @Test
  void withoutTiersALogBeginsOnTheDisk() {
    fill(100);
    log.flush();
    clock.advanceMs(10_000);
    remote.endOffset = log.tiering().closedSegments(0).get(0).endOffset();
    log.applyRetention();

    LogConfig untiered = config.with(TopicSettings.REMOTE_STORAGE_ENABLE, false);
    log.reconfigure(untiered);
    assertThat(log.view().logStartOffset()).as("settings from before it was tiered").isZero();
    log.reconfigure(untiered.with(TopicSettings.REMOTE_LOG_DELETE_ON_DISABLE, true));

    assertThat(log.view().logStartOffset()).isEqualTo(remote.endOffset);
  }

  @Test
  void aLocalSegmentStaysUntilItsCopyIsVerifiedAndItsRemovalJournaled() {
    fill(100);
    log.flush();
    log.integrity().journaled(log.integrity().manifest());
    clock.advanceMs(10_000);
    List<ClosedSegment> closed = log.tiering().closedSegments(0);
    remote.endOffset = closed.get(2).endOffset();
    remote.verifiedEnd = closed.get(0).endOffset();

    assertThat(log.applyRetention()).isZero();
    log.integrity().journaled(log.integrity().manifest());

    assertThat(log.applyRetention()).isOne();
    assertThat(log.view().localLogStartOffset()).isEqualTo(remote.verifiedEnd);
  }

  @Test
  void withoutFurtherCopiesTheLogStartMovesOnlyWhenRecordsWithoutACopyExpire() {
    log.reconfigure(
        config
            .with(TopicSettings.REMOTE_LOG_COPY_DISABLE, true)
            .with(TopicSettings.RETENTION_MS, 1_000L));
    for (String value : List.of("copied", "only local")) {
      append(value);
      log.roll();
      clock.advanceMs(1_000);
    }
    log.flush();
    remote.endOffset = 1;
    remote.verifiedEnd = 0;

    assertThat(log.applyRetention()).isOne();
    assertThat(log.view().logStartOffset()).isZero();

    clock.advanceMs(1);
    assertThat(log.applyRetention()).isOne();
    assertThat(log.view().logStartOffset()).isEqualTo(2);
  }

  @Test
  void aCopiedSegmentStaysLocalUntilItExpires() {
    for (String value : List.of("old", "young")) {
      append(value);
      log.roll();
      clock.advanceMs(1_000);
    }
    log.flush();
    remote.endOffset = 2;
    assertThat(log.applyRetention()).isOne();

    clock.advanceMs(1);
    assertThat(log.applyRetention()).isOne();
  }

  @Test
  void aReplicaThatCopiesItsLogAgainKeepsTheTransactionsOfRemoteRecords() {
    offloadOpenTransaction();
    log.setAsideAll();
    assertThat(log.producers().hasOpenTransaction(PRODUCER, (short) 0)).isTrue();
  }

  @Test
  void theFirstSnapshotIsRestoredFromItsCopy() {
    offloadOpenTransaction();
    disk.lose(FIRST_SNAPSHOT);
    killAndReopen();
    assertThat(log.producers().hasOpenTransaction(PRODUCER, (short) 0)).isTrue();
    assertThat(log.integrity().isSuspect()).isFalse();
  }

  @Test
  void withoutAnyFirstSnapshotTheRemoteRecordsAreDamagedUntilTheirProducersAreRestored()
      throws IOException {
    offloadOpenTransaction();
    List<ProducerState> producers =
        ProducerSnapshotFile.read(AtomicFile.read(disk, FIRST_SNAPSHOT), FIRST_SNAPSHOT, 1);
    log.appendAsLeader(TestBatches.marker(PRODUCER, ControlRecordType.ABORT, NOW_MS), 0);
    log.roll();
    disk.lose(FIRST_SNAPSHOT);
    disk.lose(DIRECTORY.resolve(ProducerSnapshots.copyName(1)));
    killAndReopen();
    closeAndReopen();
    log.advanceHighWatermark(2);
    log.serveRemote(remote);

    assertThat(log.integrity().damage()).containsExactly(new OffsetRange(0, 1));
    assertThatThrownBy(() -> log.view().abortedTransactions(0, 1))
        .isInstanceOfSatisfying(
            WireException.class,
            refused -> assertThat(refused.error()).isEqualTo(ErrorCode.KAFKA_STORAGE_ERROR));
    assertThat(log.tiering().closedSegments(1)).isEmpty();
    assertThatThrownBy(log.tiering()::start).isInstanceOf(LogIoException.class);

    new LogRepair.FirstSnapshot(log, 1, producers).run(log);
    closeAndReopen();
    log.serveRemote(remote);
    assertThat(log.integrity().isSuspect()).isFalse();
    assertThat(log.view().abortedTransactions(0, 1)).hasSize(1);
  }

  private void offloadOpenTransaction() {
    log.appendAsLeader(TestBatches.transactional(PRODUCER, 0, 0, clock.nowMs(), 1), 0);
    log.advanceHighWatermark(1);
    log.roll();
    log.flush();
    clock.advanceMs(10_000);
    remote.endOffset = 1;
    assertThat(log.applyRetention()).isOne();
  }

  @Test
  void aTimestampInTheFutureKeepsNoCopiedSegmentOnTheLocalDisk() {
    disk.stampWith(clock::nowMs);
    log.appendAsLeader(TestBatches.of(clock.nowMs() + 1_000_000, "future"), 0);
    log.advanceHighWatermark(1);
    log.roll();
    log.flush();
    remote.endOffset = 1;
    assertThat(log.applyRetention()).isZero();

    clock.advanceMs(10_000);

    assertThat(log.applyRetention()).isOne();
  }

  @Test
  void aTimestampInTheFutureKeepsTheActiveSegmentOpen() {
    disk.stampWith(clock::nowMs);
    log.appendAsLeader(TestBatches.of(clock.nowMs() + 1_000_000, "future"), 0);
    log.advanceHighWatermark(1);
    clock.advanceMs(10_000);

    assertThat(log.applyRetention()).isZero();

    assertThat(log.view().segmentCount()).isOne();
  }
}
