package dev.ritsem.broker.replication.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.broker.log.Compactions;
import dev.ritsem.broker.log.Log;
import dev.ritsem.broker.log.LogFixture;
import dev.ritsem.broker.log.SimulatedDisk;
import dev.ritsem.broker.log.TestBatches;
import dev.ritsem.broker.log.compaction.CleanerLimits;
import dev.ritsem.broker.log.compaction.LogCompaction;
import dev.ritsem.broker.log.config.LogConfig;
import dev.ritsem.broker.log.config.TopicSettings;
import dev.ritsem.broker.log.disk.Disk;
import dev.ritsem.broker.log.disk.LogFileNames;
import dev.ritsem.broker.log.manifest.OpenState;
import dev.ritsem.broker.log.producer.ProducerListing;
import dev.ritsem.broker.log.producer.ProducerStates;
import dev.ritsem.wire.record.ControlRecordType;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which producers a log forgets for lack of memory, and that they stay forgotten. */
class OpenedLogMemoryTest extends LogFixture {
  private static final int PRODUCERS = 100;
  private static final long MINUTE_MS = 60_000;
  private static final long HOUR_MS = 60 * MINUTE_MS;
  private static final long LONG_AGO_MS = NOW_MS - 2 * HOUR_MS;
  private static final Path STAMP = DIRECTORY.resolve("producers.expired");

  private int nextProducer;

  @BeforeEach
  void useOneSegment() {
    disk.stampWith(clock::nowMs);
    config = LogConfig.defaults();
    closeAndReopen();
  }

  @Test
  void expiredProducersDoNotReturnAfterAKill() {
    addProducers(PRODUCERS);
    clock.advanceMs(HOUR_MS);
    assertThat(log.producers().expire(/* isCrowded= */ true)).isEqualTo(PRODUCERS);
    addProducers(1);
    killAndReopen();

    assertThat(log.producers().listing()).hasSize(1);
  }

  @Test
  void returnedProducersExpireAgainOnlyIfMemoryIsShort() {
    addProducers(PRODUCERS);
    clock.advanceMs(HOUR_MS);
    assertThat(log.producers().expire(/* isCrowded= */ true)).isEqualTo(PRODUCERS);
    addProducers(1);
    disk.lose(STAMP);
    killAndReopen();

    new LogMemory(MemoryBudget.unlimited()).restored(log);
    assertThat(log.producers().listing()).hasSize(PRODUCERS + 1);

    overfillBudget();
    assertThat(log.producers().listing()).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theTimeOfAnExpiryIsWrittenOnceTheDiskTakesIt(boolean isKilled) {
    addProducers(PRODUCERS);
    clock.advanceMs(HOUR_MS);
    disk.denyAccess(STAMP::equals);
    long expiredMs = clock.nowMs();
    assertThat(log.producers().expire(/* isCrowded= */ true)).isEqualTo(PRODUCERS);
    disk.denyAccess(file -> false);
    clock.advanceMs(10 * MINUTE_MS);

    if (isKilled) {
      log.producers().expire(/* isCrowded= */ false);
      killAndReopen();
    } else {
      closeAndReopen();
    }

    assertThat(log.producers().listing()).isEmpty();
    assertThat(disk.lastModifiedMs(STAMP)).isEqualTo(expiredMs);
  }

  @Test
  void anUnreadableTimeOfAnExpiryCountsAsLost() {
    addProducers(PRODUCERS);
    clock.advanceMs(HOUR_MS);
    assertThat(log.producers().expire(/* isCrowded= */ true)).isEqualTo(PRODUCERS);
    addProducers(1);
    disk.killProcess();
    InvocationHandler failing =
        (proxy, method, arguments) -> {
          if (method.getName().equals("lastModifiedMs") && arguments[0].equals(STAMP)) {
            throw new IOException("Input/output error");
          }
          try {
            return method.invoke(disk, arguments);
          } catch (InvocationTargetException e) {
            throw e.getCause();
          }
        };
    Disk unreadable =
        (Disk)
            Proxy.newProxyInstance(
                Disk.class.getClassLoader(), new Class<?>[] {Disk.class}, failing);

    log = Log.open(unreadable, DIRECTORY, ID, config, clock, new OpenState(false, 0, 0, 0));

    assertThat(log.producers().listing()).hasSize(PRODUCERS + 1);
    overfillBudget();
    assertThat(log.producers().listing()).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void producersThatAShortageHasSparedSurviveARestart(boolean isKilled) {
    addProducers(PRODUCERS);
    log.appendAsLeader(TestBatches.transactional(997, 0, 0, clock.nowMs(), 1), 0);
    log.appendAsLeader(TestBatches.transactional(998, 0, 0, clock.nowMs(), 1), 0);
    log.appendAsLeader(TestBatches.idempotent(999, 0, 0, clock.nowMs() + MINUTE_MS, 1), 0);
    log.producers().expire(/* isCrowded= */ true);
    clock.advanceMs(10 * MINUTE_MS);
    log.appendAsLeader(TestBatches.marker(997, ControlRecordType.COMMIT, clock.nowMs()), 0);
    clock.advanceMs(50 * MINUTE_MS);
    assertThat(log.producers().expire(/* isCrowded= */ true)).isEqualTo(PRODUCERS);
    log.appendAsLeader(TestBatches.marker(998, ControlRecordType.COMMIT, clock.nowMs()), 0);
    addProducers(PRODUCERS);
    clock.advanceMs(2 * HOUR_MS);
    assertThat(log.producers().expire(/* isCrowded= */ false)).isZero();
    List<ProducerListing> before = log.producers().listing();

    if (isKilled) {
      killAndReopen();
    } else {
      closeAndReopen();
    }

    assertThat(log.producers().listing()).containsExactlyInAnyOrderElementsOf(before);
  }

  /** From 10,000 on, a log writes snapshots for a shortage that may come. */
  @ParameterizedTest
  @ValueSource(ints = {ProducerStates.FEW, PRODUCERS, 10_000})
  void withoutAShortageProducersStayForTheirWholeExpiration(int producers) {
    addProducers(producers);
    Runnable truncation =
        () -> {
          log.appendAsLeader(TestBatches.of(clock.nowMs(), "truncated"), 0);
          log.truncateTo(producers);
        };
    Runnable wakeUp =
        () -> {
          log.advanceHighWatermark(Long.MAX_VALUE);
          // Only a log with few producers becomes idle.
          if (producers <= ProducerStates.FEW) {
            log.close();
            log = open(Objects.requireNonNull(log.closed()).openState());
          }
        };
    Runnable retention =
        () -> {
          log.roll();
          log.flush();
          log.advanceHighWatermark(Long.MAX_VALUE);
          deleteAllRecords();
          clock.advanceMs(2 * MINUTE_MS);
          log.removeDeletedFiles();
        };
    List<Runnable> replays = List.of(this::killAndReopen, this::closeAndReopen, truncation, wakeUp);
    for (Runnable step :
        Stream.of(replays, List.of(retention), replays).flatMap(List::stream).toList()) {
      clock.advanceMs(2 * HOUR_MS);
      log.producers().expire(/* isCrowded= */ false);
      step.run();
      new LogMemory(MemoryBudget.unlimited()).restored(log);
      assertThat(log.footprint().producerCount()).isEqualTo(producers);
    }

    clock.advanceMs(LONG_AGO_MS + config.producerIdExpirationMs() - 1 - clock.nowMs());
    closeAndReopen();
    assertThat(log.producers().expire(/* isCrowded= */ false)).isZero();
    clock.advanceMs(1);
    assertThat(log.producers().expire(/* isCrowded= */ false)).isEqualTo(producers);
  }

  /** From 50,000 on, a log expires producers early even if the node has room. */
  @ParameterizedTest
  @ValueSource(ints = {1, PRODUCERS, 50_000})
  void aProducerOfOldRecordsCanRetryAfterARestart(int producers) {
    addProducers(producers);
    clock.advanceMs(HOUR_MS - 1);
    killAndReopen();
    overfillBudget();

    assertThat(isRetryRecognized(0)).isTrue();
  }

  @Test
  void aProducerOfOldRecordsCanRetryForAnHourOnACrowdedNode() {
    addProducers(PRODUCERS);
    for (int minute = 0; minute < 60; minute++) {
      assertThat(log.producers().expire(/* isCrowded= */ true)).isZero();
      clock.advanceMs(MINUTE_MS);
      addProducers(1);
    }

    assertThat(log.producers().expire(/* isCrowded= */ true)).isEqualTo(PRODUCERS);
    assertThat(isRetryRecognized(PRODUCERS)).isTrue();
  }

  @Test
  void theHourBeforeANodeBecameCrowdedCounts() {
    addProducers(PRODUCERS);
    log.roll();
    for (int minute = 0; minute < 60; minute++) {
      assertThat(log.producers().expire(/* isCrowded= */ false)).isZero();
      clock.advanceMs(MINUTE_MS);
      addProducers(1);
    }

    assertThat(log.producers().expire(/* isCrowded= */ true)).isEqualTo(PRODUCERS);
    assertThat(isRetryRecognized(PRODUCERS)).isTrue();
  }

  @Test
  void aBusyLogReturnsWithLittleMoreThanItsLastHour() {
    for (int minute = 0; minute < 600; minute++) {
      addProducers(1);
      log.producers().expire(/* isCrowded= */ true);
      clock.advanceMs(MINUTE_MS);
    }
    assertThat(snapshotCount()).isLessThan(16);

    killAndReopen();
    overfillBudget();

    assertThat(log.producers().listing()).hasSizeBetween(59, 66);
    assertThat(isRetryRecognized(600 - 59)).isTrue();
  }

  @Test
  void expiredProducersDoNotReturnAfterOrderlyStopsAndAKill() {
    addProducers(PRODUCERS);
    clock.advanceMs(HOUR_MS);
    log.producers().expire(/* isCrowded= */ true);
    for (int i = 0; i < 3; i++) {
      closeAndReopen();
      addProducers(1);
    }
    killAndReopen();
    overfillBudget();

    assertThat(log.producers().listing()).hasSize(3);
  }

  @Test
  void expiredProducersDoNotReturnWhenAnUnchangedLogWakes() {
    addProducers(PRODUCERS);
    closeAndReopen();
    clock.advanceMs(HOUR_MS);
    log.producers().expire(/* isCrowded= */ true);

    closeAndReopen();

    assertThat(log.producers().listing()).isEmpty();
  }

  @Test
  void expiredProducersOfDeletedRecordsDoNotReturn() {
    addProducers(PRODUCERS);
    log.producers().expire(/* isCrowded= */ true);
    clock.advanceMs(HOUR_MS - MINUTE_MS);
    addProducers(1);
    log.roll();
    log.flush();
    log.advanceHighWatermark(Long.MAX_VALUE);
    log.deleteRecordsBefore(PRODUCERS + 1);
    assertThat(log.applyRetention()).isOne();
    clock.advanceMs(MINUTE_MS);
    assertThat(log.producers().expire(/* isCrowded= */ true)).isEqualTo(PRODUCERS);

    killAndReopen();
    overfillBudget();

    assertThat(log.producers().listing()).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void expiredProducersDoNotReturnAfterTheirConfirmedSegmentIsDeleted(boolean isKilled) {
    expireBeforeTheLastSegment();
    deleteAllRecords();

    if (isKilled) {
      killAndReopen();
    } else {
      closeAndReopen();
    }

    assertThat(log.producers().listing()).hasSize(1);
    assertThat(isRetryRecognized(PRODUCERS)).isTrue();
  }

  @Test
  void expiredProducersDoNotReturnAfterACrashWithinRetention() {
    expireBeforeTheLastSegment();
    List<SimulatedDisk> crashes = new ArrayList<>();
    disk.beforeChange(() -> crashes.add(copyWithTimes()));
    deleteAllRecords();

    assertThat(crashes).hasSizeGreaterThan(3);
    for (SimulatedDisk crashed : crashes) {
      Log opened = Log.open(crashed, DIRECTORY, ID, config, clock, OpenState.UNKNOWN);
      assertThat(opened.producers().listing())
          .extracting(ProducerListing::producerId)
          .containsExactly((long) PRODUCERS);
    }
  }

  @Test
  void expiredProducersDoNotReturnAfterTheirConfirmedSegmentIsMerged() {
    expireBeforeTheLastSegment();
    config = config.with(TopicSettings.CLEANUP_POLICY, List.of("compact"));
    log.reconfigure(config);
    CleanerLimits limits = new CleanerLimits(1 << 12, 0.9, 4096, 1 << 20);
    Compactions.finish(LogCompaction.begin(log, log.cleaning().candidate(0), limits, true));
    assertThat(log.published().segmentCount()).isEqualTo(2);

    killAndReopen();

    assertThat(log.producers().listing()).hasSize(1);
  }

  @Test
  void expiredProducersDoNotReturnAfterATruncation() {
    expireBeforeTheLastSegment();
    addProducers(1);

    log.truncateTo(PRODUCERS + 1);

    assertThat(log.producers().listing()).hasSize(1);
    assertThat(isRetryRecognized(PRODUCERS)).isTrue();
  }

  @Test
  void onlyOneConfirmedSnapshotOutlastsItsSegment() {
    for (int i = 0; i < 3; i++) {
      expireBeforeTheLastSegment();
    }

    deleteAllRecords();

    assertThat(snapshotCount()).as("with that of the first segment").isEqualTo(2);
    assertThat(disk.files()).filteredOn(file -> file.toString().contains("copy-")).hasSize(1);
  }

  @Test
  void anEarlierShortageDoesNotExpireLaterProducersWithoutRecords() {
    expireBeforeTheLastSegment();
    for (int i = 0; i < PRODUCERS; i++) {
      log.appendAsLeader(
          TestBatches.marker(nextProducer++, ControlRecordType.ABORT, clock.nowMs()), 0);
    }
    clock.advanceMs(2 * HOUR_MS);

    closeAndReopen();

    assertThat(log.producers().listing()).hasSize(PRODUCERS + 1);
  }

  /** The snapshot at the log end still lists the producers that an earlier one has let expire. */
  private void expireBeforeTheLastSegment() {
    addProducers(PRODUCERS);
    log.roll();
    log.producers().expire(/* isCrowded= */ true);
    clock.advanceMs(HOUR_MS / 2);
    addProducers(1);
    log.roll();
    clock.advanceMs(HOUR_MS / 2);
    assertThat(log.producers().expire(/* isCrowded= */ true)).isGreaterThanOrEqualTo(PRODUCERS);
    log.flush();
    log.advanceHighWatermark(Long.MAX_VALUE);
  }

  private SimulatedDisk copyWithTimes() {
    SimulatedDisk copy = disk.copy();
    disk.files().forEach(file -> copy.setLastModifiedMs(file, disk.lastModifiedMs(file)));
    return copy;
  }

  private void deleteAllRecords() {
    log.deleteRecordsBefore(Log.HIGH_WATERMARK);
    assertThat(log.applyRetention()).isPositive();
  }

  @Test
  void recordsAtTruncatedOffsetsDoNotCountAsOld() {
    addProducers(PRODUCERS);
    log.producers().expire(/* isCrowded= */ true);
    clock.advanceMs(HOUR_MS);
    log.truncateTo(1);
    addProducers(PRODUCERS);

    log.producers().expire(/* isCrowded= */ true);
    killAndReopen();
    overfillBudget();

    assertThat(isRetryRecognized(PRODUCERS)).isTrue();
  }

  @Test
  void aDamagedSnapshotProvesNoAge() throws IOException {
    addProducers(PRODUCERS);
    log.producers().expire(/* isCrowded= */ true);
    disk.corrupt(LogFileNames.file(DIRECTORY, PRODUCERS, LogFileNames.PRODUCER_SNAPSHOT), 12);
    clock.advanceMs(HOUR_MS);
    addProducers(1);

    assertThat(log.producers().expire(/* isCrowded= */ true)).isZero();
  }

  @Test
  void aClockThatJumpsAheadExpiresNoProducerBeforeItsHour() {
    addProducers(PRODUCERS);
    log.producers().expire(/* isCrowded= */ true);
    clock.jumpMs(2 * HOUR_MS);
    clock.advanceMs(HOUR_MS - 1);
    overfillBudget();

    assertThat(isRetryRecognized(0)).isTrue();
    clock.advanceMs(1);
    assertThat(log.producers().expire(/* isCrowded= */ true)).isEqualTo(PRODUCERS);
  }

  @Test
  void recordsAtTruncatedOffsetsDoNotCountAsOldIfTheClockJumps() {
    addProducers(PRODUCERS);
    closeAndReopen();
    log.producers().expire(/* isCrowded= */ true);
    clock.advanceMs(HOUR_MS);
    log.truncateTo(1);
    addProducers(PRODUCERS);
    clock.jumpMs(2 * HOUR_MS);
    overfillBudget();

    assertThat(log.producers().listing()).hasSize(1 + PRODUCERS);
    assertThat(isRetryRecognized(PRODUCERS)).isTrue();
  }

  @ParameterizedTest
  @ValueSource(ints = {PRODUCERS, 100_000})
  void aRetryIsRecognizedAfterARestartWithShortMemoryAndAClockJump(int producers) {
    addProducers(producers);
    log.producers().expire(/* isCrowded= */ true);
    killAndReopen();
    clock.jumpMs(2 * HOUR_MS);
    overfillBudget();

    assertThat(isRetryRecognized(0)).isTrue();
    clock.advanceMs(HOUR_MS);
    assertThat(log.producers().expire(/* isCrowded= */ true)).isEqualTo(producers);
  }

  @Test
  @Tag("pre-merge")
  void expiredProducersDoNotFillAPartitionAfterARestart() {
    addProducers(100_000);
    clock.advanceMs(HOUR_MS);
    log.producers().expire(/* isCrowded= */ false);
    killAndReopen();

    new LogMemory(MemoryBudget.unlimited()).restored(log);

    assertThat(log.producers().listing()).isEmpty();
  }

  @Test
  void expiredProducersDoNotReturnAfterARollAndTwoKills() {
    addProducers(PRODUCERS);
    clock.advanceMs(HOUR_MS);
    log.producers().expire(/* isCrowded= */ true);
    log.roll();
    addProducers(1);
    killAndReopen();
    killAndReopen();
    overfillBudget();

    assertThat(log.producers().listing()).hasSize(1);
  }

  @Test
  void expiredProducersDoNotReturnAfterALongStop() {
    addProducers(PRODUCERS);
    clock.advanceMs(HOUR_MS);
    log.producers().expire(/* isCrowded= */ true);
    addProducers(PRODUCERS);
    log.producers().expire(/* isCrowded= */ true);
    addProducers(1);
    clock.advanceMs(2 * HOUR_MS);
    for (int i = 0; i < 2; i++) {
      killAndReopen();
      overfillBudget();
    }

    assertThat(log.producers().listing()).hasSize(PRODUCERS + 1);
  }

  private void addProducers(int count) {
    for (int i = 0; i < count; i++) {
      log.appendAsLeader(TestBatches.idempotent(nextProducer++, 0, 0, LONG_AGO_MS, 1), 0);
    }
  }

  private void overfillBudget() {
    new LogMemory(new MemoryBudget(100)).restored(log);
  }

  private boolean isRetryRecognized(long producerId) {
    long endOffset = log.view().logEndOffset();
    log.appendAsLeader(TestBatches.idempotent(producerId, 0, 0, LONG_AGO_MS, 1), 0);
    return log.view().logEndOffset() == endOffset;
  }

  private long snapshotCount() {
    return disk.files().stream()
        .filter(file -> file.toString().endsWith(LogFileNames.PRODUCER_SNAPSHOT))
        .count();
  }
}
