package dev.ritsem.broker.metadata.topic;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A request to increase a topic's partition count.
 *
 * @param totalCount the new total, including existing partitions
 * @param assignments the brokers of each new partition, in order; null for automatic placement
 */
public record NewPartitions(
    String topic, int totalCount, @Nullable List<List<Integer>> assignments) {
  public NewPartitions {
    assignments = assignments == null ? null : assignments.stream().map(List::copyOf).toList();
  }

  public static NewPartitions increaseTo(String topic, int totalCount) {
    return new NewPartitions(topic, totalCount, null);
  }
}
