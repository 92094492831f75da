package dev.ritsem.tier;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentId;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.junit.jupiter.api.Test;

class SegmentIdsTest {
  private static final UUID RANDOM = UUID.fromString("11111111-2222-4333-9444-555555555555");

  private static int epochOf(Uuid id) {
    return SegmentIds.tieredEpoch(
        new RemoteLogSegmentMetadata(
            new RemoteLogSegmentId(new TopicIdPartition(new Uuid(1, 2), 0, "orders"), id),
            0,
            9,
            1,
            1,
            1,
            100,
            new TreeMap<>(Map.of(0, 0L))));
  }

  private static String text(Uuid id) {
    return new UUID(id.getMostSignificantBits(), id.getLeastSignificantBits()).toString();
  }

  /** The ids are in storage backends, so this form must not change. */
  @Test
  void idsBeginWithTheEpochUnlessItIsTheFirst() {
    assertThat(text(SegmentIds.of(RANDOM, 0))).isEqualTo(RANDOM.toString());
    assertThat(text(SegmentIds.of(RANDOM, 3))).isEqualTo("00000003-2222-8333-9444-555555555555");
  }

  @Test
  void theEpochIsReadFromTheId() {
    for (int epoch : new int[] {0, 1, 3, Integer.MAX_VALUE}) {
      assertThat(epochOf(SegmentIds.of(RANDOM, epoch))).isEqualTo(epoch);
    }
    assertThat(epochOf(Uuid.randomUuid())).as("of Apache Kafka").isZero();
  }
}
