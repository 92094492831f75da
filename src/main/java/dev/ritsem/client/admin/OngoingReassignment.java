package dev.ritsem.client.admin;

import java.util.List;
import org.apache.kafka.common.TopicPartition;

/**
 * A partition whose replicas are moving between brokers.
 *
 * @param before the ids of its brokers before the move
 * @param after the ids of its brokers when the move is complete
 */
public record OngoingReassignment(
    TopicPartition partition, List<Integer> before, List<Integer> after) {
  /** The brokers that are copying the partition. */
  public List<Integer> adding() {
    return after.stream().filter(broker -> !before.contains(broker)).toList();
  }
}
