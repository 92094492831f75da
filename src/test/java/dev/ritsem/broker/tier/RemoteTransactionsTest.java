package dev.ritsem.broker.tier;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.OffsetRange;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.log.Log;
import dev.ritsem.broker.log.TestBatches;
import dev.ritsem.broker.log.disk.LogFileNames;
import dev.ritsem.broker.log.disk.NioDisk;
import dev.ritsem.broker.log.index.AbortedTransaction;
import dev.ritsem.broker.log.manifest.OpenState;
import dev.ritsem.broker.log.producer.ProducerState;
import dev.ritsem.broker.log.producer.ProducerStates;
import dev.ritsem.broker.log.read.LogRead;
import dev.ritsem.broker.replication.PartitionRead;
import dev.ritsem.broker.replication.Role;
import dev.ritsem.wire.record.BatchBuilder;
import dev.ritsem.wire.record.ControlRecordType;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteStorageManager.IndexType;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RemoteTransactionsTest extends TieredPartitionInMemory {
  private static final long PRODUCER = 7;

  @Test
  void recordsInMemoryStayAbortedWhenTheirMarkerLeavesTheDisk(@TempDir Path directory)
      throws Exception {
    Log log = Log.open(NioDisk.INSTANCE, directory, ID, config, clock, OpenState.UNKNOWN);
    TieredPartition partition = lead(log, 1);
    log.appendAsLeader(TestBatches.transactional(PRODUCER, 0, 0, clock.nowMs(), 1), 0);
    log.roll();
    log.appendAsLeader(
        TestBatches.validated(
            BatchBuilder.endTransaction(
                ControlRecordType.ABORT, 0, PRODUCER, (short) 0, clock.nowMs()),
            clock.nowMs()),
        0);
    moveClosedSegments(log, partition);
    assertThat(log.view().localLogStartOffset()).isOne();
    assertThat(abortedAtTheStart(log)).isOne();

    log.roll();
    log.appendAsLeader(TestBatches.of(clock.nowMs(), "later"), 0);
    moveClosedSegments(log, partition);

    assertThat(log.view().localLogStartOffset()).isEqualTo(2);
    assertThat(abortedAtTheStart(log)).isOne();
    log.abandon();
  }

  /** Without the marker's segment, aborted records would pass for committed ones. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aLostSegmentWithAMarkerStopsOnlyReadersOfCommittedRecords(
      boolean inMetadata, @TempDir Path directory) throws Exception {
    Log log = withAbortedTransaction(directory);
    work(lead(log, 1));
    assertThat(log.applyRetention()).isEqualTo(2);
    RemoteLogSegmentMetadata withMarker = remote.segments().get(1);
    indexes.forget(withMarker);
    if (inMetadata) {
      remote.hide(withMarker::equals);
    } else {
      remote.lose(withMarker);
    }
    assertThat(lead(log, 2).refresh()).isTrue();

    assertThatThrownBy(() -> abortedAtTheStart(log)).isInstanceOf(WireException.class);
    assertThat(read(log, 0).hasRemaining()).isTrue();
    log.abandon();
  }

  @Test
  void aPartInMemoryDoesNotAnswerForRecordsBeyondItsEnd(@TempDir Path directory) throws Exception {
    Log log = withAbortedTransaction(directory);
    work(lead(log, 1));
    assertThat(log.applyRetention()).isEqualTo(2);
    assertThat(abortedAtTheStart(log)).isOne();

    assertThatThrownBy(() -> log.view().abortedTransactions(0, 2))
        .hasMessageContaining("must be reloaded");
    log.abandon();
  }

  /** The transaction begins in the object before the one with its marker. */
  @Test
  void aDamagedTransactionIndexIsRebuiltFromTheRecords(@TempDir Path directory) throws Exception {
    Log log = withAbortedTransaction(directory);
    work(lead(log, 1));
    assertThat(log.applyRetention()).isEqualTo(2);
    RemoteLogSegmentMetadata withMarker = remote.segments().get(1);
    indexes.forget(withMarker);

    remote.damageFile(withMarker, IndexType.TRANSACTION.name(), bytes -> new byte[3]);

    assertThat(abortedAtTheStart(log)).isOne();
    log.abandon();
  }

  /** A storage plugin responds to a lost index as to that of a segment that never had one. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aLostTransactionIndexIsRebuiltAndReported(boolean isMissing, @TempDir Path directory)
      throws Exception {
    Log log = withAbortedTransaction(directory);
    work(lead(log, 1));
    assertThat(log.applyRetention()).isEqualTo(2);
    RemoteLogSegmentMetadata withMarker = remote.segments().get(1);
    indexes.forget(withMarker);

    remote.damageFile(withMarker, IndexType.TRANSACTION.name(), bytes -> new byte[0]);
    remote.damage(content -> isMissing && content.length == 0 ? null : content);
    remote.damageFile(withMarker, IndexType.OFFSET.name(), bytes -> new byte[8]);

    assertThat(abortedAtTheStart(log)).isOne();
    assertThat(scans.scan(withMarker).damaged()).containsExactly(new OffsetRange(1, 2));
    log.abandon();
  }

  @Test
  void anIndexThatATruncationHasEmptiedIsNotLost(@TempDir Path directory) throws Exception {
    Log log = Log.open(NioDisk.INSTANCE, directory, ID, config, clock, OpenState.UNKNOWN);
    log.appendAsLeader(TestBatches.transactional(PRODUCER, 0, 0, clock.nowMs(), 1), 0);
    log.appendAsLeader(TestBatches.marker(PRODUCER, ControlRecordType.ABORT, clock.nowMs()), 0);
    log.truncateTo(1);
    log.appendAsLeader(TestBatches.marker(PRODUCER, ControlRecordType.COMMIT, clock.nowMs()), 0);
    log.roll();
    append(log, 1, 0);
    assertThat(LogFileNames.file(directory, 0, LogFileNames.TRANSACTION_INDEX)).isEmptyFile();

    work(lead(log, 1));

    assertThat(log.applyRetention()).isOne();
    assertThat(abortedAtTheStart(log)).isZero();
    log.abandon();
  }

  @Test
  void aDamagedOffsetDoesNotEndTheRebuildBeforeTheMarker(@TempDir Path directory) throws Exception {
    Log log = Log.open(NioDisk.INSTANCE, directory, ID, config, clock, OpenState.UNKNOWN);
    log.appendAsLeader(TestBatches.transactional(PRODUCER, 0, 0, clock.nowMs(), 1), 0);
    log.roll();
    log.appendAsLeader(TestBatches.of(clock.nowMs(), "between"), 0);
    log.appendAsLeader(TestBatches.marker(PRODUCER, ControlRecordType.ABORT, clock.nowMs()), 0);
    log.roll();
    append(log, 1, 0);
    work(lead(log, 1));
    assertThat(log.applyRetention()).isEqualTo(2);
    RemoteLogSegmentMetadata withMarker = remote.segments().get(1);
    indexes.forget(withMarker);

    remote.damageFile(withMarker, IndexType.TRANSACTION.name(), bytes -> new byte[3]);
    remote.damageRecords(withMarker, bytes -> ByteBuffer.wrap(bytes).putLong(0, 2).array());

    assertThatThrownBy(() -> abortedAtTheStart(log)).isInstanceOf(WireException.class);
    log.abandon();
  }

  @Test
  void aDamagedTransactionIndexIsRebuiltBeforeItsUpload(@TempDir Path directory) throws Exception {
    Log log = withAbortedTransaction(directory);
    Path index = LogFileNames.file(directory, 1, LogFileNames.TRANSACTION_INDEX);
    byte[] bytes = Files.readAllBytes(index);
    bytes[9] ^= 1;
    Files.write(index, bytes);

    work(lead(log, 1));

    assertThat(log.applyRetention()).isEqualTo(2);
    log.view().remote().fetch(0, 1_000, true).toCompletableFuture().join();
    assertThat(log.view().abortedTransactions(0, 1))
        .containsExactly(new AbortedTransaction(PRODUCER, 0, 1, 2));
    log.abandon();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void theProducersBeforeAnOffsetAreComputedFromTheObjects(
      boolean withSnapshot, @TempDir Path directory) throws Exception {
    Log log = withAbortedTransaction(directory);
    work(lead(log, 1));
    if (!withSnapshot) {
      remote.damageFile(
          remote.segments().get(0), IndexType.PRODUCER_SNAPSHOT.name(), bytes -> new byte[3]);
    }

    assertThat(log.view().remote().producersBefore(1, Long.MAX_VALUE).toCompletableFuture().join())
        .singleElement()
        .matches(ProducerState::hasOpenTransaction);
    assertThat(log.view().remote().producersBefore(2, Long.MAX_VALUE).toCompletableFuture().join())
        .singleElement()
        .matches(producer -> !producer.hasOpenTransaction());
    log.abandon();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void theSearchForADistantMarkerGoesInSteps(boolean isEvicted, @TempDir Path directory)
      throws Exception {
    int between = 20;
    Log log = withDistantMarker(directory, between);
    RemoteBatchCache cache = new RemoteBatchCache(1 << 20, clock);
    work(lead(log, 1, newReader(cache)));
    assertThat(log.applyRetention()).isEqualTo(between + 1);
    remote.delayIndexes(clock, 1_000);

    for (int step = 0; step <= between; step++) {
      assertThatThrownBy(() -> log.view().abortedTransactions(0, 3))
          .isInstanceOf(WireException.class);
      remote.segments().forEach(indexes::forget);
      if (isEvicted) {
        evictAll(cache);
      }
      long before = clock.nowMs();
      log.view().remote().fetch(0, 1_000, true).toCompletableFuture().join();
      assertThat(clock.nowMs() - before).isEqualTo(1_000);
    }

    assertThat(log.view().abortedTransactions(0, 3))
        .extracting(AbortedTransaction::producerId)
        .containsExactly(100L, PRODUCER);
    log.abandon();
  }

  @Test
  void aFetchSearchesWhileItsWaitLastsAndIsEmptyUntilTheEnd(@TempDir Path directory)
      throws Exception {
    Log log = withDistantMarker(directory, 5);
    work(lead(log, 1));
    assertThat(log.applyRetention()).isEqualTo(6);
    remote.segments().forEach(indexes::forget);
    remote.delayIndexes(clock, 250);
    long before = clock.nowMs();

    log.view().remote().fetch(0, 1_000, true).toCompletableFuture().join();

    assertThat(clock.nowMs() - before).isEqualTo(1_000);
    assertThat(hasRecords(log, /* readCommitted= */ true)).isFalse();
    assertThat(hasRecords(log, /* readCommitted= */ false)).isTrue();

    log.view().remote().fetch(0, 1_000, true).toCompletableFuture().join();

    assertThat(hasRecords(log, /* readCommitted= */ true)).isTrue();
    assertThat(log.view().abortedTransactions(0, 3)).hasSize(2);
    log.abandon();
  }

  @Test
  void otherReadersDoNotWaitForFurtherStepsOfTheSearch(@TempDir Path directory) throws Exception {
    Log log = withDistantMarker(directory, 5);
    work(lead(log, 1));
    assertThat(log.applyRetention()).isEqualTo(6);
    remote.segments().forEach(indexes::forget);
    remote.delayIndexes(clock, 250);
    long before = clock.nowMs();

    log.view().remote().fetch(0, 1_000, /* readCommitted= */ false).toCompletableFuture().join();

    assertThat(clock.nowMs() - before).isLessThan(1_000);
    assertThat(hasRecords(log, /* readCommitted= */ false)).isTrue();
    log.abandon();
  }

  @Test
  void aPausedSearchThatFailsIsAnError(@TempDir Path directory) throws Exception {
    Log log = withDistantMarker(directory, 5);
    work(lead(log, 1));
    assertThat(log.applyRetention()).isEqualTo(6);
    remote.segments().forEach(indexes::forget);
    remote.delayIndexes(clock, 1_000);
    log.view().remote().fetch(0, 1_000, true).toCompletableFuture().join();
    remote.lose(remote.segments().get(1));

    assertThatThrownBy(() -> abortedAtTheStart(log)).isInstanceOf(WireException.class);
    assertThat(hasRecords(log, /* readCommitted= */ true)).isTrue();
    log.abandon();
  }

  private static boolean hasRecords(Log log, boolean readCommitted) {
    LogRead read =
        PartitionRead.of(
                new LeaderOfLog(log, Role.LEADER).view(),
                new PartitionRead.Request(0, -1, -1, 1_000, true, readCommitted, false))
            .log();
    boolean hasRecords = !read.isEmpty();
    read.records().release();
    return hasRecords;
  }

  private Log withDistantMarker(Path directory, int between) {
    Log log = Log.open(NioDisk.INSTANCE, directory, ID, config, clock, OpenState.UNKNOWN);
    log.appendAsLeader(TestBatches.transactional(PRODUCER, 0, 0, clock.nowMs(), 1), 0);
    for (int other = 100; other < 100 + between; other++) {
      log.appendAsLeader(TestBatches.transactional(other, 0, 0, clock.nowMs(), 1), 0);
      log.appendAsLeader(TestBatches.marker(other, ControlRecordType.ABORT, clock.nowMs()), 0);
      log.roll();
    }
    log.appendAsLeader(TestBatches.marker(PRODUCER, ControlRecordType.ABORT, clock.nowMs()), 0);
    log.roll();
    append(log, 1, 0);
    return log;
  }

  private static void evictAll(RemoteBatchCache cache) throws Exception {
    List<ByteBuffer> taken = new ArrayList<>();
    for (ByteBuffer one = cache.allocate("orders", 1, null);
        one != null;
        one = cache.allocate("orders", 1, null)) {
      taken.add(one);
    }
    taken.forEach(cache::free);
  }

  @Test
  void aMarkerInAnObjectDoesNotReviveAProducerAfterAShortExpiration(@TempDir Path directory)
      throws Exception {
    Log log = Log.open(NioDisk.INSTANCE, directory, ID, config, clock, OpenState.UNKNOWN);
    long writtenMs = clock.nowMs();
    log.appendAsLeader(TestBatches.idempotent(PRODUCER, 0, 0, writtenMs, 1), 0);
    clock.advanceMs(10);
    log.appendAsLeader(TestBatches.marker(PRODUCER, ControlRecordType.ABORT, clock.nowMs()), 0);
    log.roll();
    append(log, 1, 0);
    work(lead(log, 1));
    remote.damageFile(
        remote.segments().get(0), IndexType.PRODUCER_SNAPSHOT.name(), bytes -> new byte[3]);

    ProducerStates restored = new ProducerStates(ID.topicPartition());
    log.view()
        .remote()
        .producersBefore(2, 10)
        .toCompletableFuture()
        .join()
        .forEach(restored::restore);

    assertThat(restored.listing()).singleElement().matches(one -> one.lastTimestamp() == writtenMs);
    log.abandon();
  }

  private Log withAbortedTransaction(Path directory) {
    Log log = Log.open(NioDisk.INSTANCE, directory, ID, config, clock, OpenState.UNKNOWN);
    log.appendAsLeader(TestBatches.transactional(PRODUCER, 0, 0, clock.nowMs(), 1), 0);
    log.roll();
    log.appendAsLeader(
        TestBatches.validated(
            BatchBuilder.endTransaction(
                ControlRecordType.ABORT, 0, PRODUCER, (short) 0, clock.nowMs()),
            clock.nowMs()),
        0);
    log.roll();
    append(log, 1, 0);
    return log;
  }

  private void moveClosedSegments(Log log, TieredPartition partition) throws Exception {
    log.advanceHighWatermark(Long.MAX_VALUE);
    log.flush();
    work(partition);
    assertThat(log.applyRetention()).isOne();
  }

  private static int abortedAtTheStart(Log log) {
    log.view().remote().fetch(0, 1_000, true).toCompletableFuture().join();
    return log.view().abortedTransactions(0, 1).size();
  }
}
