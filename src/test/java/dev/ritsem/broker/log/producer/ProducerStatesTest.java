package dev.ritsem.broker.log.producer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.log.SimulatedDisk;
import dev.ritsem.broker.log.TestBatches;
import dev.ritsem.broker.log.disk.AtomicFile;
import dev.ritsem.broker.log.disk.CorruptFileException;
import dev.ritsem.wire.record.BatchBuilder;
import dev.ritsem.wire.record.Compression;
import dev.ritsem.wire.record.ControlRecordType;
import dev.ritsem.wire.record.EndTransactionMarker;
import dev.ritsem.wire.record.RecordBatch;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ProducerStatesTest {
  private static final long NOW_MS = 1_700_000_000_000L;
  private static final long DAY_MS = 86_400_000;
  private static final long PRODUCER = 7;

  private final ProducerStates producers = new ProducerStates(new TopicPartition("t", 0));
  private long nextOffset;
  private int leaderEpoch;

  private static ByteBuffer batch(int epoch, int sequence, int records) {
    return TestBatches.idempotent(PRODUCER, epoch, sequence, NOW_MS, records).buffer();
  }

  private void append(ByteBuffer buffer) {
    append(buffer, TransactionTerms.UNVERIFIED);
  }

  private void append(ByteBuffer buffer, TransactionTerms terms) {
    RecordBatch batch = RecordBatch.at(buffer, buffer.position());
    batch.assign(nextOffset, leaderEpoch);
    assertThat(producers.check(buffer, terms)).as("not a repeat").isNull();
    producers.update(batch, null);
    nextOffset = batch.nextOffset();
  }

  private @Nullable ProducerBatch check(ByteBuffer buffer) {
    return producers.check(buffer, TransactionTerms.UNVERIFIED);
  }

  private static void assertRefused(ErrorCode error, ThrowingCallable append) {
    assertThatThrownBy(append)
        .isInstanceOfSatisfying(
            WireException.class, refused -> assertThat(refused.error()).isEqualTo(error));
  }

  /** Otherwise the next batch would count as stored, and a later one as out of order. */
  @Test
  void aFollowerForgetsAProducerThatHasExpiredOnItsLeader() {
    IntStream.range(0, 3).forEach(sequence -> append(batch(0, sequence, 1)));
    RecordBatch storedAgain = RecordBatch.at(batch(0, 1, 1), 0);
    storedAgain.assign(nextOffset++, leaderEpoch);

    producers.update(storedAgain, null);

    append(batch(0, 2, 1));
    append(batch(0, 3, 1));
  }

  @Test
  void anUnknownProducerMayStartWithAnySequenceAfterARepeat() {
    assertRefused(ErrorCode.NOT_ENOUGH_REPLICAS, () -> append(batch(0, 42, 1)));
    assertRefused(ErrorCode.NOT_ENOUGH_REPLICAS, () -> append(batch(0, 43, 1)));
    append(batch(0, 42, 1));
    append(batch(0, 43, 1));
  }

  @Test
  void aCrowdOfProducersIsNotJoinedAndForgottenEarlier() {
    append(batch(0, 0, 1));
    for (int i = 1; i < ProducerStates.PRODUCERS_MAX; i++) {
      producers.restore(new ProducerState(PRODUCER + i));
    }

    append(batch(0, 1, 1));
    ByteBuffer another = TestBatches.idempotent(PRODUCER - 1, 0, 0, NOW_MS, 1).buffer();
    assertRefused(ErrorCode.THROTTLING_QUOTA_EXCEEDED, () -> append(another));

    assertThat(producers.areTooMany(/* isCrowded= */ false)).isTrue();
    assertThat(producers.expireEarly(NOW_MS + 3_000_000, Long.MAX_VALUE))
        .isEqualTo(ProducerStates.PRODUCERS_MAX - 1);
    append(another);
  }

  /** Ten batches of one record from each leader. */
  private void appendUnderLeaders(int leaders) {
    for (int sequence = 0; sequence < 10 * leaders; sequence++) {
      leaderEpoch = sequence / 10;
      append(batch(0, sequence, 1));
    }
  }

  @Test
  void theLastBatchesOfTwoEarlierLeadersAreRecognized() {
    appendUnderLeaders(4);

    for (int sequence : new int[] {15, 19, 25, 29, 35, 39}) {
      assertThat(check(batch(0, sequence, 1)))
          .isEqualTo(new ProducerBatch(sequence, sequence, sequence, sequence, NOW_MS));
    }
    for (int sequence : new int[] {9, 14, 24, 34}) {
      assertRefused(ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER, () -> check(batch(0, sequence, 1)));
    }
    assertRefused(ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER, () -> check(batch(0, 28, 2)));
  }

  @Test
  void aNewProducerEpochDoesNotRepeatTheBatchesOfAnEarlierLeader() {
    appendUnderLeaders(2);
    append(batch(1, 0, 1));

    assertRefused(ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER, () -> check(batch(1, 9, 1)));
  }

  @Test
  void theBatchesOfAnEarlierLeaderAreForgottenBeforeSequencesCanWrap() {
    appendUnderLeaders(2);
    nextOffset += 1 << 30;
    append(batch(0, 20, 1));

    assertRefused(ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER, () -> check(batch(0, 9, 1)));
  }

  private void appendAtSecondTry(ByteBuffer buffer) {
    assertRefused(ErrorCode.NOT_ENOUGH_REPLICAS, () -> append(buffer));
    append(buffer);
  }

  @Test
  void aBatchThatOvertakesTheFirstOneWaitsForIt() {
    assertRefused(ErrorCode.NOT_ENOUGH_REPLICAS, () -> append(batch(0, 23, 1)));
    assertRefused(ErrorCode.NOT_ENOUGH_REPLICAS, () -> append(batch(0, 22, 1)));
    append(batch(0, 0, 22));
    append(batch(0, 22, 1));
    append(batch(0, 23, 1));
  }

  @Test
  void aLaterFirstBatchDoesNotReplaceAnEarlierOne() {
    assertRefused(ErrorCode.NOT_ENOUGH_REPLICAS, () -> append(batch(0, 22, 1)));
    assertRefused(ErrorCode.NOT_ENOUGH_REPLICAS, () -> append(batch(0, 23, 1)));
    assertRefused(ErrorCode.NOT_ENOUGH_REPLICAS, () -> append(batch(0, 23, 1)));
    append(batch(0, 22, 1));
  }

  @Test
  void aRefusalIsForgottenWhenAnotherLeaderHasAcceptedTheProducer() {
    assertRefused(ErrorCode.NOT_ENOUGH_REPLICAS, () -> append(batch(0, 10, 1)));
    producers.update(RecordBatch.at(batch(0, 10, 1), 0), null);
    producers.expire(NOW_MS + 1, 1, /* isCrowded= */ false);

    appendAtSecondTry(batch(0, 500, 1));
  }

  @Test
  void aNewEpochRequiresARepeatAgain() {
    assertRefused(ErrorCode.NOT_ENOUGH_REPLICAS, () -> append(batch(0, 22, 1)));
    assertRefused(ErrorCode.NOT_ENOUGH_REPLICAS, () -> append(batch(1, 22, 1)));
    append(batch(1, 22, 1));
  }

  @Test
  void aBatchThatWasDeletedBeforeTheLogWasCopiedIsADuplicate() {
    nextOffset = 28;
    producers.logStartsAt(28);
    appendAtSecondTry(batch(0, 12, 1));
    assertRefused(ErrorCode.DUPLICATE_SEQUENCE_NUMBER, () -> check(batch(0, 9, 3)));
    assertRefused(ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER, () -> check(batch(0, 12, 2)));
    assertRefused(ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER, () -> check(batch(0, 14, 1)));
    for (int sequence = 13; sequence < 17; sequence++) {
      append(batch(0, sequence, 1));
    }
    assertRefused(ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER, () -> check(batch(0, 9, 3)));
  }

  @Test
  void aBatchBeforeTheFirstOneIsOutOfOrderIfNothingWasDeleted() {
    producers.logStartsAt(0);
    appendAtSecondTry(batch(0, 12, 1));
    assertRefused(ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER, () -> check(batch(0, 9, 3)));
  }

  @Test
  void aBatchMayRepeatADamagedOneAlthoughLaterOnesAreKnown() {
    append(batch(0, 0, 1));
    producers.passedDamage(1);
    producers.update(RecordBatch.at(placed(batch(0, 2, 1), 2), 0), null);

    assertThat(IntStream.rangeClosed(0, 3))
        .filteredOn(sequence ->
            producers.mayRepeatDamaged(RecordBatch.at(batch(0, sequence, 1), 0), NOW_MS))
        .containsExactly(1);

    producers.logStartsAt(3);
    producers.update(RecordBatch.at(placed(batch(0, 3, 1), 3), 0), null);
    assertRefused(ErrorCode.DUPLICATE_SEQUENCE_NUMBER, () -> check(batch(0, 1, 1)));
  }

  private static ByteBuffer placed(ByteBuffer batch, long offset) {
    RecordBatch.at(batch, 0).assign(offset, 0);
    return batch;
  }

  @Test
  void aGapInTheSequencesIsRefused() {
    append(batch(0, 0, 2));

    assertRefused(ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER, () -> append(batch(0, 3, 1)));
    append(batch(0, 2, 1));
  }

  @Test
  void recordsOfACoordinatorInATransactionHaveNoSequence() {
    append(withoutSequence(0));
    append(withoutSequence(0));
    append(withoutSequence(1));
    append(withoutSequence(1));
    assertThat(producers.firstUnstableOffset()).isZero();
    assertRefused(ErrorCode.INVALID_PRODUCER_EPOCH, () -> append(withoutSequence(0)));
  }

  private static ByteBuffer withoutSequence(int epoch) {
    try (BatchBuilder builder =
        new BatchBuilder(Compression.NONE)
            .producer(PRODUCER, (short) epoch, RecordBatch.NO_SEQUENCE)
            .transactional(true)) {
      builder.append(NOW_MS, ByteBuffer.allocate(1), null, List.of());
      return builder.build();
    }
  }

  @Test
  void sequencesWrapFromTheLargestIntToZero() {
    appendAtSecondTry(batch(0, Integer.MAX_VALUE - 1, 2));
    append(batch(0, 0, 1));
    append(batch(0, 1, 1));
  }

  @Test
  void aBatchMayIncludeTheWrapOfTheSequence() {
    appendAtSecondTry(batch(0, Integer.MAX_VALUE, 3));
    append(batch(0, 2, 1));
    ProducerBatch repeated = check(batch(0, Integer.MAX_VALUE, 3));
    assertThat(repeated).isEqualTo(new ProducerBatch(Integer.MAX_VALUE, 1, 0, 2, NOW_MS));
  }

  @Test
  void aRepeatIsRecognisedAmongTheLastFiveBatchesOnly() {
    for (int i = 0; i < 7; i++) {
      append(batch(0, i, 1));
    }
    for (int i = 2; i < 7; i++) {
      assertThat(check(batch(0, i, 1))).isEqualTo(new ProducerBatch(i, i, i, i, NOW_MS));
    }
    assertRefused(ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER, () -> check(batch(0, 1, 1)));
  }

  @Test
  void aBatchOfTheSameBeginningButAnotherLengthIsNoRepeat() {
    append(batch(0, 0, 2));

    assertRefused(ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER, () -> check(batch(0, 0, 3)));
  }

  @Test
  void anOlderEpochIsFencedAndANewerOneBeginsAtZero() {
    append(batch(1, 0, 1));

    assertRefused(ErrorCode.INVALID_PRODUCER_EPOCH, () -> append(batch(0, 1, 1)));
    assertRefused(ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER, () -> append(batch(2, 1, 1)));
    append(batch(2, 0, 1));
    assertRefused(ErrorCode.INVALID_PRODUCER_EPOCH, () -> append(batch(1, 1, 1)));
  }

  @Test
  void plainRecordsAreRefusedWithinATransaction() {
    append(TestBatches.transactional(PRODUCER, 0, 0, NOW_MS, 1).buffer());

    assertRefused(ErrorCode.INVALID_TXN_STATE, () -> append(batch(0, 1, 1)));
    assertThat(producers.firstUnstableOffset()).isZero();
  }

  @Test
  void severalBatchesAreCheckedEachAfterTheOther() {
    ByteBuffer inOrder = join(batch(0, 0, 2), batch(0, 2, 1));
    ByteBuffer withGap = join(batch(0, 0, 2), batch(0, 3, 1));

    assertThat(check(inOrder)).isNull();
    assertRefused(ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER, () -> check(withGap));
    assertThat(producers.isEmpty()).as("checking changes nothing").isTrue();
  }

  private static ByteBuffer join(ByteBuffer first, ByteBuffer second) {
    return ByteBuffer.allocate(first.remaining() + second.remaining())
        .put(first)
        .put(second)
        .flip();
  }

  @Test
  void idleProducersAreRemovedUnlessInATransaction() {
    append(batch(0, 0, 1));
    append(TestBatches.transactional(8, 0, 0, NOW_MS, 1).buffer());

    assertThat(producers.expire(NOW_MS + 999, 1000, /* isCrowded= */ false)).isZero();
    assertThat(producers.expire(NOW_MS + 1000, 1000, /* isCrowded= */ false)).isOne();
    assertThat(producers.find(PRODUCER)).isNull();
    assertThat(producers.find(8)).isNotNull();
  }

  @Test
  void theFirstUnstableOffsetMovesWhenTheMarkerIsBelowTheHighWatermark() {
    append(TestBatches.transactional(PRODUCER, 0, 0, NOW_MS, 2).buffer());
    append(TestBatches.transactional(8, 0, 0, NOW_MS, 1).buffer());
    end(PRODUCER, ControlRecordType.COMMIT);

    assertThat(producers.firstUnstableOffset()).isZero();
    producers.highWatermarkMoved(3);
    assertThat(producers.firstUnstableOffset()).isZero();
    producers.highWatermarkMoved(4);
    assertThat(producers.firstUnstableOffset()).isEqualTo(2);
    end(8, ControlRecordType.ABORT);
    producers.highWatermarkMoved(5);
    assertThat(producers.firstUnstableOffset()).isEqualTo(-1);
  }

  @Test
  void onlyTheNewestProducersWithoutRecordsAreKept() {
    end(PRODUCER, ControlRecordType.ABORT);
    append(batch(0, 0, 1));

    for (long other = 100; other < 2_000; other++) {
      end(other, ControlRecordType.ABORT);
    }

    assertThat(producers.size()).isEqualTo(1 + ProducerStates.WITHOUT_RECORDS_MAX);
    producers.shed(() -> false);
    assertThat(producers.size()).isEqualTo(1 + ProducerStates.WITHOUT_RECORDS_MAX);
    producers.shed(() -> true);
    assertThat(producers.size()).isEqualTo(1 + ProducerStates.CROWDED_WITHOUT_RECORDS_MAX);
    assertThat(producers.find(PRODUCER)).isNotNull();
    assertThat(producers.find(1_999)).isNotNull();
  }

  @Test
  void producersWithoutRecordsCanStillBeShedAfterASnapshot() {
    for (long other = 100; other < 200; other++) {
      end(other, ControlRecordType.ABORT);
    }
    ProducerStates restored = new ProducerStates(new TopicPartition("t", 0));
    producers.all().forEach(producer -> restored.restore(producer.copy()));

    restored.shed(() -> true);

    assertThat(restored.size()).isEqualTo(ProducerStates.CROWDED_WITHOUT_RECORDS_MAX);
  }

  /** As in a replay, which has the producers that had expired before their markers came. */
  @Test
  void markersWithoutRecordsDoNotKeepIdleProducers() {
    for (long id = 100; id < 4_100; id++) {
      append(TestBatches.idempotent(id, 0, 0, NOW_MS - DAY_MS, 1).buffer());
      end(id, (int) (id % 2), ControlRecordType.ABORT);
      end(id, (int) (id % 2), ControlRecordType.ABORT);
    }

    producers.expire(NOW_MS, DAY_MS, /* isCrowded= */ false);

    assertThat(producers.size()).isEqualTo(ProducerStates.WITHOUT_RECORDS_MAX);
  }

  @Test
  void aProducerOfOldRecordsKeepsItsBatchesAfterAMarkerWithoutRecords() {
    ByteBuffer old = TestBatches.idempotent(PRODUCER, 0, 0, NOW_MS - DAY_MS, 1).buffer();
    append(old);
    end(PRODUCER, ControlRecordType.ABORT);

    crowdOutProducersWithoutRecords();

    assertThat(check(old)).as("a repeat").isNotNull();
  }

  @Test
  void anIdleProducerIsFencedByAMarkerWithoutRecords() {
    append(TestBatches.idempotent(PRODUCER, 0, 0, NOW_MS - DAY_MS, 1).buffer());
    end(PRODUCER, 1, ControlRecordType.ABORT);

    producers.expire(NOW_MS, DAY_MS, /* isCrowded= */ false);

    assertRefused(ErrorCode.INVALID_PRODUCER_EPOCH, () -> append(batch(0, 1, 1)));
  }

  @Test
  void aRecentProducerStaysFencedAmongManyWithoutRecords() {
    append(batch(0, 0, 1));
    end(PRODUCER, 1, ControlRecordType.ABORT);

    crowdOutProducersWithoutRecords();

    assertRefused(ErrorCode.INVALID_PRODUCER_EPOCH, () -> append(batch(0, 1, 1)));
  }

  private void crowdOutProducersWithoutRecords() {
    for (long other = 100; other < 200; other++) {
      end(other, ControlRecordType.ABORT);
    }
    producers.shed(() -> true);
  }

  private void end(long producerId, ControlRecordType outcome) {
    end(producerId, 0, outcome);
  }

  private void end(long producerId, int epoch, ControlRecordType outcome) {
    ByteBuffer marker = BatchBuilder.endTransaction(outcome, 3, producerId, (short) epoch, NOW_MS);
    RecordBatch batch = RecordBatch.at(marker, marker.position());
    batch.assign(nextOffset, 0);
    producers.update(batch, new EndTransactionMarker(outcome, 3));
    nextOffset = batch.nextOffset();
  }

  @Test
  void aSnapshotIsWrittenAsKafkaReadsIt() throws Exception {
    append(batch(2, 0, 3));

    ByteBuffer snapshot =
        ProducerSnapshotFile.encode(3, new ProducerSnapshotFile.Origin(9, 5), producers.all());
    byte[] bytes = new byte[snapshot.remaining()];
    snapshot.get(bytes);
    String hex = HexFormat.of().formatHex(bytes);
    assertThat(hex.substring(0, 4)).as("version").isEqualTo("0001");
    assertThat(hex.substring(12))
        .isEqualTo(
            "00000001"
                + "0000000000000007"
                + "0002"
                + "00000002"
                + "0000000000000002"
                + "00000002"
                + "0000018bcfe56800"
                + "ffffffff"
                + "ffffffffffffffff"
                + "00000009"
                + "00000005"
                + "0000000000000003");
    CRC32C checksum = new CRC32C();
    checksum.update(bytes, 6, bytes.length - 6);
    assertThat(hex.substring(4, 12)).isEqualTo("%08x".formatted(checksum.getValue()));
  }

  @Test
  void aRepeatOfEachOfTheLastFiveBatchesIsRecognisedAfterASnapshot() throws Exception {
    for (int i = 0; i < 7; i++) {
      append(batch(0, 2 * i, 2));
      append(TestBatches.idempotent(8, 0, i, NOW_MS, 1).buffer());
    }
    SimulatedDisk disk = new SimulatedDisk();
    Path directory = Path.of("/data/t-0");
    Path file = directory.resolve("00000000000000000021.snapshot");
    disk.createDirectories(directory);
    AtomicFile.replace(
        disk,
        file,
        ProducerSnapshotFile.encode(21, new ProducerSnapshotFile.Origin(0, 0), producers.all()));

    ProducerStates restored = new ProducerStates(new TopicPartition("t", 0));
    ProducerSnapshotFile.read(AtomicFile.read(disk, file), file, 21).forEach(restored::restore);
    for (int i = 2; i < 7; i++) {
      ByteBuffer repeated = batch(0, 2 * i, 2);
      assertThat(restored.check(repeated, TransactionTerms.UNVERIFIED))
          .isEqualTo(producers.check(repeated, TransactionTerms.UNVERIFIED))
          .isEqualTo(new ProducerBatch(2 * i, 2 * i + 1, 3L * i, 3L * i + 1, NOW_MS));
    }
    assertThat(restored.listing()).containsExactlyInAnyOrderElementsOf(producers.listing());
  }

  @Test
  void aSnapshotRestoresTheStateAndACorruptOneIsRejected() throws Exception {
    append(batch(2, 0, 3));
    append(TestBatches.transactional(8, 1, 0, NOW_MS, 1).buffer());
    SimulatedDisk disk = new SimulatedDisk();
    Path directory = Path.of("/data/t-0");
    Path file = directory.resolve("00000000000000000004.snapshot");
    disk.createDirectories(directory);
    AtomicFile.replace(
        disk,
        file,
        ProducerSnapshotFile.encode(4, new ProducerSnapshotFile.Origin(0, 0), producers.all()));

    ProducerStates restored = new ProducerStates(new TopicPartition("t", 0));
    ProducerSnapshotFile.read(AtomicFile.read(disk, file), file, 4).forEach(restored::restore);
    assertThat(restored.listing()).containsExactlyInAnyOrderElementsOf(producers.listing());
    assertThat(restored.firstUnstableOffset()).isEqualTo(3);
    assertThat(restored.check(batch(2, 0, 3), TransactionTerms.UNVERIFIED)).isNotNull();

    assertThatThrownBy(() -> ProducerSnapshotFile.read(AtomicFile.read(disk, file), file, 5))
        .hasMessageContaining("snapshot of offset 4");

    int length = disk.content(file).length;
    for (int at : List.of(1, 3, 9, 20, length - 1)) {
      disk.corrupt(file, at);
      assertThatThrownBy(() -> ProducerSnapshotFile.read(AtomicFile.read(disk, file), file, 4))
          .isInstanceOf(CorruptFileException.class);
      disk.corrupt(file, at);
    }
  }

  @Test
  void aCrowdedNodeKeepsAProducerThatCopiesOldRecords() {
    long laterMs = NOW_MS + 80_000_000;
    append(batch(0, 0, 1));
    assertThat(producers.expire(laterMs, 86_400_000, /* isCrowded= */ true)).isZero();
    assertThat(producers.expireEarly(laterMs, 0)).isZero();
    append(batch(0, 1, 1));
    assertThat(producers.expireEarly(laterMs, 1)).isZero();

    assertThat(producers.expireEarly(laterMs, 2)).isOne();
  }

  @Test
  void aLaterBatchDoesNotOvertakeOneThatWasRefusedForMemory() {
    assertRefused(ErrorCode.NOT_ENOUGH_REPLICAS, () -> append(batch(0, 43, 1)));
    producers.refusedEarly(RecordBatch.at(batch(0, 42, 1), 0));

    assertRefused(ErrorCode.NOT_ENOUGH_REPLICAS, () -> append(batch(0, 43, 1)));
    append(batch(0, 42, 1));
    append(batch(0, 43, 1));
  }
}
