package dev.ritsem.broker.server.share;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.limit.PeakMemory;
import dev.ritsem.base.limit.SharedBudget;
import dev.ritsem.broker.log.index.AbortedTransaction;
import dev.ritsem.wire.record.BatchBuilder;
import dev.ritsem.wire.record.Compression;
import dev.ritsem.wire.record.DecompressedBytes;
import dev.ritsem.wire.record.IntactBatches;
import dev.ritsem.wire.record.MemoryRecordsSlice;
import dev.ritsem.wire.record.RecordBatch;
import java.nio.ByteBuffer;
import java.util.AbstractList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Batches with one record each, which may have changed since the log has verified them. */
class ReadBatchesTest {
  private static final int VALUE_BYTES = 3_000;

  @ParameterizedTest
  @CsvSource({
    "4 5 6, 4 5 6",
    "4 9 10, 4 9 10",
    "4 9 12, 4 9",
    "4 69 6, 4",
    "4 5 70, 4 5",
    "4 4 6, 4",
  })
  void theBatchesEndBeforeAnOffsetThatIsInDoubt(String stored, String expected) {
    ByteBuffer bytes = batchesAt(offsets(stored));

    assertThat(read(bytes)).map(LogBatch::firstOffset).isEqualTo(offsets(expected));
    assertThat(IntactBatches.in(bytes)).map(RecordBatch::baseOffset).isEqualTo(offsets(expected));
  }

  @Test
  void aBatchIsNotGivenUpForADamagedFlag() {
    ByteBuffer bytes = batchesAt(List.of(4L, 5L));
    bytes.put(bytes.limit() / 2 + RecordBatch.ATTRIBUTES_AT + 1, (byte) 0x20);

    assertThat(read(bytes)).map(LogBatch::firstOffset).containsExactly(4L);
    assertThat(IntactBatches.in(bytes)).hasSize(1);
  }

  /** A consumer would reject it, and its group would never get the repaired records. */
  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2})
  void aCorruptBatchIsNotDelivered(int corrupt) {
    ByteBuffer bytes = batchesAt(List.of(4L, 5L, 6L));
    bytes.put(bytes.limit() / 3 * (corrupt + 1) - 2, (byte) 1);

    assertThat(read(bytes)).hasSize(corrupt);
  }

  @Test
  void theKeysOfACorruptBatchAreNotRead() {
    ByteBuffer bytes = batchesAt(List.of(4L));
    ReadBatches batches = read(bytes);
    LogBatch batch = batches.iterator().next();
    bytes.put(bytes.limit() - 2, (byte) 1);

    assertThat(batches.keys(batch, 4, 5)).isNull();
  }

  @Test
  void abortedTransactionsAreNotSearchedForEachBatch() {
    int count = 300;
    ByteBuffer bytes = ByteBuffer.allocate(100 * count);
    for (int offset = 0; offset < count; offset++) {
      try (BatchBuilder batch = new BatchBuilder(Compression.NONE)) {
        batch.baseOffset(offset).producer(offset % 2, (short) 0, 0).transactional(true);
        batch.append(0, null, null, List.of());
        bytes.put(batch.build());
      }
    }
    AtomicInteger visits = new AtomicInteger();
    List<AbortedTransaction> aborted =
        new AbstractList<>() {
          @Override
          public AbortedTransaction get(int index) {
            visits.incrementAndGet();
            return new AbortedTransaction(0, 4L * index, 4L * index + 1, 0);
          }

          @Override
          public int size() {
            return count / 4;
          }
        };

    assertThat(new ReadBatches(new MemoryRecordsSlice(bytes.flip()), aborted))
        .hasSize(count)
        .allMatch(batch -> batch.isForConsumers() == (batch.firstOffset() % 4 != 0));
    assertThat(visits).hasValueLessThan(count);
  }

  @Test
  void theBatchesEndBeforeALargeOneWithoutMemory() {
    ByteBuffer bytes = ByteBuffer.allocate(4 << 20).put(batchesAt(List.of(4L)));
    try (BatchBuilder large = new BatchBuilder(Compression.NONE).baseOffset(5)) {
      large.append(0, null, ByteBuffer.allocate(3 << 20), List.of());
      bytes.put(large.build()).flip();
    }
    SharedBudget<String> budget = new SharedBudget<>(20 << 20);
    ReadBatches batches =
        new ReadBatches(
            new MemoryRecordsSlice(bytes),
            List.of(),
            new DecompressedBytes(),
            new PeakMemory(budget, "alice"));
    SharedBudget<String>.Claim others = budget.pin("mallory", budget.limit());

    assertThat(batches).map(LogBatch::firstOffset).containsExactly(4L);
    others.release();
    assertThat(batches).map(LogBatch::firstOffset).containsExactly(4L, 5L);
  }

  @Test
  void theBatchesEndAfterTheKeysOfMuchGzipInput() {
    byte[] value = new byte[800_000];
    new Random(1).nextBytes(value);
    ByteBuffer bytes = ByteBuffer.allocate(4 << 20);
    for (int offset = 0; offset < 5; offset++) {
      try (BatchBuilder batch = new BatchBuilder(Compression.GZIP).baseOffset(offset)) {
        batch.append(0, null, ByteBuffer.wrap(value), List.of());
        bytes.put(batch.build());
      }
    }
    ReadBatches batches = read(bytes.flip());

    int count = 0;
    for (LogBatch batch : batches) {
      assertThat(batches.keys(batch, 0, 5)).hasSize(1);
      count++;
    }

    assertThat(count).isEqualTo(3);
  }

  private static ReadBatches read(ByteBuffer batches) {
    return new ReadBatches(new MemoryRecordsSlice(batches), List.of());
  }

  private static List<Long> offsets(String text) {
    return Stream.of(text.split(" ")).map(Long::valueOf).toList();
  }

  private static ByteBuffer batchesAt(List<Long> offsets) {
    ByteBuffer all = ByteBuffer.allocate(2 * VALUE_BYTES * offsets.size());
    for (long offset : offsets) {
      try (BatchBuilder batch = new BatchBuilder(Compression.NONE).baseOffset(offset)) {
        batch.append(0, null, ByteBuffer.allocate(VALUE_BYTES), List.of());
        all.put(batch.build());
      }
    }
    return all.flip();
  }
}
