package dev.ritsem.wire.routing;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.limit.PeakMemory;
import dev.ritsem.base.limit.SharedBudget;
import dev.ritsem.testing.SnappyBlocks;
import dev.ritsem.wire.record.BatchBuilder;
import dev.ritsem.wire.record.Compression;
import dev.ritsem.wire.record.ControlRecordType;
import dev.ritsem.wire.record.RecordBatch;
import dev.ritsem.wire.record.RecordHeader;
import dev.ritsem.wire.record.RecordIterator;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.message.FetchResponseData.AbortedTransaction;
import org.junit.jupiter.api.Test;

class ReadRecordsTest {
  @Test
  void recordsOfAbortedTransactionsAreLeftOut() {
    ByteBuffer batches =
        joined(
            transactional(0, 7, "aborted"),
            transactional(1, 8, "committed"),
            marker(2, 7, ControlRecordType.ABORT),
            transactional(3, 7, "committed, too"),
            marker(4, 7, ControlRecordType.COMMIT));

    ReadRecords read =
        ReadRecords.of(
            batches,
            0,
            List.of(new AbortedTransaction().setProducerId(7).setFirstOffset(0)),
            1000,
            PeakMemory.uncharged());

    assertThat(values(read)).containsExactly("committed", "committed, too");
    assertThat(read.next()).isEqualTo(5);
  }

  @Test
  void largeBlocksOfSnappyAreAnnounced() throws IOException {
    ByteBuffer batch =
        SnappyBlocks.asOneBlock(
            batch(0, Collections.nCopies(30, "x".repeat(100_000)).toArray(String[]::new)));
    List<Long> announced = new ArrayList<>();

    ReadRecords.ofIntact(batch, 0, List.of(), 1, announced::add);

    assertThat(announced.get(0)).isGreaterThan(3_000_000);
    assertThatThrownBy(() -> ReadRecords.of(batch, 0, List.of(), 1, withoutRoom()))
        .isInstanceOf(PeakMemory.NoMemoryNow.class);
  }

  @Test
  void theObjectsOfHeadersAreAnnounced() {
    try (BatchBuilder builder = new BatchBuilder(Compression.NONE)) {
      builder.append(0, null, null, Collections.nCopies(100_000, new RecordHeader("", null)));
      List<Long> announced = new ArrayList<>();

      ReadRecords read = ReadRecords.ofIntact(builder.build(), 0, List.of(), 1, announced::add);

      assertThat(read.records().get(0).isWhole()).isTrue();
      assertThat(Collections.max(announced))
          .isGreaterThanOrEqualTo(read.records().get(0).record().bytesInMemory());
    }
  }

  @Test
  void ordinaryBatchesBeforeALargeRecordNeedNoMemory() {
    ByteBuffer batches = joined(batch(0, "x".repeat(1_000_000)), batch(1, "x".repeat(1_500_000)));

    assertThat(ReadRecords.of(batches, 0, List.of(), 5_000_000, withoutRoom()).next()).isEqualTo(1);
    assertThatThrownBy(() -> ReadRecords.of(batches, 1, List.of(), 5_000_000, withoutRoom()))
        .isInstanceOf(PeakMemory.NoMemoryNow.class);
  }

  private static PeakMemory withoutRoom() {
    SharedBudget<String> budget = new SharedBudget<>(1_000);
    assertThat(budget.tryPin("mallory", 1_000)).isNotNull();
    return new PeakMemory(budget, "ada");
  }

  @Test
  void aBatchCanBeReadInParts() {
    ByteBuffer batch = batch(10, "a", "b", "c");

    ReadRecords first = ReadRecords.of(batch, 11, List.of(), 1, PeakMemory.uncharged());
    ReadRecords second = ReadRecords.of(batch, first.next(), List.of(), 1, PeakMemory.uncharged());

    assertThat(values(first)).containsExactly("b");
    assertThat(first.isComplete()).isFalse();
    assertThat(values(second)).containsExactly("c");
    assertThat(second.next()).isEqualTo(13);
  }

  @Test
  void aRecordThatInflatesTooFarIsMarked() {
    try (BatchBuilder builder = new BatchBuilder(Compression.GZIP)) {
      builder.append(0, null, ByteBuffer.allocate(5_000_000), List.of());
      builder.append(0, null, UTF_8.encode("small"), List.of());

      ReadRecords read =
          ReadRecords.of(builder.build(), 0, List.of(), 10_000_000, PeakMemory.uncharged());

      assertThat(read.records()).map(ReadRecords.ReadRecord::isWhole).containsExactly(false, true);
    }
  }

  @Test
  void hugeHeaderNamesAreNotDecoded() {
    RecordHeader half =
        new RecordHeader("x".repeat(RecordIterator.BOUNDED_NAME_BYTES_MAX / 2), null);
    try (BatchBuilder builder = new BatchBuilder(Compression.NONE)) {
      builder.append(0, null, null, List.of(half, half, half));
      builder.append(0, null, null, List.of(half, half));

      assertThat(
              ReadRecords.ofIntact(builder.build(), 0, List.of(), Integer.MAX_VALUE, held -> {})
                  .records())
          .map(ReadRecords.ReadRecord::isWhole)
          .containsExactly(false, true);
    }
  }

  @Test
  void recordsThatAreCutCountTowardTheLimit() {
    try (BatchBuilder builder = new BatchBuilder(Compression.GZIP)) {
      for (int i = 0; i < 2; i++) {
        builder.append(
            0, null, ByteBuffer.allocate(RecordIterator.BOUNDED_BYTES_MAX + 1), List.of());
      }

      assertThat(ReadRecords.ofIntact(builder.build(), 0, List.of(), 1_000_000, held -> {}).next())
          .isEqualTo(1);
    }
  }

  private static List<String> values(ReadRecords read) {
    return read.records().stream()
        .map(one -> one.record().value())
        .map(value -> value == null ? "" : UTF_8.decode(value.duplicate()).toString())
        .toList();
  }

  private static ByteBuffer batch(long offset, String... values) {
    try (BatchBuilder builder = new BatchBuilder(Compression.NONE).baseOffset(offset)) {
      Stream.of(values).forEach(value -> builder.append(0, null, UTF_8.encode(value), List.of()));
      return builder.build();
    }
  }

  private static ByteBuffer transactional(long offset, long producer, String value) {
    try (BatchBuilder builder =
        new BatchBuilder(Compression.NONE)
            .baseOffset(offset)
            .producer(producer, (short) 0, 0)
            .transactional(true)) {
      builder.append(0, null, UTF_8.encode(value), List.of());
      return builder.build();
    }
  }

  private static ByteBuffer marker(long offset, long producer, ControlRecordType type) {
    ByteBuffer marker = BatchBuilder.endTransaction(type, 0, producer, (short) 0, 0);
    marker.putLong(marker.position() + RecordBatch.BASE_OFFSET_AT, offset);
    return marker;
  }

  private static ByteBuffer joined(ByteBuffer... batches) {
    ByteBuffer all =
        ByteBuffer.allocate(Arrays.stream(batches).mapToInt(ByteBuffer::remaining).sum());
    Arrays.stream(batches).forEach(all::put);
    return all.flip();
  }

  @Test
  void theKeysOfHeadersCountTowardTheLimit() {
    try (BatchBuilder builder = new BatchBuilder(Compression.GZIP)) {
      for (int i = 0; i < 10; i++) {
        builder.append(0, null, null, List.of(new RecordHeader("k".repeat(60_000), null)));
      }

      assertThat(
              ReadRecords.of(builder.build(), 0, List.of(), 50_000, PeakMemory.uncharged()).next())
          .isEqualTo(1);
    }
  }
}
