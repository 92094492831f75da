package dev.ritsem.broker.tier.metadata;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.testing.Seeds;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Random;
import org.apache.kafka.server.log.remote.metadata.storage.serialization.RemoteLogMetadataSerde;
import org.apache.kafka.server.log.remote.storage.RemoteLogMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.junit.jupiter.api.Test;

/** The records have the bytes that Kafka's own classes write, and read. */
class MetadataRecordFormatTest {
  private static final int RECORDS = 500;
  private static final int DAMAGED = 5_000;

  private final RemoteLogMetadataSerde kafka = new RemoteLogMetadataSerde();

  @Test
  void recordsHaveTheSameBytesAsKafkas() {
    Seeds.forEach(
        getClass(),
        RECORDS,
        seed -> {
          RemoteLogMetadata metadata = new RandomSegments(Seeds.random(seed)).record();
          byte[] bytes = MetadataRecordFormat.write(metadata);

          assertThat(bytes).isEqualTo(kafka.serialize(metadata));
          assertThat(kafka.deserialize(bytes)).isEqualTo(metadata);
          assertThat(MetadataRecordFormat.read(ByteBuffer.wrap(bytes))).isEqualTo(metadata);
        });
  }

  /** A damaged record is refused, or read as Kafka reads it. */
  @Test
  void damagedRecordsAreErrorsOrOtherRecordsAndNeverMore() {
    Seeds.forEach(
        getClass(),
        DAMAGED,
        seed -> {
          Random random = Seeds.random(seed);
          byte[] bytes =
              damaged(MetadataRecordFormat.write(new RandomSegments(random).record()), random);
          RemoteLogMetadata read;
          try {
            read = MetadataRecordFormat.read(ByteBuffer.wrap(bytes));
          } catch (RuntimeException e) {
            return;
          }
          if (read != null) {
            assertThat(read).isEqualTo(kafka.deserialize(bytes));
          }
        });
  }

  private static byte[] damaged(byte[] bytes, Random random) {
    for (int i = 1 + random.nextInt(3); i > 0; i--) {
      bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
    }
    return random.nextInt(4) == 0 ? Arrays.copyOf(bytes, random.nextInt(bytes.length)) : bytes;
  }

  @Test
  void aSnapshotIsSkippedAndOtherTypesAreErrors() {
    assertThat(MetadataRecordFormat.read(ByteBuffer.wrap(new byte[] {1, 3, 0}))).isNull();
    assertThatThrownBy(() -> MetadataRecordFormat.read(ByteBuffer.wrap(new byte[] {1, 4, 0})))
        .hasMessageContaining("record type 4");
    assertThatThrownBy(() -> MetadataRecordFormat.read(ByteBuffer.wrap(new byte[] {1, 0, 1})))
        .hasMessageContaining("version 1 of record type 0");
  }

  @Test
  void readingLeavesTheBufferAsItIs() {
    RemoteLogSegmentMetadata segment = new RandomSegments(Seeds.random(1)).started();
    ByteBuffer value = ByteBuffer.wrap(MetadataRecordFormat.write(segment));

    assertThat(MetadataRecordFormat.read(value)).isEqualTo(MetadataRecordFormat.read(value));
  }
}
