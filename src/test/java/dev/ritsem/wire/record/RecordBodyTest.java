package dev.ritsem.wire.record;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.junit.jupiter.api.Test;

class RecordBodyTest {
  @Test
  void encodingARecordEarlyGivesTheSameBatch() {
    try (BatchBuilder early = new BatchBuilder(Compression.NONE);
        BatchBuilder late = new BatchBuilder(Compression.NONE)) {
      byte[] key = {7};
      long timestampMs = 1_000;
      for (byte[] value : Arrays.asList(null, new byte[0], new byte[] {1, 2}, new byte[9_000])) {
        ByteBuffer buffer = value == null ? null : ByteBuffer.wrap(value);
        RecordBody body =
            new RecordBody(key, value, List.of(new RecordHeaders().add("größe", value).toArray()));
        long before = early.uncompressedSizeInBytes();
        timestampMs -= 100;

        early.append(timestampMs, body);
        late.append(
            timestampMs, ByteBuffer.wrap(key), buffer, List.of(new RecordHeader("größe", buffer)));

        assertThat(early.uncompressedSizeInBytes() - before)
            .isLessThanOrEqualTo(body.sizeInBytesMax());
      }
      assertThat(early.build()).isEqualTo(late.build());
    }
  }
}
