package dev.ritsem.broker.coordinator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TransactionEnd;
import dev.ritsem.base.limit.Limiter;
import dev.ritsem.broker.coordinator.AppendQueue.Batch;
import dev.ritsem.broker.coordinator.AppendQueue.Marker;
import dev.ritsem.broker.coordinator.PendingWrite.Entry;
import dev.ritsem.broker.log.Allocations;
import dev.ritsem.broker.replication.role.VerificationGuard;
import dev.ritsem.testing.Seeds;
import dev.ritsem.wire.record.Compression;
import dev.ritsem.wire.record.RecordBatch;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class AppendQueueTest {
  private static final int BYTES_MAX = 10_000;
  private static final long NOW_MS = 1_700_000_000_000L;

  private final Limiter<String> charged = new Limiter<>();
  private final AppendQueue queue = new AppendQueue(Compression.NONE, charged::acquire);
  private Batch last = new Batch(0, List.of(), null, ErrorCode.NONE);

  @Test
  void aCompressedBatchTakesNoMoreHeapThanTheLogAccepts() throws Exception {
    byte[] value = new byte[8 << 20];

    assertThat(Allocations.bytesOf(() -> compressed(value))).isLessThan(2 << 20);
    assertThat(compressed(value)).isEqualTo(ErrorCode.NONE);
    Seeds.random(1).nextBytes(value);
    assertThat(Allocations.bytesOf(() -> compressed(value))).isLessThan(2 << 20);
    assertThat(compressed(value)).isEqualTo(ErrorCode.RECORD_LIST_TOO_LARGE);
  }

  private static ErrorCode compressed(byte[] value) {
    AppendQueue compressing = new AppendQueue(Compression.LZ4, (account, bytes) -> {});
    List<PendingWrite.Entry> entries = List.of(new PendingWrite.Entry(new byte[1], value));
    compressing.offer(
        new PendingWrite(
            "a",
            "user",
            1,
            CoordinatorStateMachine.NO_PRODUCER,
            (short) -1,
            null,
            entries,
            ErrorCode.NONE));
    return Objects.requireNonNull(compressing.next(100_000, 0)).error();
  }

  @Test
  void appendsDuringABatchAreSentTogether() {
    queue.offer(write("a", 1, 10));
    assertThat(entityIds(next())).containsExactly("a");
    queue.offer(write("b", 1, 10));
    queue.offer(write("c", 1, 10));
    queue.offer(write("b", 2, 10));
    assertThat(queue.next(BYTES_MAX, NOW_MS)).as("one at a time").isNull();
    settle(ErrorCode.NONE);
    Batch together = next();
    assertThat(entityIds(together)).containsExactly("b", "c", "b");
    assertThat(Objects.requireNonNull(together.batches()).recordCount()).isEqualTo(3);
  }

  @Test
  void aBatchIsAtMostTheTopicsMaximumSize() {
    for (int i = 0; i < 5; i++) {
      queue.offer(write("a", i + 1, 4_000));
    }
    assertThat(next().items()).hasSize(2);
    settle(ErrorCode.NONE);
    assertThat(next().items()).hasSize(2);
    settle(ErrorCode.NONE);
    assertThat(next().items()).hasSize(1);
    settle(ErrorCode.NONE);
    assertThat(queue.waitingBytes()).isZero();
  }

  @Test
  void onlyAnAppendLargerThanABatchIsRejected() {
    queue.offer(write("large", 1, BYTES_MAX + 1));
    queue.offer(write("small", 1, 10));
    Batch large = next();
    assertThat(large.batches()).isNull();
    assertThat(large.error()).isEqualTo(ErrorCode.RECORD_LIST_TOO_LARGE);
    settle(large.error());
    assertThat(entityIds(next())).containsExactly("small");
  }

  @Test
  void aLargeWriteFitsIfItCompressesWell() {
    AppendQueue compressing = new AppendQueue(Compression.GZIP, (account, bytes) -> {});
    compressing.offer(write("large", 1, BYTES_MAX + 1));
    Batch batch = Objects.requireNonNull(compressing.next(BYTES_MAX, NOW_MS));
    assertThat(Objects.requireNonNull(batch.batches()).sizeInBytes()).isLessThan(BYTES_MAX);
  }

  @Test
  void appendsThatDependOnARejectedOneAreNeverSent() {
    queue.offer(write("a", 1, 10));
    next();
    queue.offer(write("a", 2, 10));
    queue.offer(write("b", 1, 10));
    queue.offer(write("a", 3, 10));
    settle(ErrorCode.NOT_ENOUGH_REPLICAS);
    queue.offer(write("a", 4, 10));
    queue.offer(write("a", 5, 10));
    Batch after = next();
    assertThat(after.items().stream().map(item -> Objects.requireNonNull(item.write())))
        .extracting(PendingWrite::entityId, PendingWrite::number)
        .containsExactly(tuple("b", 1L), tuple("a", 4L), tuple("a", 5L));
  }

  @Test
  void aBatchWithAnUnknownResultInvalidatesNothing() {
    queue.offer(write("a", 1, 10));
    next();
    queue.offer(write("a", 2, 10));
    settle(ErrorCode.REQUEST_TIMED_OUT);
    assertThat(entityIds(next())).containsExactly("a");
  }

  @Test
  void anAccountCrowdsTheQueueOnlyWhileItsSeparateWritesWait() {
    for (int i = 1; i <= AppendQueue.SEPARATE_WRITES_MAX; i++) {
      assertThat(queue.isCrowdedBy("user")).isFalse();
      queue.offer(transactional("a", i, i));
      queue.offer(write("b", i, 10));
    }
    assertThat(queue.isCrowdedBy("user")).isTrue();
    assertThat(queue.isCrowdedBy("other")).isFalse();

    next();
    assertThat(queue.isCrowdedBy("user")).isFalse();
    queue.retry(last);
    assertThat(queue.isCrowdedBy("user")).isTrue();

    next();
    queue.offer(transactional("c", 1, 1));
    settle(ErrorCode.NOT_ENOUGH_REPLICAS);
    assertThat(queue.isCrowdedBy("user")).as("void writes do not count").isFalse();
  }

  @Test
  void aRepeatedBatchIsFirstAndUnchanged() {
    queue.offer(write("a", 1, 10));
    queue.offer(write("b", 1, 10));
    next();
    queue.offer(write("c", 1, 10));
    queue.retry(last);
    assertThat(entityIds(next())).containsExactly("a", "b", "c");
  }

  @Test
  void aBatchHasRecordsOfOneProducerAndMarkersKeepTheirPosition() {
    queue.offer(write("a", 1, 10));
    queue.offer(transactional("a", 2, 7));
    queue.offer(transactional("b", 1, 7));
    queue.offer(transactional("b", 2, 8));
    CompletableFuture<ErrorCode> ended = new CompletableFuture<>();
    queue.offer(new Marker(new TransactionEnd(7, (short) 0, 3, true, (short) 0), ended));
    queue.offer(write("a", 3, 10));
    assertThat(header(next()).isTransactional()).isFalse();
    settle(ErrorCode.NONE);
    Batch ofSeven = next();
    assertThat(entityIds(ofSeven)).containsExactly("a", "b");
    assertThat(header(ofSeven).isTransactional()).isTrue();
    assertThat(header(ofSeven).producerId()).isEqualTo(7);
    settle(ErrorCode.NONE);
    assertThat(header(next()).producerId()).isEqualTo(8);
    settle(ErrorCode.NONE);
    RecordBatch marker = header(next());
    assertThat(marker.isControl()).isTrue();
    assertThat(marker.producerId()).isEqualTo(7);
    settle(ErrorCode.NONE);
    assertThat(entityIds(next())).containsExactly("a");
    queue.offer(new Marker(new TransactionEnd(8, (short) 0, 3, true, (short) 0), ended));
    queue.close(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    assertThat(ended).isCompletedWithValue(ErrorCode.NOT_LEADER_OR_FOLLOWER);
  }

  @Test
  void recordsThatNoBatchInFlightHasRoomForFollowImmediately() {
    queue.offer(write("a", 1, 10));
    Batch plain = next();
    queue.offer(transactional("a", 2, 7));
    assertThat(queue.hasNext()).as("the first may be refused yet").isFalse();
    queue.stored(plain);
    Batch ofSeven = next();
    queue.stored(ofSeven);
    queue.offer(transactional("a", 3, 7));
    assertThat(queue.hasNext()).as("more may come for the next batch of 7").isFalse();
    queue.answered(plain, ErrorCode.NONE);
    assertThat(Objects.requireNonNull(queue.settle()).batch()).isSameAs(plain);
    assertThat(queue.settle()).isNull();
    queue.answered(ofSeven, ErrorCode.NONE);
    assertThat(Objects.requireNonNull(queue.settle()).batch()).isSameAs(ofSeven);
    assertThat(entityIds(next())).containsExactly("a");
  }

  @Test
  void aRejectionWaitsForEarlierBatches() {
    queue.offer(write("a", 1, 10));
    Batch stored = next();
    queue.stored(stored);
    queue.offer(transactional("a", 2, 7));
    Batch refused = next();
    queue.offer(transactional("b", 1, 8));
    queue.offer(write("a", 3, 10));
    queue.answered(refused, ErrorCode.NOT_ENOUGH_REPLICAS);
    assertThat(queue.settle()).as("in order").isNull();
    assertThat(queue.hasNext()).as("it may be built on what is void").isFalse();
    queue.answered(stored, ErrorCode.NONE);
    assertThat(Objects.requireNonNull(queue.settle()).outcome()).isEqualTo(AppendOutcome.COMMITTED);
    assertThat(Objects.requireNonNull(queue.settle()).outcome()).isEqualTo(AppendOutcome.REFUSED);
    assertThat(entityIds(next())).containsExactly("b");
    queue.stored(last);
    assertThat(queue.hasNext()).as("the rest of a was void").isFalse();
  }

  @Test
  void theNumberOfBatchesInFlightIsLimited() {
    for (int producer = 0; producer <= AppendQueue.IN_FLIGHT_MAX; producer++) {
      queue.offer(transactional("a", producer + 1, producer));
    }
    Batch oldest = next();
    queue.stored(oldest);
    for (int i = 1; i < AppendQueue.IN_FLIGHT_MAX; i++) {
      queue.stored(next());
    }
    assertThat(queue.hasNext()).isFalse();
    queue.answered(oldest, ErrorCode.NONE);
    assertThat(queue.settle()).isNotNull();
    assertThat(queue.hasNext()).isTrue();
  }

  @Test
  void recordsWithAnotherGuardAreASeparateBatch() {
    VerificationGuard first = new VerificationGuard(RecordBatch.NO_SEQUENCE, true);
    VerificationGuard second = new VerificationGuard(RecordBatch.NO_SEQUENCE, true);
    queue.offer(guarded("a", 1, first));
    queue.offer(guarded("b", 1, first));
    queue.offer(guarded("a", 2, second));
    queue.offer(guarded("a", 3, null));

    assertThat(next().guard()).isSameAs(first);
    assertThat(entityIds(last)).containsExactly("a", "b");
    settle(ErrorCode.NONE);
    assertThat(next().guard()).isSameAs(second);
    settle(ErrorCode.NONE);
    assertThat(next().guard()).isNull();
  }

  @Test
  void aMarkerHasTheVersionOfItsTransaction() {
    queue.offer(
        new Marker(
            new TransactionEnd(8, (short) 0, 3, true, (short) 2), new CompletableFuture<>()));
    queue.offer(write("a", 1, 10));
    assertThat(next().markerVersion()).isEqualTo((short) 2);
    settle(ErrorCode.NONE);
    assertThat(next().markerVersion()).isZero();
  }

  @Test
  void aWriteBehindManyMarkersWaitsForFewTripsToTheLog() {
    for (int producer = 0; producer < 1_000; producer++) {
      queue.offer(marker(producer));
    }
    queue.offer(write("a", 1, 10));

    List<Long> producers = new ArrayList<>();
    int trips = 0;
    for (; queue.hasNext(); trips++) {
      List<Batch> sent = new ArrayList<>();
      while (queue.hasNext()) {
        sent.add(next());
      }
      for (Batch batch : sent) {
        producers.add(header(batch).producerId());
        queue.answered(batch, ErrorCode.NONE);
        assertThat(queue.settle()).isNotNull();
      }
    }

    assertThat(trips).isEqualTo(1_000 / AppendQueue.IN_FLIGHT_MAX + 1);
    assertThat(producers.subList(0, 1_000)).isSorted();
    assertThat(entityIds(last)).containsExactly("a");
  }

  @Test
  void markersAndWritesWaitUntilTheLogHasStoredEachOther() {
    queue.offer(transactional("a", 1, 7));
    queue.offer(marker(7));
    queue.offer(transactional("a", 2, 7));

    for (int i = 0; i < 2; i++) {
      Batch batch = next();
      assertThat(queue.hasNext()).isFalse();
      queue.stored(batch);
    }

    assertThat(entityIds(next())).containsExactly("a");
  }

  private static Marker marker(long producerId) {
    return new Marker(
        new TransactionEnd(producerId, (short) 0, 3, true, (short) 0), new CompletableFuture<>());
  }

  private Batch next() {
    assertThat(queue.hasNext()).isTrue();
    last = Objects.requireNonNull(queue.next(BYTES_MAX, NOW_MS));
    return last;
  }

  @AfterEach
  void nothingStaysCharged() {
    queue.close(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    assertThat(charged.total()).isZero();
  }

  /** Completes the last batch, the only one in flight. */
  private void settle(ErrorCode error) {
    queue.answered(last, error);
    assertThat(Objects.requireNonNull(queue.settle()).batch()).isSameAs(last);
    assertThat(queue.awaitsAnswers()).isFalse();
  }

  private static RecordBatch header(Batch batch) {
    return RecordBatch.at(Objects.requireNonNull(batch.batches()).buffer(), 0);
  }

  private static List<String> entityIds(Batch batch) {
    return batch.items().stream()
        .map(item -> Objects.requireNonNull(item.write()).entityId())
        .toList();
  }

  private static PendingWrite write(String entityId, long number, int bytes) {
    return new PendingWrite(
        entityId,
        "user",
        number,
        CoordinatorStateMachine.NO_PRODUCER,
        (short) -1,
        null,
        List.of(new Entry(new byte[] {1}, new byte[bytes])),
        ErrorCode.NONE);
  }

  private static PendingWrite guarded(
      String entityId, long number, @Nullable VerificationGuard guard) {
    return new PendingWrite(
        entityId,
        "user",
        number,
        7,
        (short) 0,
        guard,
        List.of(new Entry(new byte[] {1}, new byte[10])),
        ErrorCode.NONE);
  }

  private static PendingWrite transactional(String entityId, long number, long producerId) {
    return new PendingWrite(
        entityId,
        "user",
        number,
        producerId,
        (short) 0,
        null,
        List.of(new Entry(new byte[] {1}, new byte[10])),
        ErrorCode.NONE);
  }
}
