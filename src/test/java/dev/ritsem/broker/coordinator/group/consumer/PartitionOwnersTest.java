package dev.ritsem.broker.coordinator.group.consumer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.TopicId;
import dev.ritsem.base.limit.ArraySlots;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PartitionOwnersTest {
  private static final TopicId TOPIC = new TopicId(1, 2);

  @Test
  void releasedPartitionsLeaveNoLargeTable() throws Exception {
    PartitionOwners owners = new PartitionOwners();
    CurrentAssignment many = holding(1, 50_000);
    owners.moved("a", CurrentAssignment.NEW, many);
    owners.moved("b", CurrentAssignment.NEW, holding(0, 1));

    owners.moved("a", many, CurrentAssignment.NEW);

    assertThat(owners.of(TOPIC, 0)).isEqualTo("b");
    assertThat(ArraySlots.of(owners)).isLessThan(100);
  }

  private static CurrentAssignment holding(int from, int to) {
    SortedSet<Integer> partitions = new TreeSet<>(IntStream.range(from, to).boxed().toList());
    return new CurrentAssignment(
        1,
        0,
        CurrentAssignment.NEW.state(),
        HeldPartitions.at(1, Map.of(TOPIC, partitions)),
        HeldPartitions.NONE);
  }
}
