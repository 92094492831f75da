package dev.ritsem.broker.server.handler.record;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.limit.ArraySlots;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.junit.jupiter.api.Test;

class FetchSessionTest {
  @Test
  void forgottenPartitionsLeaveNoLargeTable() throws Exception {
    FetchTopic topic = new FetchTopic().setTopic("t");
    for (int partition = 0; partition < 10_000; partition++) {
      topic.partitions().add(new FetchPartition().setPartition(partition));
    }
    Map<FetchedPartition.Key, FetchedPartition> partitions =
        FetchSession.partitionsOf(new FetchRequestData().setTopics(List.of(topic)), false);

    List.copyOf(partitions.keySet()).subList(1, 10_000).forEach(partitions::remove);

    assertThat(ArraySlots.of(partitions)).isLessThan(100);
  }
}
