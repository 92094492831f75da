package dev.ritsem.broker.log.digest;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.OffsetRange;
import dev.ritsem.base.limit.PeakMemory;
import dev.ritsem.testing.Seeds;
import dev.ritsem.wire.record.BatchBuilder;
import dev.ritsem.wire.record.BatchFilter;
import dev.ritsem.wire.record.Compression;
import dev.ritsem.wire.record.CompressionLevels;
import dev.ritsem.wire.record.CompressionTime;
import dev.ritsem.wire.record.ControlRecordType;
import dev.ritsem.wire.record.RecordBatch;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class DigestCalculationTest {
  private static final long NOW_MS = 1_700_000_000_000L;
  private static final long NO_PRODUCER = -1;
  private static final int KEYS_MAX = 1_000;
  private static final KeyHashRange KEYS = KeyHashRange.all(42);

  private final List<RecordBatch> log = new ArrayList<>();
  private Compression compression = Compression.GZIP;
  private long end;

  @Test
  void theDigestOfBatchesDependsOnEveryBit() {
    append(NO_PRODUCER, "a=1", "b=2");
    RecordBatch batch = append(NO_PRODUCER, "a=3");
    long intact = digest(log, 0).value();

    for (int bit = 0; bit < batch.sizeInBytes() * Byte.SIZE; bit++) {
      int at = bit / Byte.SIZE;
      // Readers check the length and the magic byte, and the checksum is computed anew.
      if (at / Integer.BYTES == RecordBatch.LENGTH_AT / Integer.BYTES
          || (at >= RecordBatch.MAGIC_AT && at < RecordBatch.ATTRIBUTES_AT)
          || bit == Byte.SIZE - 1) {
        continue;
      }
      flip(batch, bit);
      assertThat(digest(log, Long.MIN_VALUE).value()).as("bit %d", bit).isNotEqualTo(intact);
      flip(batch, bit);
    }
  }

  @Test
  void theStateIgnoresWhatCompactionRemoves() {
    append(NO_PRODUCER, "a=1", "deleted=1");
    append(7, "a=aborted");
    append(8, "b=committed");
    end(7, ControlRecordType.ABORT);
    append(NO_PRODUCER, "deleted", "=keyless");
    RecordBatch commit = end(8, ControlRecordType.COMMIT);
    RecordBatch first =
        BatchFilter.apply(log.get(0), (offset, key, tombstone) -> offset == 0)
            .writeWithHorizon(
                CompressionLevels.DEFAULTS,
                CompressionTime.UNLIMITED,
                PeakMemory.uncharged(),
                NOW_MS + 5);

    assertThat(state(List.of(first, log.get(2), commit))).isEqualTo(state(log));
  }

  @Test
  void aMissedTombstoneChangesTheState() {
    append(NO_PRODUCER, "a=1");
    RecordBatch tombstone = append(NO_PRODUCER, "a");

    assertThat(state(without(tombstone))).isNotEqualTo(state(log));
  }

  @Test
  void aMissedAbortMarkerChangesTheState() {
    append(7, "a=aborted");
    RecordBatch abort = end(7, ControlRecordType.ABORT);
    append(7, "b=committed");
    end(7, ControlRecordType.COMMIT);

    assertThat(state(without(abort))).isNotEqualTo(state(log));
  }

  @Test
  void anOpenTransactionIsNoPartOfTheState() {
    append(NO_PRODUCER, "a=1");
    RecordBatch open = append(7, "a=2");

    assertThat(state(without(open))).isEqualTo(state(log));
  }

  @Test
  void anotherValueChangesTheState() {
    append(NO_PRODUCER, "a=1");
    long before = state(log);
    log.clear();
    end = 0;
    append(NO_PRODUCER, "a=2");

    assertThat(state(log)).isNotEqualTo(before);
  }

  @Test
  void theStateDoesNotDependOnTheMemory() {
    Random random = Seeds.random(1);
    for (int i = 0; i < 600; i++) {
      long producer = random.nextInt(3) - 1L;
      append(producer, "key-" + random.nextInt(200) + (random.nextInt(5) == 0 ? "" : "=" + i));
      if (producer != NO_PRODUCER && random.nextBoolean()) {
        end(producer, random.nextBoolean() ? ControlRecordType.COMMIT : ControlRecordType.ABORT);
      }
    }

    assertThat(digest(log, scope(KEYS, DigestScope.COMPACTED), 7).value()).isEqualTo(state(log));
  }

  @Test
  void singleRangesOfKeysAddUpToTheWholeState() {
    for (int i = 0; i < 100; i++) {
      append(NO_PRODUCER, "key-" + i + "=1");
    }
    long sum = 0;
    int ranges = 0;
    for (KeyHashRange keys = KEYS; keys != null; ranges++) {
      DigestCalculation calculation =
          new DigestCalculation(scope(keys, DigestScope.COMPACTED), 10, /* readsAllKeys= */ false);
      log.forEach(calculation::add);
      assertThat(calculation.endPass()).isTrue();
      log.forEach(calculation::add);
      assertThat(calculation.endPass()).isFalse();
      sum += calculation.result(false).value();
      keys = keys.endingAt(calculation.result(false).keysEnd()).next();
    }

    assertThat(sum).isEqualTo(state(log));
    assertThat(ranges).isBetween(10, 64);
  }

  @Test
  void theSaltChangesTheHashesOfBatchesAndKeys() {
    append(NO_PRODUCER, "a=1");
    Set<Long> batches = new HashSet<>();
    Set<Boolean> isInFirstHalf = new HashSet<>();
    for (int salt = 0; salt < 20; salt++) {
      KeyHashRange half = KeyHashRange.all(salt).endingAt(KeyHashRange.END / 2);
      batches.add(digest(log, scope(half, 0), KEYS_MAX).value());
      isInFirstHalf.add(digest(log, scope(half, DigestScope.COMPACTED), KEYS_MAX).value() != 0);
    }

    assertThat(batches).hasSize(20);
    assertThat(isInFirstHalf).hasSize(2);
  }

  @Test
  void aGapIsATraceOfCompaction() {
    append(NO_PRODUCER, "a=1");
    RecordBatch superseded = append(NO_PRODUCER, "a=2");
    append(NO_PRODUCER, "a=3");

    assertThat(digest(log, 0).compactedBefore()).isZero();
    assertThat(digest(without(superseded), 0).compactedBefore()).isEqualTo(2);
    assertThat(digest(without(superseded), 2).value()).isEqualTo(digest(log, 2).value());
  }

  @Test
  void aLostBatchWithoutKeysDoesNotPassForAnEarlierCompaction() {
    RecordBatch lost = append(NO_PRODUCER, "=1");
    append(NO_PRODUCER, "=2");

    assertThat(digest(without(lost), 1).value()).isNotEqualTo(digest(log, 1).value());
  }

  @Test
  void aKnownCompactionMayHaveRemovedRecordsWithoutKeys() {
    RecordBatch removed = append(NO_PRODUCER, "=1");
    RecordBatch later = append(NO_PRODUCER, "=2");
    DigestScope scope =
        new DigestScope(new OffsetRange(0, end), KEYS, 1, /* ignoresKeyless= */ true);
    long whole = digest(log, scope, KEYS_MAX).value();

    assertThat(digest(without(removed), scope, KEYS_MAX).value()).isEqualTo(whole);
    assertThat(digest(without(later), scope, KEYS_MAX).value()).isNotEqualTo(whole);
  }

  /** Nodes of different versions compare their digests during a rolling upgrade. */
  @Test
  void theDigestsOfALogNeverChange() {
    compression = Compression.NONE;
    append(NO_PRODUCER, "=keyless");
    append(NO_PRODUCER, "a=1", "b=2");

    assertThat(List.of(digest(log, 0).value(), digest(log, 1).value()))
        .containsExactly(5274880388429290167L, -1176629882638743942L);
  }

  @Test
  void anOpenTransactionDoesNotHideAnEarlierOneOfItsProducer() {
    append(7, "a=1");
    end(7, ControlRecordType.COMMIT);
    RecordBatch open = append(7, "a=2");

    assertThat(state(log)).isEqualTo(state(without(open)));
  }

  @Test
  void aBatchThatLacksOneRecordWasCompacted() {
    RecordBatch batch = append(NO_PRODUCER, "a=1", "a=2");
    batch.buffer().putInt(batch.position() + RecordBatch.RECORDS_COUNT_AT, 1);

    assertThat(digest(log, 0).wasCompacted()).isTrue();
  }

  @Test
  void aLogWithoutCompactionIsReadOnce() {
    append(NO_PRODUCER, "a=1");

    assertThat(new DigestCalculation(scope(KEYS, 0), KEYS_MAX, true).endPass()).isFalse();
  }

  /** Each record is {@code key=value}, a tombstone's key, or {@code =value} without a key. */
  private RecordBatch append(long producerId, String... records) {
    try (BatchBuilder builder = new BatchBuilder(compression)) {
      if (producerId != NO_PRODUCER) {
        builder.producer(producerId, (short) 0, 0).transactional(true);
      }
      for (String record : records) {
        String[] parts = record.split("=", -1);
        builder.append(NOW_MS, bytes(parts[0]), bytes(parts.length > 1 ? parts[1] : ""), List.of());
      }
      return add(builder.build());
    }
  }

  private RecordBatch end(long producerId, ControlRecordType outcome) {
    return add(BatchBuilder.endTransaction(outcome, 0, producerId, (short) 0, NOW_MS));
  }

  private RecordBatch add(ByteBuffer bytes) {
    RecordBatch batch = RecordBatch.at(bytes, bytes.position());
    batch.assign(end, 0);
    end = batch.nextOffset();
    log.add(batch);
    return batch;
  }

  private static void flip(RecordBatch batch, int bit) {
    int at = batch.position() + bit / Byte.SIZE;
    batch.buffer().put(at, (byte) (batch.buffer().get(at) ^ (1 << (bit % Byte.SIZE))));
    batch.writeCrc();
  }

  private List<RecordBatch> without(RecordBatch lost) {
    return log.stream().filter(batch -> batch.baseOffset() != lost.baseOffset()).toList();
  }

  private long state(List<RecordBatch> batches) {
    return digest(batches, DigestScope.COMPACTED).value();
  }

  private LogDigest digest(List<RecordBatch> batches, long compactedBefore) {
    return digest(batches, scope(KEYS, compactedBefore), KEYS_MAX);
  }

  private DigestScope scope(KeyHashRange keys, long compactedBefore) {
    return new DigestScope(
        new OffsetRange(0, end), keys, compactedBefore, compactedBefore == DigestScope.COMPACTED);
  }

  private static LogDigest digest(List<RecordBatch> batches, DigestScope scope, int keysMax) {
    DigestCalculation calculation = new DigestCalculation(scope, keysMax, /* readsAllKeys= */ true);
    do {
      batches.forEach(calculation::add);
    } while (calculation.endPass());
    return calculation.result(/* hasCompactionMarks= */ false);
  }

  private static @Nullable ByteBuffer bytes(String text) {
    return text.isEmpty() ? null : ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
  }
}
