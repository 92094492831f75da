package dev.ritsem.wire.record;

import static dev.ritsem.wire.record.RandomRecords.NOW_MS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.limit.PeakMemory;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The clock advances by one with each reading, which is one for every 16 KB. */
class RecompressionTest {
  private static final int VALUE_BYTES = 100_000;
  private static final CompressionLevels HIGH = new CompressionLevels(7, 10, 9);

  private final AtomicLong readings = new AtomicLong();
  private final CompressionTime ample = new CompressionTime(readings::incrementAndGet, 1_000, 0);
  private final CompressionTime scarce =
      new CompressionTime(readings::incrementAndGet, 2, Long.MAX_VALUE);
  private final CompressionTime tooScarceForGzip =
      new CompressionTime(readings::incrementAndGet, 2, VALUE_BYTES / 2);

  @ParameterizedTest
  @EnumSource(names = {"GZIP", "LZ4", "ZSTD"})
  void aProducedBatchKeepsTheLevelOnlyWhileThereIsTime(Compression codec) {
    ByteBuffer high = produce(codec, HIGH, CompressionTime.UNLIMITED);
    ByteBuffer fast = produce(codec, HIGH.fast(), CompressionTime.UNLIMITED);

    assertThat(produce(codec, HIGH, scarce)).isEqualTo(fast).isNotEqualTo(high);
    assertThat(readings).hasValue(4);
    assertThat(produce(codec, HIGH, ample)).isEqualTo(high);
    assertThat(KafkaRecords.read(fast)).isEqualTo(KafkaRecords.read(high));
  }

  @ParameterizedTest
  @EnumSource(names = {"GZIP", "LZ4", "ZSTD"})
  void aFilteredBatchKeepsTheLevelOnlyWhileThereIsTime(Compression codec) {
    ByteBuffer high = filter(codec, HIGH, CompressionTime.UNLIMITED);
    ByteBuffer fast = filter(codec, HIGH.fast(), CompressionTime.UNLIMITED);

    assertThat(filter(codec, HIGH, scarce)).isEqualTo(fast).isNotEqualTo(high);
    assertThat(filter(codec, HIGH, ample)).isEqualTo(high);
  }

  @Test
  void aProducedBatchThatIsTooSlowAtEveryLevelIsRejected() {
    assertThatThrownBy(() -> produce(Compression.GZIP, HIGH, tooScarceForGzip))
        .isInstanceOfSatisfying(BatchRejected.class, RecompressionTest::isRetriable)
        .hasMessageContaining("takes too long");
  }

  /** A producer splits a batch that is too large, although an earlier attempt may be stored. */
  @Test
  void aProducedBatchThatFitsOnlyAtTheSlowLevelIsNotCalledTooLarge() {
    int bytesMax = produce(Compression.GZIP, HIGH.fast(), ample).remaining() - 1;
    assertThat(produce(Compression.GZIP, HIGH, ample, bytesMax).remaining()).isPositive();

    assertThatThrownBy(() -> produce(Compression.GZIP, HIGH, scarce, bytesMax))
        .isInstanceOfSatisfying(BatchRejected.class, RecompressionTest::isRetriable);
  }

  private static void isRetriable(BatchRejected rejected) {
    assertThat(rejected.error()).isEqualTo(ErrorCode.REQUEST_TIMED_OUT);
  }

  @Test
  void aStoredBatchThatIsTooSlowAtEveryLevelStaysReadable() {
    ByteBuffer written = filter(Compression.GZIP, HIGH, tooScarceForGzip);

    assertThat(RecordBatch.at(written, 0).compressionId()).isEqualTo(Compression.ZSTD.id());
    assertThat(KafkaRecords.read(written))
        .isEqualTo(KafkaRecords.read(batch(Compression.NONE)).subList(1, 2));
  }

  @Test
  void compressionEndsWhenTheResultIsTooLarge() throws IOException {
    byte[] value = value();
    AtomicLong values = new AtomicLong();
    Recompression recompression =
        new Recompression(
            RecordBatch.at(batch(Compression.NONE), 0),
            1_000,
            CompressionTime.UNLIMITED,
            PeakMemory.uncharged(),
            output -> {
              while (values.incrementAndGet() < 20) {
                output.write(value);
              }
            });

    assertThat(recompression.write(Compression.GZIP, HIGH, 20L * VALUE_BYTES)).isNull();
    assertThat(recompression.wasLate()).isFalse();
    assertThat(values).hasValueLessThan(5);
  }

  private static ByteBuffer produce(
      Compression codec, CompressionLevels levels, CompressionTime time) {
    return produce(codec, levels, time, 1 << 20);
  }

  private static ByteBuffer produce(
      Compression codec, CompressionLevels levels, CompressionTime time, int bytesMax) {
    BatchRules rules =
        new BatchRules(
            bytesMax, 1 << 20, Optional.of(codec), levels, TimestampType.CREATE_TIME, 1, 1, false);
    Compression sent = codec == Compression.ZSTD ? Compression.GZIP : Compression.ZSTD;
    return BatchValidator.validate(
            batch(sent),
            rules,
            NOW_MS,
            Origin.CLIENT,
            new DecompressedBytes(),
            time,
            PeakMemory.uncharged(),
            null)
        .buffer();
  }

  private static ByteBuffer filter(
      Compression codec, CompressionLevels levels, CompressionTime time) {
    return BatchFilter.apply(RecordBatch.at(batch(codec), 0), (offset, key, gone) -> offset > 0)
        .write(levels, time, PeakMemory.uncharged())
        .buffer();
  }

  private static ByteBuffer batch(Compression codec) {
    try (BatchBuilder builder = new BatchBuilder(codec)) {
      builder.append(NOW_MS, null, ByteBuffer.allocate(1), List.of());
      builder.append(NOW_MS, null, ByteBuffer.wrap(value()), List.of());
      return builder.build();
    }
  }

  /** Two symbols, for which codecs find many short matches. */
  private static byte[] value() {
    Random random = new Random(1);
    byte[] value = new byte[VALUE_BYTES];
    for (int i = 0; i < value.length; i++) {
      value[i] = (byte) random.nextInt(2);
    }
    return value;
  }
}
