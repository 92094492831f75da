package dev.ritsem.broker.server.share;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.broker.coordinator.share.DeliveryState;
import dev.ritsem.broker.coordinator.share.ShareState;
import dev.ritsem.broker.coordinator.share.StateBatch;
import dev.ritsem.broker.server.share.KeyOrder.RecordKey;
import dev.ritsem.broker.server.share.SharePartitionCore.Acknowledged;
import dev.ritsem.broker.server.share.SharePartitionCore.Write;
import java.util.Iterator;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Single deliveries; {@link SharePartitionSimulationTest} has all that may happen together. */
class SharePartitionCoreTest {
  private static final int LOCK_MS = 1_000;
  private static final int IN_FLIGHT_MAX = 20;
  private static final ShareLimits LIMITS =
      new ShareLimits(LOCK_MS, 2, IN_FLIGHT_MAX, /* isOrderedByKey= */ false, false);

  private final SharePartitionCore core = core(LIMITS, List.of());

  private static SharePartitionCore core(ShareLimits limits, List<StateBatch> stored) {
    return new SharePartitionCore(new ShareState(1, 1, 0, 0, stored), 0, Long.MAX_VALUE, limits);
  }

  /** Batches of the log; all records have the same key. */
  private record Log(List<LogBatch> batches) implements LogBatches {
    static Log of(long... firstAndLast) {
      return new Log(
          IntStream.range(0, firstAndLast.length / 2)
              .mapToObj(i -> new LogBatch(firstAndLast[2 * i], firstAndLast[2 * i + 1], true, 0))
              .toList());
    }

    @Override
    public Iterator<LogBatch> iterator() {
      return batches.iterator();
    }

    @Override
    public List<RecordKey> keys(LogBatch batch, long from, long end) {
      return LongStream.range(from, end).mapToObj(offset -> new RecordKey(offset, 7)).toList();
    }
  }

  private List<AcquiredRange> acquire(String member, long nowMs, Log log) {
    return acquire(core, member, nowMs, log);
  }

  private static List<AcquiredRange> acquire(
      SharePartitionCore from, String member, long nowMs, Log log) {
    return from.mayAcquire()
        ? from.acquire(
            new AcquireRequest(member, 500, 500, /* isStrict= */ false),
            from.nextFetchOffset(),
            log,
            nowMs)
        : List.of();
  }

  private ErrorCode acknowledge(String member, AcknowledgedRange... ranges) {
    return core.acknowledge(member, List.of(ranges), 0).error();
  }

  private static AcknowledgedRange all(long first, long last, AcknowledgeType type) {
    return new AcknowledgedRange(first, last, List.of(type));
  }

  private void store() {
    core.takeWrite();
    core.written(/* isStored= */ true);
  }

  @Test
  void aRunOfAbortedBatchesTakesOneRange() {
    List<LogBatch> aborted =
        LongStream.range(0, 1_000).mapToObj(i -> new LogBatch(i, i, false, 0)).toList();

    assertThat(acquire("a", 0, new Log(aborted))).isEmpty();

    assertThat(core.inFlight()).hasSize(1);
    assertThat(core.takeWrite().startOffset()).isEqualTo(1_000);
  }

  @Test
  @Timeout(value = 10, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void theEndOfASessionDoesNotSearchAllRanges() {
    SharePartitionCore large =
        core(
            LIMITS,
            LongStream.range(0, 100_000)
                .mapToObj(i -> new StateBatch(i, i, DeliveryState.AVAILABLE, (short) 0))
                .toList());
    acquire(large, "holder", 0, Log.of(0, 0));

    assertThat(IntStream.range(0, 100_000).filter(i -> large.releaseAll("m" + i))).isEmpty();
    assertThat(large.releaseAll("holder")).isTrue();
  }

  @Test
  void afterAPartIsAcknowledgedTheRestKeepsItsTime() {
    acquire("a", 0, Log.of(0, 9));
    assertThat(core.acknowledge("a", List.of(all(0, 4, AcknowledgeType.ACCEPT)), 500).error())
        .isEqualTo(ErrorCode.NONE);

    assertThat(core.nextDeadlineMs()).isEqualTo(LOCK_MS);
    assertThat(core.releaseExpired(LOCK_MS)).isEqualTo(5);
  }

  @Test
  void oneWrongRangeRefusesTheOthersOfItsRequest() {
    acquire("a", 0, Log.of(0, 4));
    acquire("b", 0, Log.of(5, 9));

    assertThat(
            acknowledge("a", all(0, 4, AcknowledgeType.ACCEPT), all(5, 9, AcknowledgeType.ACCEPT)))
        .isEqualTo(ErrorCode.INVALID_RECORD_STATE);
    assertThat(core.releaseExpired(LOCK_MS)).as("still acquired").isEqualTo(10);
  }

  @Test
  void aLateAcknowledgementIsRefusedUnlessTheRecordIsFinished() {
    acquire("a", 0, Log.of(0, 0));
    core.releaseExpired(LOCK_MS);
    acquire("b", LOCK_MS, Log.of(0, 0));

    assertThat(acknowledge("a", all(0, 0, AcknowledgeType.ACCEPT)))
        .isEqualTo(ErrorCode.INVALID_RECORD_STATE);
    assertThat(acknowledge("b", all(0, 0, AcknowledgeType.ACCEPT))).isEqualTo(ErrorCode.NONE);
    store();
    assertThat(core.startOffset()).isEqualTo(1);
    acquire("b", LOCK_MS, Log.of(1, 1));
    assertThat(acknowledge("a", all(0, 0, AcknowledgeType.ACCEPT))).isEqualTo(ErrorCode.NONE);
    assertThat(acknowledge("a", all(2, 2, AcknowledgeType.ACCEPT)))
        .as("never delivered")
        .isEqualTo(ErrorCode.INVALID_REQUEST);
  }

  @Test
  void aRepeatedAcknowledgementWaitsForTheSameWrite() {
    acquire("a", 0, Log.of(0, 0));
    List<AcknowledgedRange> accepted = List.of(all(0, 0, AcknowledgeType.ACCEPT));
    Acknowledged first = core.acknowledge("a", accepted, 0);
    core.takeWrite();

    assertThat(core.acknowledge("a", accepted, 0)).isEqualTo(first);
    assertThat(core.acknowledge("b", accepted, 0).error())
        .isEqualTo(ErrorCode.INVALID_RECORD_STATE);
  }

  /** Kafka 4.4.0 delivers the same sequence. */
  @Test
  void failingRecordsAreHalvedAsFirstDeliveredAndNotAsProduced() {
    SharePartitionCore patient =
        core(new ShareLimits(LOCK_MS, 10, IN_FLIGHT_MAX, false, false), List.of());

    for (int size : new int[] {16, 16, 16, 16, 16, 8, 4, 2, 1, 1, 1, 1, 2, 1, 1, 1, 1, 4, 2, 1}) {
      List<AcquiredRange> acquired = acquire(patient, "a", 0, Log.of(0, 2, 3, 9, 10, 15));

      assertThat(acquired).hasSize(1);
      long first = acquired.get(0).firstOffset();
      long last = acquired.get(0).lastOffset();
      assertThat(last - first + 1).isEqualTo(size);
      patient.acknowledge("a", List.of(all(first, last, AcknowledgeType.RELEASE)), 0);
    }
  }

  @Test
  void theLastDeliveryIsTheLast() {
    for (short delivery = 1; delivery <= 2; delivery++) {
      assertThat(acquire("a", 0, Log.of(0, 0))).containsExactly(new AcquiredRange(0, 0, delivery));
      acknowledge("a", all(0, 0, AcknowledgeType.RELEASE));
    }
    assertThat(acquire("a", 0, Log.of(0, 0))).isEmpty();
    store();
    assertThat(core.startOffset()).isEqualTo(1);
  }

  @Test
  void aNewLeaderDeliversAcquiredRecordsWithTheStoredCount() {
    acquire("a", 0, Log.of(0, 9));
    acknowledge("a", all(0, 1, AcknowledgeType.RELEASE), all(5, 5, AcknowledgeType.ACCEPT));
    acquire("b", 0, Log.of(0, 1));
    Write stored = core.takeWrite();

    assertThat(acquire(core(LIMITS, stored.batches()), "c", 0, Log.of(0, 9)))
        .containsExactly(
            new AcquiredRange(0, 1, (short) 2),
            new AcquiredRange(2, 4, (short) 1),
            new AcquiredRange(6, 9, (short) 1));
  }

  @Test
  void recordsThatAreStoredAsAcquiredAreAvailable() {
    SharePartitionCore loaded =
        core(LIMITS, List.of(new StateBatch(0, 4, DeliveryState.ACQUIRED, (short) 1)));

    assertThat(loaded.releaseExpired(LOCK_MS)).isZero();
    assertThat(acquire(loaded, "a", 0, Log.of(0, 4)))
        .containsExactly(new AcquiredRange(0, 4, (short) 2));
  }

  @Test
  void aStoredRangeUpToTheLargestOffsetDoesNotOverflow() {
    SharePartitionCore loaded =
        core(LIMITS, List.of(new StateBatch(0, Long.MAX_VALUE, DeliveryState.ARCHIVED, (short) 1)));

    assertThat(loaded.inFlightCount()).isPositive();
    assertThat(loaded.nextFetchOffset()).isEqualTo(Long.MAX_VALUE);
  }

  @Test
  void theLargestDeliveryCountDoesNotOverflow() {
    SharePartitionCore loaded =
        core(LIMITS, List.of(new StateBatch(0, 0, DeliveryState.AVAILABLE, Short.MAX_VALUE)));

    assertThat(acquire(loaded, "a", 0, Log.of(0, 0)))
        .containsExactly(new AcquiredRange(0, 0, Short.MAX_VALUE));
    loaded.releaseAll("a");
    assertThat(loaded.takeWrite().startOffset()).isEqualTo(1);
  }

  @Test
  void aStartThatWasDecidedNowIsStoredAtOnce() {
    ShareState undecided = new ShareState(1, 1, ShareState.NO_OFFSET, 0, List.of());
    SharePartitionCore fresh = new SharePartitionCore(undecided, 42, 42, LIMITS);

    assertThat(fresh.hasWrite()).isTrue();
    assertThat(fresh.takeWrite().startOffset()).isEqualTo(42);
  }

  @Test
  void oneSlowRecordStopsNewOnesAtTheLimit() {
    acquire("slow", 0, Log.of(0, 0));
    acquire("a", 0, Log.of(1, IN_FLIGHT_MAX - 1));
    acknowledge("a", all(1, IN_FLIGHT_MAX - 1, AcknowledgeType.ACCEPT));
    store();
    assertThat(acquire("a", 0, Log.of(IN_FLIGHT_MAX, IN_FLIGHT_MAX))).isEmpty();

    acknowledge("slow", all(0, 0, AcknowledgeType.ACCEPT));
    store();
    assertThat(acquire("a", 0, Log.of(IN_FLIGHT_MAX, IN_FLIGHT_MAX))).hasSize(1);
  }

  @Test
  void deletedRecordsAreSkippedAndHeldOnesMayBeAcknowledged() {
    acquire("a", 0, Log.of(0, 1));
    core.logStartsAt(5);

    assertThat(core.nextFetchOffset()).isEqualTo(5);
    assertThat(acquire("b", 0, Log.of(7, 8))).containsExactly(new AcquiredRange(7, 8, (short) 1));
    assertThat(acknowledge("a", all(0, 1, AcknowledgeType.ACCEPT))).isEqualTo(ErrorCode.NONE);
    assertThat(acknowledge("b", all(7, 7, AcknowledgeType.GAP))).isEqualTo(ErrorCode.NONE);
    store();
    assertThat(core.startOffset()).isEqualTo(8);
  }

  @Test
  void aRecordInKeyOrderCountsWithItsQueue() {
    SharePartitionCore ordered =
        core(
            new ShareLimits(LOCK_MS, 2, IN_FLIGHT_MAX, /* isOrderedByKey= */ true, false),
            List.of());

    acquire(ordered, "a", 0, Log.of(0, 9));

    assertThat(ordered.heapBytesAfter(List.of())).isGreaterThanOrEqualTo(10 * 300);
  }

  @Test
  void theNextRecordOfAKeyWaitsUntilTheFirstIsStored() {
    SharePartitionCore ordered =
        core(
            new ShareLimits(LOCK_MS, 2, IN_FLIGHT_MAX, /* isOrderedByKey= */ true, false),
            List.of());
    Log log = Log.of(0, 4);
    assertThat(acquire(ordered, "a", 0, log)).containsExactly(new AcquiredRange(0, 0, (short) 1));
    assertThat(acquire(ordered, "b", 0, log)).isEmpty();

    ordered.acknowledge("a", List.of(all(0, 0, AcknowledgeType.ACCEPT)), 0);
    assertThat(acquire(ordered, "b", 0, log)).as("not stored").isEmpty();
    ordered.takeWrite();
    ordered.written(/* isStored= */ true);
    assertThat(acquire(ordered, "b", 0, log)).containsExactly(new AcquiredRange(1, 1, (short) 1));
  }

  @Test
  void theOrderOfKeysBeginsWhenTheRecordsInFlightAreFinished() {
    Log log = Log.of(0, 4);
    acquire("a", 0, Log.of(0, 1));
    core.limits(new ShareLimits(LOCK_MS, 2, IN_FLIGHT_MAX, /* isOrderedByKey= */ true, false));
    assertThat(acquire("b", 0, log)).isEmpty();

    acknowledge("a", all(0, 1, AcknowledgeType.ACCEPT));
    store();
    assertThat(acquire("b", 0, log)).containsExactly(new AcquiredRange(2, 2, (short) 1));
    core.limits(LIMITS);
    assertThat(acquire("c", 0, log)).containsExactly(new AcquiredRange(3, 4, (short) 1));
  }

  @Test
  void deadLettersAreStoredBeforeTheyAreWritten() {
    SharePartitionCore buried =
        core(
            new ShareLimits(LOCK_MS, 2, IN_FLIGHT_MAX, false, /* hasDeadLetters= */ true),
            List.of());
    acquire(buried, "a", 0, Log.of(0, 0));
    buried.acknowledge("a", List.of(all(0, 0, AcknowledgeType.REJECT)), 0);
    assertThat(buried.deadLetters(10)).isEmpty();
    assertThat(buried.takeWrite().batches())
        .containsExactly(new StateBatch(0, 0, DeliveryState.ARCHIVING, (short) 1));
    buried.written(/* isStored= */ true);

    List<GivenUpRecord> letters = buried.deadLetters(10);
    assertThat(letters).containsExactly(new GivenUpRecord(0, (short) 1, /* isRejected= */ true));
    assertThat(buried.isIdle()).isFalse();
    buried.archive(letters);
    assertThat(buried.takeWrite().startOffset()).isEqualTo(1);
  }

  /** Letters go on while a write of the state is slow. */
  @Test
  void consecutiveDeadLettersAreArchivedAsOneRange() {
    SharePartitionCore buried =
        core(
            LIMITS,
            List.of(
                new StateBatch(1, 300, DeliveryState.ARCHIVING, (short) 1),
                new StateBatch(301, 301, DeliveryState.AVAILABLE, (short) 1),
                new StateBatch(302, 999, DeliveryState.ARCHIVING, (short) 1)));

    buried.archive(buried.deadLetters(500));

    assertThat(buried.inFlight().size()).isEqualTo(4);
    assertThat(buried.takeWrite().batches())
        .containsExactly(
            new StateBatch(1, 300, DeliveryState.ARCHIVED, (short) 1),
            new StateBatch(302, 501, DeliveryState.ARCHIVED, (short) 1));
  }

  @Test
  void theDeletedPartOfAHeldBatchIsNotReleased() {
    acquire("a", 0, Log.of(0, 3));
    core.logStartsAt(2);
    acknowledge("a", all(0, 3, AcknowledgeType.RELEASE));
    store();

    assertThat(core.startOffset()).isEqualTo(2);
    assertThat(acquire("b", 0, Log.of(0, 3))).containsExactly(new AcquiredRange(2, 3, (short) 2));
  }
}
