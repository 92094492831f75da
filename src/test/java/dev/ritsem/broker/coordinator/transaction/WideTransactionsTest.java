package dev.ritsem.broker.coordinator.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.broker.coordinator.Answer;
import dev.ritsem.testing.CollidingNames;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Tag("pre-merge")
class WideTransactionsTest {
  @Test
  @Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void partitionsWithNeighbouringHashesAreCopiedQuickly() {
    Set<TopicPartition> all = new HashSet<>();
    for (int topic = 0; topic < 100; topic++) {
      String name = CollidingNames.of(topic, 249);
      for (int partition = 0; partition < 1_000; partition++) {
        all.add(new TopicPartition(name, partition));
      }
    }
    short epoch = 0;

    assertThat(new AddPartitions("t", 1, epoch, all, false, 2, new Answer<>()).partitions())
        .hasSameSizeAs(all);
    assertThat(AddPartitionsResult.of(all, any -> ErrorCode.NONE).errors()).hasSameSizeAs(all);
    PendingMarkers markers = new PendingMarkers("t", 1, epoch, true, 0, 2, all, 1, "");
    assertThat(MarkersWritten.all(markers, new Answer<>()).partitions()).hasSameSizeAs(all);
  }
}
