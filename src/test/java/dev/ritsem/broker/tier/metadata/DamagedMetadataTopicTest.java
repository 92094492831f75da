package dev.ritsem.broker.tier.metadata;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.broker.log.Log;
import dev.ritsem.testing.ManualClock;
import dev.ritsem.testing.Seeds;
import dev.ritsem.wire.record.RecordBatch;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentId;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A damaged batch in the metadata topic stops its readers until the batch is repaired. */
class DamagedMetadataTopicTest {
  private static final TopicIdPartition ORDERS = new TopicIdPartition(new Uuid(1, 2), 0, "orders");
  private static final int SEGMENTS = 3;
  private static final int STEPS = 2_000;

  private static RemoteLogSegmentMetadata segment(int index) {
    long start = 10L * index;
    return new RemoteLogSegmentMetadata(
        new RemoteLogSegmentId(ORDERS, new Uuid(3, index)),
        start,
        start + 9,
        1,
        1,
        1,
        1,
        Map.of(0, start),
        false);
  }

  private static void run(SimulatedMetadataTopic cluster) {
    for (int i = 0; i < STEPS; i++) {
      cluster.step();
    }
  }

  private static void flip(RecordBatch batch, int position) {
    batch.buffer().put(position, (byte) (batch.buffer().get(position) ^ 1));
  }

  @ParameterizedTest
  @ValueSource(
      ints = {
        RecordBatch.HEADER_BYTES + 20,
        RecordBatch.LENGTH_AT - 2,
        RecordBatch.LENGTH_AT - 1,
        RecordBatch.LENGTH_AT
      })
  void aDamagedBatchIsReadAgainUntilItIsIntact(int position) throws Exception {
    SimulatedMetadataTopic cluster = new SimulatedMetadataTopic(Seeds.random(1));
    cluster.heal();
    TopicSegmentMetadata writer = cluster.node();
    for (int i = 0; i < SEGMENTS; i++) {
      CompletableFuture<Void> written = writer.addRemoteLogSegmentMetadata(segment(i));
      run(cluster);
      assertThat(written).isCompleted();
    }
    cluster.changeResponses(batch -> {
      if (batch.baseOffset() == 1) {
        flip(batch, batch.position() + position);
      }
    });

    TopicSegmentMetadata reader = cluster.node();
    reader.onPartitionLeadershipChanges(Set.of(ORDERS), Set.of());
    run(cluster);

    assertThat(reader.isReady(ORDERS)).isFalse();
    assertThat(reader.waitsFor(ORDERS).orElseThrow()).contains("has a damaged batch at offset 1");

    cluster.changeResponses(batch -> {});
    run(cluster);

    assertThat(reader.listRemoteLogSegments(ORDERS)).toIterable().hasSize(SEGMENTS);
  }

  @Test
  void theSearchForSegmentsOfDeletedTopicsStopsAtADamagedBatch(@TempDir Path directory)
      throws Exception {
    Log log = MetadataLog.with(directory, new ManualClock(1), List.of(segment(0), segment(1)));
    Path file = directory.resolve("00000000000000000000.log");
    byte[] bytes = Files.readAllBytes(file);
    bytes[RecordBatch.HEADER_BYTES + 20] ^= 1;
    Files.write(file, bytes);

    assertThatThrownBy(() -> LeftSegments.in(log.view(), 0, partition -> true, 0, 10))
        .hasMessageContaining("damaged");
    log.abandon();
  }
}
