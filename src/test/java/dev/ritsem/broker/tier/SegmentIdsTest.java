package dev.ritsem.broker.tier;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentId;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SegmentIdsTest {
  private static final UUID RANDOM = UUID.fromString("11111111-2222-4333-9444-555555555555");

  private static RemoteLogSegmentMetadata segment(Uuid id) {
    return new RemoteLogSegmentMetadata(
        new RemoteLogSegmentId(new TopicIdPartition(new Uuid(1, 2), 0, "orders"), id),
        0,
        9,
        1,
        1,
        1,
        100,
        new TreeMap<>(Map.of(0, 0L)));
  }

  private static String text(Uuid id) {
    return new UUID(id.getMostSignificantBits(), id.getLeastSignificantBits()).toString();
  }

  /** The ids are in storage backends, so this form must not change. */
  @ParameterizedTest
  @CsvSource({
    "0, false, 11111111-2222-4333-9444-555555555555",
    "3, false, 00000003-2222-8333-9444-555555555555",
    "0, true, 00000000-2222-8b33-9444-555555555555",
    "2147483647, true, 7fffffff-2222-8b33-9444-555555555555"
  })
  void anIdTellsTheEpochAndWhetherThereIsATransactionIndex(
      int epoch, boolean hasIndex, String expected) {
    Uuid id = SegmentIds.of(RANDOM, epoch, hasIndex);

    assertThat(text(id)).isEqualTo(expected);
    assertThat(SegmentIds.tieredEpoch(segment(id))).isEqualTo(epoch);
    assertThat(SegmentIds.hasTransactionIndex(segment(id))).isEqualTo(hasIndex);
  }

  @Test
  void randomBitsTellNothing() {
    UUID ones = UUID.fromString("ffffffff-ffff-4fff-bfff-ffffffffffff");

    assertThat(SegmentIds.tieredEpoch(segment(SegmentIds.of(ones, 0, false)))).isZero();
    assertThat(SegmentIds.hasTransactionIndex(segment(SegmentIds.of(ones, 0, false)))).isFalse();
    assertThat(SegmentIds.hasTransactionIndex(segment(SegmentIds.of(ones, 1, false)))).isFalse();
  }
}
