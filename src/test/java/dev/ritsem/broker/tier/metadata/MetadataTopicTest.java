package dev.ritsem.broker.tier.metadata;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import dev.ritsem.base.config.SettingsException;
import dev.ritsem.testing.CapturedLog;
import dev.ritsem.testing.Seeds;
import dev.ritsem.wire.record.BatchBuilder;
import dev.ritsem.wire.record.Compression;
import dev.ritsem.wire.record.RecordBatch;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.server.log.remote.metadata.storage.RemoteLogMetadataTopicPartitioner;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class MetadataTopicTest {
  @Test
  void partitionsHaveTheirSegmentsWhereKafkaLooksForThem() {
    RemoteLogMetadataTopicPartitioner kafka = new RemoteLogMetadataTopicPartitioner(50);
    Random random = Seeds.random(1);
    for (int i = 0; i < 1_000; i++) {
      TopicIdPartition partition =
          new TopicIdPartition(
              new Uuid(random.nextLong(), random.nextLong()), random.nextInt(100), "orders");
      assertThat(MetadataTopic.partitionOf(partition, 50))
          .isEqualTo(kafka.metadataPartition(partition));
    }
  }

  @Test
  void aSmallClusterHasFewerReplicas() {
    assertThat(MetadataTopicSettings.of(Map.of(), 5))
        .isEqualTo(new MetadataTopicSettings(50, 3, 2, -1, 120_000));
    assertThat(MetadataTopicSettings.of(Map.of(), 1))
        .isEqualTo(new MetadataTopicSettings(50, 1, 1, -1, 120_000));
    assertThat(
            MetadataTopicSettings.of(
                Map.of("remote.log.metadata.topic.replication.factor", " 2"), 1))
        .isEqualTo(new MetadataTopicSettings(50, 2, 2, -1, 120_000));
  }

  @Test
  void aWrongSettingIsNamed() {
    for (String wrong : List.of("many", "0", "9999999999")) {
      assertThatThrownBy(() ->
              MetadataTopicSettings.of(
                  Map.of("remote.log.metadata.topic.num.partitions", wrong), 1))
          .isInstanceOf(SettingsException.class)
          .hasMessageContaining("rlmm.config.remote.log.metadata.topic.num.partitions=" + wrong);
    }
  }

  @Test
  void invalidRecordsInAnIntactBatchAreSkippedAndLoggedOnce() {
    RemoteLogSegmentMetadata segment = new RandomSegments(Seeds.random(1)).started();
    RecordBatch invalid =
        batch(
            ByteBuffer.wrap(new byte[] {1, 0, 0, 5}),
            ByteBuffer.wrap(MetadataRecordFormat.write(segment)),
            null,
            ByteBuffer.allocate(0));

    MetadataBatches batches = new MetadataBatches();
    try (CapturedLog log = new CapturedLog(MetadataBatches.class.getName(), Level.ERROR)) {
      for (int i = 0; i < 3; i++) {
        assertThat(batches.decode(0, invalid)).containsExactly(new OffsetMetadata(1, segment));
      }
      assertThat(log.lines())
          .extracting(line -> line.substring(0, line.indexOf(" of ")))
          .containsExactly(
              "Skipping records 0 to 0", "Skipping records 2 to 2", "Skipping records 3 to 3");
    }
  }

  private static RecordBatch batch(@Nullable ByteBuffer... values) {
    try (BatchBuilder builder = new BatchBuilder(Compression.ZSTD)) {
      for (ByteBuffer value : values) {
        builder.append(1, null, value, List.of());
      }
      return RecordBatch.at(builder.build(), 0);
    }
  }
}
