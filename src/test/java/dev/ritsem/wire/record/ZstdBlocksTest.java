package dev.ritsem.wire.record;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import com.github.luben.zstd.ZstdOutputStream;
import dev.ritsem.base.ErrorCode;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ZstdBlocksTest {
  private static final long NOW_MS = RandomRecords.NOW_MS;
  private static final int BLOCK_BYTES = 64;

  @Test
  void aProducerMayFlushAfterEachOfManyRecords() throws IOException {
    assertThat(validate(flushed(20_000, "")).recordCount()).isOne();
  }

  /** A skippable frame, and empty frames with each size of header and with a checksum. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "5f2a4d18" + "02000000" + "ffff",
        "28b52ffd" + "2000" + "010000",
        "28b52ffd" + "2400" + "010000" + "99e9d851",
        "28b52ffd" + "8100" + "00" + "00000000" + "010000",
        "28b52ffd" + "e3" + "00000000" + "0000000000000000" + "010000"
      })
  @Tag("pre-merge")
  void tooManyBlocksAreRejectedBehindAnyFrame(String earlierFrame) throws IOException {
    assertThat(validate(flushed(10, earlierFrame)).recordCount()).isOne();
    assertTooLarge(flushed(40_000, earlierFrame));
  }

  @Test
  void emptyFramesCountToo() throws IOException {
    assertTooLarge(flushed(1, "502a4d1800000000".repeat(40_000)));
  }

  private static void assertTooLarge(ByteBuffer batch) {
    assertThatExceptionOfType(BatchRejected.class)
        .isThrownBy(() -> validate(batch))
        .withMessageContaining("blocks and frames")
        .extracting(BatchRejected::error)
        .isEqualTo(ErrorCode.MESSAGE_TOO_LARGE);
  }

  private static ValidatedBatches validate(ByteBuffer batch) {
    return BatchValidator.validate(batch, BatchRules.DEFAULTS, NOW_MS, Origin.CLIENT);
  }

  /** A batch of one record in so many compressed blocks. */
  private static ByteBuffer flushed(int blocks, String earlierFrames) throws IOException {
    byte[] plain;
    try (BatchBuilder builder = new BatchBuilder(Compression.NONE)) {
      byte[] value = new byte[blocks * BLOCK_BYTES];
      for (int i = 0; i < value.length; i++) {
        value[i] = (byte) (i % 3);
      }
      builder.append(NOW_MS, null, ByteBuffer.wrap(value), List.of());
      ByteBuffer built = builder.build();
      plain = new byte[built.remaining()];
      built.get(plain);
    }
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    bytes.write(plain, 0, RecordBatch.HEADER_BYTES);
    bytes.write(HexFormat.of().parseHex(earlierFrames));
    try (ZstdOutputStream zstd = new ZstdOutputStream(bytes)) {
      for (int at = RecordBatch.HEADER_BYTES; at < plain.length; at += BLOCK_BYTES) {
        zstd.write(plain, at, Math.min(BLOCK_BYTES, plain.length - at));
        zstd.flush();
      }
    }
    ByteBuffer result = ByteBuffer.wrap(bytes.toByteArray());
    result.putInt(RecordBatch.LENGTH_AT, result.remaining() - RecordBatch.LOG_OVERHEAD_BYTES);
    RecordBatch batch = RecordBatch.at(result, 0);
    batch.setCompression(Compression.ZSTD);
    batch.writeCrc();
    return result;
  }
}
