package dev.ritsem.wire.record;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.limit.PeakMemory;
import dev.ritsem.testing.Seeds;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class BatchFilterTest {
  private static final long NOW_MS = 1_700_000_000_000L;

  @ParameterizedTest
  @EnumSource(Compression.class)
  void remainingRecordsKeepTheirOffsetsTimestampsAndOtherFields(Compression codec) {
    Seeds.forEach(
        BatchFilterTest.class,
        30,
        seed -> {
          Random random = Seeds.random(seed);
          RecordBatch batch = batch(random, codec);
          List<LogRecord> kept = new ArrayList<>();
          RecordIterator.toList(batch).stream()
              .filter(record -> random.nextBoolean())
              .forEach(kept::add);
          BatchFilter filter =
              BatchFilter.apply(
                  batch,
                  (offset, key, tombstone) ->
                      kept.stream().anyMatch(record -> record.offset() == offset));
          assertThat(filter.keepsNone()).isEqualTo(kept.isEmpty());
          assertThat(filter.keepsTombstones())
              .isEqualTo(kept.stream().anyMatch(record -> record.value() == null));
          if (!kept.isEmpty()) {
            check(
                filter.write(
                    CompressionLevels.DEFAULTS, CompressionTime.UNLIMITED, PeakMemory.uncharged()),
                batch,
                kept,
                codec);
            RecordBatch marked =
                filter.writeWithHorizon(
                    CompressionLevels.DEFAULTS,
                    CompressionTime.UNLIMITED,
                    PeakMemory.uncharged(),
                    NOW_MS + 86_400_000);
            check(marked, batch, kept, codec);
            assertThat(marked.hasDeleteHorizon()).isTrue();
            assertThat(marked.deleteHorizonMs()).isEqualTo(NOW_MS + 86_400_000);
          }
        });
  }

  @ParameterizedTest
  @EnumSource(Compression.class)
  void longKeysAreToldApartWithoutBeingHeld(Compression codec) {
    List<ByteBuffer> keys = new ArrayList<>();
    try (BatchBuilder batch = new BatchBuilder(codec)) {
      for (int last : new int[] {1, 2, 1}) {
        batch.append(
            NOW_MS, ByteBuffer.allocate(300_000).put(299_999, (byte) last), null, List.of());
      }
      BatchFilter.apply(
          RecordBatch.at(batch.build(), 0), (offset, key, tombstone) -> keys.add(key));
    }

    assertThat(keys).allMatch(key -> key.remaining() < 70_000);
    assertThat(keys.get(0)).isEqualTo(keys.get(2)).isNotEqualTo(keys.get(1));
  }

  private static void check(
      RecordBatch written, RecordBatch source, List<LogRecord> kept, Compression codec) {
    assertThat(written.hasValidCrc()).isTrue();
    assertThat(written.compressionId()).isEqualTo(codec.id());
    assertThat(RecordIterator.toList(written)).isEqualTo(kept);
    assertThat(written.maxTimestamp())
        .isEqualTo(kept.stream().mapToLong(LogRecord::timestamp).max().orElseThrow());
    checkHeader(written, source);
  }

  private static void checkHeader(RecordBatch written, RecordBatch source) {
    assertThat(written.baseOffset()).isEqualTo(source.baseOffset());
    assertThat(written.lastOffset()).isEqualTo(source.lastOffset());
    assertThat(written.partitionLeaderEpoch()).isEqualTo(source.partitionLeaderEpoch());
    assertThat(written.producerId()).isEqualTo(source.producerId());
    assertThat(written.producerEpoch()).isEqualTo(source.producerEpoch());
    assertThat(written.baseSequence()).isEqualTo(source.baseSequence());
    assertThat(written.lastSequence()).isEqualTo(source.lastSequence());
    assertThat(written.isTransactional()).isEqualTo(source.isTransactional());
  }

  @Test
  void aHorizonThatIsSetStaysWhenMoreRecordsGo() {
    RecordBatch batch = batch(Seeds.random(1), Compression.LZ4);
    RecordBatch marked =
        BatchFilter.apply(batch, (offset, key, tombstone) -> true)
            .writeWithHorizon(
                CompressionLevels.DEFAULTS,
                CompressionTime.UNLIMITED,
                PeakMemory.uncharged(),
                NOW_MS + 5);
    long last = RecordIterator.toList(batch).get(batch.recordsCount() - 1).offset();

    RecordBatch less =
        BatchFilter.apply(marked, (offset, key, tombstone) -> offset == last)
            .write(CompressionLevels.DEFAULTS, CompressionTime.UNLIMITED, PeakMemory.uncharged());

    assertThat(less.deleteHorizonMs()).isEqualTo(NOW_MS + 5);
    assertThat(RecordIterator.toList(less))
        .isEqualTo(List.of(RecordIterator.toList(batch).get(batch.recordsCount() - 1)));
  }

  @Test
  void anEmptiedBatchKeepsItsOffsetsAndItsProducer() {
    RecordBatch batch = batch(Seeds.random(2), Compression.ZSTD);

    RecordBatch empty = BatchFilter.emptied(batch);

    assertThat(empty.sizeInBytes()).isEqualTo(RecordBatch.HEADER_BYTES);
    assertThat(empty.hasValidCrc()).isTrue();
    assertThat(empty.isEmpty()).isTrue();
    assertThat(RecordIterator.toList(empty)).isEmpty();
    assertThat(empty.maxTimestamp()).isEqualTo(batch.maxTimestamp());
    assertThat(empty.newestRecordTimestamp()).isEqualTo(RecordBatch.NO_TIMESTAMP);
    checkHeader(empty, batch);
  }

  private static RecordBatch batch(Random random, Compression codec) {
    try (BatchBuilder builder =
        new BatchBuilder(codec)
            .baseOffset(1_000)
            .partitionLeaderEpoch(7)
            .producer(42, (short) 3, 17)
            .transactional(random.nextBoolean())) {
      int records = 1 + random.nextInt(20);
      for (int i = 0; i < records; i++) {
        builder.append(
            NOW_MS + random.nextInt(100_000),
            ByteBuffer.allocate(4).putInt(0, random.nextInt(5)),
            random.nextInt(4) == 0 ? null : ByteBuffer.allocate(random.nextInt(300)),
            List.of(new RecordHeader("h" + i, ByteBuffer.allocate(2))));
      }
      return RecordBatch.at(builder.build(), 0);
    }
  }
}
