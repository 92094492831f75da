package dev.ritsem.broker.log.compaction;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.TopicPartition;
import dev.ritsem.base.limit.PeakMemory;
import dev.ritsem.broker.log.index.AbortedTransaction;
import dev.ritsem.broker.log.producer.ActiveProducers;
import dev.ritsem.broker.log.producer.ProducerStates;
import dev.ritsem.wire.record.BatchBuilder;
import dev.ritsem.wire.record.BatchFilter;
import dev.ritsem.wire.record.Compression;
import dev.ritsem.wire.record.CompressionLevels;
import dev.ritsem.wire.record.CompressionTime;
import dev.ritsem.wire.record.ControlRecordType;
import dev.ritsem.wire.record.EndTransactionMarker;
import dev.ritsem.wire.record.LogRecord;
import dev.ritsem.wire.record.RecordBatch;
import dev.ritsem.wire.record.RecordIterator;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class BatchCleanerTest {
  private static final long NOW_MS = 1_700_000_000_000L;
  private static final long RETENTION_MS = 1_000;
  private static final long PRODUCER = 7;

  private final OffsetMap newest = OffsetMap.forKeys(100, 1 << 20, 0.9, 0);
  private final ProducerStates producers = new ProducerStates(new TopicPartition("t", 0));
  private final List<AbortedTransaction> indexed = new ArrayList<>();

  @Test
  void aRecordStaysUnlessALaterOneWithItsKeyIsKnown() {
    note("a", 10);
    note("b", 1);
    RecordBatch batch = batch(new BatchBuilder(Compression.GZIP), 0, "a=1", "b=2", "c=3");
    newest.put(key("c"), 2);

    RecordBatch cleaned = clean(cleaner(NOW_MS), batch);

    assertThat(cleaned).isNotNull();
    assertThat(RecordIterator.toList(cleaned))
        .extracting(LogRecord::offset)
        .containsExactly(1L, 2L);
    assertThat(cleaned.baseOffset()).isZero();
    assertThat(cleaned.lastOffset()).isEqualTo(2);
  }

  @Test
  void aBatchWithoutRemovedRecordsIsUnchanged() {
    note("a", 0);
    RecordBatch batch = batch(new BatchBuilder(Compression.ZSTD), 0, "a=1");

    assertThat(clean(cleaner(NOW_MS), batch)).isSameAs(batch);
  }

  @Test
  void recordsOutsideOfTheKnownKeysStay() {
    note("a", 5);
    RecordBatch batch = batch(new BatchBuilder(Compression.NONE), 6, "a=1", "a=2", "b");

    assertThat(clean(cleaner(NOW_MS), batch)).isSameAs(batch);
  }

  @Test
  void aRecordWithoutAKeyIsRemoved() {
    newest.advanceTo(10);
    RecordBatch batch = batch(new BatchBuilder(Compression.NONE), 0, "=1");

    assertThat(clean(cleaner(NOW_MS), batch)).isNull();
  }

  @Test
  void aTombstoneIsRemovedAfterItsDeleteHorizon() {
    note("a", 0);
    RecordBatch marked = clean(cleaner(NOW_MS), batch(new BatchBuilder(Compression.NONE), 0, "a"));

    assertThat(marked).isNotNull();
    assertThat(marked.deleteHorizonMs()).isEqualTo(NOW_MS + RETENTION_MS);
    assertThat(clean(cleaner(NOW_MS + RETENTION_MS - 1), marked)).isSameAs(marked);
    assertThat(clean(cleaner(NOW_MS + RETENTION_MS), marked)).isNull();
  }

  @Test
  void theLastBatchOfASegmentAndOfAProducerStaysWithoutItsRecords() {
    note("a", 100);
    RecordBatch plain = batch(new BatchBuilder(Compression.LZ4), 0, "a=1");
    RecordBatch idempotent =
        batch(new BatchBuilder(Compression.NONE).producer(PRODUCER, (short) 2, 5), 3, "a=1", "a=2");
    producers.update(idempotent, null);

    assertThat(clean(cleaner(NOW_MS), plain)).isNull();
    RecordBatch atEnd = cleaner(NOW_MS).clean(plain, true, indexed::add);
    RecordBatch last = clean(cleaner(NOW_MS), idempotent);

    assertThat(atEnd).isNotNull();
    assertThat(atEnd.isEmpty()).isTrue();
    assertThat(atEnd.nextOffset()).isEqualTo(plain.nextOffset());
    assertThat(last).isNotNull();
    assertThat(last.isEmpty()).isTrue();
    assertThat(last.lastSequence()).isEqualTo(6);
    assertThat(clean(cleaner(NOW_MS), last)).as("again and again").isSameAs(last);
  }

  @Test
  void theBatchesThatAProducerMayRepeatStay() {
    note("a", 100);
    List<RecordBatch> batches = new ArrayList<>();
    for (int i = 0; i < 6; i++) {
      batches.add(
          batch(new BatchBuilder(Compression.NONE).producer(PRODUCER, (short) 2, i), i, "a=1"));
      producers.update(batches.get(i), null);
    }

    assertThat(batches)
        .filteredOn(batch -> clean(cleaner(NOW_MS), batch) == null)
        .containsExactly(batches.get(0));
  }

  @Test
  void anAbortedTransactionIsRemovedAndItsMarkerAfterItsDeleteHorizon() {
    newest.advanceTo(10);
    BatchCleaner first = cleaner(NOW_MS);
    AbortedTransaction aborted = new AbortedTransaction(PRODUCER, 0, 1, 2);
    first.expect(List.of(aborted));
    RecordBatch marker = marker(ControlRecordType.ABORT, 1);

    assertThat(clean(first, transactional(0, "x=1"))).isNull();
    assertThat(clean(first, marker)).as("a reader may still know the batch").isSameAs(marker);
    assertThat(indexed).containsExactly(aborted);

    indexed.clear();
    RecordBatch marked = clean(cleaner(NOW_MS), marker);
    assertThat(marked).isNotNull();
    assertThat(EndTransactionMarker.of(RecordIterator.toList(marked).get(0)).outcome())
        .isEqualTo(ControlRecordType.ABORT);
    assertThat(clean(cleaner(NOW_MS + RETENTION_MS - 1), marked)).isSameAs(marked);
    assertThat(clean(cleaner(NOW_MS + RETENTION_MS), marked)).isNull();
    assertThat(indexed).isEmpty();
  }

  @Test
  void theMarkerOfACommitStaysWhileABatchOfItsTransactionDoes() {
    note("a", 0);
    RecordBatch marker = marker(ControlRecordType.COMMIT, 1);
    BatchCleaner cleaner = cleaner(NOW_MS);

    assertThat(clean(cleaner, transactional(0, "a=1"))).isNotNull();
    assertThat(clean(cleaner, marker)).isSameAs(marker);
    assertThat(clean(cleaner(NOW_MS), marker)).as("nothing is left").isNotSameAs(marker);
  }

  @Test
  void theLastMarkerOfAProducerStaysWithItsEpoch() {
    newest.advanceTo(10);
    RecordBatch marker = marker(ControlRecordType.COMMIT, 1);
    producers.update(marker, EndTransactionMarker.of(RecordIterator.toList(marker).get(0)));
    RecordBatch marked = Objects.requireNonNull(clean(cleaner(NOW_MS), marker));

    assertThat(clean(cleaner(NOW_MS + RETENTION_MS), marked)).isSameAs(marked);
  }

  @Test
  void recordsAfterTheScannedOnesStayEvenInABatchThatIsCleaned() {
    note("a", 1);
    RecordBatch batch = batch(new BatchBuilder(Compression.NONE), 0, "a=1", "a=2", "=no key");

    assertThat(RecordIterator.toList(Objects.requireNonNull(clean(cleaner(NOW_MS), batch))))
        .extracting(LogRecord::offset)
        .containsExactly(1L, 2L);
  }

  @Test
  void aMarkerThatKafkaHasEmptiedStaysOnlyAtTheEndOfASegment() {
    RecordBatch emptied = BatchFilter.emptied(marker(ControlRecordType.COMMIT, 1));

    assertThat(clean(cleaner(NOW_MS), emptied)).isNull();
    assertThat(cleaner(NOW_MS).clean(emptied, true, indexed::add)).isSameAs(emptied);
  }

  @Test
  void decompressedBytesCountAsWork() {
    note("a", 0);
    BatchCleaner cleaner = cleaner(NOW_MS);

    clean(cleaner, batch(new BatchBuilder(Compression.GZIP), 0, "a=" + "x".repeat(10_000)));

    assertThat(cleaner.inflatedBytes()).isBetween(9_000L, 10_000L);
  }

  @Test
  void anAbortWithoutBatchesDoesNotReachTheNextTransaction() {
    note("a", 2);
    BatchCleaner cleaner = cleaner(NOW_MS);
    cleaner.expect(List.of(new AbortedTransaction(PRODUCER, 0, 1, 2)));

    clean(cleaner, marker(ControlRecordType.ABORT, 1));

    assertThat(clean(cleaner, transactional(2, "a=1"))).isNotNull();
  }

  private BatchCleaner cleaner(long nowMs) {
    return new BatchCleaner(
        newest,
        false,
        ActiveProducers.of(producers),
        CompressionLevels.DEFAULTS,
        CompressionTime.UNLIMITED,
        PeakMemory.uncharged(),
        nowMs,
        RETENTION_MS,
        true);
  }

  private @Nullable RecordBatch clean(BatchCleaner cleaner, RecordBatch batch) {
    return cleaner.clean(batch, false, indexed::add);
  }

  private void note(String key, long offset) {
    newest.put(key(key), offset);
  }

  private static RecordBatch transactional(long baseOffset, String record) {
    return batch(
        new BatchBuilder(Compression.NONE).producer(PRODUCER, (short) 2, 0).transactional(true),
        baseOffset,
        record);
  }

  private static RecordBatch marker(ControlRecordType outcome, long offset) {
    ByteBuffer marker = BatchBuilder.endTransaction(outcome, 1, PRODUCER, (short) 2, NOW_MS);
    RecordBatch batch = RecordBatch.at(marker, 0);
    batch.assign(offset, 0);
    return batch;
  }

  /** Records written as key=value; without = a tombstone, without a key none. */
  private static RecordBatch batch(BatchBuilder builder, long baseOffset, String... records) {
    try (builder) {
      for (String record : records) {
        int split = record.indexOf('=');
        builder.append(
            NOW_MS,
            split == 0 ? null : key(split < 0 ? record : record.substring(0, split)),
            split < 0 ? null : key(record.substring(split + 1)),
            List.of());
      }
      return RecordBatch.at(builder.baseOffset(baseOffset).build(), 0);
    }
  }

  private static ByteBuffer key(String text) {
    return ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
  }
}
